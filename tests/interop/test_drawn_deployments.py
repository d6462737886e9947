"""The topology files of the simulation's scenario `deployments`, with the real `sealane apply`, real processes and librdkafka."""
import collections
import contextlib
import hmac
import json
import pathlib
import re
import shlex
import shutil
import subprocess
import time

import confluent_kafka as ck
import pytest
import yaml
from harness import programs, sandbox
from harness.waiting import wait_for

FILES, KEYS, PARTITIONS = 20, 8, 2  # no drawn aggregate declares fewer partitions
APPLICATION_PORT, FIRST_PAIR_PORT = 9092, 9095
SIMULATED_ONLY = ("schemas=", "kafka-")  # other tests run real registries and Apache Kafka
HASH_KEY = "0123456789abcdef" * 2


def drawn_file(number):
    """Its first line is a comment with the options."""
    program = programs.require(["sealane-simulation"]) / "sealane-simulation"
    command = [program, "--scenario=deployments", f"--seed={number}", "--show_topology"]
    plan = subprocess.check_output(command, text=True).splitlines()[0].removeprefix("# ")
    options = [one for one in plan.split("; ") if " " not in one and not one.startswith(SIMULATED_ONLY)]
    return subprocess.check_output([*command, f"--plan={'; '.join(options)}"], text=True)


