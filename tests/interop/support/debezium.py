"""PostgreSQL with logical decoding, and Debezium's connector for it in a worker of Kafka Connect."""
import json
import os
import pathlib
import shutil
import signal
import subprocess

from harness.connect_worker import Worker, set_up_connect
from harness.failures import check
from harness.processes import Daemon, free_ports
from harness.setting_up import CannotSetUp, maven
from harness.waiting import wait_for

from .schema_registry import MockRegistry


class Postgres(Daemon):
    def __init__(self, work):
        found = sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin/postgres"))
        if not found:
            raise CannotSetUp("PostgreSQL is not installed (Debian's package postgresql)")
        self.programs, self.port, data = found[-1].parent, free_ports(1)[0], work / "postgres-data"
        data.mkdir()
        as_user = []
        if os.geteuid() == 0:  # it refuses to run as root
            shutil.chown(data, "nobody")
            as_user = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"]
        subprocess.run([*as_user, self.programs / "initdb", "--no-sync", "--auth=trust", "--username=postgres", "--encoding=UTF8",
                        "--locale=C", data], cwd=work, check=True, capture_output=True)
        settings = ["wal_level=logical", "fsync=off", "listen_addresses=127.0.0.1", f"port={self.port}", "unix_socket_directories="]
        super().__init__("postgres", [*as_user, found[-1], "-D", data, *(f"--{one}" for one in settings)], work, cwd=work)

    def start(self):
        self.spawn()
        self.wait_until(lambda: self.psql("SELECT 1").returncode == 0, 120)
        return self

    def kill(self):
        self.end(signal.SIGQUIT)  # SIGKILL would leave its children and its shared memory

    def psql(self, text):
        return subprocess.run([self.programs / "psql", "-XqAt", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", str(self.port),
                               "-U", "postgres"], input=text, text=True, capture_output=True, timeout=120, check=False)

    def run(self, text):
        done = self.psql(text)
        check(done.returncode == 0, done.stderr)
        return done.stdout

    def rows(self, query):
        return [json.loads(line) for line in self.run(f"SELECT row_to_json(one) FROM ({query}) one").splitlines()]


class ConverterRegistry(MockRegistry):
    """It also takes registrations in Apicurio's own API. Confluent's converter is not in Maven Central, so Apicurio's writes the Avro."""

    def respond(self, request):
        if request.method == "POST" and request.path.endswith("/artifacts"):
            subject = request.headers["X-Registry-ArtifactId"]
            text = request.body.decode()
            number = self.add(subject, json.loads(text)["content"] if "create.extended" in request.headers["Content-Type"] else text)
            return 200, {"id": subject, "version": "1", "type": "AVRO", "globalId": number, "contentId": number}
        return super().respond(request)

    def converter(self):
        options = {"url": f"{self.endpoint}/apis/registry/v2", "auto-register": "true", "as-confluent": "true", "headers.enabled": "false",
                   "dereference-schema": "true", "serializer.dereference-schema": "true"}
        prefixed = {f".apicurio.registry.{key}": one for key, one in options.items()}
        return {"": "io.apicurio.registry.utils.converter.AvroConverter"} | prefixed


JSON_CONVERTER = {"": "org.apache.kafka.connect.json.JsonConverter", ".schemas.enable": "false"}


def start_debezium(space, name, bootstrap, postgres, converter=JSON_CONVERTER, **more):
    """Streams the changes of all tables into the topic `orders`, and returns the worker."""
    set_up_connect()
    settings = [f"{kind}.storage.replication.factor=1" for kind in ("config", "offset", "status")]
    settings += ["offset.storage.partitions=1", "status.storage.partitions=1", "offset.flush.interval.ms=200"]
    worker = Worker(name, bootstrap, space.directory, "\n".join(settings), maven("debezium") / "jars")
    space.add(worker.daemon).start()
    worker.wait_ready(600)
    config = {"connector.class": "io.debezium.connector.postgresql.PostgresConnector", "plugin.name": "pgoutput", "topic.prefix": "shop",
              "database.hostname": "127.0.0.1", "database.port": str(postgres.port), "database.user": "postgres",
              "database.dbname": "postgres", "poll.interval.ms": "50", "skipped.operations": "none", "transforms": "route",
              "transforms.route.type": "org.apache.kafka.connect.transforms.RegexRouter", "transforms.route.regex": "shop[.]public[.].*",
              "transforms.route.replacement": "orders"}
    config |= {f"{part}.converter{key}": value for part in ("key", "value") for key, value in converter.items()} | more
    status, response = worker.call("PUT", "/connectors/shop/config", config)
    check(status in (200, 201), f"Connect refused the connector: {response}")
    wait_for("Debezium streams", lambda: postgres.rows("SELECT 1 FROM pg_stat_replication WHERE state = 'streaming'"), 300,
             lambda: worker.call("GET", "/connectors/shop/status"), 0.5)
    return worker
