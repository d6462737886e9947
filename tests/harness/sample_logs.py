"""Generated log lines as input for tests. They vary in length and compress roughly as real logs do."""
import datetime
import random

START = datetime.datetime(2024, 1, 1)
USERS = ("alice", "bob", "carol", "deploy", "backup", "www-data")
PATHS = ("/", "/cart", "/api/v2/orders", "/search?q=caf%C3%A9&page=2", "/static/app.js", "/login")
FORMATS = {
    "web": (
        '{host} - {user} "GET {path} HTTP/1.1" 200 {size} "-" "Mozilla/5.0 (X11; Linux x86_64)"',
        '{host} - - "POST {path} HTTP/1.1" 503 0 upstream="10.0.0.7:{port}" trace={trace}',
    ),
    "auth": (
        "sshd[{port}]: Accepted publickey for {user} from {host} port {port} ssh2: ED25519 SHA256:{trace}",
        "sshd[{port}]: Connection closed by {host} [preauth]",
        "sudo:  {user} : TTY=pts/0 ; USER=root ; COMMAND=/usr/bin/printf 'a\\tb'",
    ),
    "storage": (
        "INFO  replicator: copied block {trace} ({size} bytes) from {host}:{port}",
        'WARN  scrubber: {{"block": "{trace}", "owner": "{user}", "error": "checksum mismatch", "retry": true}}',
        "DEBUG scheduler: waiting for {many}",
    ),
}


def lines(kind, count=2000):
    """Returns the same lines for the same arguments. `kind` is a key of FORMATS.

    Timestamps increase, so no two lines are equal and a test can tell a duplicate from a repeated line. The lines
    are ASCII, because Kafka Connect's file source counts its position in characters and tests compare it to bytes."""
    draw, at, found = random.Random(kind), START, []
    for _ in range(count):
        at += datetime.timedelta(milliseconds=draw.randint(1, 2000))
        text = draw.choice(FORMATS[kind]).format(
            host=f"192.0.2.{draw.randint(1, 254)}", port=draw.randint(1024, 65535), user=draw.choice(USERS),
            path=draw.choice(PATHS), size=int(draw.paretovariate(1) * 500), trace=f"{draw.getrandbits(64):016x}",
            many=", ".join(f"task-{draw.randint(1, 999)}" for _ in range(draw.choice((1, 2, 5, 10, 100)))),
        )  # fmt: skip
        found.append(f"{at.isoformat(timespec='milliseconds')} {text}")
    return found
