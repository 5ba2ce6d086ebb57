# SPDX-License-Identifier: Apache-2.0
"""Keeps the record of a real server: ten times a second it asks the one on its own machine, and notes each answer.
usage: client.py nginx|postgresql|mariadb RECORDS"""

import os
import socket
import struct
import sys
import time


def answer(server, wanted):
    heard = b''
    while wanted not in heard:
        more = server.recv(1 << 16)
        if not more:
            raise ConnectionError
        heard += more


def nginx(server):
    while True:
        server.sendall(b'GET / HTTP/1.1\r\nHost: matrix\r\n\r\n')
        yield answer(server, b'</html>')


def postgresql(server):
    hello = b'\0\3\0\0user\0postgres\0\0'
    server.sendall(struct.pack('>I', len(hello) + 4) + hello)
    answer(server, b'Z\0\0\0\5')  # ReadyForQuery
    query = b"select 'wor' || 'ks'\0"
    while True:
        server.sendall(b'Q' + struct.pack('>I', len(query) + 4) + query)
        yield answer(server, b'works')


def mariadb(server):
    def send(number, body):
        server.sendall(struct.pack('<I', len(body) | number << 24) + body)
    answer(server, b'MariaDB')
    send(1, struct.pack('<IIB23x', 0x8201, 1 << 20, 8) + b'root\0\0')  # protocol 4.1, no password
    answer(server, b'\0\0\2\0')  # OK, as the packet numbered 2
    while True:
        send(0, b"\3select concat('wor', 'ks')")
        yield answer(server, b'works')


def read(path):
    with open(path, encoding='utf-8') as f:
        return f.read()


def main(kind, records):
    ask, port = {'nginx': (nginx, 80), 'postgresql': (postgresql, 5432), 'mariadb': (mariadb, 3306)}[kind]
    out, node = os.open(records, os.O_WRONLY | os.O_APPEND), read('/run/app/node').strip()
    while True:
        try:
            with socket.create_connection(('127.0.0.1', port), 1) as server:
                pid = int(read('/run/app/app.pid'))
                process = '%d.%s' % (pid, read('/proc/%d/stat' % pid).split()[21])  # and when it began
                answers = ask(server)
                while True:
                    asked_ms = time.clock_gettime(time.CLOCK_BOOTTIME) * 1000  # it has worked since, however late this is read
                    next(answers)
                    os.write(out, ('%d app %s %s 0\n' % (asked_ms, node, process)).encode())
                    time.sleep(0.1)
        except (OSError, ValueError):
            time.sleep(0.1)


if __name__ == '__main__':
    main(*sys.argv[1:])
