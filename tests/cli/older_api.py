#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""quorum-api of a release without routes for orders: older_api.py LISTEN REAL passes on only what that one had."""

import http.client
import http.server
import re
import socket
import socketserver
import sys

RELEASED = re.compile(r'/v1/(config|handover|quorum/force|groups/[^/]+/(move|reset|fail))')


class Handler(http.server.BaseHTTPRequestHandler):
    def relay(self):
        body = self.rfile.read(int(self.headers.get('Content-Length', 0)))
        status, answer = 404, b'{"error": {"code": "not-found", "text": "expected /v1/status"}}'
        if len(body) > 512:
            status, answer = 413, b'{"error": {"code": "too-large", "text": "expected a body of 512 bytes"}}'
        if self.command == 'GET' or RELEASED.fullmatch(self.path):
            real = http.client.HTTPConnection('localhost')
            real.sock = socket.socket(socket.AF_UNIX)
            real.sock.connect(sys.argv[2])
            real.request(self.command, self.path, body or None)
            response = real.getresponse()
            status, answer = response.status, response.read()
        self.send_response(status)
        self.send_header('Content-Length', str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    do_GET = do_POST = relay

    def log_message(self, *_):
        pass


socketserver.ThreadingUnixStreamServer(sys.argv[1], Handler).serve_forever()
