"""Runs every command of hactl on the pair of the README, which has a witness.

The commands are taken from hactl's help, so a new one fails here until it has a line.
"""
import re

KEEPALIVED = '''vrrp_instance VI {
    interface eth0
    virtual_router_id 1
    virtual_ipaddress {
        10.77.0.9/24
    }
}
'''

# Each line has the exit code that it must give. The pair has no data, alerts, fence device or routed address.
CALLS = [
    (0, 'status --check --wait'), (0, 'help move'), (0, 'why'), (0, 'explain deadtime'), (0, 'keygen'),
    (0, 'check'), (0, 'diff'), (0, 'net --seconds 1'), (0, 'timeline'), (0, 'loglevel'), (0, 'reload'),
    (0, 'upgrade --dry-run'), (0, 'upgrade --yes'),
    (0, 'health'), (0, 'health test'), (3, 'notify test'), (0, 'cleanup'), (0, 'rehearse --dry-run'),
    (0, 'import /root/keepalived.conf --peer node2 --print'), (6, 'bgp frr'),
    (0, 'init --peer node2 --address 10.77.0.9/24 --config-dir /root/other'), (3, 'join 127.0.0.1 secret'),
    (0, 'data'), (3, 'data rebuild nginx --yes'), (2, 'data rebuild --yes'), (3, 'data rebuild'),
    (3, 'data force nginx --yes'), (0, 'quorum ignore'),
    (3, 'data restart nginx'), (3, 'data restore nginx true --yes'), (3, 'data remove nginx --yes'),
    (3, 'fence node2'), (3, 'fence test node2'), (3, 'fence confirm node2'), (3, 'fence history'),
    (0, 'standby nginx'), (0, 'takeover --group nginx'), (0, 'standby --stay'), (0, 'active'),
    (0, 'move nginx node2'), (3, 'here nginx'), (255, 'here nginy'),
    (0, 'move nginx --back'), (0, 'here nginx'), (0, 'failback'), (2, 'standby all --group nginx'),
    (0, 'stop nginx'), (0, 'start nginx'), (0, 'restart nginx'), (3, 'lost node2 --yes'),
    (0, 'maintenance on'), (0, 'maintenance off'), (0, 'key rotate'), (0, 'witness add 10.77.0.3'),
    (0, 'witness remove'), (0, 'apply'), (0, 'status --check --wait'),
    (3, 'node replace node2 --dry-run'), (3, 'node reset --dry-run'),
    (0, 'node add node3 --dry-run'), (0, 'node remove node2 --dry-run'), (0, 'edit'), (124, 'events'),
]


def commands_below(node, words):
    text = re.sub(r'^Positionals:\n(.+\n)*', '', node.run('hactl', 'help', *words), flags=re.M)
    names = re.findall(r'^  ([a-z]+)', text, re.M)
    return [command for name in names for command in commands_below(node, [*words, name])] or [words]


def play(node):
    commands = commands_below(node, [])
    assert len(commands) > 30, f'the help names only {commands}'
    text = node.run('hactl', '--help')
    assert commands[0] == ['status'] and max(map(len, text.splitlines())) <= 80, text
    assert '\n  status' in text and '\n  failback' not in text, "'hactl --help' lists an older form"
    wrong = [f'nothing runs {words}' for words in commands
             if not any(line.split()[:len(words)] == words for _, line in CALLS)]
    node.write('/root/keepalived.conf', KEEPALIVED)
    for wanted, line in CALLS:
        code, said = node.call('env', 'VISUAL=sed -i 1i#edited', 'timeout', '1' if wanted == 124 else '120',
                               'hactl', *line.split())
        if code != wanted:
            wrong.append(f'hactl {line} exits with {code} instead of {wanted}: {said}')
    assert not wrong, '\n'.join(wrong)
