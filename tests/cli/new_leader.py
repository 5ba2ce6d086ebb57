# SPDX-License-Identifier: Apache-2.0
"""A proxy for quorum-api. Its first lists of groups are those of a leader to which only one node has reported.
usage: new_leader.py OWN-SOCKET API-SOCKET NODE COUNT"""

import http.client
import http.server
import itertools
import json
import socket
import socketserver
import sys

OWN, API, NODE, COUNT = sys.argv[1:]
lists = itertools.count()


def unreported(body):
    document = json.loads(body)
    for group in document['groups']:
        if group['node'] != NODE:
            group.update(node=None, state='unknown', left_alone=None)
    return json.dumps(document).encode()


class Proxy(http.server.BaseHTTPRequestHandler):
    def forward(self):
        api = http.client.HTTPConnection('localhost')
        with socket.socket(socket.AF_UNIX) as api.sock:
            api.sock.connect(API)
            api.request(self.command, self.path, self.rfile.read(int(self.headers.get('Content-Length', 0))) or None)
            answer = api.getresponse()
            body = answer.read()
        if self.path == '/v1/groups' and next(lists) < int(COUNT):
            body = unreported(body)
        self.send_response(answer.status)
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = forward  # noqa: N815  # the names that http.server calls

    def address_string(self):
        return '-'


with socketserver.UnixStreamServer(OWN, Proxy) as server:
    print('listening', flush=True)
    server.serve_forever()
