"""A deployment of `topology apply` whose clients have used up max.connections."""
import contextlib
import socket
import ssl
import struct

import pytest
from harness.network import address
from harness.sites import PORT, SITES, Sites
from harness.waiting import wait_for

API_VERSIONS = struct.pack(">ihhih", 10, 18, 0, 1, 0)


def is_served(held, sites, site):
    """Opens an application's connection, which stays open in `held`."""
    certificate = next(sites.reader.work.rglob(f"{site}/client.crt"))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(certificate.with_name("ca.crt"))
    context.load_cert_chain(certificate, certificate.with_suffix(".key"))
    host = address(sites.brokers[site][0])
    with contextlib.suppress(ConnectionError, ssl.SSLEOFError):
        client = held.enter_context(context.wrap_socket(socket.create_connection((host, PORT), 20), server_hostname=host))
        client.sendall(API_VERSIONS)
        return bool(client.recv(4))
    return False


@pytest.mark.long
@pytest.mark.root
def test_mirrors_and_the_health_check_get_through(sandboxed, reader):
    sites = Sites(reader, brokers=1)
    sites.apply()
    with contextlib.ExitStack() as held:
        for site in SITES:
            assert is_served(held, sites, site)
            sites.must("cluster", "config", "set", "max.connections=1", f"--cluster={site}")
            wait_for("clients are refused", lambda site=site: not is_served(held, sites, site))
            assert "raise max.connections" in sites.sealane("cluster", "health", f"--cluster={site}")[1]
            reader.do(f"ssh root@{address(sites.mirrors[site][0])} systemctl restart sealane-mirror@{site}")
        sites.create_topic("orders")
        reader.do("echo espresso | sealane topic produce orders --cluster=korea")
        wait_for("the copy", lambda: "espresso" in sites.sealane("topic", "consume", "orders", "--exit", "--cluster=tokyo")[1], 60, pause=1)
