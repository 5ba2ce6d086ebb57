/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-path: one of the kernel's paths to the quorum disk, for scsi/kernel_path.c. Sectors go the same way as
 * reservations: the block layer would repeat a write by itself, and hide unit attentions. It ends when its socket does. */
#include "agents/disk/scsi.h"
#include "os/datagram.h"
#include "os/program.h"
#include "os/resident.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

/* INQUIRY, MODE SENSE, READ, WRITE, SYNCHRONIZE CACHE, PERSISTENT RESERVE, READ CAPACITY: its capability allows more. */
static const uint8_t ALLOWED[] = {0x12, 0x1a, 0x28, 0x88, 0x2a, 0x8a, 0x35, 0x5e, 0x5f, 0x9e};
enum { READ_10 = 0x28, READ_16 = 0x88, WRITE_SAME_16 = 0x93 /* for the trial of quorumctl */ };

struct path {
	const char *given;
	bool alone;
	struct qd_disk_path device;
	int lock_fd;
	bool has_read; /* since the last log-in */
};

static void let_go(struct path *p)
{
	qd_disk_path_close(&p->device);
	if (p->lock_fd >= 0)
		(void)close(p->lock_fd);
	p->lock_fd = -1;
}

/* The lock outlasts a command that an earlier quorumd has left in the kernel. It is on a file that only root can open, and not
 * on the device, which udev would leave alone for that. 0, or errno. */
static int claim(struct path *p, const char *name)
{
	char file[QD_DISK_NAME_MAX + 32];
	if (qd_disk_is_nvme(name)) /* ng0n1 is the character device of nvme0n1 */
		(void)snprintf(file, sizeof(file), "/dev/ng%.*s", QD_DISK_NAME_MAX, name + strlen("nvme"));
	else
		(void)snprintf(file, sizeof(file), "/sys/block/%.*s/device/rescan", QD_DISK_NAME_MAX, name);
	p->lock_fd = open(file, O_WRONLY | O_CLOEXEC);
	const bool claimed =
		p->lock_fd >= 0 && (!p->alone || flock(p->lock_fd, LOCK_EX | LOCK_NB) == 0) &&
		qd_disk_path_open(&p->device, name, QD_DISK_ANSWER_S); /* the core has deadlines of its own */
	const int problem = claimed ? 0 : errno;
	if (problem != 0)
		let_go(p);
	return problem;
}

/* A free one that is up, in turn after the one that `p` has. 0, or errno. */
static int claim_next(const struct path *p, const struct qd_disk_found *found, struct path *next)
{
	int problem = ENXIO;
	uint32_t first = 0;
	for (uint32_t i = 0; i < found->path_count; i++)
		first = p->device.fd >= 0 && strcmp(found->paths[i], p->device.name) == 0 ? i + 1 : first;
	for (uint32_t i = 0; i < found->path_count && problem != 0; i++) {
		const char *name = found->paths[(first + i) % found->path_count];
		problem = qd_disk_path_runs(name) ? claim(next, name) : problem;
	}
	return problem;
}

/* It keeps its path, whose nexus has its key, while that serves or no other one is free: so neither one that came after the start
 * is lost to it, nor is it left with one that only stands by. To the core another path is a log-in that has not found the old
 * registration. */
static void open_path(struct path *p, struct qd_kernel_answer *a)
{
	struct qd_disk_found found;
	struct stat device;
	struct path other = {.given = p->given, .alone = p->alone, .device.fd = -1, .lock_fd = -1};
	char why[QD_DISK_WHY_MAX];
	const bool has_served = p->has_read;
	p->has_read = false;
	if (p->device.fd >= 0 && (fstat(p->device.fd, &device) != 0 || device.st_nlink == 0))
		let_go(p);
	const bool is_up = p->device.fd >= 0 && qd_disk_path_runs(p->device.name);
	if (is_up && has_served)
		return;
	const bool is_here = qd_disk_find(p->given, &found, why);
	const int problem = is_here ? claim_next(p, &found, &other) : ENXIO;
	if (problem == 0) {
		let_go(p);
		*p = other;
	} else if (p->device.fd >= 0) {
		if (!is_up)
			(void)snprintf(a->trouble, sizeof(a->trouble), "/dev/%s is down", p->device.name);
	} else if (!is_here) {
		(void)snprintf(a->trouble, sizeof(a->trouble), "%.255s", why);
	} else {
		(void)snprintf(a->trouble, sizeof(a->trouble), "%.150s: %s", p->given,
			       problem == EWOULDBLOCK ? "no further path to it is up"
						      : strerrordesc_np(problem));
	}
}

