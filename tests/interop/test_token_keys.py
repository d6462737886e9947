"""The broker follows the keys at a JWKS URL. Node.js makes the keys and the signatures."""
import json
import socket
import struct
import subprocess

import pytest
from harness.clouds import WebServer
from harness.s3 import self_signed
from harness.setting_up import need_command
from harness.waiting import wait_for
from harness.wire import string

ISSUE = """
const crypto = require('crypto'), issued = {}, rsa = crypto.generateKeyPairSync('rsa', {modulusLength: 2048});
const encoded = value => Buffer.from(JSON.stringify(value)).toString('base64url');
for (const family of ['RS', 'PS', 'ES']) for (const [bits, namedCurve] of [[256, 'P-256'], [384, 'P-384'], [512, 'P-521']]) {
  const alg = family + bits, pair = family == 'ES' ? crypto.generateKeyPairSync('ec', {namedCurve}) : rsa;
  const text = encoded({alg, kid: alg}) + '.' + encoded({sub: 'alice', iss: 'login', aud: 'sealane', exp: Date.now() / 1000 + 3600});
  const pss = family == 'PS' ? {padding: crypto.constants.RSA_PKCS1_PSS_PADDING, saltLength: bits / 8} : {};
  const signature = crypto.sign('sha' + bits, Buffer.from(text), {key: pair.privateKey, dsaEncoding: 'ieee-p1363', ...pss});
  issued[alg] = {key: {...pair.publicKey.export({format: 'jwk'}), kid: alg}, token: text + '.' + signature.toString('base64url')};
}
console.log(JSON.stringify(issued));
"""
SASL_HANDSHAKE, SASL_AUTHENTICATE = 17, 36


@pytest.fixture(scope="module")
def issued():
    """A public key and a token for each algorithm."""
    need_command("node")
    return json.loads(subprocess.run(["node", "-e", ISSUE], check=True, capture_output=True).stdout)


class Login:
    """An issuer that publishes `keys`, or is down if they are None, and a broker that trusts it."""

    def __init__(self, space, keys, refresh_ms):
        self.keys, certificate = keys, self_signed(space.path("certs"))
        self.issuer = space.add(WebServer(certificate))
        self.issuer.hook = self.publish
        oauth = {"jwks.url": f"{self.issuer.endpoint}/moved", "jwks.ca": str(certificate), "jwks.refresh.ms": refresh_ms,
                 "issuer": "login", "audience": ["sealane"]}
        listener = {"name": "users", "address": "127.0.0.1:0", "sasl": {"enabled.mechanisms": ["OAUTHBEARER"], "oauthbearer": oauth}}
        nodes = {"name": "nodes", "address": "127.0.0.1:0"}
        self.broker = space.broker("broker", listeners=f"  - {json.dumps(nodes)}\n  - {json.dumps(listener)}\n").start()

    def publish(self, request):
        if request.path == "/moved":
            return 302, "", {"Location": "/keys"}
        return (503, "") if self.keys is None else (200, {"keys": self.keys})

    def accepts(self, token, authzid=""):
        message = f"n,{authzid},\1auth=Bearer {token}\1\1".encode()
        steps = (SASL_HANDSHAKE, 1, string("OAUTHBEARER")), (SASL_AUTHENTICATE, 0, struct.pack(">i", len(message)) + message)
        host, port = self.broker.address("users").split(":")
        with socket.create_connection((host, port), 30) as connection, connection.makefile("rb") as reader:
            for key, version, body in steps:
                request = struct.pack(">hhi", key, version, 1) + string("test") + body
                connection.sendall(struct.pack(">i", len(request)) + request)
                response = reader.read(int.from_bytes(reader.read(4), "big"))
        return response[4:] == struct.pack(">hhi", 0, -1, 0)


def test_every_algorithm_is_accepted_until_its_key_is_withdrawn(workspace, issued):
    login = Login(workspace, [one["key"] for one in issued.values()], 1000)
    assert [name for name, one in issued.items() if not login.accepts(one["token"])] == []
    token = issued["PS256"]["token"]
    assert login.accepts(token, "a=alice")
    assert not login.accepts(token, "a=bob")
    login.keys = None
    wait_for("the outage is logged", lambda: "cannot fetch the JWKS" in login.broker.logged())
    assert login.accepts(token)
    login.keys = [issued["PS256"]["key"] | {"alg": "RS256"}, issued["ES384"]["key"]]
    wait_for("a key serves only its own algorithm", lambda: not login.accepts(token))
    assert login.accepts(issued["ES384"]["token"])
    login.keys = []
    wait_for("the last key is withdrawn", lambda: not login.accepts(issued["ES384"]["token"]))
    login.broker.stop()


def test_a_redirect_to_http_or_in_a_circle_is_refused(workspace, issued):
    login, plain = Login(workspace, [issued["RS256"]["key"]], 1000), workspace.add(WebServer())
    login.issuer.hook = lambda request: (302, "", {"Location": plain.endpoint})
    wait_for("the refusal of http", lambda: "redirects from https to http:" in login.broker.logged())
    assert not plain.requests
    login.issuer.hook = lambda request: (302, "", {"Location": "/moved"})
    wait_for("the end of the circle", lambda: "redirects too often" in login.broker.logged())


def test_tokens_with_a_new_key_cause_one_early_fetch(workspace, issued):
    login = Login(workspace, [issued["RS256"]["key"]], 3_600_000)
    login.keys = [issued["RS512"]["key"]]
    wait_for("the new key is used", lambda: login.accepts(issued["RS512"]["token"]), 60)
    assert not login.accepts(issued["RS256"]["token"])
    assert sum(request.path == "/keys" for request in login.issuer.requests) <= 4
