#!/usr/bin/env python3
"""Stands in for the parts of Hetzner's and AWS's APIs that docs/guide/providers.md uses.

    provider_stand_in.py PORT DIRECTORY

The file DIRECTORY/routed has the name of the node with the address. While DIRECTORY/down exists, every request fails.
"""
import http.server
import json
import pathlib
import sys
import urllib.parse

NODES = ['node1', 'node2']
ROUTED = pathlib.Path(sys.argv[2]) / 'routed'
DOWN = pathlib.Path(sys.argv[2]) / 'down'


def routed():
    return ROUTED.read_text() if ROUTED.exists() else ''


def server(name):
    return {'id': NODES.index(name) + 1, 'name': name, 'public_net': {'ipv4': {}, 'ipv6': {}}}


def hetzner(path, query, body):
    address = {'id': 7, 'name': 'web', 'ip': '203.0.113.5', 'type': 'ipv4',
               'server': server(routed())['id'] if routed() else None}
    action = {'id': 1, 'status': 'success', 'progress': 100}
    if path == '/v1/floating_ips/7/actions/assign':
        ROUTED.write_text(NODES[json.loads(body)['server'] - 1])
    answers = {'/v1/floating_ips': {'floating_ips': [address] if query.get('name') == 'web' else []},
               '/v1/floating_ips/7/actions/assign': {'action': action},
               '/v1/actions': {'actions': [action]}, '/v1/actions/1': {'action': action},
               '/v1/servers': {'servers': [server(name) for name in NODES if name == query.get('name')]},
               **{f'/v1/servers/{server(name)["id"]}': {'server': server(name)} for name in NODES}}
    return json.dumps(answers[path])


def aws(form):
    if form['Action'] == 'AssociateAddress':
        assert form['AllocationId'] == 'eipalloc-0123' and form['AllowReassociation'] == 'true'
        # Each instance has two interfaces, so AWS would refuse the id of an instance.
        assert 'InstanceId' not in form and form['NetworkInterfaceId'].startswith('eni-0-')
        ROUTED.write_text(form['NetworkInterfaceId'].removeprefix('eni-0-'))
        return '<AssociateAddressResponse><return>true</return></AssociateAddressResponse>'
    name = {'tag:Name': form['Filter.1.Value.1'], 'ip-address': routed()}[form['Filter.1.Name']]
    interfaces = ''.join(f'<item><networkInterfaceId>eni-{index}-{name}</networkInterfaceId>'
                         f'<attachment><deviceIndex>{index}</deviceIndex></attachment></item>' for index in (1, 0))
    instance = (f'<item><instancesSet><item><instanceId>i-{name}</instanceId><tagSet><item><key>Name</key>'
                f'<value>{name}</value></item></tagSet><networkInterfaceSet>{interfaces}</networkInterfaceSet>'
                '</item></instancesSet></item>' if name else '')
    return f'<DescribeInstancesResponse><reservationSet>{instance}</reservationSet></DescribeInstancesResponse>'


class Api(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        url = urllib.parse.urlparse(self.path)
        body = self.rfile.read(int(self.headers.get('Content-Length', 0))).decode()
        if DOWN.exists():
            return self.send_error(503)
        is_hetzner = url.path.startswith('/v1/')
        text = (hetzner(url.path, dict(urllib.parse.parse_qsl(url.query)), body) if is_hetzner
                else aws(dict(urllib.parse.parse_qsl(body))))
        self.send_response(200)
        self.send_header('Content-Type', 'application/json' if is_hetzner else 'text/xml')
        self.end_headers()
        self.wfile.write(text.encode())

    do_POST = do_GET


if __name__ == '__main__':
    http.server.ThreadingHTTPServer(('', int(sys.argv[1])), Api).serve_forever()
