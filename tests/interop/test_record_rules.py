"""Filters and masks at a crossing, from the topology file to `link verify`."""
import contextlib
import json
import random
import re
import shlex
import shutil
import subprocess

import pytest
from confluent_kafka import Producer, TopicPartition
from harness.clouds import WebServer
from harness.setting_up import CLIENTS, python
from harness.waiting import wait_for
from support.crossing import HASH_KEY, SECRET, Crossing, debezium_recipe, hashed
from support.schema_registry import MockRegistry

RULE = {"where": {"header": "region", "in": ["KR"]}, "format": "json", "keep": ["id"], "hash": ["email"], "key": "hash",
        "headers": ["region"]}


@pytest.fixture(params=["sealane", pytest.param("kafka", marks=pytest.mark.long)])
def crossing(workspace, request):
    made = Crossing(workspace, request.param)
    with made.tap:
        yield made
        made.tap.shutdown()


def test_a_planted_secret_stays_in_its_domain(crossing, workspace):
    crossing.produce(("EU", SECRET), ("KR", 1), ("EU", SECRET), ("KR", 2), ("EU", SECRET))
    crossing.produce(("EU", SECRET))
    crossing.produce(("KR", SECRET), commits=False)
    crossing.produce(("KR", 3), ("EU", SECRET), commits=True)
    crossing.apply(RULE)
    crossing.wait_verified(3)
    crossing.produce(("KR", 4), ("KR", SECRET.encode()), ("KR", 5), codec="zstd")
    assert SECRET not in crossing.wait_status("STALLED", "cannot decode the value at offset 12")
    with contextlib.closing(crossing.consumer(crossing.site)) as group:
        group.commit(offsets=[TopicPartition("orders", 0, 2)], asynchronous=False)
    crossing.apply(RULE, on_gap="ledger", groups=["billing"])
    crossing.wait_verified(5)
    assert crossing.verdict("filtered", "undecodable", "behind") == [5, 1, 0]
    assert [(one.key().decode(), json.loads(one.value()), one.headers()) for one in crossing.arrived()] == [
        (hashed(SECRET), {"id": number, "email": hashed(SECRET)}, [("region", b"KR")]) for number in range(1, 6)]
    with contextlib.closing(crossing.consumer(crossing.hub)) as group:
        offset = wait_for("the group has an offset", lambda: max(0, group.committed([TopicPartition("orders", 0)], 30)[0].offset))
    assert crossing.ids(offset) == [2, 3, 4, 5]
    wait_for("the ledger is stored", lambda: "offsets 12 to 12 (RECORD_UNDECODABLE" in crossing.sealane("link", "verify")[1])

    crossing.stop_mirrors()
    for broker in (crossing.site, crossing.hub):
        broker.stop()
    places = {str(path.relative_to(workspace.directory)): path.read_bytes() for path in workspace.directory.rglob("*") if path.is_file()}
    places["frames"] = b"".join(crossing.tap.streams)

    def places_with(text):
        return {name for name, content in places.items() if text.encode() in content}

    assert {name.split("/")[0] for name in places_with(SECRET)} == {"site-data"}
    assert {name.split("/")[0] for name in places_with(hashed(SECRET))} == {"hub-data", "frames"}
    assert places_with(HASH_KEY) == {"hash.key", "hosts/mirror-site/pki/site/site.hash-key"}


def test_a_misspelled_field_is_reported_until_a_record_has_it(crossing):
    crossing.produce(("KR", 1))
    crossing.apply(RULE | {"hash": ["emial"]})
    crossing.wait_status("warning", "has the field emial")
    crossing.wait_verified(1)
    assert [json.loads(one.value()) for one in crossing.arrived()] == [{"id": 1}]
    crossing.produce(("KR", b'{"id": 2, "emial": "optional"}'))
    wait_for("the warning ends", lambda: "has the field" not in crossing.sealane("link", "status")[1], 60, pause=0.3)


