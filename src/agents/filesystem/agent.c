/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/filesystem/agent.h"

#include "agents/filesystem/device.h"
#include "agents/filesystem/health.h"
#include "agents/filesystem/mounts.h"
#include "agents/filesystem/record.h"
#include "agents/filesystem/sysfs.h"
#include "agents/filesystem/users.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <time.h>

enum {
	POLITE_MS = 3000, /* from SIGTERM to SIGKILL */
	STOP_MS = 20000,
	PAUSE_FIRST_MS = 5, /* between two attempts to unmount; then ever longer */
	PAUSE_LAST_MS = 320,
	REPAIR_BYTES = PATH_MAX + 192,
};

/* How things are on this machine. */
struct place {
	dev_t device; /* the resource's; 0: it is not here */
	dev_t rival;  /* it is not mounted, and its name fits this one, too */
	char path[PATH_MAX];
	struct qd_mount shown; /* on the directory, whosever that is */
};

static bool is_mounted(const struct place *p)
{
	return p->device != 0 && p->shown.device == p->device;
}

/* ------------------------------------------------ which device it is */

/* Without a record: what is on the directory was mounted by hand, or by an earlier release. */
static enum qd_ocf_status identify(const struct qd_filesystem *f, struct place *p)
{
	char name[NAME_MAX + 1];
	const dev_t shown = major(p->shown.device) != 0 ? p->shown.device : 0;
	const bool pulled_out = shown != 0 && !qd_sysfs_name(shown, name);
	if (shown != 0 && !pulled_out && qd_device_answers_to(shown, f->device)) {
		p->device = shown;
		return QD_OCF_SUCCESS;
	}
	const struct qd_device_match match = qd_device_find(f->device);
	p->device = pulled_out ? shown : match.number;
	p->rival = pulled_out ? 0 : match.rival;
	if (p->device != 0 || shown == 0 || qd_record_exists(shown) || qd_mounts_at_boot(f->directory))
		return QD_OCF_SUCCESS;
	return qd_ocf_fail(QD_OCF_GENERIC, "%s is not here, and may be %s, which is mounted: umount %s",
			   f->device, qd_device_path(shown, p->path), f->directory);
}

static enum qd_ocf_status locate(const struct qd_filesystem *f, struct place *p)
{
	struct qd_mount root;
	*p = (struct place){0};
	if (!qd_mounts_at(f->directory, &p->shown) || !qd_mounts_at("/", &root))
		return qd_ocf_fail(QD_OCF_GENERIC, "/proc/self/mountinfo cannot be read");
	p->device = qd_record_find(f->device, f->directory, p->shown.device);
	if (p->device != 0 && !is_mounted(p) && qd_device_release(p->device)) {
		qd_record_remove(p->device);
		p->device = 0;
	}
	const enum qd_ocf_status status = p->device == 0 ? identify(f, p) : QD_OCF_SUCCESS;
	if (status != QD_OCF_SUCCESS || p->device == 0)
		return status;
	(void)qd_device_path(p->device, p->path);
	if (p->device == root.device)
		return qd_ocf_fail(QD_OCF_CONFIGURED, "device: %s is this machine's root file system",
				   p->path);
	/* It may be the shared one all the same, so this is no refusal, which would count as stopped. */
	if (p->rival == 0 && !is_mounted(p) && !qd_record_exists(p->device) &&
	    qd_mounts_is_machines(p->device, f->directory))
		return qd_ocf_fail(
			QD_OCF_GENERIC,
			"%s is mounted by /etc/fstab, and is left alone: correct that line, or `device`",
			p->path);
	return QD_OCF_SUCCESS;
}

static enum qd_ocf_status remember(const struct qd_filesystem *f, const struct place *p)
{
	if (qd_record_write(p->device, f->device, f->directory))
		return QD_OCF_SUCCESS;
	return qd_ocf_fail(QD_OCF_GENERIC, QD_RECORD_FOLDER " cannot be written: %s", strerrordesc_np(errno));
}

/* ------------------------------------------------ monitor */

