"""A site and a hub in two security domains, with record rules on the crossing between them."""
import contextlib
import hmac
import json
import re
import select
import socket
import socketserver
import threading

import yaml
from confluent_kafka import Consumer, Producer, TopicPartition
from harness.certificates import Authority
from harness.programs import ROOT

from .estate import Estate

SECRET, HASH_KEY = "planted-secret", "0123456789abcdef" * 4


def debezium_recipe():
    page = (ROOT / "ops/docs/replication/links.md").read_text()
    return yaml.safe_load(re.search(r"### Filter a table.*?```yaml(.*?)```", page, re.DOTALL)[1])["records"][0]


def hashed(text):
    return hmac.new(HASH_KEY.encode(), text.encode(), "sha256").hexdigest()


class Tap(socketserver.ThreadingUnixStreamServer):
    """Relays the target side's connections, and records what the source side sends on each."""

    daemon_threads = True

    def __init__(self, path):
        super().__init__(str(path), None)
        self.source, self.streams = None, []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request, _address):
        self.streams.append(stream := bytearray())
        with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as source:
            source.connect(self.source)
            while data := (ready := select.select([request, source], [], [])[0][0]).recv(1 << 16):
                if ready is source:
                    stream += data
                (request if ready is source else source).sendall(data)


class Crossing(Estate):
    """A site and a hub, each with its own domain and mirror."""

    def __init__(self, space, target):
        super().__init__(space)
        self.site, self.hub = self.start_broker("site", "sealane"), self.start_broker("hub", target)
        self.tap, self.mirrors, self.site_keys, self.hub_kind = Tap(space.path("tap")), [], {}, target
        self.hub_keys = {}
        self.secret("hash.key", HASH_KEY + "\n")

    def start_broker(self, name, kind):
        ca = Authority(self.space.directory, name).issue("broker").issue("mirror").issue("operator")
        tls = f"{{domain: {name}, ca: {ca.ca}, certificate: {ca.crt('broker')}, key: {ca.key('broker')}}}"
        listeners = f"  - {{name: plain, address: '127.0.0.1:0'}}\n  - {{name: tls, address: '127.0.0.1:0', tls: {tls}}}\n"
        if kind == "kafka":
            return self.broker(name, listeners=listeners)
        broker = self.space.broker(name, listeners=listeners)
        principals = f"'User:CN=mirror,O={name}', 'User:CN=operator,O={name}'"
        broker.config.write_text(broker.config.read_text().replace("'User:ANONYMOUS'", principals))
        return broker.start()

    def declare(self, rule, **link):
        here, ends = str(self.space.directory), {"from": "site", "to": "hub", "topics": ["orders"]}
        self.space.write("topology.yaml", json.dumps({
            "version": 1, "name": "crossing", "paths": {"data": here, "run": here},
            "domains": [{"name": "site", "secrets": "pki-site", "hash_key": "hash.key"}, {"name": "hub", "secrets": "pki-hub"}],
            "mirrors": [{"domain": "site", "admin": "127.0.0.1:0"}, {"domain": "hub", "admin": self.admin}],
            "clusters": [{"name": name, "domain": name} | keys
                         | ({} if "brokers" in keys else {"kind": "kafka", "bootstrap": broker.address("tls")})
                         for name, broker, keys in (("site", self.site, self.site_keys), ("hub", self.hub, self.hub_keys))],
            "crossings": [ends | {"why": "reports", "schemas": "schemas" in link} | ({"records": [rule]} if rule else {})],
            "links": [ends | {"kind": "aggregate"} | link]}))

    def stop_mirrors(self):
        while self.mirrors:
            self.mirrors.pop().stop()

    def apply(self, rule, **link):
        self.declare(rule, **link)
        self.stop_mirrors()
        code, out = self.sealane("topology", "render", f"--to={self.space.path('hosts')}")
        assert code == 0, out
        for domain in ("site", "hub"):
            host = self.space.path(f"hosts/mirror-{domain}")
            config = (host / f"mirror/{domain}.yaml").read_text() + "topic.interval.ms: 300\n"
            if domain == "hub":
                self.tap.source = re.search(r'unix:([^"]+)', config)[1]
                config = config.replace(self.tap.source, self.tap.server_address)
            self.mirrors.append(mirror := self.space.mirror(f"{domain}-mirror", config))
            mirror.wrapper = ["env", "-C", host]
            mirror.start()

    def produce(self, *records, commits=None, codec="none"):
        """Sends one batch. A record is a region, and either an ID or the bytes of a value."""
        producer = Producer({"bootstrap.servers": self.site.address(), "linger.ms": 1000, "compression.type": codec}
                            | ({} if commits is None else {"transactional.id": "orders"}))
        if commits is not None:
            producer.init_transactions(30)
            producer.begin_transaction()
        producer.list_topics("orders", 30)
        for region, one in records:
            value = one if isinstance(one, bytes) else json.dumps({"id": one, "email": SECRET, SECRET: [SECRET]})
            producer.produce("orders", value, SECRET, partition=0, headers={"region": region, "token": SECRET})
        assert producer.flush(30) == 0
        if commits is not None:
            (producer.commit_transaction if commits else producer.abort_transaction)(30)

    def write(self, *pairs):
        """Sends one batch of keys and values. A value is None, bytes, or anything that JSON can hold."""
        producer = Producer({"bootstrap.servers": self.site.address(), "linger.ms": 1000})
        producer.list_topics("orders", 30)
        for key, value in pairs:
            producer.produce("orders", value if value is None or isinstance(value, bytes) else json.dumps(value),
                             key if isinstance(key, bytes) else str(key), partition=0)
        assert producer.flush(30) == 0

    def arrived(self, offset=0):
        with contextlib.closing(self.consumer(self.hub)) as consumer:
            consumer.assign([TopicPartition("orders", 0, offset)])
            records = []
            while not (message := consumer.poll(30)).error():
                records.append(message)
            return records

    def ids(self, offset=0):
        return [json.loads(one.value())["id"] for one in self.arrived(offset)]

    @staticmethod
    def consumer(broker):
        return Consumer({"bootstrap.servers": broker.address(), "group.id": "billing", "enable.partition.eof": True,
                         "enable.auto.commit": False, "fetch.wait.max.ms": 10, "check.crcs": True})

    def verdict(self, *keys):
        partition = json.loads(self.sealane("link", "verify", "--output=json")[1])["links"][0]["partitions"][0]
        return [partition[key] for key in keys]
