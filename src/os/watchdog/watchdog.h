/* SPDX-License-Identifier: Apache-2.0 */
/* The two ways in which this machine resets itself: the watchdog device, which fires when its keepalives
 * stop, and an immediate reset by the kernel. The caller decides when to send a keepalive. Each call can
 * block for as long as the device driver does. */
#ifndef QD_OS_WATCHDOG_WATCHDOG_H
#define QD_OS_WATCHDOG_WATCHDOG_H

#include "core/times.h"

#include <stddef.h>
#include <sys/types.h>

enum {
	QD_WATCHDOG_WHY_MAX = 384,
	QD_WATCHDOG_NAME_MAX = 32, /* of a program */
};

/* What it means that there is none, with and without qd_watchdog_can_reset(). */
#define QD_WATCHDOG_KERNEL_ONLY                                                                              \
	"the kernel resets this machine, but nothing does when the whole machine hangs"
#define QD_WATCHDOG_NOTHING                                                                                  \
	"nothing resets this machine, for there is no " QD_WATCHDOG_TRIGGER " to write to either"

/* What is to be added where qd_watchdog_never_stops(). */
#define QD_WATCHDOG_NEVER_STOPS                                                                              \
	"; its driver cannot stop it (nowayout): when quorumd has ended, start it again within a minute"

/* Where "b" resets the machine at once. */
#define QD_WATCHDOG_TRIGGER "/proc/sysrq-trigger"

/* What is asked of a device, as a table, so that tests put their own in its place. */
struct qd_watchdog_device {
	/* A descriptor, and it runs; or a negative errno. */
	int (*open)(const char *file);
	/* Ask for a timeout, which feeds it, too; *seconds becomes the one that counts. 0 or a negative errno. */
	int (*set)(int fd, int *seconds);
};

extern const struct qd_watchdog_device qd_watchdog_kernel;
/* For tests of several nodes on one machine: a file or a FIFO, never a device. It shows what a device would have got. */
extern const struct qd_watchdog_device qd_watchdog_file;

/* The one that `fd` is of. */
const struct qd_watchdog_device *qd_watchdog_of(int fd);

/* Open it, with the longest timeout that fits the times. A descriptor, or a negative errno and a sentence in why: what is
 * missing, and the fix. */
int qd_watchdog_open(const struct qd_watchdog_device *device, const char *file, const struct qd_times *times,
		     struct qd_span *timeout, char why[QD_WATCHDOG_WHY_MAX]);

/* The sentence for a positive errno of it. */
void qd_watchdog_explain(int problem, const char *file, const struct qd_times *times,
			 char why[QD_WATCHDOG_WHY_MAX]);

/* Change the timeout to at most that; it is fed by that. 0, or a negative errno: it has none so short, and counts with
 * whichever it has now. */
int qd_watchdog_set(const struct qd_watchdog_device *device, int fd, struct qd_span most,
		    struct qd_span *timeout);

void qd_watchdog_feed(int fd);

/* Close it. Where its driver allows, it runs no more once nobody else has it open; else whoever comes next has a minute. */
void qd_watchdog_release(const struct qd_watchdog_device *device, int fd);

/* This machine has a kernel that can be asked for it. */
bool qd_watchdog_can_reset(const char *trigger);

/* Reset this machine now. It comes back with a negative errno where that could not be asked for; 0: soon. */
int qd_watchdog_reset(const char *trigger);

/* ------------------------------------------------ without opening it (watchdog_probe.c) */

/* Whether qd_watchdog_open() would find a watchdog that fits, as far as the kernel tells. 0 or a negative errno; why says
 * either. */
int qd_watchdog_probe(const char *file, const struct qd_times *times, char why[QD_WATCHDOG_WHY_MAX]);

/* The process that has the file open, and its program; 0: none that this one may look at. This and the next poll at every
 * process: that is nothing for a turn of the loop. */
pid_t qd_watchdog_holder(const char *file, char name[QD_WATCHDOG_NAME_MAX]);
/* A better sentence for EBUSY, if the holder is found. True: it is an earlier start of quorumd, which lets it go. */
bool qd_watchdog_name_holder(const char *file, char why[QD_WATCHDOG_WHY_MAX]);

/* It has a timeout that is short enough, or the kernel does not say. */
bool qd_watchdog_fits(const char *file, const struct qd_times *times);

/* Its driver has nowayout: closing does not stop it. */
bool qd_watchdog_never_stops(const char *file);

#endif