def test_rules_are_added_and_removed_later(crossing):
    crossing.produce(("KR", 1), ("EU", 2))
    crossing.apply(None)
    crossing.wait_verified(2)
    without_rules = crossing.mirrors[0].config.read_text()
    crossing.declare(RULE)
    code, out = crossing.sealane("link", "verify")
    assert code == 65 and "the mirror uses other record rules" in out and "the record rules withhold" in out, out
    assert "check its spelling" not in out
    crossing.declare(RULE | {"hash": ["emial"]})
    assert "has the field emial" in crossing.sealane("link", "verify")[1]
    crossing.apply(RULE)
    crossing.mirrors[0].stop()
    crossing.produce(("KR", 3))
    crossing.mirrors[0].config.write_text(without_rules)
    crossing.mirrors[0].start()
    crossing.wait_status("does not apply the link's record rules")
    crossing.apply(RULE)
    crossing.wait_verified(1)
    assert crossing.verdict("under_earlier_rules") == [2]
    assert "before the record rules changed" not in crossing.sealane("link", "verify", "--until=2020-01-01T00:00Z")[1]
    crossing.apply(None)
    crossing.produce(("EU", 4), ("EU", 5))
    crossing.wait_verified(2)
    assert crossing.ids() == [1, 2, 3, 4, 5]


@pytest.mark.long
def test_a_compacted_topic_gets_no_stale_values(crossing):
    crossing.at(crossing.site.address(), "topic", "create", "orders", "--partitions=1", "--config=cleanup.policy=compact")
    crossing.produce(("KR", 1))
    crossing.apply(RULE)
    crossing.wait_status("STALLED", "Filter by key only")
    by_key = RULE | {"where": {"part": "key", "in": ["planted-*"]}}
    crossing.apply(by_key)
    crossing.wait_verified(1)
    crossing.secret("hosts/mirror-site/pki/site/site.hash-key", HASH_KEY[::-1])
    crossing.wait_status("STALLED", "the hashing of keys has changed")
    crossing.apply(by_key)
    crossing.wait_verified(1)


@pytest.mark.long
def test_a_restored_source_is_renewed_without_repeats(crossing, workspace):
    crossing.produce(("KR", 1), ("EU", 0), ("KR", 2))
    crossing.site.stop()
    shutil.copytree(workspace.path("site-data"), workspace.path("snapshot"))
    crossing.site.start()
    crossing.produce(("KR", 3))
    crossing.apply(RULE)
    crossing.wait_verified(3)
    crossing.stop_mirrors()
    crossing.site.stop()
    shutil.rmtree(workspace.path("site-data"))
    workspace.path("snapshot").rename(workspace.path("site-data"))
    crossing.site.start()
    crossing.produce(("KR", 4))
    crossing.produce(("KR", 5))
    crossing.apply(RULE)
    crossing.wait_status("BROKEN", "SOURCE_TRUNCATED")
    code, out = crossing.sealane("link", "renew", "site->hub", "--yes")
    assert code == 0, out
    wait_for("the new records arrive", lambda: 5 in crossing.ids())
    assert crossing.ids() == [1, 2, 3, 4, 5]


class OneSchema(WebServer):
    is_up = False

    def respond(self, _request):
        fields = [{"name": "id", "type": "int"}, {"name": "email", "type": "string"}, {"name": "card", "type": ["null", "string"]}]
        return (200, {"schema": json.dumps({"type": "record", "name": "Order", "fields": fields})}) if self.is_up else (503, "")


def test_avro_waits_for_its_registry_even_with_a_ledger(crossing, workspace):
    registry = workspace.add(OneSchema())
    crossing.site_keys = {"schema_registry": {"url": registry.endpoint}}
    start, text = b"\0\0\0\0\1\2", bytes([2 * len(SECRET)]) + SECRET.encode()
    crossing.produce(("KR", start + text + b"\2" + text))
    crossing.apply(RULE | {"format": "avro"}, on_gap="ledger")
    crossing.wait_status("STALLED", "need schema 1", "503")
    registry.is_up = True
    crossing.wait_verified(1)
    assert [one.value() for one in crossing.arrived()] == [start + b"\x80\1" + hashed(SECRET).encode() + b"\0"]
    assert f'value={{"id":1,"email":"{hashed(SECRET)}","card":null}}' in crossing.sealane("link", "preview", "site->hub", "orders")[1]
    crossing.apply(RULE | {"format": "avro", "keep": []})
    crossing.produce(("KR", start + text + b"\0"))
    crossing.wait_status("made-up values", "orders: id; add schema: reduced to the rule")