static bool is_allowed(const struct path *p, uint8_t operation)
{
	return memchr(ALLOWED, operation, sizeof(ALLOWED)) != NULL ||
	       (!p->alone && operation == WRITE_SAME_16);
}

static void serve(struct path *p, uint8_t *data)
{
	struct qd_kernel_ask ask;
	while (recv(QD_KERNEL_SOCKET_FD, &ask, sizeof(ask), 0) == (ssize_t)sizeof(ask)) {
		struct qd_kernel_answer answer = {0};
		if (ask.cdb_len == 0)
			open_path(p, &answer);
		else if (ask.cdb_len > sizeof(ask.cdb) || ask.in_bytes > QD_KERNEL_DATA_BYTES ||
			 ask.out_bytes > QD_KERNEL_DATA_BYTES || !is_allowed(p, ask.cdb[0]))
			(void)snprintf(answer.trouble, sizeof(answer.trouble),
				       "quorum-path sends no such command");
		else
			qd_disk_scsi_ask(&p->device, &ask, data, &answer);
		p->has_read =
			p->has_read || (ask.cdb_len > 0 && (ask.cdb[0] == READ_10 || ask.cdb[0] == READ_16) &&
					answer.trouble[0] == '\0' && answer.status == QD_SCSI_GOOD);
		(void)send(QD_KERNEL_SOCKET_FD, &answer, sizeof(answer),
			   MSG_NOSIGNAL); /* else recv() ends it */
	}
}

/* The kernel passes NVMe commands on only for CAP_SYS_ADMIN. */
static uint32_t capability_for(const char *given)
{
	struct qd_disk_inventory inventory;
	qd_disk_inventory_read(&inventory);
	const bool nvme = qd_disk_may_be_nvme(&inventory, given);
	qd_disk_inventory_free(&inventory);
	return nvme ? CAP_SYS_ADMIN : CAP_SYS_RAWIO;
}

/* The shared memory; MAP_FAILED: there is no setup. */
static void *receive_setup(struct qd_kernel_setup *setup)
{
	struct qd_datagram first = {.data = (uint8_t *)setup};
	if (qd_datagram_receive(QD_KERNEL_SOCKET_FD, &first, sizeof(*setup), 0) != (ssize_t)sizeof(*setup) ||
	    first.fd_count != 1)
		return MAP_FAILED;
	setup->device[sizeof(setup->device) - 1] = '\0';
	return mmap(NULL, QD_KERNEL_DATA_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, first.fds[0], 0);
}

int main(void)
{
	sigset_t all;
	struct qd_kernel_setup setup;
	void *data = receive_setup(&setup);
	if (data == MAP_FAILED) {
		(void)fputs("quorum-path is started by quorumd and quorumctl; see quorumd(8)\n", stderr);
		return 64;
	}
	struct path p = {.given = setup.device, .alone = setup.alone != 0, .device.fd = -1, .lock_fd = -1};
	/* A signal to all of them must leave quorumd the way to release the disk. */
	(void)sigfillset(&all);
	(void)pthread_sigmask(SIG_BLOCK, &all, NULL);
	if (p.alone) { /* quorumd asks for the same, and says when it is refused */
		const struct sched_param low = {.sched_priority = sched_get_priority_min(SCHED_RR)};
		(void)qd_resident_load();
		(void)sched_setscheduler(0, SCHED_RR, &low);
	}
	if (!qd_program_keep_capabilities(1u << capability_for(p.given) | 1u << CAP_IPC_LOCK))
		return 1;
	serve(&p, data);
	return 0;
}
