/* SPDX-License-Identifier: Apache-2.0 */
/* Looking at the witness in a directory, as every member does all the time: what it says, and what it costs. */
#include "unit/unit.h"

#include "share/lock.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>

enum {
	PATH_BYTES = 200,
	NODES = 3,
	C_MS = 6000,
};

static char root[PATH_BYTES];
static char dir[PATH_BYTES + 64];
static const uint8_t CLUSTER[QD_WITNESS_CLUSTER_BYTES] = {0xab, 1, 2,  3,  4,  5,  6,  7,
							  8,	9, 10, 11, 12, 13, 14, 15};
static struct qd_mono now;
static struct qd_share_files files;
static struct qd_share_lock nodes[NODES + 1];
static struct qd_witness_answer got;
static uint64_t ids;
static bool no_birth; /* the client of who asks does not know when the directory was made */
static unsigned reads, writes;

static struct qd_mono fake_now(void)
{
	return now;
}

static bool fit(const char *where, char *why, size_t why_bytes)
{
	(void)where;
	UNIT_OK(why_bytes > 0);
	why[0] = '\0';
	return true;
}

static int identify(const char *where, uint64_t *inode, uint64_t *birth_ns)
{
	const int rc = qd_share_files_kernel.identify(where, inode, birth_ns);
	*birth_ns = no_birth ? 0 : 77;
	return rc;
}

static int read_file(const char *where, const char *name, uint8_t *to, size_t len_bytes)
{
	reads++;
	return qd_share_files_kernel.read(where, name, to, len_bytes);
}

static int write_file(const char *where, const char *name, const uint8_t *data, size_t len_bytes)
{
	writes++;
	return qd_share_files_kernel.write(where, name, data, len_bytes);
}

static int create(const char *where, const char *name, const char *own, const uint8_t *data, size_t len_bytes)
{
	writes++;
	return qd_share_files_kernel.create(where, name, own, data, len_bytes);
}

static enum qd_witness_verdict ask_with(uint32_t node, enum qd_witness_ask what, uint64_t epoch,
					struct qd_tag tag)
{
	const struct qd_witness_request q = {.ask = what,
					     .id = ++ids,
					     .node = node,
					     .incarnation = 100 + node,
					     .epoch = epoch,
					     .tag = tag,
					     .challenge_ns = (uint64_t)qd_span_ms(C_MS).ns};
	qd_share_lock_ask(&nodes[node], &q, &got);
	return got.verdict;
}

static enum qd_witness_verdict ask(uint32_t node, enum qd_witness_ask what, uint64_t epoch)
{
	return ask_with(node, what, epoch, (struct qd_tag){0});
}

static void empty(void)
{
	DIR *d = opendir(dir);
	for (const struct dirent *e = d == NULL ? NULL : readdir(d); e != NULL; e = readdir(d)) {
		if (e->d_name[0] != '.')
			(void)unlinkat(dirfd(d), e->d_name, 0);
	}
	if (d != NULL)
		(void)closedir(d);
	(void)rmdir(dir);
}

static void fresh_confirmed(void)
{
	empty();
	UNIT_EQUAL(mkdir(dir, 0700), 0);
	for (uint32_t n = 1; n <= NODES; n++)
		UNIT_EQUAL(qd_share_lock_init(&nodes[n], &files, root, CLUSTER, n), 0);
	UNIT_EQUAL(ask(1, QD_WITNESS_CONFIRM, 64), QD_WITNESS_OK);
}

/* Whether a client knows when the directory was made does not decide who owns the store. */
static void births(void)
{
	for (unsigned i = 0; i < 2; i++) {
		unit_case("%s confirms", i == 0 ? "who knows it" : "who does not");
		no_birth = i == 1;
		fresh_confirmed();
		no_birth = false;
		UNIT_EQUAL(ask(1, QD_WITNESS_LOCK, 128), QD_WITNESS_OK);
		no_birth = true;
		UNIT_EQUAL(ask(2, QD_WITNESS_SHOW, 0), QD_WITNESS_OK);
		UNIT_EQUAL(got.holder, 1);
		UNIT_EQUAL(ask(2, QD_WITNESS_LOCK, 193), QD_WITNESS_HELD);
		no_birth = false;
		UNIT_EQUAL(ask(1, QD_WITNESS_RENEW, 128), QD_WITNESS_OK);
	}
}

static void cheap_and_true(void)
{
	const struct qd_tag tag = {128, 7};
	fresh_confirmed();
	UNIT_EQUAL(ask(3, QD_WITNESS_SHOW, 0), QD_WITNESS_OK);
	UNIT_EQUAL(got.holder, 0);
	UNIT_EQUAL(ask(1, QD_WITNESS_LOCK, 128), QD_WITNESS_OK);
	UNIT_EQUAL(ask_with(1, QD_WITNESS_PUT, 128, tag), QD_WITNESS_OK);
	for (unsigned i = 0; i < 5; i++) {
		reads = writes = 0;
		UNIT_EQUAL(ask(3, QD_WITNESS_SHOW, 0), QD_WITNESS_OK); /* it never held it */
		UNIT_EQUAL(got.holder, 1);
		UNIT_EQUAL(got.epoch, 128);
		UNIT_EQUAL(qd_tag_compare(got.tag, tag), 0);
		UNIT_EQUAL(writes, 0);
		UNIT_EQUAL(reads, i == 0 ? 4 : 2); /* grant and tag once; confirmation and beat each time */
	}
	now = qd_mono_add(now, qd_span_ms(2 * (int64_t)C_MS));
	UNIT_EQUAL(ask(2, QD_WITNESS_SHOW, 0), QD_WITNESS_OK);
	UNIT_EQUAL(got.holder, 1); /* until somebody else is granted it */
	UNIT_EQUAL(ask(1, QD_WITNESS_RELEASE, 128), QD_WITNESS_OK);
	UNIT_EQUAL(ask(3, QD_WITNESS_SHOW, 0), QD_WITNESS_OK);
	UNIT_EQUAL(got.holder, 0);
	UNIT_EQUAL(ask(2, QD_WITNESS_LOCK, 193), QD_WITNESS_OK);
	UNIT_EQUAL(ask(1, QD_WITNESS_SHOW, 0), QD_WITNESS_OK);
	UNIT_EQUAL(got.holder, 2);
	UNIT_EQUAL(got.epoch, 193);
}

static const struct unit_test TESTS[] = {
	{"a client that does not know when a directory was made has the same store", births},
	{"a look costs two reads and no write, and says who holds the lock", cheap_and_true},
};

int main(void)
{
	char name[] = "/tmp/qd-share-look-XXXXXX";
	if (mkdtemp(name) == NULL)
		return EXIT_FAILURE;
	(void)snprintf(root, sizeof root, "%s", name);
	(void)snprintf(dir, sizeof dir, "%s/ab0102030405060708090a0b0c0d0e0f", root);
	now = (struct qd_mono){UINT64_C(1000000000000)};
	files = qd_share_files_kernel;
	files.now = fake_now;
	files.fit = fit;
	files.identify = identify;
	files.read = read_file;
	files.write = write_file;
	files.create = create;
	const int rc = unit_run("t_share_look", TESTS, UNIT_COUNT(TESTS));
	empty();
	(void)rmdir(root);
	return rc;
}
