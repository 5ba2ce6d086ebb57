#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What somebody without root's rights does at the two sockets of a node.

usage: orders.py control SOCKET VERSION change|force    ask quorumd itself, as a quorum-api that was taken over would
       orders.py crowd SOCKET CLIENTS PATH             hold so many connections to quorum-api; "" as PATH: say nothing
Prints the answer; crowd prints a line when all are held, and ends with its input."""

import fcntl
import os
import socket
import struct
import sys

CHANGE, FORCE = 5, 6
REPLY = 3


def control(path: str, spoken: str, what: str) -> str:
    text = os.memfd_create('text', os.MFD_ALLOW_SEALING)
    os.write(text, b'cluster: stolen\n')
    fcntl.fcntl(text, fcntl.F_ADD_SEALS, fcntl.F_SEAL_SHRINK | fcntl.F_SEAL_GROW | fcntl.F_SEAL_WRITE)
    request = struct.pack('<HIQQIIQQ', int(spoken), CHANGE if what == 'change' else FORCE, 77, 0, 0, 0, 0, 0)
    request += bytes(37 + 27)  # no names, author or outcome
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as s:
        s.connect(path)
        socket.send_fds(s, [request], [text])
        answer = s.recv(65536)
    version, tell, number, reply, size = struct.unpack_from('<HIQIH', answer)
    if (version, tell, number) != (int(spoken), REPLY, 77):
        sys.exit(f'another answer: {answer!r}')
    return f'{reply}: {answer[20:20 + size].decode()}'


def crowd(path: str, clients: str, url: str) -> str:
    held = []
    for _ in range(int(clients)):
        s = socket.socket(socket.AF_UNIX)
        s.connect(path)
        if url:
            s.sendall(f'GET {url} HTTP/1.1\r\nHost: x\r\n\r\n'.encode())
            s.recv(65536)
        held.append(s)
    print('held', flush=True)
    sys.stdin.read()
    return f'{len(held)}'


if __name__ == '__main__':
    commands = {f.__name__: f for f in (control, crowd)}
    if len(sys.argv) < 3 or sys.argv[1] not in commands:
        sys.exit(__doc__)
    print(commands[sys.argv[1]](*sys.argv[2:]))