class StockSerdes:
    """Gives both clusters of a crossing a registry, and uses them with Confluent's serializers and deserializers."""

    def __init__(self, crossing, kind):
        self.crossing, self.kind = crossing, kind
        self.site, self.hub = (crossing.space.add(MockRegistry()) for _ in range(2))
        self.hub.add("other", "the hub's own")
        crossing.site_keys, crossing.hub_keys = ({"schema_registry": {"url": one.endpoint}} for one in (self.site, self.hub))

    def run(self, what, registry, items):
        folder = "protobuf" if self.kind == "PROTOBUF" else "registry"
        command = [python(folder, CLIENTS / folder / "requirements.txt"), CLIENTS / folder / "serdes.py"]
        command += [what, self.kind, registry.endpoint, "orders"]
        return json.loads(subprocess.check_output(command, input=json.dumps(items), text=True))

    def write(self, key_schema, *records):
        """A record is a key, the schema of its value, and the value."""
        items = [item for key, schema, value in records for item in (("key", key_schema, key), ("value", schema, value))]
        parts = [bytes.fromhex(part) for part in self.run("encode", self.site, items)]
        self.crossing.write(*zip(parts[::2], parts[1::2], strict=True))

    def read(self):
        items = [item for one in self.crossing.arrived() for item in (("key", one.key().hex()), ("value", one.value().hex()))]
        parts = self.run("decode", self.hub, items)
        return list(zip(parts[::2], parts[1::2], strict=True))


UUID = "123e4567-e89b-12d3-a456-426614174000"


def avro_record(name, **types):
    return {"type": "record", "name": name, "fields": [{"name": field, "type": one} for field, one in types.items()]}


@pytest.mark.long
def test_a_stock_deserializer_reads_avro_change_events_under_reduced_schemas(crossing):
    def event(row_schema, before, after):
        schema = avro_record("Envelope", before=["null", row_schema], after=["null", "Value"], op="string")
        return {"id": (before or after)["id"]}, schema, {"before": before, "after": after, "op": "u" if before else "c"}

    serdes, uuid = StockSerdes(crossing, "AVRO"), {"type": "string", "logicalType": "uuid"}
    tier = {"type": "enum", "name": "Tier", "symbols": ["GOLD", "TIN"]}
    first = avro_record("Value", id="long", country="string", device=uuid, session=uuid, tier=tier, planted_name="string")
    added = [{"name": name, "type": "string", "default": "none"} for name in ("note", "email", "planted_too")]
    second = first | {"fields": first["fields"] + added}
    row = {"id": 7, "country": "KR", "device": UUID, "session": UUID, "tier": "TIN", "planted_name": SECRET}
    later = row | {"note": "n", "email": SECRET, "planted_too": SECRET}
    rule = debezium_recipe() | {"format": "avro", "keep": ["country", "note"], "hash": ["id", "device", "email"], "key": "hash_fields",
                                "schema": "reduced"}
    serdes.write(avro_record("Key", id="long"), event(first, None, row))
    crossing.declare(rule)
    assert "does not translate their schema IDs" in crossing.sealane("topology", "validate")[1]
    serdes.hub.rewrite = lambda text: json.dumps(json.loads(text) | {"doc": "normalized"})
    crossing.apply(rule, schemas=True)
    crossing.wait_verified(1)
    serdes.write(avro_record("Key", id="long"), event(second, later, later), event(second, later, later | {"country": "EU"}))
    crossing.wait_verified(3)

    key, old = {"id": hashed("7")}, {"id": hashed("7"), "country": "KR", "device": hashed(UUID), "note": "none", "email": None}
    new = old | {"note": "n", "email": hashed(SECRET)}
    assert serdes.read() == [(key, {"before": None, "after": old, "op": "c"}), (key, {"before": new, "after": new, "op": "u"}),
                             (key, {"before": new, "after": None, "op": "d"})]
    assert "made-up" not in crossing.sealane("link", "status")[1]
    assert b"planted" not in b"".join([*crossing.tap.streams, *(request.body for request in serdes.hub.requests)])
    preview = crossing.sealane("link", "preview", "site->hub", "orders")[1]
    assert f'key={{"id":{{"string":"{hashed("7")}"}}}}' in preview and '"country":"KR"' in preview, preview

    latest = serdes.hub.schemas[serdes.hub.subjects["orders-value"][-1] - 1]
    latest["schema"] = latest["schema"].replace("country", "city")
    serdes.hub.rewrite = lambda text: text
    assert crossing.sealane("link", "verify")[0] == 65


