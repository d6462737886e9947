"""SCRAM users, access control, tokens and quotas with Apache Kafka's own tools."""
import socket
import subprocess
import time

from harness.kafka_jars import ACLS, CONFIGS, CONSOLE_CONSUME, TOPICS
from harness.waiting import wait_until


def users(checks):
    for kind in ("SCRAM-SHA-256", "SCRAM-SHA-512"):
        out = checks.operate(
            CONFIGS, "--alter", "--entity-type", "users", "--entity-name", "bob",
            "--add-config", f"{kind}=[iterations=8192,password=bob-secret]",
        )  # fmt: skip
        checks.expect(f"kafka-configs sets {kind}", out, r"Completed updating config for user bob")
    out = checks.operate(CONFIGS, "--describe", "--entity-type", "users", "--entity-name", "bob")
    checks.expect("kafka-configs shows them", out, r"SCRAM-SHA-256=iterations=8192",
                  r"SCRAM-SHA-512=iterations=8192")  # fmt: skip
    short, long = "x", "long-" * 50
    checks.operate(CONFIGS, "--alter", "--entity-type", "users", "--entity-name", "erin", "--add-config",
                   f"SCRAM-SHA-256=[password={short}],SCRAM-SHA-512=[password={long}]")  # fmt: skip
    for kind, password in (("SCRAM-SHA-256", short), ("SCRAM-SHA-512", long)):
        out = checks.kcat("erin", kind, "-L", password=password)
        checks.expect(f"a password of {len(password)} characters", out, "1 brokers")


def acls(checks):
    out = checks.operate(TOPICS, "--create", "--topic", "orders", "--partitions", "1")
    checks.expect("the operator makes a topic", out, r"Created topic orders")
    out = checks.kcat("alice", "PLAIN", "-L", "-t", "orders")
    checks.expect("alice may not see it", out, r"[Aa]uthorization failed")
    out = checks.operate(
        ACLS, "--add", "--allow-principal", "User:alice", "--producer", "--topic", "ord",
        "--resource-pattern-type", "prefixed",
    )  # fmt: skip
    checks.expect("kafka-acls --producer, prefixed", out, r"User:alice.*WRITE|WRITE.*ALLOW")
    out = checks.operate(
        ACLS, "--add", "--allow-principal", "User:bob", "--consumer", "--topic", "orders",
        "--group", "readers",
    )  # fmt: skip
    checks.expect("kafka-acls --consumer", out, r"READ")
    out = checks.operate(ACLS, "--list", "--topic", "orders", "--resource-pattern-type", "match")
    checks.expect("kafka-acls --list", out, r"name=ord, patternType=PREFIXED",
                  r"name=orders, patternType=LITERAL", r"User:bob")  # fmt: skip
    out = checks.kcat("alice", "PLAIN", "-P", "-t", "orders", "-X", "enable.idempotence=true", stdin="one\ntwo\n")
    checks.expect("alice writes (PLAIN, idempotent)", out + "|", r"^\|$")
    out = checks.kcat("alice", "PLAIN", "-C", "-t", "orders", "-e", "-q")
    checks.expect("alice may not read", out, r"[Aa]uthorization failed")
    for kind in ("SCRAM-SHA-256", "SCRAM-SHA-512"):
        out = checks.kcat("bob", kind, "-C", "-t", "orders", "-e", "-q")
        checks.expect(f"bob reads ({kind})", out, r"^one\ntwo\n$")
    out = checks.kcat("bob", "SCRAM-SHA-512", "-e", "-q", "-X", "auto.offset.reset=earliest",
                      "-G", "readers", "orders")  # fmt: skip
    checks.expect("bob reads in his group", out, r"one\ntwo")
    out = checks.kcat("bob", "SCRAM-SHA-256", "-P", "-t", "orders", stdin="three\n")
    checks.expect("bob may not write", out, r"[Aa]uthorization failed")
    out = checks.operate(
        ACLS, "--add", "--deny-principal", "User:bob", "--operation", "Read", "--topic", "orders",
    )  # fmt: skip
    out = checks.kcat("bob", "SCRAM-SHA-256", "-C", "-t", "orders", "-e", "-q")
    checks.expect("a denial wins", out, r"[Aa]uthorization failed")
    out = checks.operate(ACLS, "--remove", "--force", "--topic", "orders")
    out = checks.operate(ACLS, "--list", "--topic", "orders")
    checks.expect("kafka-acls --remove", out + "|", r"^(?!.*User:bob).*\|$")


def tokens(checks):
    issuer = checks.cluster.issuer
    checks.operate(ACLS, "--add", "--allow-principal", "User:tom", "--operation", "Read",
                   "--topic", "orders")  # fmt: skip
    properties = checks.cluster.work / "token.properties"
    for what, token, wanted in (
        ("tom reads (OAUTHBEARER)", issuer.token("tom"), r"Processed a total of 2 messages"),
        ("an expired token is refused", issuer.token("tom", -120), r"total of 0 messages.*expired"),
        ("a token of somebody else is refused", issuer.token("tom", 300, "https://other"),
         r"total of 0 messages.*another issuer"),
    ):  # fmt: skip
        file = checks.cluster.work / "token.jwt"
        file.write_text(token)
        properties.write_text(f"""\
security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.location={checks.cluster.work}/pki/ca.pem
sasl.mechanism=OAUTHBEARER
sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler
sasl.oauthbearer.token.endpoint.url=file:{file}
sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
""")
        out = checks.tool(
            CONSOLE_CONSUME, "--bootstrap-server",
            checks.cluster.at["users"], "--consumer.config", properties, "--topic", "orders",
            "--partition", "0", "--offset", "earliest", "--max-messages", "2", "--timeout-ms", "20000",
            server="",
        )  # fmt: skip
        # The tool does not say why it saw nothing; the broker does.
        checks.expect(what, out + checks.cluster.logged()[-3000:], wanted)


