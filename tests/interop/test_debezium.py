"""Real Debezium on PostgreSQL, through a filter and a mask, and through failovers."""
import json
import os
import random
import subprocess

import pytest
import yaml
from harness import kcat
from harness.pair import Link, Pair
from harness.setting_up import CLIENTS, python
from harness.waiting import wait_for
from support.crossing import HASH_KEY, SECRET, Crossing, debezium_recipe
from support.debezium import JSON_CONVERTER, ConverterRegistry, Postgres, start_debezium
from support.schema_registry import MockRegistry

pytestmark = pytest.mark.long
FAILOVERS = int(os.environ.get("SEALANE_FAILOVERS", "20"))


@pytest.fixture
def postgres(workspace):
    return workspace.add(Postgres(workspace.directory)).start()


@pytest.fixture
def crossing(workspace):
    made = Crossing(workspace, "sealane")
    made.at(made.site.address(), "topic", "create", "orders", "--partitions=1")
    with made.tap:
        yield made
        made.tap.shutdown()


def drawn_statements(draw, count):
    """Rows from ID 1000 on never match the filter."""
    statements = []
    for _ in range(count):
        key = draw.choice([*range(20), *range(1000, 1004)])
        country = draw.choice(["'KR'", "'JP'", f"'{SECRET}'", "DEFAULT"]) if key < 1000 else f"'{SECRET}'"
        email = draw.choice([f"'{SECRET}-{draw.random()}'", "NULL"])
        upsert = (f"INSERT INTO customers (id, country, email) VALUES ({key}, {country}, {email}) "
                  f"ON CONFLICT (id) DO UPDATE SET country = {country}, email = {email}")
        other = key ^ 1
        statements.append(draw.choice([
            upsert, upsert, upsert, f"DELETE FROM customers WHERE id = {key}",
            f"UPDATE customers SET email = {email} WHERE id % 5 = {key % 5}",
            f"BEGIN; DELETE FROM customers WHERE id = {other}; UPDATE customers SET id = {other} WHERE id = {key}; COMMIT",
            f"BEGIN; {upsert}; ROLLBACK"]))
    return ";\n".join(statements)


def table_at_hub(crossing, registry):
    """Applies the change events as a sink would. Each must fit the row that the earlier ones have left."""
    values = [one.value() for one in crossing.arrived()]
    if registry:
        command = [python("registry", CLIENTS / "registry/requirements.txt"), CLIENTS / "registry/serdes.py", "decode", "AVRO"]
        items = json.dumps([("value", value.hex()) for value in values])
        events = json.loads(subprocess.check_output([*command, registry.endpoint, "orders"], input=items, text=True))
    else:
        events = [json.loads(value) for value in values]
    table = {}
    for event in events:
        if event["op"] == "t":
            table.clear()
            continue
        key = (event["after"] or event["before"])["id"]
        assert key < 1000 and table.pop(key, None) == event["before"], event
        if event["after"]:
            table[key] = event["after"]
    return [table[key] for key in sorted(table)], {event["op"] for event in events}


@pytest.mark.parametrize("form", ["json", "avro"])
def test_the_table_at_the_hub_equals_the_same_filter_and_mask_in_sql(crossing, postgres, workspace, seed, form):
    draw, rule, link, converter, hub_registry = random.Random(seed), debezium_recipe(), {}, JSON_CONVERTER, None
    if form == "avro":
        site_registry, hub_registry = workspace.add(ConverterRegistry()), workspace.add(MockRegistry())
        hub_registry.add("other", "the hub's own")
        crossing.site_keys, crossing.hub_keys = ({"schema_registry": {"url": one.endpoint}} for one in (site_registry, hub_registry))
        rule, link, converter = rule | {"format": "avro", "schema": "reduced"}, {"schemas": True}, site_registry.converter()
    postgres.run(f"""CREATE EXTENSION pgcrypto;
        CREATE TABLE customers (id int PRIMARY KEY, country text NOT NULL DEFAULT 'US', email text,
                                planted_card text NOT NULL DEFAULT '{SECRET}', planted_balance numeric(9, 2) DEFAULT 1.5);
        ALTER TABLE customers REPLICA IDENTITY FULL; {drawn_statements(draw, 40)}""")
    postgres.run("INSERT INTO customers (id, country) VALUES (998, 'JP')")  # some seeds leave the snapshot no other row that matches
    worker = start_debezium(workspace, "connect", crossing.site.address(), postgres, converter)
    crossing.apply(rule, **link)
    for change in ("TRUNCATE customers", f"ALTER TABLE customers ADD planted_note text DEFAULT '{SECRET}'",
                   "ALTER TABLE customers DROP planted_balance", "ALTER TABLE customers ALTER id TYPE bigint",
                   "ALTER TABLE customers ALTER country DROP NOT NULL"):
        postgres.run(f"{change}; {drawn_statements(draw, 60)}")
    postgres.run("INSERT INTO customers (id, country, email) VALUES (999, 'KR', 'last')")

    wanted = postgres.rows(f"SELECT id, country, encode(hmac(email, '{HASH_KEY}', 'sha256'), 'hex') AS email FROM customers "
                           "WHERE country IN ('KR', 'JP') ORDER BY id")
    last = wanted[-1]["email"].encode()
    wait_for("the last row is at the hub", lambda: last in b"".join(crossing.tap.streams), 300,
             lambda: (crossing.sealane("link", "status"), worker.call("GET", "/connectors/shop/status")), 0.5)
    worker.daemon.kill()
    wait_for("the last row is stored", lambda: any(last in one.value() for one in crossing.arrived()), 60)
    crossing.wait_verified(len(crossing.arrived()))
    assert table_at_hub(crossing, hub_registry) == (wanted, {"r", "c", "u", "d", "t"})
    assert "record rules" not in crossing.sealane("link", "status")[1]
    requests = [request.body for request in hub_registry.requests] if hub_registry else []
    assert b"planted" not in b"".join([*crossing.tap.streams, *requests])