KEY_PROTO = 'syntax = "proto3"; message Key { int64 id = 1; }'
ORDER_PROTO = """syntax = "proto3"; package shop; import "google/protobuf/timestamp.proto";
message PlantedCard { string planted_number = 1; }
message Order {
  enum Country { EU = 0; KR = 1; }
  message Item { string sku = 1; int32 planted_price = 2; }
  int64 id = 1; Country country = 2; PlantedCard card = 3; repeated Item items = 4; google.protobuf.Timestamp at = 5;
  int32 planted_amount = 6; map<string, string> tags = 7; %s
}"""


@pytest.mark.long
def test_a_stock_deserializer_reads_protobuf_under_reduced_schemas(crossing):
    serdes = StockSerdes(crossing, "PROTOBUF")
    order = {"id": 7, "country": "KR", "card": {"planted_number": SECRET}, "items": [{"sku": "a", "planted_price": 5}],
             "at": "2027-01-01T00:00:00Z", "planted_amount": 9, "tags": {"shop": "s", SECRET: SECRET}}
    first, second = ORDER_PROTO % "", ORDER_PROTO % "optional string note = 8;"
    serdes.write(KEY_PROTO, ({"id": 7}, first, order), ({"id": 8}, first, order | {"country": "EU"}),
                 ({"id": 7}, second, order | {"note": "n"}))
    key, value = map(bytes.fromhex, serdes.run("encode", serdes.site, [("key", KEY_PROTO, {"id": 7}), ("value", first, order)]))
    crossing.write((key, value + b"\x7a" + bytes([len(SECRET)]) + SECRET.encode()))  # field 15 is not in the schema
    rule = {"format": "protobuf", "where": {"field": "country", "in": ["KR"]}, "keep": ["country", "items.sku", "at", "tags.shop", "note"],
            "hash": ["id"], "key": "hash_fields", "deletions": "withhold"}
    crossing.declare(rule, schemas=True)
    assert "add schema: reduced" in crossing.sealane("topology", "validate")[1]
    crossing.apply(rule | {"schema": "reduced"}, schemas=True)
    crossing.wait_verified(3)

    kept = {"id": hashed("7"), "country": "KR", "items": [{"sku": "a"}], "at": order["at"], "tags": {"shop": "s"}}
    expected = [({"id": hashed("7")}, one) for one in (kept, kept | {"note": "n"}, kept)]
    assert serdes.read() == expected
    assert b"planted" not in b"".join([*crossing.tap.streams, *(request.body for request in serdes.hub.requests)]).lower()
    printed = crossing.at(crossing.hub.address(), "topic", "consume", "orders", "--offset=beginning", "--exit", "--output=json",
                          f"--registry={serdes.hub.endpoint}")
    assert [(one["key_decoded"], one["value_decoded"]) for one in map(json.loads, printed.splitlines())] == expected
    assert '"items":[{"sku":"a"}]' in crossing.sealane("link", "preview", "site->hub", "orders")[1]


