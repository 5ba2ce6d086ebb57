#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Plays quorumd for one quorum-runner: gives orders over the socketpair, checks the reports. One function a case;
runner.bats calls each by its name. Nothing here sleeps: it waits for a report, a file or an exit, with a deadline."""
import os
import select
import signal
import socket
import struct
import subprocess
import sys
import tempfile
import time

VERSION = 19
CONFIG, START, STOP, LEASE, QUIT = range(1, 6)
WATCHDOG = 11
STARTED, START_FAILED, STOPPED, STOP_FAILED, MONITOR_FAILED = range(5)
NEVER = 2**64 - 1
LONG = 20.0


def protect():
    """As quorumd's unit does it; without the right to, the tests that look at it have nothing to see."""
    try:
        with open('/proc/self/oom_score_adj', 'w') as f:
            f.write('-1000')
    except PermissionError:
        pass


def now_ns():
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


def text(s):
    b = s.encode()
    return struct.pack('<H', len(b)) + b


class Runner:
    def __init__(self, script, **settings):
        self.dir = tempfile.mkdtemp(dir=os.environ.get('BATS_TEST_TMPDIR'))
        self.script = os.path.join(self.dir, 'script')
        with open(self.script, 'w') as f:
            f.write('#!/bin/sh\nD=%s\n%s\n' % (self.dir, script))
        os.chmod(self.script, 0o755)
        ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self.sock = ours
        self.log = open(os.path.join(self.dir, 'log'), 'w+')
        fd = theirs.fileno()

        def give():
            os.dup2(fd, 3)
            os.umask(0o077)
            protect()
        self.child = subprocess.Popen([os.environ.get('RUNNER', 'build/quorum-runner')], preexec_fn=give,
                                      close_fds=False, stderr=self.log, stdin=subprocess.DEVNULL)
        theirs.close()
        self.configure(**settings)
        assert self.message()[0] == 1, 'ready'

    def configure(self, start_timeout=10.0, stop_timeout=10.0, monitor_timeout=5.0, claim='', resets=False):
        reset = self.touch('reset') if resets else ''  # a file in place of the kernel's trigger
        spans = [start_timeout, stop_timeout, 0.05, monitor_timeout]
        body = text('payroll') + text('node-a') + text('web') + text(self.script)
        body += b''.join(struct.pack('<q', int(s * 1e9)) for s in spans)
        body += struct.pack('<I', 1) + text('') + text('') + text('') + struct.pack('<I', 0) + text('') * 3 + text(claim) + text(reset) + text('')
        body += struct.pack('<I', 0) + text('') + struct.pack('<II', 0, 0) + text('') * 5 + struct.pack('<qq', 0, 0) + text('')
        self.order(CONFIG, body=body + struct.pack('<qqq', 0, 0, 0))

    def watchdog(self, timeout):
        """A file in place of the device: it grows by a byte whenever it is fed."""
        packet = struct.pack('<HIQQQQq', VERSION, WATCHDOG, 0, 0, 0, 0, int(timeout * 1e9))
        with open(self.touch('watchdog'), 'a') as f:
            socket.send_fds(self.sock, [packet], [f.fileno()])

    def order(self, kind, epoch=0, turn=0, begin=NEVER, by=NEVER, body=b''):
        body += struct.pack('<QI', 0, 0) if kind == LEASE else b''
        self.sock.send(struct.pack('<HIQQQQ', VERSION, kind, epoch, turn, begin, by) + body)

    def lease(self, begin, by):
        t = now_ns()
        return {'begin': t + int(begin * 1e9), 'by': t + int(by * 1e9)}

    def message(self, limit=LONG):
        ready, _, _ = select.select([self.sock], [], [], limit)
        assert ready, 'no message; log:\n' + self.logged()
        packet = self.sock.recv(4096)
        assert packet, 'end of file; log:\n' + self.logged()
        version, tell, report, turn, level, n = struct.unpack('<HIIQIH', packet[:24])
        assert version == VERSION
        return tell, report, turn, packet[24:24 + n].decode()

    def report(self, limit=LONG):
        while True:
            tell, report, turn, _ = self.message(limit)
            if tell == 2:
                return report, turn

    def logged(self):
        self.log.flush()
        with open(os.path.join(self.dir, 'log')) as f:
            return f.read()

    def wait_for(self, what, limit=LONG):
        end = time.monotonic() + limit
        while not what():
            assert time.monotonic() < end, 'waited in vain; log:\n' + self.logged()
            select.select([], [], [], 0.005)

    def file(self, name):
        path = os.path.join(self.dir, name)
        if not os.path.exists(path):
            return None
        with open(path) as f:
            return f.read()

    def touch(self, name):
        path = os.path.join(self.dir, name)
        open(path, 'a').close()
        return path

    def calls(self):
        return (self.file('calls') or '').splitlines()

    def stop(self, turn, by=30.0):
        self.order(STOP, turn=turn, by=now_ns() + int(by * 1e9))
        return self.report()

    def start(self, begin=30.0, by=60.0):
        self.order(START, epoch=77, turn=1, **self.lease(begin, by))
        assert self.report() == (STARTED, 1), self.logged()

    def pid(self):
        self.wait_for(lambda: self.file('pid'))
        return int(self.file('pid'))

    def end(self, status=0):
        self.order(QUIT)
        assert self.child.wait(LONG) == status, self.logged()