def test_a_default_that_hides_a_deletion_is_reported(crossing, postgres, workspace):
    postgres.run("CREATE TABLE customers (id int PRIMARY KEY, country text NOT NULL DEFAULT 'US')")
    start_debezium(workspace, "connect", crossing.site.address(), postgres)
    crossing.apply(debezium_recipe())
    postgres.run("INSERT INTO customers VALUES (1, 'KR'), (2, 'KR'); DELETE FROM customers WHERE id = 1")
    crossing.wait_status("warning", "deletions of orders", "DEFAULT", "REPLICA IDENTITY FULL")
    postgres.run("UPDATE customers SET country = 'JP'")
    crossing.wait_status("STALLED", "REPLICA IDENTITY FULL")


def test_no_row_is_lost_in_failovers_of_a_lagging_link(postgres, workspace):
    """Each primary has a new standby. Connect's small offset records could overtake the rows on the slow link."""
    def ids_at(broker):
        return {json.loads(value)["after"]["id"] for value in kcat.values(broker.address(), "orders")}

    def wait_for_all_rows(broker):
        rows = {row["id"] for row in postgres.rows("SELECT id FROM orders")}
        wait_for("the primary has every row", lambda: ids_at(broker) == rows, 120, lambda: sorted(rows - ids_at(broker)), 0.5)

    def insert(count):
        postgres.run("INSERT INTO orders (filler) SELECT string_agg(gen_random_bytes(1000), '') FROM generate_series(1, 20);\n" * count)

    postgres.run("CREATE EXTENSION pgcrypto; CREATE TABLE orders (id serial PRIMARY KEY, filler bytea)")
    primary = workspace.broker("site0").start()
    workspace.must("topic", "create", "orders", "--partitions=1", f"--bootstrap={primary.address()}")
    for number in range(FAILOVERS + 1):
        # By default, Debezium lets PostgreSQL discard the changes that only the lost primary has.
        worker = start_debezium(workspace, f"connect{number}", primary.address(), postgres, **{"lsn.flush.mode": "manual"})
        insert(1)
        wait_for_all_rows(primary)
        if number == FAILOVERS:
            break
        link = Link(f"link{number}", "replica", "*", f"site{number}", f"site{number + 1}", detection="1s")
        data = {"mirror": workspace.path(f"mirror{number}")}
        pair = Pair(workspace, [link], "here", data, {link.source: primary}, link.name).start()
        wait_for("the standby has Connect's position", lambda to=pair.target: kcat.values(to.address(), "connect-offsets"), 300, pause=0.5)
        pair.writer.stop()
        config = yaml.safe_load(pair.writer.config.read_text())
        config["halves"] = [half | {"bandwidth": "30KiB/s"} for half in config["halves"]]
        pair.writer.config.write_text(yaml.safe_dump(config))
        pair.start()
        insert(40)
        wait_for_all_rows(primary)
        position = postgres.rows("SELECT max(xmin::text::int) AS id FROM orders")[0]["id"]
        wait_for("Connect has stored its position",
                 lambda at=primary, text=f'"txId":{position}': text in kcat.values(at.address(), "connect-offsets")[-1], 60)
        behind = len(ids_at(pair.target))
        wait_for("the link has gone on", lambda to=pair.target, count=behind: len(ids_at(to)) > count, 120, pause=0.5)
        worker.daemon.kill()
        primary.kill()
        pair.sealane("link", "failover", link.name, "--yes", "--force")
        pair.writer.stop()
        primary = pair.target
        assert len(ids_at(primary)) < postgres.rows("SELECT count(*) FROM orders")[0]["count"], "the link did not lag"