@pytest.mark.long
@pytest.mark.parametrize("crossing", ["sealane"], indirect=True)
def test_a_record_is_sent_again_under_a_reduced_schema_that_only_it_uses(crossing):
    serdes, key = StockSerdes(crossing, "AVRO"), avro_record("Key", id="long")
    plain = avro_record("Order", id="long", card="string")
    nested = avro_record("Order", id="long", card="string", amount=avro_record("Amount", value="int"))
    rule = {"format": "avro", "keep": ["amount"], "hash": ["id"], "key": "hash_fields", "schema": "reduced"}
    serdes.write(key, ({"id": 1}, plain, {"id": 1, "card": SECRET}), ({"id": 2}, nested, {"id": 2, "card": SECRET, "amount": {"value": 5}}),
                 ({"id": 3}, plain, {"id": 3, "card": SECRET}))
    crossing.apply(rule, schemas=True, on_gap="ledger")
    crossing.wait_verified(2)
    wait_for("the ledger is stored", lambda: "offsets 1 to 1" in crossing.sealane("link", "verify")[1])
    crossing.apply(rule | {"keep": ["amount.value"]}, schemas=True)
    serdes.write(key, ({"id": 4}, plain, {"id": 4, "card": SECRET}))
    crossing.wait_verified(1)
    code, out = crossing.sealane("link", "resend", "site->hub", "--yes")
    assert code == 0 and "1 sent" in out, out
    last = crossing.arrived()[-1]
    assert serdes.run("decode", serdes.hub, [("key", last.key().hex()), ("value", last.value().hex())]) == [
        {"id": hashed("2")}, {"id": hashed("2"), "amount": {"value": 5}}]
    assert b"card" not in b"".join(request.body for request in serdes.hub.requests)
    crossing.wait_verified(1)
    number = int.from_bytes(last.value()[1:5], "big")
    serdes.hub.schemas[number - 1] = {"schema": '"string"'}
    crossing.wait_status("STALLED", f"has lost or changed schema {number}")


@pytest.mark.long
def test_one_line_makes_masked_json_fit_its_schema(crossing):
    def schema(title, **types):
        return {"title": title, "type": "object", "required": list(types), "additionalProperties": False,
                "properties": {name: {"type": one} for name, one in types.items()}}

    def write(number):
        order = schema("Order", id="integer", amount="number", card="string")
        serdes.write(schema("Key", n="integer"), ({"n": number}, order, {"id": number, "amount": 2.5, "card": SECRET}))

    serdes, rule = StockSerdes(crossing, "JSON"), {"format": "json", "keep": ["amount"], "hash": ["id"], "key": "keep"}
    write(1)
    crossing.apply(rule, schemas=True)
    crossing.wait_verified(1)
    assert serdes.read() == [({"n": 1}, "SerializationError")]
    crossing.apply(rule | {"schema": "reduced"}, schemas=True)
    write(2)
    crossing.wait_verified(1)
    assert serdes.read() == [({"n": number}, {"id": hashed(str(number)), "amount": 2.5}) for number in (1, 2)]

    # A hand-written file of the source's mirror must not send reduced records under their original IDs.
    site = crossing.mirrors[0]
    site.stop()
    site.config.write_text(re.sub(r"(?m)^    schemas: .*\n", "", site.config.read_text()))
    site.start()
    crossing.wait_status("STALLED", "the link must translate their IDs")


def drawn_changes(count):
    """Returns Debezium's records for random changes of a table, and the table at the end. Rows from ID 100 on never match."""
    draw, table, records = random.Random(1), {}, []
    for number in range(count):
        key = draw.choice([*range(12), 100, 101, 102])
        before = table.pop(key, None)
        after = {"id": key, "country": draw.choice(["KR", "JP", SECRET]) if key < 100 else SECRET, "email": f"m{number}", "card": SECRET}
        if before and draw.random() < 0.3:
            records += [(key, {"before": before, "after": None, "op": "d"}), (key, None)]
        else:
            table[key] = after
            source = {"lsn": number, "query": SECRET}
            records.append((key, {"before": before, "after": after, "source": source, "op": "u" if before else "c"}))
    return records, table


