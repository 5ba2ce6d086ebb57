# SPDX-License-Identifier: Apache-2.0
"""How long this machine has held a case up. It excuses nothing: it is printed with a failure, to help find its cause."""

import contextlib
import threading
import time

INTERVAL_S = 0.05


def disk_wait_ms():
    """For so long since the boot some process has waited for a disk; 0 without CONFIG_PSI."""
    with contextlib.suppress(OSError), open('/proc/pressure/io', encoding='ascii') as pressure:
        return int(pressure.readline().rpartition('=')[2]) / 1000
    return 0


class Stalls(threading.Thread):
    def __init__(self):
        super().__init__(daemon=True)
        self.ending = threading.Event()
        self.late_ms = self.disk_ms = 0

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.ending.set()
        self.join()

    def __str__(self):
        return 'meanwhile a timer was up to %.0f ms late, and a disk stalled for up to %.0f ms' % (self.late_ms, self.disk_ms)

    def run(self):
        then, waited, stalled = time.monotonic(), disk_wait_ms(), 0
        while not self.ending.wait(INTERVAL_S):
            now, waits = time.monotonic(), disk_wait_ms()
            passed = (now - then) * 1000
            stalled = stalled + passed if waits - waited > passed / 2 else 0
            self.late_ms, self.disk_ms = max(self.late_ms, passed - INTERVAL_S * 1000), max(self.disk_ms, stalled)
            then, waited = now, waits
