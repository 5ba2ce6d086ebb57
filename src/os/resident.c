/* SPDX-License-Identifier: Apache-2.0 */
#include "os/resident.h"

#include <link.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int lock_object(struct dl_phdr_info *object, size_t size, void *unused)
{
	(void)size;
	(void)unused;
	for (size_t i = 0; i < object->dlpi_phnum; i++)
		if (object->dlpi_phdr[i].p_type == PT_LOAD &&
		    syscall(SYS_mlock, object->dlpi_addr + object->dlpi_phdr[i].p_vaddr,
			    object->dlpi_phdr[i].p_filesz) != 0)
			return -1;
	return 0;
}

bool qd_resident_load(void)
{
	tzset(); /* even gmtime_r() would open /etc/localtime */
	return mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) == 0 &&
	       dl_iterate_phdr(lock_object, NULL) == 0;
}
