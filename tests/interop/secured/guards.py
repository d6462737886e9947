"""Who must stay outside, and how that is told."""
import shutil
import subprocess

from harness.services import Broker

from .offices import answer, is_closed

CLOSED_SECONDS = 10


def meet(address, pki, *options):
    """What openssl's client says of a listener."""
    done = subprocess.run(
        ["openssl", "s_client", "-connect", address, "-CAfile", pki / "ca.pem",
         "-cert", pki / "client.pem", "-key", pki / "client.key", *options],
        stdin=subprocess.DEVNULL, text=True, capture_output=True, timeout=60, check=False,
    )  # fmt: skip
    return done.stdout + done.stderr


def tls_versions(checks):
    def offered(*options):
        return meet(checks.cluster.at["operators"], checks.cluster.work / "pki", *options)

    checks.expect("TLS 1.3", offered("-tls1_3"), r"New, TLSv1.3, Cipher is TLS_AES")
    checks.expect("TLS 1.2 with forward secrecy", offered("-tls1_2"),
                  r"New, TLSv1.2, Cipher is ECDHE-ECDSA-AES\d+-GCM")  # fmt: skip
    for what, options in (
        ("TLS 1.1", ("-tls1_1", "-cipher", "ALL:@SECLEVEL=0")),
        ("a cipher without AEAD", ("-tls1_2", "-cipher", "ECDHE-ECDSA-AES128-SHA256")),
    ):
        checks.expect(f"{what} is refused", offered(*options), r"Cipher is \(NONE\)")


def new_tls_only(checks):
    """A domain whose topology file asks for TLS 1.3, on a broker of its own."""
    cluster, work = checks.cluster, checks.cluster.work / "newest"
    work.mkdir()
    (work / "pki").mkdir()
    for name, source in (("ca.crt", "ca.pem"), ("broker.crt", "server.pem"), ("broker.key", "server.key")):
        shutil.copy(cluster.work / "pki" / source, work / "pki" / name)
    (work / "topology.yaml").write_text(f"""\
version: 1
name: newest
paths: {{data: {work}/data, run: {work}/run}}
domains: [{{name: newest, secrets: pki}}]
clusters:
  - name: newest
    domain: newest
    brokers: [{{id: 1, listeners: [{{name: tls, address: "127.0.0.1:0"}}]}}]
    options: {{ssl.enabled.protocols: TLSv1.3}}
""")
    rendered = subprocess.run(
        [cluster.binaries / "sealane", "topology", "render", work / "topology.yaml", f"--to={work}/hosts"],
        text=True, capture_output=True, timeout=60, check=False,
    )  # fmt: skip
    config = next((work / "hosts").glob("newest-1/*.yaml"), None)
    if not checks.count("a topology file asks for TLS 1.3 only", config, rendered.stdout + rendered.stderr):
        return
    # On a host it runs in the folder of its keys.
    text = config.read_text().replace("pki/", f"{config.parent}/pki/")
    broker = Broker(cluster.binaries / "sealane-broker", "broker", work, text)
    try:
        broker.start()
        checks.expect("its broker speaks it", meet(broker.at["tls"], cluster.work / "pki", "-tls1_3"), "New, TLSv1.3")
        checks.expect("a client of TLS 1.2 is refused", meet(broker.at["tls"], cluster.work / "pki", "-tls1_2"),
                      r"Cipher is \(NONE\)", "alert protocol version")  # fmt: skip
        checks.until("and the log says why", broker.logged, "speaks none of our TLS versions")
    finally:
        broker.end()


def refusals(checks):
    out = checks.kcat("mallory", "PLAIN", "-L")
    checks.expect("a wrong password is refused", out, r"[Aa]uthentication")
    log = checks.cluster.logged()
    checks.expect("the audit log names both", log, r"authentication failed.* user=mallory", r"denied .*User:bob")
    checks.expect("and no secret", "log " + str("-secret" in log), r"log False")


def node_rights(checks):
    """The name of alice stands in broker.principals; what she shows is a password."""
    out = checks.kcat("alice", "PLAIN", "-L", "-X", "log_level=7", "-X", "debug=feature")
    checks.expect("a password makes nobody a node", out, r"ApiKey Produce \(0\)(?!.*ApiKey BrokerHeartbeat)")
    checks.expect("which the log says", checks.cluster.logged(), "a password or token gives no rights of nodes")


def revoked_authority(checks):
    """The lists of the whole chain count, for open connections too."""
    offices, address = checks.cluster.offices, checks.cluster.at["partners"]
    held = offices.connect(address)
    checks.equal("a client of an authority below the root", answer(held), "served")
    offices.revoke()
    checks.count("its connection ends when the root revokes that authority", is_closed(held, CLOSED_SECONDS), "it is open")
    checks.expect("and the next one is refused", answer(offices.connect(address)), "revoked")
