#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compare a running node with docs/reference/openapi.yaml. Prints what differs, and exits with 1 then.

usage: openapi.py socket PATH USER      answers fit their schemas; USER is refused exactly what is marked x-root
       openapi.py port HOST:PORT        exactly the operations with that tag are served
       openapi.py console HOST:PORT CERTIFICATE TOKEN

The node needs a group `web`. Each POST has a body that is refused, so nothing changes.
"""

import http.client
import json
import os
import pwd
import socket
import ssl
import sys

import yaml

with open('docs/reference/openapi.yaml', encoding='utf-8') as f:
    SPEC = yaml.safe_load(f)
TYPES = {dict: 'object', list: 'array', str: 'string', int: 'integer', bool: 'boolean', type(None): 'null'}


def resolve(node):
    if '$ref' not in node:
        return node
    kind, name = node['$ref'].split('/')[2:]
    return SPEC['components'][kind][name]


def misfits(value, schema, at):
    """Stricter than JSON Schema: an object whose properties are listed has no others."""
    schema = resolve(schema)
    if 'anyOf' in schema:
        return min((misfits(value, one, at) for one in schema['anyOf']), key=len)
    kind = TYPES[type(value)]
    if kind not in schema.get('type', kind) or value not in schema.get('enum', [value]):
        return ['%s: %r does not fit' % (at, value)]
    found = []
    if kind == 'array':
        for item in value:
            found += misfits(item, schema.get('items', {}), at + '[]')
    if kind == 'object' and 'properties' in schema:
        known = schema['properties']
        found += ['%s.%s is missing' % (at, key) for key in schema.get('required', []) if key not in value]
        for key, item in value.items():
            found += misfits(item, known[key], at + '.' + key) if key in known else ['%s.%s is not described' % (at, key)]
    return found


def operations():
    for path, item in SPEC['paths'].items():
        for method in sorted(item.keys() - {'parameters'}):
            yield method.upper(), path.replace('{name}', 'web'), item[method]


def ask(connection, method, path, headers=None):
    """(status, media type, the document or None)"""
    connection.request(method, path, '[]' if method == 'POST' else None, headers or {})
    answer = connection.getresponse()
    media = answer.getheader('Content-Type').split(';')[0]
    document = json.load(answer) if media == 'application/json' and method != 'HEAD' else None
    connection.close()
    return answer.status, media, document


def unix(path, user='root'):
    connection = http.client.HTTPConnection('localhost')
    connection.sock = socket.socket(socket.AF_UNIX)
    connection.sock.settimeout(60)
    entry = pwd.getpwnam(user)
    os.setegid(entry.pw_gid)
    os.seteuid(entry.pw_uid)
    connection.sock.connect(path)
    os.seteuid(0)
    os.setegid(0)
    return connection


def check_answer(listener, method, path, operation, answer):
    status, media, document = answer
    at = '%s %s (%d)' % (method, path, status)
    if method == 'HEAD':  # no body tells an unknown route from a group that is elsewhere
        served = status == 200 or status == 404 and media == 'text/plain'
    else:
        served = status != 405 and (document or {}).get('error', {}).get('code') != 'not-found'
    if served != (listener in operation['tags']):
        return ['%s is %s at the %s' % (at, 'served' if served else 'not served', listener)]
    if not served or method == 'HEAD':
        return []
    content = resolve(operation['responses'].get(str(status)) or operation['responses']['default'])['content']
    if media not in content:
        return ['%s answers with %s' % (at, media)]
    return misfits(document, content[media]['schema'], at) if document is not None else []


def check(listener, where, *rest):
    for method, path, operation in operations():
        if listener == 'socket':
            answer = ask(unix(where), method, path)
            if (ask(unix(where, rest[0]), method, path)[0] == 403) != operation.get('x-root', False):
                yield '%s %s: x-root is wrong' % (method, path)
        elif listener == 'port':
            answer = ask(http.client.HTTPConnection(where, timeout=60), method, path)
        elif method == 'DELETE':
            continue  # it would end the session
        else:
            context = ssl.create_default_context(cafile=rest[0])
            answer = ask(http.client.HTTPSConnection(where, timeout=60, context=context), method, path,
                         {'Authorization': 'Bearer ' + rest[1]})
        yield from check_answer(listener, method, path, operation, answer)


if __name__ == '__main__':
    sys.exit('\n'.join(check(*sys.argv[1:])) or 0)
