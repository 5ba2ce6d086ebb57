/* SPDX-License-Identifier: Apache-2.0 */
#include "os/posix/thread.h"

#include <signal.h>

int qd_thread_start(pthread_t *thread, const char *name, size_t stack_bytes, qd_thread_fn *run, void *context)
{
	pthread_attr_t attributes;
	pthread_t detached = 0;
	pthread_t *id = thread != NULL ? thread : &detached;
	sigset_t all, before;
	(void)sigfillset(&all);
	int rc = pthread_attr_init(&attributes);
	if (rc != 0)
		return rc;
	if (stack_bytes > 0)
		rc = pthread_attr_setstacksize(&attributes, stack_bytes);
	if (rc == 0)
		rc = pthread_sigmask(SIG_SETMASK, &all, &before);
	if (rc == 0) {
		rc = pthread_create(id, &attributes, run, context);
		(void)pthread_sigmask(SIG_SETMASK, &before, NULL); /* it was valid before */
	}
	(void)pthread_attr_destroy(&attributes); /* it only frees */
	if (rc != 0)
		return rc;
	(void)pthread_setname_np(*id, name); /* for people only */
	if (thread == NULL)
		(void)pthread_detach(detached); /* last: from here on the id may be gone */
	return 0;
}
