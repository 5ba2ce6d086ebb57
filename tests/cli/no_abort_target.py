#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""An iSCSI target that answers PREEMPT AND ABORT like PREEMPT: a write that it has accepted lands, whatever happens before
its data comes. Prints the port once it listens; serves until it is killed."""
import collections
import struct
import sys

sys.dont_write_bytecode = True
import fake_target  # noqa: E402

GOOD, CONFLICT = 0, 0x18
keys = {}  # by session
held = []  # session and type
sectors = collections.defaultdict(lambda: bytes(512))


class Session(fake_target.Session):
    def data_in(self, cdb, wanted):
        if cdb[0] == 0x28:
            return sectors[cdb[2:6]].ljust(wanted, b'\0')
        if cdb[0] != 0x5e or cdb[1] > 1:
            return super().data_in(cdb, wanted)
        holder = keys[held[0]] + bytes([0, 0, 0, 0, 0, held[1], 0, 0]) if held else b''
        data = holder if cdb[1] == 1 else b''.join(keys.values())
        return struct.pack('>II', 1, len(data)) + data

    def answer(self, opcode, bhs):
        head = bytearray([opcode, 0x80]) + bytes(14) + bhs[16:20] + bytes(28)
        self.numbers(head, struct.unpack('>I', bhs[24:28])[0] + 1)
        return head

    def ask_for_data(self, bhs):
        head = self.answer(0x31, bhs)
        head[44:48] = bhs[20:24]
        self.send(head)
        return fake_target.read_all(self.conn, 48 + struct.unpack('>I', bhs[20:24])[0])[48:]

    def reserve_out(self, action, kind, key, other):
        if action != 6 and keys.get(self) != key:
            return CONFLICT
        if action in (0, 6):
            keys[self] = other
        elif action == 3:
            keys.clear()
            held.clear()
        elif action == 1 or (keys[held[0]] == other and keys.pop(held[0])):
            held[:] = self, kind
        else:
            return CONFLICT
        return GOOD

    def command(self, bhs, data):
        cdb = bhs[32:48]
        status = GOOD
        if cdb[0] == 0x5f:
            data = data or self.ask_for_data(bhs)
            status = self.reserve_out(cdb[1], cdb[2], data[:8], data[8:16])
        elif cdb[0] != 0x2a:
            super().command(bhs, data)
            return
        elif held and self not in keys:
            status = CONFLICT
        else:
            sectors[cdb[2:6]] = data or self.ask_for_data(bhs)
        head = self.answer(0x21, bhs)
        head[3] = status
        self.send(head)


fake_target.SECTORS = 256  # all of it fits one answer
fake_target.Session = Session
fake_target.main()