@pytest.mark.parametrize("more", [{}, {"deletions": "tombstones", "allow_stale_values": True}], ids=["events", "tombstones"])
def test_the_recipe_for_debezium_keeps_a_table_right(crossing, more):
    policy = "compact" if more else "delete"
    crossing.at(crossing.site.address(), "topic", "create", "orders", "--partitions=1", f"--config=cleanup.policy={policy}")
    records, table = drawn_changes(300)
    crossing.write(*records)
    crossing.apply(debezium_recipe() | more)
    assert "T073" not in crossing.sealane("topology", "validate")[1]
    preview = json.loads(crossing.sealane("link", "preview", "site->hub", "orders", "--last=1000", "--output=json")[1])
    expected = [(one["key"], one["value"]) for one in preview["records"] if one["outcome"] == "crosses"]
    crossing.wait_verified(len(expected))
    arrived = [(one.key().decode(), one.value() and one.value().decode()) for one in crossing.arrived()]
    assert arrived == expected
    copy = {}
    for key, value in arrived:
        event = json.loads(value) if value else {"op": "d", "after": None}
        old = copy.pop(int(key), None)
        assert (old is None) == (event["op"] == "c") and event.get("before", old) == old
        assert (value is None) == (event["op"] == "d" and bool(more))
        if event["after"]:
            copy[int(key)] = event["after"]
    assert copy == {key: {"id": key, "country": row["country"], "email": hashed(row["email"])}
                    for key, row in table.items() if row["country"] != SECRET}
    assert SECRET.encode() not in b"".join(crossing.tap.streams)


def test_withheld_deletions_are_reported_until_the_rule_chooses(crossing):
    rule = {"format": "json", "where": {"field": "country", "in": ["KR"]}}
    crossing.write((1, {"country": "KR"}), (1, None), (2, {"country": "KR"}))
    crossing.apply(rule)
    assert "T073" in crossing.sealane("topology", "validate")[1]
    crossing.wait_status("warning", "withhold tombstones of orders")
    crossing.wait_verified(2)
    crossing.apply(rule | {"deletions": "all_keys"})
    crossing.write((2, {"country": SECRET}))
    crossing.wait_verified(1)
    assert [(one.key(), one.value()) for one in crossing.arrived()][2:] == [(b"2", None)]
    assert "tombstones" not in crossing.sealane("link", "status")[1]


def test_deletions_without_their_old_row_are_reported_until_the_rule_chooses(crossing):
    def insert_and_delete(key):
        """Under PostgreSQL's default replica identity, Debezium fills a NOT NULL text column of the old row with ""."""
        crossing.write((key, {"before": None, "after": {"id": key, "country": "KR"}, "op": "c"}),
                       (key, {"before": {"id": key, "country": ""}, "after": None, "op": "d"}), (key, None))

    insert_and_delete(1)
    crossing.apply(debezium_recipe())
    crossing.wait_status("warning", "withhold deletions of orders", "REPLICA IDENTITY FULL")
    crossing.wait_verified(1)
    crossing.apply(debezium_recipe() | {"deletions": "all_keys"})
    insert_and_delete(2)
    crossing.wait_verified(3)
    assert [(one.key(), one.value() is None) for one in crossing.arrived()] == [(b"1", False), (b"2", False), (b"2", True), (b"2", True)]
    assert "deletions" not in crossing.sealane("link", "status")[1]


SALES_RULE = {"format": "json", "keep": ["id", "amount"], "key": "keep"}


def test_one_bad_record_costs_one_record(crossing):
    crossing.write((0, {"id": 0, "card": SECRET}), (1, SECRET.encode()), (2, {"id": 2, "amount": {"value": 5}}), (3, {"id": 3}))
    crossing.declare(SALES_RULE)
    code, out = crossing.sealane("link", "preview", "site->hub", "orders")
    assert code == 65 and 'offset 0 crosses: key=0 value={"id":0}' in out and "stop the link: 2" in out, out
    crossing.apply(SALES_RULE)
    line = crossing.wait_status("STALLED", "value at offset 1")
    assert "on_gap" not in line
    look, skip = (shlex.split(words) for words in re.findall(r"sealane (link .*?--offset=\d+)", line))
    assert f"at the source: key=1 value={SECRET}" in crossing.sealane(*look)[1]
    code, out = crossing.sealane(*skip[:-1], "--offset=0", "--yes")
    assert code != 0 and "has stopped at offset 1, not 0" in out and "--partition=0 --offset=1" in out, out
    code, out = crossing.sealane(*skip[:-2], "--partition=1", "--offset=1", "--yes", "--timeout=3s")
    assert code != 0 and "the order is withdrawn" in out, out
    code, out = crossing.sealane(*skip, "--yes")
    assert code == 0 and "skipped by" in out and SECRET not in out, out
    crossing.wait_status("STALLED", "value at offset 2")
    crossing.apply(SALES_RULE | {"keep": ["id", "amount.*"]})
    crossing.wait_verified(3)
    assert crossing.ids() == [0, 2, 3]
    gaps = json.loads(crossing.sealane("link", "verify", "--output=json")[1])["links"][0]["gaps"]
    assert [(gap["from"], gap["to"]) for gap in gaps] == [(1, 2)]


