"""Replicated PostgreSQL on two virtual machines that lose power, and with it their page cache."""
import pytest

from stories.database.postgresql_guests import PostgresqlPair, make_image

# A file without fsync shows afterwards that the page cache was lost.
FILL_CACHE, CACHE_IS_LOST = 'echo cached > /var/unsynced', '! grep -q cached /var/unsynced'


@pytest.fixture(scope='module')
def pair(build, scratch):
    with PostgresqlPair(make_image(build, scratch)) as pair:
        yield pair


def test_node2_gets_a_copy(pair):
    pair.boot()
    pair.wait_for_two_copies(pair.node1)
    pair.let_clients_write()


def test_the_primary_loses_power(pair):
    node1, node2 = pair.both
    node1.run(FILL_CACHE)
    node1.power_off()
    pair.let_clients_write()
    pair.wait_for_all_commits(node2)
    pair.clients.go.clear()  # an emulated primary is too slow to serve the clients and a rejoin at once
    pair.boot(node1)
    node1.run(CACHE_IS_LOST)
    pair.wait_for_two_copies(node2)
    pair.let_clients_write()


def test_both_lose_power(pair):
    pair.on_both(FILL_CACHE)
    pair.cut_power()
    pair.boot()
    pair.on_both(CACHE_IS_LOST)
    pair.let_clients_write()
    pair.clients.go.clear()
    pair.wait_for_two_copies()
    pair.wait_for_all_commits(*pair.both)