def alive(pid):
    try:
        with open('/proc/%d/stat' % pid) as f:
            return f.read().rsplit(')', 1)[1].split()[0] not in 'ZX'
    except OSError:
        return False


SERVICE = '''
case $1 in
start) env >$D/env; echo hello from start; setsid sleep 1000 </dev/null >/dev/null 2>&1 & echo $! >$D/pid.new
  mv $D/pid.new $D/pid ;;
stop) echo $1 >>$D/stops; [ -e $D/pid ] && kill $(cat $D/pid); rm -f $D/pid; exit 0 ;;
monitor) echo x >>$D/monitors; [ -e $D/pid ] && kill -0 $(cat $D/pid) ;;
esac
'''
DEAF = SERVICE.replace('setsid sleep 1000', "setsid sh -c 'trap \"\" TERM; while :; do sleep 1000; done'")
HANGS = SERVICE.replace('stop) ', 'stop) sleep 1000; ').replace('kill -0 $(cat $D/pid)',
                                                                'kill -0 $(cat $D/pid) 2>/dev/null')
LIES = SERVICE.replace('monitor) ', 'monitor) exit 0; ')
# Like an address or a mount, this service is no process: only its stop ends it. A call hangs once if hang.ACTION exists.
MOUNT = '''
echo "$* $QUORUMD_EPOCH" >>$D/calls
if [ -e $D/hang.$1 ]; then rm $D/hang.$1; sleep 1000; fi
case $1 in
start) touch $D/up ;;
stop) [ ! -e $D/busy ] && rm -f $D/up ;;
monitor) [ -e $D/up ] ;;
esac
'''


def start_and_stop():
    r = Runner(SERVICE)
    r.start()
    pid = r.pid()
    assert alive(pid)
    assert 'hello from start' in r.logged()
    env = sorted(line.split('=')[0] for line in r.file('env').split('\n') if line)
    assert env == ['LANG', 'PATH', 'PWD', 'QUORUMD_EPOCH', 'QUORUMD_GROUP', 'QUORUMD_NODE'], env
    assert 'QUORUMD_EPOCH=77\n' in r.file('env') and 'QUORUMD_GROUP=web\n' in r.file('env')
    r.wait_for(lambda: len(r.file('monitors') or '') > 4)
    assert r.stop(2) == (STOPPED, 2)
    assert not alive(pid)
    assert r.stop(3) == (STOPPED, 3)
    r.end()


def inherits_nothing():
    """What the runner needs for its deadlines is not for the service: it runs as if a service manager had started it."""
    r = Runner(SERVICE.replace('start) ', """start) umask >$D/umask; cat /proc/self/oom_score_adj >$D/oom
  ls /proc/self/fd >$D/fds; grep -E '^(Sig(Blk|Ign)|VmLck)' /proc/self/status >$D/status
  chrt -p $$ >$D/priority; """))
    r.start()
    assert r.file('umask') == '0022\n', r.file('umask')
    assert r.file('oom') == '0\n', r.file('oom')
    assert r.file('fds').split() == ['0', '1', '2', '3'], r.file('fds')  # 3: the folder that ls reads
    locked, blocked, ignored = (int(line.split()[1], 16) for line in r.file('status').splitlines())
    # 32 and 33 are the C library's own: nobody can set them, and what make starts has them ignored
    assert (locked, blocked, ignored & ~(3 << 31)) == (0, 0, 0), r.file('status')
    assert 'SCHED_OTHER' in r.file('priority'), r.file('priority')
    assert r.stop(2) == (STOPPED, 2)
    r.end()