class Deployment:
    """Each host of the file is a folder and a loopback address. A place has the name of its first cluster."""

    def __init__(self, reader, text):
        self.reader, self.written = reader, collections.defaultdict(list)
        self.options = dict(re.findall(r"([\w-]+)=([\w-]+)", text.splitlines()[0]))
        file = yaml.safe_load(text)
        file["paths"] = {"data": reader.hosts.local("/var/lib/sealane"), "run": reader.hosts.local("/run/sealane")}
        fleets = file.get("fleets", [])
        for cluster in file["clusters"] + [fleet["cluster"] for fleet in fleets]:
            for broker in cluster["brokers"]:
                host = broker["listeners"][0]["address"].partition(":")[0]
                broker |= {"admin": f"{host}:9644", "data_dir": str(reader.work / "data" / host)}
        for store in file.get("stores", []):
            store["url"] = str(reader.work / "data/backups")
        members = [site for fleet in fleets for site in fleet["sites"]]
        self.hosts = sorted({host.format(site=site) for host in re.findall(r"'([\w{}-]+):\d+'", text) for site in members or [""]})
        for host in self.hosts:
            reader.hosts.add(host)
        sandbox.resolve_names([(f"127.2.0.{number}", host) for number, host in enumerate(self.hosts, 1)])
        self.pairs = [pair["clusters"][0] for pair in file.get("pairs", [])]
        names = members + [cluster["name"] for cluster in file["clusters"]]
        self.sites = sorted(name for name in names if re.fullmatch(r"store\d", name))
        self.aggregates = [name for name in names if name in ("east", "west", "global")]
        reader.write("topology.yaml", yaml.safe_dump(file))
        reader.do(f"(umask 077; echo {HASH_KEY} > hash.key)")
        reader.do("export SEALANE_TOPOLOGY=topology.yaml && sealane domain init")
        self.apply()

    def apply(self):
        self.reader.do("sealane apply --yes --timeout=200s")

    def name_in_file(self, place):
        return f"{place}-pair" if place in self.pairs else place

    def bootstrap(self, place):
        if place in self.pairs:
            return f"{place}-1:{FIRST_PAIR_PORT},{place}-b-1:{FIRST_PAIR_PORT + 1}"
        return f"{place}-1:{APPLICATION_PORT}"

    def create_topics(self):
        settings = "--config=cleanup.policy=compact" if "cleanup" in self.options else ""
        for site in self.sites:
            where = f"--pair={site}-pair" if site in self.pairs else f"--cluster={site}"
            self.reader.do(f"sealane topic create sales --partitions={PARTITIONS} {where} {settings}")

    def destroy(self, cluster):
        for host in self.hosts:
            if re.fullmatch(rf"{cluster}-m?\d", host):
                unit = f"sealane-mirror@{cluster}" if "-m" in host else "sealane-broker"
                self.reader.do(f"ssh root@{host} systemctl stop {unit}")
                shutil.rmtree(self.reader.work / "data" / host, ignore_errors=True)
        for state in pathlib.Path(self.reader.hosts.local("/var/lib/sealane")).iterdir():
            if state.name.partition("+")[0] == f"mirror-{cluster}":
                shutil.rmtree(state)
        if self.options.get("backup") == cluster:  # a cluster with a new ID needs an empty store
            shutil.rmtree(self.reader.work / "data/backups")

    def follow_advice(self):
        """Runs the commands of "Next" until the status is OK."""
        def is_healthy():
            status = json.loads(self.reader.terminal.type("sealane status --output=json 2> /dev/null")[1])
            if command := status["answer"]["command"]:
                self.reader.terminal.type(shlex.join([*shlex.split(command), "--yes"]))
            return status["ok"] and not command

        wait_for("the status is OK", is_healthy, 120, lambda: self.reader.terminal.type("sealane status")[1], pause=1)

    def write(self):
        """Each site writes a record for each of its keys. No key repeats in a compacted topic."""
        for site in self.sites:
            is_transactional = "transactions" in self.options
            errors = []
            producer = ck.Producer({"bootstrap.servers": self.bootstrap(site), "enable.idempotence": True,
                                    "on_delivery": lambda error, _, errors=errors: errors.append(error)}
                                   | ({"transactional.id": "checkout"} if is_transactional else {}))  # fmt: skip
            if is_transactional:
                producer.init_transactions(60)
                producer.begin_transaction()
            for number in range(KEYS):
                sale = str(sum(map(len, self.written.values())))
                value = {"sale": sale, "country": "KR" if number % 3 else "JP", "customer": site, "card": "secret"}
                key = f"{site}-{sale if 'cleanup' in self.options else ''}-{number}"
                producer.produce("sales", json.dumps(value), key)
                self.written[key].append(value)
            assert producer.flush(60) == 0 and errors == [None] * KEYS
            if is_transactional:
                producer.commit_transaction(60)

    def after_rules(self):
        """Returns the values of each key that the aggregates must have."""
        values = collections.defaultdict(list)
        for key, written in self.written.items():
            if self.options.get("filter") == "key" and key[-1] not in "13467":
                continue
            for value in written:
                if self.options.get("filter") != "field" or value["country"] == "KR":
                    values[key].append(self.masked(value))
                elif "cleanup" in self.options:
                    values[key].append(None)
        return values

    def masked(self, value):
        if "mask" not in self.options:
            return value
        hashed = {"customer": hmac.new(HASH_KEY.encode(), value["customer"].encode(), "sha256").hexdigest()}
        return {"sale": value["sale"], "country": value["country"]} | (hashed if self.options["mask"] == "hash" else {})

    def read(self, place):
        """Returns the values of each key, in the order in which a consumer gets them."""
        topic = "sales.all" if "naming" in self.options else "sales"
        self.reader.do(f"sealane topic origins {topic} --cluster={self.name_in_file(place)} --wait-until=now --timeout=90s")
        settings = {"bootstrap.servers": self.bootstrap(place), "group.id": "judge", "enable.partition.eof": True}
        values, deadline = collections.defaultdict(list), time.monotonic() + 60
        with contextlib.closing(ck.Consumer(settings | {"enable.auto.commit": False})) as consumer:
            unread = set(consumer.list_topics(topic, 60).topics[topic].partitions)
            consumer.assign([ck.TopicPartition(topic, partition, ck.OFFSET_BEGINNING) for partition in unread])
            while unread:
                record = consumer.poll(max(0, deadline - time.monotonic()))
                assert record is not None, f"the partitions {unread} at {place} were not read to their ends"
                if record.error() is None:
                    values[record.key().decode()].append(json.loads(record.value() or "null"))
                elif record.error().code() == ck.KafkaError._PARTITION_EOF:
                    unread.discard(record.partition())
        return values

    def write_and_check(self):
        self.follow_advice()
        self.write()
        for place in self.aggregates:
            assert self.read(place) == self.after_rules(), place
        self.reader.do("sealane link verify")


@pytest.mark.long
@pytest.mark.usefixtures("sandboxed")
@pytest.mark.parametrize("number", range(FILES))
def test_a_drawn_file_delivers_each_record_once_and_in_order(reader, seed, number):
    text = drawn_file(seed * FILES + number)
    print(text)
    deployment = Deployment(reader, text)
    deployment.create_topics()
    deployment.write_and_check()
    for place in deployment.pairs:
        reader.do(f"sealane switchover {place}-pair --yes")
    if "east" not in deployment.pairs:
        deployment.destroy("east")
        deployment.apply()
    deployment.write_and_check()
