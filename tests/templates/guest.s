# SPDX-License-Identifier: Apache-2.0
# A whole guest in a boot sector: it counts on its disk how often it was booted and shut down, and halts in between.
	.code16
	.set HERE, 0x7c00
	.set PM_STATUS, 0x600		# ACPI's registers, where SeaBIOS puts them
	.set PM_ENABLE, 0x602
	.set PM_CONTROL, 0x604
	.set POWER_BUTTON, 0x100
	.set POWER_OFF, 0x2000

	xor %ax, %ax
	mov %ax, %ds
	mov %ax, %es
	mov $PM_ENABLE, %dx
	mov $POWER_BUTTON, %ax
	out %ax, %dx
	incb HERE + 508
	call save
idle:	sti
	hlt
	mov $PM_STATUS, %dx
	in %dx, %ax
	test $POWER_BUTTON, %ax
	jz idle
	incb HERE + 509
	call save
	mov $PM_CONTROL, %dx
	mov $POWER_OFF, %ax
	out %ax, %dx
off:	hlt
	jmp off

save:	mov $0x0301, %ax		# the BIOS writes one sector, the first of the first disk
	mov $HERE, %bx
	mov $1, %cx
	mov $0x80, %dx
	int $0x13
	ret

	.org 508
	.byte 0, 0			# boots, shutdowns
	.word 0xaa55