def lease_ends():
    r = Runner(SERVICE)
    r.start(begin=0.5, by=20.0)
    pid = r.pid()
    assert r.report() == (STOPPED, 0)
    assert not alive(pid)
    r.end()


def lease_renewed():
    r = Runner(SERVICE)
    r.start(begin=0.6, by=20.0)
    begin = now_ns()
    pid = r.pid()
    for _ in range(8):
        select.select([r.sock], [], [], 0.2)
        r.order(LEASE, **r.lease(0.6, 20.0))
    assert alive(pid)
    assert r.report() == (STOPPED, 0)
    assert now_ns() - begin > 1.9e9
    r.end()


def older_lease_changes_nothing():
    r = Runner(SERVICE)
    r.start(begin=0.7, by=20.0)
    r.order(LEASE, **r.lease(0.1, 0.2))
    begin = now_ns()
    assert r.report() == (STOPPED, 0)
    assert now_ns() - begin > 0.3e9
    r.end()


def hung_stop_is_killed():
    r = Runner(HANGS)
    r.start(begin=0.5, by=4.0)
    pid = r.pid()
    # stop never returns; all of it is killed in time, and monitor proves it
    assert r.report() == (STOPPED, 0), r.logged()
    assert not alive(pid)
    assert 'SIGKILL' in r.logged()
    r.end()


def deaf_daemon_is_killed():
    r = Runner(DEAF)
    r.start()
    pid = r.pid()
    assert r.stop(2) == (STOPPED, 2), r.logged()
    assert not alive(pid)
    r.end()


def lying_monitor_is_stop_failed():
    r = Runner(LIES)
    r.start(begin=0.3, by=1.5)
    pid = r.pid()
    assert r.report() == (STOP_FAILED, 0)
    assert not alive(pid)
    assert 'THIS MACHINE IS NOT RESET' in r.logged()
    r.order(QUIT)
    assert r.child.wait(LONG) == 1


def quorumd_lost():
    r = Runner(SERVICE)
    r.start()
    pid = r.pid()
    r.sock.close()
    assert r.child.wait(LONG) == 0, r.logged()
    assert not alive(pid)
    assert r.file('stops') == 'stop\n'


def waits_for_the_one_before():
    """quorumd was killed, and its runner still stops the group when the next one is told to stop what is left."""
    claim = 'quorum-runner of test %d' % os.getpid()
    slow = SERVICE.replace('stop) ', 'stop) until [ -e $D/go ]; do sleep 0.02; done; ')
    before = Runner(slow, claim=claim)
    before.start()
    pid = before.pid()
    before.sock.close()
    r = Runner(SERVICE, claim=claim)
    r.order(START, epoch=78, turn=1, **r.lease(30.0, 60.0))
    assert r.report() == (START_FAILED, 1)
    r.order(STOP, turn=2, by=now_ns() + int(30e9))
    r.wait_for(lambda: 'process %d, still stops web: it is waited for' % before.child.pid in r.logged())
    assert alive(pid) and r.file('stops') is None
    before.touch('go')
    assert r.report() == (STOPPED, 2), r.logged()
    assert before.child.wait(LONG) == 0 and r.file('stops') == 'stop\n'
    r.end()


def next_lease_postpones_no_reset():
    """The next runner has a long lease, and the one before cannot stop what it has started."""
    claim = 'quorum-runner of test %d' % os.getpid()
    before = Runner(MOUNT, claim=claim, resets=True, stop_timeout=600.0)
    before.start(begin=2.0, by=3.0)
    before.touch('busy')
    r = Runner(MOUNT, claim=claim)
    r.order(STOP, turn=1, by=now_ns() + int(600e9))
    r.order(LEASE, **r.lease(600.0, 600.0))
    before.sock.close()
    before.wait_for(lambda: before.file('reset') == 'b')
    assert before.child.wait(LONG) == 1
    assert r.report() == (STOPPED, 1), r.logged()
    r.end()