def test_skipped_records_are_sent_again_once_and_never_over_newer_ones(crossing):
    def resend(*flags):
        code, out = crossing.sealane("link", "resend", "site->hub", "--yes", "--output=json", "--quiet", *flags)
        counts = json.JSONDecoder().raw_decode(out[out.index("{"):])[0]["partitions"][0]
        return code, counts["sent"], counts["superseded"], counts["undecodable"]

    new = {"amount": {"value": 5}, "card": SECRET}
    crossing.write(("a", {"id": 0}), ("b", {"id": 1} | new), ("c", {"id": 2} | new),
                   ("d", b"stray"), ("b", {"id": 4} | new), ("e", {"id": 5}))
    crossing.write(("c", {"id": 6}))
    crossing.apply(SALES_RULE, on_gap="ledger")
    crossing.wait_verified(3)
    wait_for("the ledger is stored", lambda: "offsets 1 to 4" in crossing.sealane("link", "verify")[1])
    corrected = SALES_RULE | {"keep": ["id", "amount.*"]}
    crossing.declare(corrected)
    code, out = crossing.sealane("link", "resend", "site->hub", "--yes")
    if "keeps no origin map" in out:
        assert code != 0 and crossing.hub_kind == "kafka"
        return
    assert code != 0 and "others than the mirror" in out, out
    crossing.apply(corrected)
    crossing.write(("f", {"id": 7}))
    crossing.wait_verified(1)
    assert resend() == (3, 2, 1, 1)
    assert resend() == (3, 0, 1, 1)
    assert crossing.ids() == [0, 5, 6, 7, 1, 4]
    assert resend("--overwrite") == (3, 1, 0, 1)
    crossing.write(("g", {"id": 8}))
    crossing.wait_verified(2)
    assert crossing.ids() == [0, 5, 6, 7, 1, 4, 2, 8]
    assert not any(SECRET.encode() in one.value() for one in crossing.arrived())
    assert "of which 3 were sent again" in crossing.sealane("link", "verify")[1]


@pytest.mark.parametrize("crossing", ["sealane"], indirect=True)
def test_a_table_is_right_after_skipped_change_events_were_sent_again(crossing):
    def change(key, before, after):
        rows = [country and {"id": key, "country": country} for country in (before, after)]
        event = {"before": rows[0], "after": rows[1], "op": "u" if before and after else "c" if after else "d"}
        return [(key, event), *([] if after else [(key, None)])]

    def rows_at_hub():
        return {int(key) for key, event in {one.key(): json.loads(one.value()) for one in crossing.arrived()}.items() if event["after"]}

    rule = debezium_recipe()
    crossing.write(*change(1, None, "KR"), *change(2, None, "KR"), *change(5, None, "KR"))
    crossing.apply(rule, on_gap="ledger")
    crossing.wait_verified(3)
    crossing.apply({"format": "json", "keep": ["before", "after"], "key": "keep", "where": {"field": "op", "exists": True},
                    "deletions": "withhold"}, on_gap="ledger")
    crossing.write(*change(1, "KR", "US"), *change(2, "KR", None), *change(3, None, "KR"), *change(4, None, "KR"), *change(5, "KR", None))
    # This record crosses, so the link does not read the skipped ones again by itself.
    crossing.write((9, {"before": None, "after": None, "op": "d"}))
    crossing.wait_status("could not decode 5 of them", "sealane link resend")
    wait_for("the link has passed them", lambda: crossing.arrived()[-1].key() == b"9")
    wait_for("the ledger is stored", lambda: "offsets 6 to 8" in crossing.sealane("link", "verify")[1])
    crossing.apply(rule, on_gap="ledger")
    crossing.write(*change(1, "US", "US"), *change(4, "KR", "US"), *change(5, None, "US"))
    crossing.wait_verified(1)
    code, out = crossing.sealane("link", "resend", "site->hub", "orders", "--yes")
    assert code == 3 and "4 sent" in out and "1 held back" in out, out
    assert rows_at_hub() == {3}


