/* SPDX-License-Identifier: Apache-2.0 */
/* The kinds of events in the simulator's queue. */
#ifndef QD_SIM_EVENTS_H
#define QD_SIM_EVENTS_H

enum sim_event_kind {
	SIM_EV_NONE = 0,
	SIM_EV_ARRIVE, /* command `index` reaches the target */
	SIM_EV_LAND,   /* an admitted write lands */
	SIM_EV_ANSWER, /* an answer reaches its machine */
	SIM_EV_LOST,   /* SESSION_LOST of path `index` */
	SIM_EV_NOTICE, /* the target notices the end of session `gen` of nexus `index` */
	SIM_EV_PATH_ADDED,
	SIM_EV_STORED,
	SIM_EV_REPORT,	/* of the runner: `index` */
	SIM_EV_BOOT,	/* machine and quorumd start */
	SIM_EV_PROCESS, /* quorumd starts */
	SIM_EV_RESUME,
	SIM_EV_FAULT, /* the fault clock */
	SIM_EV_TARGET_UP,
	SIM_EV_CLEAR,
	SIM_EV_HEAL,
	SIM_EV_PACKET,	   /* packet `index` reaches its machine on network `gen` */
	SIM_EV_PERSISTED,  /* a write of the machine's own store of turn `gen` is over; index: its result */
	SIM_EV_ASK,	   /* request `index` reaches the witness */
	SIM_EV_ANSWER_ASK, /* the witness's answer `index` reaches its machine */
	SIM_EV_WITNESS_WRITTEN,
	SIM_EV_WITNESS_UP,
	SIM_EV_CONDITION, /* the machine's driver tells what it could serve with */
	SIM_EV_SHUT_DOWN,
	SIM_EV_FLAP, /* the way from the machine to node index changes, `gen` times more */
	SIM_EV_FORCE,
	SIM_EV_CRASH,
	SIM_EV_CHANGE,	   /* an operator changes something: fault `gen` */
	SIM_EV_DISK,	   /* the machine sees the right disk again */
	SIM_EV_SLOT,	   /* the second half of command `index`, WRITE_SLOTS */
	SIM_EV_SHARE,	   /* operation `index` on the share goes on */
	SIM_EV_SHARE_WAKE, /* the thread of process `gen` has something to do */
	SIM_EV_GROUP_IS,   /* the oldest report of the runner arrives; `gen`: the life of the process */
	SIM_EV_GROUPS,	   /* a text has been read; `gen`: the life of the process */
	SIM_EV_LOOK,	   /* somebody looks at the groups: `index` is an enum sim_look */
	SIM_EV_KIND_COUNT,
};

enum sim_look {
	SIM_LOOK_MAINTENANCE = 0,
	SIM_LOOK_EDIT, /* an operator asks again for a change that was refused */
	SIM_LOOK_STATUS,
	SIM_LOOK_CHANGED, /* the machine has just applied a change of a group that runs there */
};

#endif