def paused_past_its_lease():
    r = Runner(SERVICE)
    r.start(begin=0.6, by=30.0)
    pid = r.pid()
    r.child.send_signal(signal.SIGSTOP)
    end = now_ns() + int(1e9)
    r.wait_for(lambda: now_ns() > end)
    # A newer lease waits in the socket; the one that it had is over, and that comes first.
    r.order(LEASE, **r.lease(5.0, 30.0))
    assert alive(pid)
    r.child.send_signal(signal.SIGCONT)
    assert r.report() == (STOPPED, 0)
    assert not alive(pid)
    r.end()


def start_fails():
    r = Runner('case $1 in start) exit 5 ;; monitor) exit 1 ;; esac')
    r.order(START, epoch=1, turn=4, **r.lease(30, 60))
    assert r.report() == (START_FAILED, 4)
    assert r.stop(5) == (STOPPED, 5)
    r.end()


def ocf_error_is_no_stop():
    """1 of an OCF agent says that it does not know: the stop is tried again, until monitor says 7."""
    r = Runner('OCF_ROOT=/usr/lib/ocf; case $1 in stop) echo x >>$D/stops ;; '
               'monitor) [ $(wc -l <$D/stops) -gt 1 ] && exit 7; exit 1 ;; esac')
    r.order(START, epoch=1, turn=4, **r.lease(30, 60))
    assert r.report() == (STARTED, 4)
    assert r.stop(5) == (STOPPED, 5)
    assert r.file('stops').count('x') == 2
    r.end()


def start_hangs():
    r = Runner('case $1 in start) sleep 1000 ;; monitor) exit 7 ;; esac', start_timeout=0.2)
    r.order(START, epoch=1, turn=4, **r.lease(30, 60))
    assert r.report() == (START_FAILED, 4)
    assert r.stop(5) == (STOPPED, 5)
    r.end()


def stop_during_start():
    r = Runner('case $1 in start) touch $D/began; sleep 1000 ;; monitor) exit 3 ;; esac')
    r.order(START, epoch=1, turn=4, **r.lease(30, 60))
    r.wait_for(lambda: r.file('began') is not None)
    assert r.stop(5) == (STOPPED, 5)
    r.end()


def monitor_fails():
    r = Runner(SERVICE)
    r.start()
    os.kill(r.pid(), signal.SIGKILL)
    assert r.report() == (MONITOR_FAILED, 1)
    assert r.stop(2) == (STOPPED, 2)
    r.end()


def start_after_its_lease():
    r = Runner(SERVICE)
    r.order(START, epoch=1, turn=4, begin=now_ns() - 1, by=now_ns() + int(5e9))
    assert r.report() == (START_FAILED, 4)
    assert r.file('env') is None
    r.end()


def no_script():
    r = Runner(SERVICE)
    os.unlink(r.script)
    r.order(START, epoch=1, turn=4, **r.lease(30, 60))
    assert r.report() == (START_FAILED, 4)
    assert 'No such file' in r.logged() or '127' in r.logged()
    r.child.kill()
    r.child.wait()


def order_of_calls():
    r = Runner(MOUNT)
    assert r.stop(9) == (STOPPED, 9)  # of what an earlier quorumd may have left
    assert r.stop(10) == (STOPPED, 10)
    assert r.calls() == ['stop 0', 'monitor 0'], r.calls()
    r.start()
    r.wait_for(lambda: len(r.calls()) > 4)
    assert r.stop(2) == (STOPPED, 2)
    r.end()
    assert r.calls()[2] == 'start 77' and set(r.calls()[3:-2]) == {'monitor 77'}, r.calls()
    assert r.calls()[-2:] == ['stop 77', 'monitor 77'], r.calls()


