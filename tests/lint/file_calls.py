# SPDX-License-Identifier: Apache-2.0
"""Prints the calls by which objects of quorumd and quorum-runner reach a file by name, unless a table lists them.
usage: file_calls.py BUILD TABLE SOURCE...     Calls through pointers are not followed."""

import collections
import re
import subprocess
import sys

LOOPS = ('src/daemon/', 'src/runner/')
FILE_CALL = re.compile(r'_*(f?open(?:at|dir)?|f?sync|fdatasync|rename(?:at2?)?|l?stat|statx|fstatat|statfs|access|faccessat|mkdir(?:at)?'
                       r'|unlink(?:at)?|readlink(?:at)?|realpath|chmod|scandir|getpwnam|getgrnam|getaddrinfo'
                       r'|gmtime|localtime|mktime|tzset)(?:64)?(?:_r|_2|_chk)?$')


def read_calls(build, sources):
    """{source: {function: the names that it calls}}"""
    objects = {'%s/%so' % (build, source[:-1]): source for source in sources}
    listing = subprocess.run(['objdump', '-dr', '--no-show-raw-insn', *objects], capture_output=True, text=True, check=True).stdout
    calls = collections.defaultdict(lambda: collections.defaultdict(set))
    for line in listing.splitlines():
        if match := re.match(r'(\S+\.o):\s+file format', line):
            functions = calls[objects[match[1]]]
        elif match := re.match(r'[0-9a-f]+ <([^>.]+)[^>]*>:', line):
            called = functions[match[1]]
        elif match := re.search(r'(?:R_\w+_(?:PLT32|CALL26|JUMP26)\s+|\s(?:call|jmp|bl|b)\s+[0-9a-f]+ <(?=[^+]*>))(\w+)', line):
            called.add(match[1])
    return calls


def main(build, table, *sources):
    calls = read_calls(build, sources)
    homes = {name: source for source, functions in calls.items() for name in functions if name.startswith('qd_')}

    def home_of(source, name):
        return source if name in calls[source] else homes.get(name)

    def reaches_file(source, name, seen):
        if source is None:
            return FILE_CALL.match(name) is not None
        if (source, name) in seen:
            return False
        seen.add((source, name))
        return any(reaches_file(home_of(source, other), other, seen) for other in calls[source][name])

    with open(table) as rows:
        listed = {(row.split('\t')[0], name) for row in rows if not row.startswith('#') for name in row.split('\t')[1].split()}
    for source in (source for source in sources if source.startswith(LOOPS)):
        for name in sorted(set().union(*calls[source].values())):
            home = home_of(source, name)
            plain = FILE_CALL.sub(r'\1', name) if home is None else name
            if not (home or '').startswith(LOOPS) and reaches_file(home, name, set()) and (source, plain) not in listed:
                print('%s calls %s, which may wait for a disk: move it to a thread, or give the reason in %s' % (source, plain, table))


if __name__ == '__main__':
    main(*sys.argv[1:])
