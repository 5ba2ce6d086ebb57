#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Which copy of a service runs when, by this machine's clock and without asking the cluster.

beats.py record FILE NODE=ADDRESS...   until it is killed. FILE gets a line "TIME SERVICE NODE COPY" for each datagram
                                       "SERVICE NODE COPY" on port 7000, and for each answer of a PostgreSQL at an ADDRESS.
                                       At an ADDRESS:PORT it is a MariaDB.
beats.py judge FILE                    fails if a copy was heard after a later copy of its service.
"""
import socket
import sys
import threading
import time

import psycopg2

from rows import connect

PORT = 7000
PAUSE = 0.2


def ask_database(node, address, put):
    connection = None
    while True:
        connection = connection or connect(address, 5432)
        try:
            if connection is not None:
                with connection.cursor() as cursor:
                    cursor.execute("select extract(epoch from pg_postmaster_start_time())")
                    put(f"payroll {node} {cursor.fetchone()[0]}")
        except psycopg2.Error:
            connection.close()
            connection = None
        time.sleep(PAUSE)


def greet_mariadb(node, address, put):
    """The server speaks first, if only to refuse this host. After a silence it counts as another copy."""
    copy, answered = 0, False
    while True:
        try:
            with socket.create_connection(address.split(":"), timeout=1) as connection:
                answers = b"MariaDB" in connection.recv(200)
        except OSError:
            answers = False
        copy, answered = copy + (answers and not answered), answers
        if answers:
            put(f"shop {node} {copy}")
        time.sleep(PAUSE)


def record(file, *nodes):
    lock = threading.Lock()
    with open(file, "w", encoding="ascii", buffering=1) as log, socket.socket(type=socket.SOCK_DGRAM) as beats:
        def put(line):
            with lock:
                log.write(f"{time.time():.3f} {line}\n")

        beats.bind(("", PORT))
        for node in nodes:
            threading.Thread(target=greet_mariadb if ":" in node else ask_database, args=(*node.split("="), put), daemon=True).start()
        while True:
            put(beats.recv(200).decode("ascii").strip())


def judge(file):
    copies = {}  # of each service, in the order in which they were first heard
    with open(file, encoding="ascii") as log:
        for when, service, *copy in (line.split() for line in log if line.endswith("\n")):
            known = copies.setdefault(service, [])
            if copy not in known:
                known.append(copy)
            if copy != known[-1]:
                sys.exit(f"{service} runs twice at {when}: {' '.join(copy)}, and {' '.join(known[-1])}")
    if not copies:
        sys.exit("no service was heard")
    print("; ".join(f"{service}: {' '.join(node for node, _ in known)}" for service, known in sorted(copies.items())))


{"record": record, "judge": judge}[sys.argv[1]](*sys.argv[2:])
