# SPDX-License-Identifier: Apache-2.0
"""systemd for quorumd's unit, with Type=notify and Restart=on-failure. It ends when the main process has ended cleanly.
usage: [READY_FILE=FILE] supervise.py COMMAND...     FILE is made when `systemctl start` would return"""

import os
import pathlib
import select
import signal
import socket
import struct
import sys
import time

RESTART_S = 0.1  # RestartSec
CLEAN = (0, signal.SIGHUP, signal.SIGINT, signal.SIGTERM, signal.SIGPIPE)  # wait statuses
CREDENTIALS = struct.Struct('3i')


def notified_pid(notify, main):
    """The main process, by the messages so far. Only that one may name another."""
    while True:
        try:
            text, [(_, _, sender)], _, _ = notify.recvmsg(4096, socket.CMSG_SPACE(CREDENTIALS.size))
        except BlockingIOError:
            return main
        if CREDENTIALS.unpack(sender)[0] != main:
            continue
        if text.startswith(b'MAINPID='):
            main = int(text.partition(b'=')[2])
        if text.startswith(b'READY=1') and 'READY_FILE' in os.environ:
            pathlib.Path(os.environ['READY_FILE']).touch()


def run(command, notify, ended):
    """The wait status of the last main process."""
    main = os.posix_spawnp(command[0], command, {**os.environ, 'NOTIFY_SOCKET': '@' + notify.getsockname()[1:].decode()})
    while True:
        if notify not in select.select([notify, ended], [], [])[0]:
            os.read(ended, 4096)
        while child := os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT):
            main = notified_pid(notify, main)  # what it has said before its exit
            status = os.waitpid(child.si_pid, 0)[1]
            if child.si_pid == main:
                return status
        main = notified_pid(notify, main)


def supervise(command):
    notify = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
    notify.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
    notify.bind('')
    ended, wake = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
    signal.signal(signal.SIGCHLD, lambda *_: None)
    signal.set_wakeup_fd(wake)
    while run(command, notify, ended) not in CLEAN:
        print('supervise.py: the main process has failed', file=sys.stderr, flush=True)
        time.sleep(RESTART_S)


supervise(sys.argv[1:])
