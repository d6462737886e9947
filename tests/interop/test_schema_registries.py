"""Confluent's serializers with real registries: three sites with colliding IDs feed a region and a global cluster."""
import functools
import json
import os
import subprocess
import urllib.request

import pytest
from harness.processes import Daemon, free_ports
from harness.setting_up import APICURIO_FOR_PROTOBUF, CLIENTS, python
from harness.waiting import wait_for
from support.estate import Estate
from support.schema_registry import start_apicurio

SITES = ("seoul", "busan", "tokyo")


def start_karapace(program, stage, name, bootstrap):
    port = free_ports(1)[0]
    settings = {"bootstrap_uri": bootstrap, "port": port, "advertised_hostname": "127.0.0.1", "karapace_registry": "true",
                "log_level": "INFO", "waiting_time_before_acting_as_master_ms": 0}
    env = os.environ | {f"KARAPACE_{key.upper()}": str(value) for key, value in settings.items()}
    stage.start(Daemon(f"registry-{name}", [str(program)], stage.work, env=env, cwd=stage.work))
    return f"http://127.0.0.1:{port}"


def call(url, body=None):
    request = urllib.request.Request(url, body and json.dumps(body).encode(), {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=120) as response:
        return json.load(response)


def pytest_generate_tests(metafunc):
    """The tests cannot install Karapace. A case that is always skipped would keep `ops/soak --release` from passing."""
    if "product" in metafunc.fixturenames:
        metafunc.parametrize("product", ["apicurio", *(["karapace"] if metafunc.config.getoption("karapace") else [])])


@pytest.mark.long
def test_stock_deserializers_read_three_sites_through_two_tiers(stage, workspace, request, product):
    karapace = request.config.getoption("karapace")
    estate, program = Estate(workspace), python("registry", CLIENTS / "registry/requirements.txt")
    at = {name: {"bootstrap": estate.broker(name).address()} for name in SITES}
    at |= {name: {"bootstrap": workspace.broker(name).start().address()} for name in ("korea", "global")}
    for name, keys in at.items():
        keys["registry"] = (start_apicurio(stage, f"registry-{name}", APICURIO_FOR_PROTOBUF) if product == "apicurio"
                            else start_karapace(karapace, stage, name, keys["bootstrap"]))
        # Karapace checks that versions are backward compatible. Apicurio cannot do that for the Python client's Protobuf schemas.
        write = functools.partial(call, f"{keys['registry']}/subjects/ready/versions", {"schema": '"string"'})
        wait_for("the registry accepts writes", write, 900, pause=1)
    orders = []

    def run(*steps):
        return json.loads(subprocess.check_output([program, CLIENTS / "registry/orders.py"], input=json.dumps(steps), text=True))

    def writing(site, version):
        new = [{"id": i, "price": {"units": 100 + i, "cents": 1000 + i, "currency": 410}} | ({"note": f"n{i}"} if version > 1 else {})
               for i in range(len(orders) + 1, len(orders) + 11)]
        orders.extend(new)
        # Karapace refuses references in JSON Schema, and returns no descriptor for a Protobuf schema with an import.
        return at[site] | {"site": SITES.index(site), "version": version, "orders": new, "inline": product == "karapace"}

    def filled(found):
        return found if isinstance(found, str) else [{"note": ""} | one for one in found]

    run(*(writing(site, 1) for site in SITES))
    assert len({call(f"{at[site]['registry']}/schemas/ids/3")["schema"] for site in SITES}) == len(SITES)
    links = [{"from": site, "to": "korea", "schemas": True} for site in SITES[:2]]
    links += [{"from": one, "to": "global", "schemas": True, "target_topic": "all.{topic}"} for one in ("korea", "tokyo")]
    clusters = {name: {"bootstrap": keys["bootstrap"], "schema_registry": {"url": keys["registry"]}} for name, keys in at.items()}
    estate.deploy(clusters, links)
    estate.wait_verified(3 * (20 + 30))
    estate.mirror.kill()
    # An old producer of Busan must not make its version the latest again.
    run(writing("seoul", 2), writing("tokyo", 2), writing("busan", 1))
    estate.mirror.start()
    estate.wait_verified(3 * (40 + 60))
    (found,) = run(at["global"] | {"topic": "all.orders.{}"})
    assert len(found) == 6
    if product == "karapace":  # it returns no descriptor for a subject's latest version, also at the source
        del found["protobuf with the latest schema"]
    assert {label: filled(one) for label, one in found.items()} == dict.fromkeys(found, filled(orders))
    assert "warning" not in estate.sealane("link", "verify")[1]
