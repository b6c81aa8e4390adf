"""The fixtures of the ordinary year. Its files have the fixture `kind`, which is a subclass of Site."""
import pytest

from hosts import namespaces
from hosts.admin_pair import AdminPair, prepare


@pytest.fixture(scope='module')
def admin_pair(build):
    root = prepare(build, ['--reinstall', 'nftables', 'nginx', 'nginx-common', 'libpcre2-8-0'])
    with namespaces.private() as scratch, AdminPair(root, build / 'debs', scratch) as pair:
        pair.sound_site = None
        yield pair


@pytest.fixture
def site(admin_pair, kind):
    sound, admin_pair.sound_site = admin_pair.sound_site, None
    return sound if type(sound) is kind else kind(admin_pair)
