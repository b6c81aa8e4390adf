"""A shop's database in PostgreSQL, and a client that writes to it."""
from hosts.systemd_pair import ADDRESS

NEW = 17  # the major version of Debian 13
SCHEMA = """create role shop login password 'secret'; create extension hstore;
create table orders (n int primary key, more hstore); grant all on orders to shop;
create function fill() returns trigger language plpgsql as 'begin new.more = hstore(''a'', ''b''); return new; end';
create trigger fill before insert on orders for each row execute function fill()"""
SHOP = f'host={ADDRESS} user=shop password=secret dbname=postgres sslmode=require connect_timeout=2'
# A late client is killed, so that it never cancels a commit.
WRITER = f'''n=0; while n=$((n + 1)); do sleep 0.1
    ! timeout -s KILL 3 psql -Xq '{SHOP}' -c "insert into orders values ($n)" || echo $n >>/srv/test/acknowledged
done 2>/dev/null'''


def sql(node, text):
    return node.run('runuser', '-u', 'postgres', '--', 'env', '-C', '/', 'psql', '-XAtqc', text).strip()
