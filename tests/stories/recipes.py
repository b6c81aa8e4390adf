"""The first five minutes of the README and the recipes, with commands and files taken from those pages."""
import pathlib
import re
import time

import cluster as c
from cases import check
from everyday import WAIT_UNTIL_WELL

TREE = pathlib.Path(__file__).resolve().parents[2]
SECOND_ADDRESS = '10.77.0.101'


class Recipe:
    """One section of a page, with the addresses of the test's network."""

    def __init__(self, title, page='docs/guide/recipes.md'):
        section = (TREE / page).read_text(encoding='utf-8').split(f'\n## {title}\n')[1].split('\n## ')[0]
        self.text = section.replace('10.0.0.5', c.ADDRESS).replace('10.0.0.6', SECOND_ADDRESS)

    def shows(self, begins):
        """Returns the block or the inline command that begins with these words."""
        return re.search(rf'`\s*({re.escape(begins)}[^`]*)`', self.text)[1]


def forget_pair(cluster):
    for node in cluster.nodes.values():
        node.run('systemctl', 'disable', '--now', '--quiet', c.UNIT)
        node.run('sh', '-c', 'cd /etc/ha.d; rm -rf ha.cf haresources authkeys /var/lib/ha-suite/* /run/init')
        node.run('ip', 'neighbour', 'flush', 'all')  # a test host gets new MAC addresses at each boot


def init_and_join(cluster, recipe):
    """Returns what `hactl join` has printed."""
    first, second = cluster.nodes.values()
    forget_pair(cluster)
    first.run('systemd-run', '--quiet', '--property=StandardOutput=file:/run/init', *recipe.shows('hactl init').split())
    line = cluster.poll(lambda: re.search(r'^ +hactl join .*', first.call('cat', '/run/init')[1], re.M), c.PATIENCE,
                        'hactl init prints its line')
    said = second.run(*line[0].split())
    first.run(*WAIT_UNTIL_WELL)
    return said


def create_pair(cluster, recipe):
    init_and_join(cluster, recipe)
    return tuple(cluster.nodes.values())


def append(node, path, text):
    node.run('sh', '-c', 'printf "%s\\n" "$1" >>"$0"', path, text)


def wait_for_page(cluster, client, path, word):
    cluster.poll(lambda: word in client.call('curl', '-sim2', f'http://{c.ADDRESS}{path}')[1] or None, c.PATIENCE,
                 f'{client.name} gets {path}')


def move_and_cut_the_power(cluster, readme, first, second):
    wait_for_page(cluster, second, '/', 'nginx')
    said = first.run('sh', '-ec', readme.shows('hactl status'))
    check('nginx runs on node2' in said, said)
    second.power_off()
    wait_for_page(cluster, first, '/', 'nginx')
    cluster.poll(lambda: 'nginx goes to node1' in first.run(*readme.shows('hactl timeline').split()) or None,
                 c.PATIENCE, 'the timeline names the group')
    cluster.boot(second.name)
    first.run(*WAIT_UNTIL_WELL)


def play_the_first_five_minutes(cluster):
    """It ends with the pair whose nginx moves with the address, which the README names as the other form."""
    readme = Recipe('The first five minutes', 'README.md')
    for node in cluster.nodes.values():
        node.run('systemctl', 'enable', '--now', '--quiet', 'nginx')  # as apt leaves it
    first, second = create_pair(cluster, readme)
    check(readme.shows('node1 nginx') in first.run('cat', '/etc/ha.d/haresources'), 'haresources has another line')
    move_and_cut_the_power(cluster, readme, first, second)
    check(second.show('nginx', 'ActiveState') == 'active', 'nginx does not run on the standby')

    for node in first, second:
        node.run('sh', '-ec', 'rm /etc/systemd/system/nginx.service.d/ha-suite-on-both.conf; systemctl daemon-reload')
    forget_pair(cluster)
    released = second.run('journalctl', '-u', c.UNIT).count('releasing nginx')
    create_pair(cluster, Recipe('A web server and its address'))
    check(second.show('nginx', 'ActiveState') == 'inactive', 'nginx runs on the standby')
    check(second.run('journalctl', '-u', c.UNIT).count('releasing nginx') == released,
          'the join has left nginx to the suite')
    move_and_cut_the_power(cluster, readme, first, second)
    check(second.show('nginx', 'ActiveState') == 'inactive', 'the boot has started nginx on the standby')


def play_haproxy(cluster):
    recipe = Recipe('HAProxy on both hosts')
    append(cluster.nodes['node1'], '/etc/haproxy/haproxy.cfg', recipe.shows('frontend'))
    first, _ = create_pair(cluster, recipe)
    append(first, '/etc/ha.d/ha.cf', recipe.shows('health all'))
    first.run('hactl', 'apply')
    first.run(*WAIT_UNTIL_WELL)
    owner = cluster.nodes[cluster.wait_for_owner()]
    owner.run('systemctl', 'stop', 'haproxy')
    wait_for_page(cluster, owner, '/healthz', 'ready')


def play_two_addresses_and_fence_devices(cluster):
    """The laboratory plays the failovers of these recipes, because it has a shared disk and a BMC."""
    recipe = Recipe('Two addresses, one for each host')
    first, second = create_pair(cluster, recipe)
    first.write('/etc/ha.d/haresources', recipe.shows('node1'))
    first.run('hactl', 'apply')
    cluster.poll(lambda: SECOND_ADDRESS in second.run('ip', 'address') or None, c.PATIENCE, 'node2 has its address')
    first.run(*WAIT_UNTIL_WELL)

    recipe = Recipe('A database on a shared disk')
    began = time.monotonic()
    append(first, '/etc/ha.d/ha.cf', recipe.shows('stonith_host'))
    first.run('hactl', 'apply', '--restart')  # as 'hactl edit' does
    second.run('pidof', 'hb-fence')
    moves = [e for e in cluster.watch.so_far() if e.kind == 'address' and c.ADDRESS in e.what and e.at >= began]
    check(not moves, f'the address has moved: {moves}')
