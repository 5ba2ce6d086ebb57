# SPDX-License-Identifier: Apache-2.0
"""A stand-in for the provider of docs/examples/cloud-address, on loopback: cloud.py FOLDER.

It writes FOLDER/port, and each POST to FOLDER/posts. An order is done at the second look after it. FOLDER/mood changes that:
slow (never done), busy (the next POST is refused), race (i-b takes the address just before a detach), or a status and a body
to answer with. FOLDER/leak appears when the token is on a command line during a request.
"""
import http.server
import json
import pathlib
import socketserver
import sys

folder = pathlib.Path(sys.argv[1])
token = (folder / 'token').read_text().strip()
address = {'state': 'free'}
looks = attachments = 0


def attach(instance, state):
    global address, attachments
    attachments += 1
    address = {'state': state, 'instance': instance, 'attachment': 'a-%d' % attachments}


def look_for_leaks():
    for path in pathlib.Path('/proc').glob('[0-9]*/cmdline'):
        try:
            if token.encode() in path.read_bytes():
                (folder / 'leak').touch()
        except OSError:
            pass


class Provider(http.server.BaseHTTPRequestHandler):
    def answer(self, status, body=''):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self):
        global address, looks
        mood = (folder / 'mood').read_text().strip()
        if self.headers['Authorization'] != 'Bearer ' + token:
            return self.answer(401)
        if self.path != '/v1/addresses/192.0.2.7':
            return self.answer(404)
        if mood[:3].isdigit():
            return self.answer(int(mood[:3]), mood[4:])
        looks += 1
        if looks > 1 and mood != 'slow':
            address = {'state': 'free'} if address['state'] in ('free', 'detaching') else dict(address, state='attached')
        self.answer(200, json.dumps(address))

    def do_POST(self):
        global looks
        mood = (folder / 'mood').read_text().strip()
        order = json.loads(self.rfile.read(int(self.headers['Content-Length'])))
        verb = self.path.rpartition('/')[2]
        look_for_leaks()
        with open(folder / 'posts', 'a') as posts:
            print(verb, *order.values(), file=posts)
        if self.headers['Authorization'] != 'Bearer ' + token:
            return self.answer(401)
        if mood == 'busy':
            (folder / 'mood').write_text('')
            return self.answer(429)
        if mood == 'race':
            attach('i-b', 'attached')
        if verb == 'attach':
            attach(order['instance'], 'attaching')
        elif order['attachment'] == address.get('attachment'):
            address['state'] = 'detaching'
        else:
            return self.answer(409)
        looks = 0
        self.answer(202)


server = socketserver.TCPServer(('127.0.0.1', 0), Provider)
(folder / 'port').write_text(str(server.server_address[1]))
server.serve_forever()