def quorumd_decides_after_a_failure():
    """Status 160 is a failure like any other. The runner neither restarts the script nor stops it before the order."""
    r = Runner(MOUNT.replace('touch $D/up', 'exit 160'))
    r.order(START, epoch=1, turn=4, **r.lease(30, 60))
    assert r.report() == (START_FAILED, 4)
    r.order(START, epoch=2, turn=5, **r.lease(30, 60))
    assert r.report() == (START_FAILED, 5)
    assert r.calls() == ['start 1'], r.calls()
    assert r.stop(6) == (STOPPED, 6)
    assert r.calls() == ['start 1', 'stop 1', 'monitor 1'], r.calls()
    r.end()


def killed_start_leaves_its_daemon_to_stop():
    r = Runner(SERVICE.replace('$D/pid ;;', '$D/pid; sleep 1000 ;;', 1))
    r.order(START, epoch=1, turn=4, **r.lease(30, 60))
    pid = r.pid()
    r.configure(start_timeout=0.1)  # a reload applies to the call under way
    assert r.report(5.0) == (START_FAILED, 4)
    assert alive(pid)
    assert r.stop(5) == (STOPPED, 5)
    assert not alive(pid)
    r.end()


def monitor_hangs():
    r = Runner(MOUNT, monitor_timeout=1.0)
    r.start()
    r.touch('hang.monitor')
    assert r.report() == (MONITOR_FAILED, 1)
    assert r.stop(2) == (STOPPED, 2)
    r.end()


def each_call_has_its_own_limit():
    """A stop that hangs is killed and repeated. The monitor after it may take longer than stop_timeout."""
    r = Runner(MOUNT.replace('monitor) ', 'monitor) sleep 1.2; '), stop_timeout=1.0)
    r.touch('up')
    r.touch('hang.stop')
    assert r.stop(1) == (STOPPED, 1)
    assert r.calls() == ['stop 0', 'monitor 0'] * 2, r.calls()
    r.end()


def overdue_leftover_resets_nothing():
    r = Runner(MOUNT, resets=True)
    r.touch('up')
    busy = r.touch('busy')
    assert r.stop(1, by=0.5) == (STOP_FAILED, 1)
    os.unlink(busy)
    assert r.report() == (STOPPED, 1)
    assert r.file('reset') == ''
    r.end()


def overdue_stop_resets():
    r = Runner(MOUNT, resets=True)
    r.start()
    r.touch('busy')
    assert r.stop(2, by=0.5) == (STOP_FAILED, 2)
    r.wait_for(lambda: r.file('reset') == 'b')
    r.end(1)


def watchdog_follows_the_lease():
    r = Runner(MOUNT)
    r.watchdog(1.0)
    r.start(begin=1.5, by=3.0)
    busy = r.touch('busy')
    r.wait_for(lambda: r.file('watchdog'))
    unfed = now_ns() + int(2.2e9)  # a feeding after by - timeout would let the machine outlive its lease
    r.wait_for(lambda: now_ns() > unfed)
    fed = r.file('watchdog')
    assert r.report() == (STOP_FAILED, 0)
    stops = r.calls().count('stop 77')
    r.wait_for(lambda: r.calls().count('stop 77') > stops)
    assert r.file('watchdog') == fed
    os.unlink(busy)
    assert r.report() == (STOPPED, 0)
    r.wait_for(lambda: r.file('watchdog') != fed)
    r.end()


def held_up_until_overdue():
    """The runner wakes in the last 100 ms of its time to stop, which belong to the reset."""
    r = Runner(MOUNT.replace('stop) ', 'stop) sleep 0.1; '))
    lease = r.lease(1.5, 2.5)
    r.order(START, epoch=77, turn=1, **lease)
    assert r.report() == (STARTED, 1)
    r.child.send_signal(signal.SIGSTOP)
    r.wait_for(lambda: now_ns() > lease['by'] - int(0.09e9))
    return r


def stop_follows_the_kill():
    r = held_up_until_overdue()
    r.child.send_signal(signal.SIGCONT)
    r.wait_for(lambda: r.file('up') is None, limit=0.8)
    assert r.report()[0] in (STOP_FAILED, STOPPED)  # STOPPED: this test woke it after the lease
    r.end()


def stop_follows_the_kill_without_quorumd():
    r = held_up_until_overdue()
    r.sock.close()
    r.child.send_signal(signal.SIGCONT)
    r.child.wait(LONG)
    assert r.file('up') is None, r.logged()


if __name__ == '__main__':
    globals()[sys.argv[1]]()
