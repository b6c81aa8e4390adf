"""The hosts a and b of the driver's stories. Each story gets them empty."""
import pytest

from hosts import bare_pair
from stories.database.driver import AS_POSTGRES, DRIVER, INITDB, TEMPLATE, VERSIONS, DriverHost


@pytest.fixture(scope='module')
def driver_pair(build):
    if not list(VERSIONS.glob('*/bin/postgres')):
        pytest.skip('PostgreSQL is not installed')
    # The hosts would not see a build below /srv, because each has its own.
    program = (build / 'daemons/agents/hb-postgresql/hb-postgresql').read_bytes()
    with bare_pair.private(), bare_pair.BarePair(DriverHost('a', 1), DriverHost('b', 2)) as pair:
        DRIVER.write_bytes(program)
        DRIVER.chmod(0o755)
        pair.nodes['a'].run(*AS_POSTGRES, f'initdb {INITDB} --auth=peer {TEMPLATE}')
        yield pair


@pytest.fixture
def a(driver_pair):
    for host in driver_pair.nodes.values():
        host.wipe()
    return driver_pair.nodes['a']


@pytest.fixture
def b(driver_pair, a):
    return driver_pair.other(a)