@pytest.mark.parametrize("crossing", ["sealane"], indirect=True)
def test_a_record_that_crossed_under_earlier_rules_is_not_replaced_by_a_skipped_one(crossing):
    crossing.write(("a", {"id": 1, "amount": {"value": 5}, "country": "KR"}), ("a", {"id": 2, "country": "US"}))
    crossing.apply(SALES_RULE, on_gap="ledger")
    crossing.wait_verified(1)
    wait_for("the ledger is stored", lambda: "offsets 0 to 0" in crossing.sealane("link", "verify")[1])
    crossing.apply(SALES_RULE | {"keep": ["id", "amount.*"], "where": {"field": "country", "in": ["KR"]}, "deletions": "withhold"})
    crossing.write(("b", {"id": 3, "country": "KR"}))
    crossing.wait_verified(1)
    code, out = crossing.sealane("link", "resend", "site->hub", "--yes")
    assert code == 3 and "1 held back" in out, out
    assert crossing.ids() == [2, 3]


@pytest.mark.parametrize("crossing", ["kafka"], indirect=True)
def test_a_salvage_journal_at_the_target_is_not_taken_for_a_link(crossing):
    journal = "__sealane_link.salvage.produced.east-_3ewest_401"
    producer = Producer({"bootstrap.servers": crossing.hub.address()})
    for topic in (journal, "orders"):
        crossing.at(crossing.hub.address(), "topic", "create", topic, "--partitions=1")
    producer.produce(journal, json.dumps({"topic": "old", "topic_id": "", "partition": 0, "offsets": [[0, 1]]}))
    assert producer.flush(30) == 0
    crossing.write((0, {"id": 0}))
    crossing.apply(SALES_RULE)
    crossing.wait_verified(1)
    assert crossing.ids() == [0]


@pytest.mark.long
@pytest.mark.parametrize("crossing", ["sealane"], indirect=True)
def test_records_that_were_sent_again_no_longer_count_as_lost(crossing):
    def wait_lost(count):
        def is_reported():
            site = json.loads(crossing.sealane("topic", "origins", "orders", "--cluster=hub", "--output=json")[1])["sites"][0]
            warned = re.findall(r"the gap ledger has (\d+) offsets", crossing.sealane("link", "status")[1])
            return (site["lost"], site["possibly_lost"], warned) == (count, 0, [str(count)] if count else [])
        wait_for(f"{count} records count as lost", is_reported, 60, pause=0.5)

    def resend(rule, number):
        crossing.apply(rule)
        crossing.write((number, {"id": number}))
        crossing.wait_verified(1)
        return crossing.sealane("link", "resend", "site->hub", "--yes")

    crossing.hub_keys = {"brokers": [{"id": 1, "listeners": [{"name": "tls", "address": crossing.hub.address("tls")}]}]}
    crossing.write((0, {"id": 0}), (1, {"id": 1, "amount": {"value": 5}}), ("stray", b"stray"), (3, {"id": 3}))
    crossing.apply(SALES_RULE, on_gap="ledger")
    crossing.wait_verified(2)
    wait_for("the ledger is stored", lambda: "offsets 1 to 2" in crossing.sealane("link", "verify")[1])
    wait_lost(2)
    corrected = SALES_RULE | {"keep": ["id", "amount.*"]}
    code, out = resend(corrected, 4)
    assert code == 3 and "1 sent" in out, out
    wait_lost(1)
    code, out = resend(corrected | {"where": {"part": "key", "in": ["?"]}}, 5)
    assert code == 0 and "1 withheld by the filter" in out, out
    wait_lost(0)
    assert crossing.ids() == [0, 3, 4, 1, 5]
