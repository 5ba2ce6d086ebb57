# SPDX-License-Identifier: Apache-2.0
"""The stamps of the writer on the data area (src/scsi/stamp.h), read from the file behind the disk."""

import struct

CRC32C_POLYNOMIAL = 0x82f63b78


def crc32c(data):
    table = []
    for i in range(256):
        for _ in range(8):
            i = i >> 1 ^ (CRC32C_POLYNOMIAL if i & 1 else 0)
        table.append(i)
    crc = 0xffffffff
    for byte in data:
        crc = crc >> 8 ^ table[(crc ^ byte) & 0xff]
    return crc ^ 0xffffffff


class Stamp:
    def __init__(self, slot, sector):
        self.slot = slot
        self.epoch, self.sequence, self.said_slot, boot_ns, self.node = struct.unpack('<QQQQI', sector[8:44])
        self.at = boot_ns / 1e6
        self.whole = struct.unpack('<I', sector[508:512])[0] == crc32c(sector[:508])


def read(path):
    """All stamps on a disk with sectors of 512 bytes, read from the file behind it, which no writer can hide from."""
    with open(path, 'rb') as f:
        data = f.read()
    data_lba = struct.unpack('<Q', data[96:104])[0]
    found = []
    for at in range(data_lba * 512, len(data), 512):
        if data[at:at + 8] == b'QDSTAMP1':
            found.append(Stamp(at // 512 - data_lba, data[at:at + 512]))
    return found


def errors(found):
    """What is wrong with a log of stamps: from slot 0 on without a gap, epochs that rise, each from sequence 0 on."""
    wrong = []
    for number, s in enumerate(found):
        last = found[number - 1] if number > 0 else None
        new = last is None or s.epoch != last.epoch
        if s.slot != number or s.said_slot != number:
            wrong.append('slot %d: a gap, or a stamp for slot %d' % (s.slot, s.said_slot))
        if not s.whole:
            wrong.append('slot %d: torn' % s.slot)
        if last is not None and s.epoch < last.epoch:
            wrong.append('slot %d: epoch %d after epoch %d' % (s.slot, s.epoch, last.epoch))
        if s.sequence != (0 if new else last.sequence + 1):
            wrong.append('slot %d: epoch %d, sequence %d out of order' % (s.slot, s.epoch, s.sequence))
        if last is not None and s.at < last.at:
            wrong.append('slot %d: written before the one in front of it' % s.slot)
    return wrong
