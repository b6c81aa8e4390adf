"""The first five minutes of the README and the recipes, with commands and files taken from those pages."""
import re

from hosts.host import TREE, UNIT
from hosts.systemd_pair import ADDRESS
from hosts.waiting import wait

SECOND_ADDRESS = '10.77.0.101'


class Recipe:
    """One section of a page, with the addresses of the test's network."""

    def __init__(self, title, page='docs/guide/recipes.md'):
        section = (TREE / page).read_text(encoding='utf-8').split(f'\n## {title}\n')[1].split('\n## ')[0]
        self.text = section.replace('10.0.0.5', ADDRESS).replace('10.0.0.6', SECOND_ADDRESS)

    def shows(self, begins):
        """Returns the block or the inline command that begins with these words."""
        return re.search(rf'`\s*({re.escape(begins)}[^`]*)`', self.text)[1]


def forget_pair(pair):
    for node in pair.nodes.values():
        node.run('systemctl', 'disable', '--now', '--quiet', UNIT)
        node.run('sh', '-c', 'cd /etc/ha.d; rm -rf ha.cf haresources authkeys /var/lib/ha-suite/* /run/init')
        node.run('ip', 'neighbour', 'flush', 'all')  # a test host gets new MAC addresses at each boot


def init_and_join(pair, recipe):
    """Returns what `hactl join` has printed."""
    first, second = pair.nodes.values()
    forget_pair(pair)
    pair.begin(first, *recipe.shows('hactl init').split())
    said = second.run(*pair.invitation(first))
    first.wait_well()
    return said


def create_pair(pair, recipe):
    init_and_join(pair, recipe)
    return tuple(pair.nodes.values())


def wait_for_page(client, path, word):
    wait(lambda: word in client.call('curl', '-sim2', f'http://{ADDRESS}{path}')[1], f'{client.name} gets {path}')


def move_and_cut_the_power(pair, readme, first, second):
    wait_for_page(second, '/', 'nginx')
    said = first.run('sh', '-ec', readme.shows('hactl status'))
    assert 'nginx runs on node2' in said, said
    second.power_off()
    wait_for_page(first, '/', 'nginx')
    wait(lambda: 'nginx goes to node1' in first.run(*readme.shows('hactl timeline').split()),
         'the timeline names the group')
    pair.boot(second)
    first.wait_well()


def play_the_first_five_minutes(pair):
    """It ends with the pair whose nginx moves with the address, which the README names as the other form."""
    readme = Recipe('The first five minutes', 'README.md')
    for node in pair.nodes.values():
        node.run('systemctl', 'enable', '--now', '--quiet', 'nginx')  # as apt leaves it
    first, second = create_pair(pair, readme)
    assert readme.shows('node1 nginx') in first.run('cat', '/etc/ha.d/haresources'), 'haresources has another line'
    move_and_cut_the_power(pair, readme, first, second)
    assert second.show('nginx', 'ActiveState') == 'active', 'nginx does not run on the standby'

    for node in first, second:
        node.run('rm /etc/systemd/system/nginx.service.d/ha-suite-on-both.conf; systemctl daemon-reload')
    forget_pair(pair)
    released = second.run('journalctl', '-u', UNIT).count('releasing nginx')
    create_pair(pair, Recipe('A web server and its address'))
    assert second.show('nginx', 'ActiveState') == 'inactive', 'nginx runs on the standby'
    assert second.run('journalctl', '-u', UNIT).count('releasing nginx') == released, \
        'the join has left nginx to the suite'
    move_and_cut_the_power(pair, readme, first, second)
    assert second.show('nginx', 'ActiveState') == 'inactive', 'the boot has started nginx on the standby'