/* Only a person repairs, and nothing here ever discards a journal. */
static const char *repair(const struct qd_filesystem *f, const struct place *p, const char *type,
			  char line[REPAIR_BYTES])
{
	const char *program = strncmp(type, "ext", 3) == 0 ? "e2fsck -f"
			      : strcmp(type, "xfs") == 0   ? "xfs_repair"
							   : "fsck";
	/* The kernel's name for it may be another disk's by then. */
	const char *device = f->device[0] == '/' ? f->device : p->path;
	/* No node may mount it meanwhile, and the volumes below it must stay. */
	if (f->group[0] != '\0')
		(void)snprintf(line, REPAIR_BYTES, "quorumctl resource stop %.64s/%.64s && %s %s", f->group,
			       f->resource, program, device);
	else
		(void)snprintf(line, REPAIR_BYTES, "%s %s", program, device);
	return line;
}

static enum qd_ocf_status check_mounted(const struct qd_filesystem *f, const struct place *p)
{
	char line[REPAIR_BYTES];
	const bool writes = !qd_mounts_ask_read_only(f->options);
	if (writes && p->shown.read_only)
		return qd_ocf_fail(QD_OCF_GENERIC, "%s is read-only after an error of %s: see journalctl -k",
				   f->directory, p->path);
	int problem = p->shown.shut_down ? EIO : qd_health_read(f->directory);
	if (problem != 0)
		return qd_ocf_fail(QD_OCF_GENERIC, "%s cannot be read: %s; see journalctl -k", f->directory,
				   strerrordesc_np(problem));
	problem = writes && f->thorough ? qd_health_write(f->directory) : 0;
	if (problem != 0)
		return qd_ocf_fail(QD_OCF_GENERIC, "%s cannot be written: %s; see journalctl -k",
				   f->directory, strerrordesc_np(problem));
	if (remember(f, p) != QD_OCF_SUCCESS)
		return QD_OCF_DEGRADED;
	if (!qd_health_has_errors(p->device))
		return QD_OCF_SUCCESS;
	return qd_ocf_fail(QD_OCF_DEGRADED, "%s is marked with errors; to repair it: %s", p->path,
			   repair(f, p, "ext4", line));
}

/* Of two disks with one name, the one in use may well be a snapshot that is being read. */
static enum qd_ocf_status check(const struct qd_filesystem *f, const struct place *p)
{
	char who[QD_MOUNTS_WHY_MAX] = "it is mounted elsewhere, or in another mount namespace";
	if (is_mounted(p))
		return check_mounted(f, p);
	if (p->device == 0 || p->rival != 0 || qd_device_release(p->device))
		return QD_OCF_NOT_RUNNING;
	if (!qd_users_in_kernel(p->device, f->directory, who))
		(void)qd_users_signal(p->device, 0, who); /* or nobody can be named */
	return qd_ocf_fail(QD_OCF_GENERIC, "%s is in use, and not mounted on %s: %s", p->path, f->directory,
			   who);
}

enum qd_ocf_status qd_filesystem_monitor(const struct qd_filesystem *f)
{
	struct place p;
	const enum qd_ocf_status status = locate(f, &p);
	return status == QD_OCF_SUCCESS ? check(f, &p) : status;
}

/* ------------------------------------------------ start */

static enum qd_ocf_status need_directory(const struct qd_filesystem *f)
{
	struct stat file;
	if (f->make_directory || (stat(f->directory, &file) == 0 && S_ISDIR(file.st_mode)))
		return QD_OCF_SUCCESS;
	return qd_ocf_fail(QD_OCF_INSTALLED,
			   "%s is not here; on each node: mkdir -p %s, or make_directory: true", f->directory,
			   f->directory);
}

static bool make_directory(const char *directory)
{
	char path[PATH_MAX];
	size_t len = 0;
	do {
		len += 1 + strcspn(directory + len + 1, "/");
		(void)snprintf(path, sizeof path, "%.*s", (int)len, directory);
		if (mkdir(path, 0777) != 0 && errno != EEXIST)
			return false;
	} while (directory[len] != '\0');
	return true;
}

