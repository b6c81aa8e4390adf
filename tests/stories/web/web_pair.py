"""The hosts of the README's web pair. The test's own network namespace is a client on their network."""
import contextlib
import pathlib
import shlex
import time

from hosts import namespaces
from hosts.admin_pair import SUITE, AdminPair, install
from hosts.host import run
from hosts.pair import at_once
from hosts.systemd_pair import ADDRESS
from stories import recipes
from stories.web import web_app, web_clients

ADDRESS_V6 = 'fd77::100'
# A real host keeps its MAC address when it boots.
NETWORK = '''[Service]
ExecStartPre=ip link set eth0 address 52:54:00:00:00:0{0}
ExecStartPre=ip link set eth1 address 52:54:00:00:01:0{0}
ExecStart=ip address add fd77::{0}/64 dev eth0 nodad
'''
APP = f'''[Service]
ExecStart=python3 /usr/local/lib/web_app.py 127.0.0.1 {web_clients.APP_PORT}
[Install]
WantedBy=multi-user.target
'''
# Its back end is the nginx of the same host, which has to outlast the drain of a shutdown.
HAPROXY = f'''frontend web
    bind :80
    bind :443 ssl crt {web_clients.CERTIFICATE} alpn h2,http/1.1
    no log
    default_backend nginx
backend nginx
    server nginx 127.0.0.1:8080
'''


def words_of_the_readme():
    """What follows the address in its `hactl init`."""
    words = shlex.split(recipes.Recipe('The first five minutes', 'README.md').shows('hactl init'), comments=True)
    words.remove('--address')
    words.remove(f'{ADDRESS}/24')
    return words[2:]


class WebPair(AdminPair):
    interface, client_address = 'br-eth0', '10.77.0.9'

    def __init__(self, root, packages, scratch):
        self.certificate = web_clients.make_certificate()
        super().__init__(root, packages, scratch)
        run('ip', 'link', 'set', self.interface, 'address', '52:54:00:00:00:09')
        run('ip', 'address', 'add', f'{self.client_address}/24', 'dev', self.interface)
        run('ip', 'address', 'add', 'fd77::9/64', 'dev', self.interface, 'nodad')

    def make_host(self, name, number):
        host = super().make_host(name, number)
        host.write('/etc/systemd/system/test-network.service.d/cards.conf', NETWORK.format(number))
        host.write(web_clients.CERTIFICATE, self.certificate, 0o600)
        host.write('/etc/nginx/sites-enabled/tls', web_clients.site())
        host.write('/usr/local/lib/web_app.py', pathlib.Path(web_app.__file__).read_text(encoding='utf-8'))
        host.write('/etc/systemd/system/web-app.service', APP)
        with open(host.root / 'var/www/html/big', 'wb') as big:
            big.truncate(web_clients.DOWNLOAD_SIZE)
        return host

    def start_with(self, packages, server='nginx'):
        """Fresh hosts, on which the application runs, and nginx as apt leaves it or behind HAProxy."""
        self.start_afresh()
        at_once(self.nodes.values(), lambda node: install(node, f'{packages} nftables'))
        self.on_both('systemctl enable --now web-app nginx')
        if server == 'haproxy':
            for node in self.nodes.values():
                node.write('/etc/nginx/sites-enabled/tls', web_clients.site(listens=['127.0.0.1:8080']))
                node.write('/root/frontend', HAPROXY)
            at_once(self.nodes.values(), lambda node: install(node, 'haproxy'))
            self.on_both('rm /etc/nginx/sites-enabled/default; cat /root/frontend >>/etc/haproxy/haproxy.cfg; '
                         'systemctl restart nginx; systemctl restart haproxy')
        self.wait(lambda: all(node.succeeds('curl -fHHost:web http://127.0.0.1/page') for node in self.nodes.values()),
                  'both hosts serve the page')

    def follow_the_readme(self):
        self.start_with(SUITE)
        self.create_pair(*words_of_the_readme())
        self.wait_well()

    def cut_off(self, name, seconds, is_frozen=False):
        """The switches drop its packets, and its cards keep their carrier. If it is frozen too, this is a snapshot."""
        def change(words, frozen):
            run(';'.join(f'ip link set {name}-{cable} {words.format(cable)}' for cable in namespaces.CABLES))
            (self.nodes[name].cgroup / 'cgroup.freeze').write_text(str(int(frozen)))

        change('nomaster', is_frozen)
        time.sleep(seconds)
        change('master br-{}', False)

    def edit(self, file, script):
        """Changes a file of the cluster with sed."""
        node = self.nodes['node1']
        node.run('sed', '-i', script, f'/etc/ha.d/{file}')
        node.run('hactl', 'apply')
        self.wait_well()


@contextlib.contextmanager
def web_pair(root, packages):
    with namespaces.private() as scratch, WebPair(root, packages, scratch) as pair:
        yield pair