def own_command_line(checks):
    """`sealane` as a user with a password in a file."""
    secret = checks.cluster.work / "bob.password"
    secret.write_text("bob-secret\n")
    secret.chmod(0o600)

    def topics(mechanism):
        done = subprocess.run(
            [
                checks.cluster.binaries / "sealane", "topic", "list", "--timeout=10s",
                f"--bootstrap={checks.cluster.at['users']}",
                f"--tls-ca={checks.cluster.work}/pki/ca.pem", f"--sasl-mechanism={mechanism}",
                "--sasl-user=bob", f"--sasl-secret-file={secret}",
            ],
            text=True, capture_output=True, timeout=60, check=False,
        )  # fmt: skip
        return done.stdout + done.stderr

    checks.operate(ACLS, "--add", "--allow-principal", "User:bob", "--operation", "Describe",
                   "--topic", "orders")  # fmt: skip
    for kind in ("SCRAM-SHA-256", "SCRAM-SHA-512"):
        checks.expect(f"sealane lists what bob may see ({kind})", topics(kind), r"^orders\b")
    secret.write_text("wrong\n")
    checks.expect("sealane says that the password is wrong", topics("SCRAM-SHA-512"),
                  r"invalid credentials")  # fmt: skip


def quotas(checks):
    out = checks.operate(
        CONFIGS, "--alter", "--entity-type", "users", "--entity-name", "alice",
        "--add-config", "producer_byte_rate=20000",
    )  # fmt: skip
    checks.expect("kafka-configs sets a quota", out, r"Completed updating config")
    out = checks.operate(CONFIGS, "--describe", "--entity-type", "users", "--entity-name", "alice")
    checks.expect("kafka-configs shows it", out, r"producer_byte_rate=20000")
    # 600 kB at 20 kB/s, of which ten seconds' worth are free.
    lines = "".join("x" * 990 + "\n" for _ in range(400))
    begin = time.monotonic()
    out = checks.kcat("alice", "PLAIN", "-P", "-t", "orders", "-X", "batch.size=20000", "-X",
                      "queue.buffering.max.ms=1", stdin=lines)  # fmt: skip
    took = time.monotonic() - begin
    checks.expect("a producer is held to it", f"took {took > 5}: {took:.1f} s {out}", r"took True")
    out = checks.operate(
        CONFIGS, "--alter", "--entity-type", "users", "--entity-name", "alice",
        "--delete-config", "producer_byte_rate",
    )  # fmt: skip
    out = checks.operate(CONFIGS, "--describe", "--entity-type", "users", "--entity-name", "alice")
    checks.expect("and without it no more", out + "|", r"^(?!.*producer_byte_rate).*\|$")


def hosts(checks):
    """Quotas and ACLs for names and for addresses in Kafka's long form."""
    delayed = "sealane_server_throttled_connections_total"

    def limited(name, rate):
        change = f"--add-config=connection_creation_rate={rate}" if rate else "--delete-config=connection_creation_rate"
        return checks.operate(CONFIGS, "--alter", "--entity-type", "ips", "--entity-name", name, change)

    def refused():
        """How many of thirty connections at once are kept waiting."""
        before = checks.cluster.metric(delayed)
        address = checks.cluster.at["users"].split(":")
        for _ in range(30):
            socket.create_connection((address[0], int(address[1])), 5).close()
        return checks.cluster.metric(delayed) - before

    checks.expect("a quota for a host by name", limited("localhost", 1), "Completed updating config for ip localhost")
    out = checks.operate(CONFIGS, "--describe", "--entity-type", "ips", "--entity-name", "localhost")
    checks.expect("kafka-configs shows it", out, "ip 'localhost' are connection_creation_rate=1")
    checks.count("connections of its address are held to it", wait_until(refused, 20), "none waits")
    limited("localhost", None)
    checks.count("and without it no more", wait_until(lambda: not refused(), 20), "some wait")
    own = {"--allow-principal": "User:dora", "--operation": "Read", "--topic": "orders"}
    rule = [word for pair in own.items() for word in pair]
    out = checks.operate(ACLS, "--add", *rule, "--allow-host", "10.0.0.0/8", "--allow-host", "0:0:0:0:0:0:0:1")
    checks.expect("ACLs for a subnet and for a long address", out, r"host=10\.0\.0\.0/8", r"host=0:0:0:0:0:0:0:1")
    out = checks.operate(ACLS, "--add", *rule, "--allow-host", "db.example.com")
    checks.expect("an ACL for a host name is refused", out, "no client can match")