static enum qd_ocf_status mount_it(const struct qd_filesystem *f, const struct place *p)
{
	char found[QD_DEVICE_VALUE_MAX], why[QD_MOUNTS_WHY_MAX], line[REPAIR_BYTES];
	(void)qd_device_probe(p->device, "TYPE", found); /* else the mount says what is wrong */
	/* Its mounts show no device number, so no stop could be proved. */
	if (strcmp(found, "btrfs") == 0)
		return qd_ocf_fail(QD_OCF_CONFIGURED, "%s has a Btrfs: use ocf:heartbeat:Filesystem for it",
				   p->path);
	const char *type = f->type[0] != '\0' && strcmp(f->type, "auto") != 0 ? f->type : found;
	const struct qd_mount_order order = {
		.source = p->path, .directory = f->directory, .type = type, .options = f->options};
	const int problem = qd_mounts_add(&order, why);
	if (problem == 0)
		return QD_OCF_SUCCESS;
	const struct qd_device_sizes sizes = qd_device_sizes(p->device, found);
	if (sizes.filesystem_bytes > sizes.device_bytes)
		return qd_ocf_fail(QD_OCF_GENERIC,
				   "%s has %llu MiB here, and its %s %llu MiB. Do not repair it: rescan the "
				   "grown disk on this node, and its partitions with partx -u",
				   p->path, (unsigned long long)(sizes.device_bytes >> 20), found,
				   (unsigned long long)(sizes.filesystem_bytes >> 20));
	if (problem == EUCLEAN || problem == EBADMSG || problem == EIO)
		return qd_ocf_fail(QD_OCF_GENERIC, "the %s on %s is damaged; to repair it: %s", type, p->path,
				   repair(f, p, type, line));
	if (problem == EINVAL)
		return qd_ocf_fail(
			QD_OCF_GENERIC,
			"%s cannot be mounted: another type, a wrong option, or damaged; to repair it: %s",
			p->path, repair(f, p, type, line));
	return qd_ocf_fail(QD_OCF_GENERIC, "%s cannot be mounted: %s", p->path, why);
}

static enum qd_ocf_status prepare(const struct qd_filesystem *f, const struct place *p)
{
	if (p->device == 0)
		return qd_ocf_fail(QD_OCF_INSTALLED, "%s is not here", f->device);
	if (p->rival != 0)
		return qd_ocf_fail(QD_OCF_INSTALLED,
				   "%s is on %s and on %s: remove the copy, or name the disk by its path in "
				   "/dev/disk/by-id",
				   f->device, qd_device_path(p->rival, (char[PATH_MAX]){0}), p->path);
	if (p->shown.device != 0)
		return qd_ocf_fail(QD_OCF_GENERIC, "something else is mounted on %s: findmnt %s",
				   f->directory, f->directory);
	const enum qd_ocf_status status = need_directory(f);
	if (status != QD_OCF_SUCCESS)
		return status;
	if (!make_directory(f->directory))
		return qd_ocf_fail(QD_OCF_GENERIC, "%s cannot be made: %s", f->directory,
				   strerrordesc_np(errno));
	return remember(f, p);
}

enum qd_ocf_status qd_filesystem_start(const struct qd_filesystem *f)
{
	struct place p;
	enum qd_ocf_status status = locate(f, &p);
	if (status == QD_OCF_SUCCESS)
		status = check(f, &p);
	if (status == QD_OCF_NOT_RUNNING) {
		status = prepare(f, &p);
		if (status == QD_OCF_SUCCESS)
			status = mount_it(f, &p);
		if (status == QD_OCF_SUCCESS)
			status = qd_filesystem_monitor(f);
	}
	if (status == QD_OCF_NOT_RUNNING)
		return qd_ocf_fail(QD_OCF_GENERIC, "%s was mounted, and is not on %s", p.path, f->directory);
	return status == QD_OCF_DEGRADED ? QD_OCF_SUCCESS : status;
}

