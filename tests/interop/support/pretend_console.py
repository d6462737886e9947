"""The console's page as it is shipped, with answers of our own: names full of markup, thousands of links."""

import http.server
import json
import threading

from harness.setting_up import ROOT

PAGE = ROOT / "topology/console/page"
MARKUP = "<img src=x onerror=document.title='obeyed'>"


def cluster(name, verdict="DEGRADED"):
    return {
        "name": name,
        "domain": name,
        "datacenter": MARKUP,
        "kind": "sealane",
        "verdict": verdict,
        "cause": MARKUP,
        "next": MARKUP,
        "advice": MARKUP,
        "urgency": 7,
        "since_ms": 0,
        "partitions": 1,
        "findings": [{"what": MARKUP, "next": MARKUP}],
        "brokers": [{"id": 1, "state": "up"}],
    }


def link(name, source, target, lag=0, or_from=None, reads=None):
    return {
        "name": name,
        "from": source,
        "or_from": or_from,
        "reads": reads or source,
        "to": target,
        "kind": "replica",
        "topics": MARKUP,
        "verdict": "OK",
        "cause": MARKUP,
        "next": "",
        "since_ms": 0,
        "lag": lag,
        "last_lag": None,
        "lag_ms": lag,
        "rpo_ms": None,
    }


def failed_over():
    """`seoul` feeds the pair `shop`, whose primary `korea` is down; `tokyo` has taken over."""
    names = ("seoul", "korea", "tokyo")
    links = [
        {**link("feed", "seoul", "korea"), "kind": "aggregate", "or_to": "tokyo", "writes": "tokyo"},
        {**link("there", "korea", "tokyo"), "verdict": "PROMOTED", "lag": None, "lag_ms": 9000, "rpo_ms": 1000},
        {**link("back", "tokyo", "korea"), "verdict": "UNREACHABLE", "lag": None},
    ]
    pair = {
        "name": "shop",
        "declared": True,
        "clusters": ["korea", "tokyo"],
        "links": ["there", "back"],
        "topics": MARKUP,
        "primary": "tokyo",
        "standby": "korea",
        "link": "back",
        "verdict": "FAILED_OVER",
        "cause": MARKUP,
        "next": "",
        "advice": "Start korea, or restore the network to it",
        "urgency": 2,
        "failback": "",
        "if_primary_lost": "no standby can take over.",
        "witness": "seoul",
        "automatic": True,
        "recovery": "none",
        "sync": {"state": "alone", "added_latency_p99_ms": None},
        "hold": {"since_ms": 0, "by": MARKUP, "reason": MARKUP},
        "last_failover": {"at_ms": 0, "automatic": True, "text": "tokyo took over by itself"},
        "problems": [MARKUP],
        "since_ms": 0,
    }
    clusters = [cluster(name, "UNAVAILABLE" if name == "korea" else "HEALTHY") for name in names]
    return {"name": "failed over", "clusters": clusters, "links": links, "pairs": [pair]}


def lost_region(stores):
    """Each store feeds `global` through `korea` and `tokyo`, and `korea` is down."""
    names = [f"store-{number:03}" for number in range(stores)]
    quiet = {"datacenter": "", "cause": "", "next": "", "advice": "", "urgency": 8, "findings": [], "topics": "trips"}
    lost = {"advice": "Start korea, or restore the network to it", "urgency": 2, "next": "", "lag": None}
    lost["cause"] = "no broker answers: CONNECTION_REFUSED: korea-1:9092"
    clusters = [cluster(name, "HEALTHY") | quiet for name in (*names, "korea", "tokyo", "global")]
    clusters[stores].update(lost, verdict="UNAVAILABLE", brokers=[{"id": 1, "state": "unknown"}])
    ends = [(name, region) for name in names for region in ("korea", "tokyo")] + [("korea", "global"), ("tokyo", "global")]
    links = [link("->".join(both), *both) | quiet | (lost | {"verdict": "UNREACHABLE"} if "korea" in both else {}) for both in ends]
    protected = "AT RISK, korea is down; all records still reach global through tokyo"
    answer = lost | {"writes": f"yes, at all {stores} sites", "protected": protected}
    return {"name": "regions", "answer": answer, "clusters": clusters, "links": links, "complete_until_ms": {"global": 1_800_000_000_000}}


def state_of(clusters, links):
    """A topology of that size; every name holds markup."""
    names = [f"{MARKUP}{number}" for number in range(clusters)]
    return {
        "name": MARKUP,
        "answer": {"writes": MARKUP, "protected": MARKUP, "advice": MARKUP, "next": MARKUP, "urgency": 7},
        "clusters": [cluster(name) for name in names],
        "links": [
            link(f"{MARKUP}{number}", names[number % clusters], names[(number * 7 + 1 + number // clusters) % clusters], number)
            for number in range(links)
        ],
        "events": [
            {"list": "links", "name": MARKUP, "was": MARKUP, "verdict": MARKUP, "cause": MARKUP, "next": MARKUP, "at_ms": 0}
        ],
        "differences": [{"what": MARKUP, "next": MARKUP}],
    }


class PretendConsole:
    """Serves what `state` holds; there are no events, so that pages have to ask."""

    def __init__(self, state):
        self.state = state
        pretend = self

        class Answers(http.server.SimpleHTTPRequestHandler):
            def __init__(self, *arguments):
                super().__init__(*arguments, directory=PAGE)

            def do_GET(self):
                if self.path != "/v1/state":
                    return super().do_GET()
                body = json.dumps(pretend.state).encode()
                self.send_response(200)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)
                return None

            def log_message(self, *words):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Answers)
        self.address = f"http://127.0.0.1:{self.server.server_port}/"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.server.shutdown()