enum qd_ocf_status qd_filesystem_validate(const struct qd_filesystem *f)
{
	return f->standby ? need_directory(f) : QD_OCF_SUCCESS;
}

/* ------------------------------------------------ stop */

static long now_ms(void)
{
	struct timespec t = {0};
	(void)clock_gettime(CLOCK_MONOTONIC, &t); /* cannot fail with these arguments */
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

/* A file system that is unmounted while frozen can no longer be thawed, and keeps its device. */
static void thaw(const struct qd_filesystem *f, dev_t device)
{
	struct qd_mount shown;
	if (qd_mounts_at(f->directory, &shown) && shown.device == device && qd_health_thaw(f->directory))
		(void)printf(
			"<4>%s was frozen, and is thawed to be unmounted: a snapshot that is being taken may "
			"have later writes\n",
			f->directory);
}

/* Copies in other namespaces come last: once they are detached, not all of their users could be found. One that was pulled out
 * is free by itself, so its mounts are asked for, too. */
static bool let_go(const struct qd_filesystem *f, dev_t device, int signal, char why[QD_MOUNTS_WHY_MAX])
{
	thaw(f, device);
	const bool unmounted = qd_mounts_remove(device, why);
	if (unmounted && qd_device_release(device))
		return true;
	if (qd_users_signal(device, signal, why) || !unmounted || !qd_mounts_remove_copies(device, why))
		return false;
	(void)snprintf(why, QD_MOUNTS_WHY_MAX,
		       "no mount and no process is left, but the kernel still holds it");
	return qd_device_release(device);
}

enum qd_ocf_status qd_filesystem_stop(const struct qd_filesystem *f)
{
	char why[QD_MOUNTS_WHY_MAX];
	struct place p;
	const enum qd_ocf_status status = locate(f, &p);
	if (status != QD_OCF_SUCCESS || p.device == 0 || p.rival != 0)
		return status;
	(void)qd_record_write(p.device, f->device,
			      f->directory); /* for a stop that fails; this one needs none */
	const long begun_ms = now_ms();
	/* It ends in time to name who is in the way. */
	const long stop_ms = f->limit_ms > 0 && f->limit_ms / 4 * 3 < STOP_MS ? f->limit_ms / 4 * 3 : STOP_MS;
	const long polite_ms = stop_ms / 2 < POLITE_MS ? stop_ms / 2 : POLITE_MS;
	int signal = SIGTERM;
	long killed_ms = 0; /* after the first round of SIGKILL */
	for (int pause_ms = PAUSE_FIRST_MS; !let_go(f, p.device, signal, why);) {
		if (signal == SIGTERM) /* it may stay mounted here, and be taken by another node */
			(void)qd_filesystem_suspend(f);
		if (signal == SIGKILL && killed_ms == 0)
			killed_ms = now_ms();
		/* SIGKILL gets its time even if a slow flush has used up all. */
		if (now_ms() - begun_ms > stop_ms && killed_ms != 0 && now_ms() - killed_ms > polite_ms / 2) {
			(void)qd_users_in_kernel(p.device, f->directory, why); /* else as it is */
			return qd_ocf_fail(QD_OCF_GENERIC, "%s is still in use: %s", p.path, why);
		}
		(void)poll(NULL, 0, pause_ms); /* the kernel tells nobody when a mount is no longer busy */
		const bool kills = now_ms() - begun_ms >= polite_ms;
		pause_ms = kills && signal != SIGKILL ? PAUSE_FIRST_MS
			   : pause_ms < PAUSE_LAST_MS ? 2 * pause_ms
						      : pause_ms;
		signal = kills ? SIGKILL : 0;
	}
	qd_record_remove(p.device);
	return QD_OCF_SUCCESS;
}

enum qd_ocf_status qd_filesystem_suspend(const struct qd_filesystem *f)
{
	struct qd_mount shown;
	if (qd_mounts_at(f->directory, &shown) && shown.device != 0)
		qd_health_flush(f->directory);
	return QD_OCF_SUCCESS;
}
