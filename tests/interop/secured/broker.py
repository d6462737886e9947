"""A broker with access control: operators show certificates, users passwords or tokens."""
import base64
import json
import subprocess
import time

from harness import checks as counted
from harness.certificates import make_certificates
from harness.services import Broker

from .offices import Offices


def url64(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Issuer:
    """Signs tokens with an RSA key; its public half is the JWKS file."""

    def __init__(self, work):
        self.work = work

        def openssl(*args):
            return subprocess.run(["openssl", *args], cwd=work, check=True, capture_output=True).stdout

        openssl("genrsa", "-out", "issuer.key", "2048")
        modulus = openssl("rsa", "-in", "issuer.key", "-noout", "-modulus").decode()
        n = bytes.fromhex(modulus.strip().split("=")[1])
        jwk = {"kty": "RSA", "use": "sig", "alg": "RS256", "kid": "k1", "n": url64(n), "e": "AQAB"}
        (work / "jwks.json").write_text(json.dumps({"keys": [jwk]}))

    def token(self, subject, seconds=300, issuer="https://issuer.test"):
        header = url64(json.dumps({"alg": "RS256", "kid": "k1"}).encode())
        claims = {"sub": subject, "iss": issuer, "aud": "sealane", "exp": int(time.time()) + seconds}
        text = header + "." + url64(json.dumps(claims).encode())
        sign = subprocess.run(
            ["openssl", "dgst", "-sha256", "-sign", "issuer.key"],
            cwd=self.work, input=text.encode(), check=True, capture_output=True,
        )  # fmt: skip
        return text + "." + url64(sign.stdout)


class SecuredBroker(Broker):
    stop_seconds = 30

    def __init__(self, binaries, work):
        self.work, self.binaries = work, binaries
        make_certificates(work / "pki")
        self.issuer = Issuer(work)
        self.offices = Offices(work / "offices")
        users = work / "users"
        users.write_text("alice plain:alice-secret\n")
        users.chmod(0o600)
        tls = (
            f"domain: interop\n      ca: {work}/pki/ca.pem\n"
            f"      certificate: {work}/pki/server.pem\n      key: {work}/pki/server.key"
        )
        super().__init__(binaries / "sealane-broker", "broker", work, f"""\
node.id: 1
log.dir: {work}/data
admin.address: 127.0.0.1:0
group.initial.rebalance.delay.ms: 100
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users: ["User:operator"]
broker.principals: ["User:alice"]
ssl.principal.mapping.rules: "RULE:^CN=client$/operator/, DEFAULT"
listeners:
  - name: operators
    address: 127.0.0.1:0
    tls:
      {tls}
      client.auth: required
  - name: users
    address: 127.0.0.1:0
    tls:
      {tls}
      client.auth: none
    sasl:
      enabled.mechanisms: [PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER]
      plain.users.file: {users}
      oauthbearer:
        jwks.file: {work}/jwks.json
        issuer: https://issuer.test
        audience: [sealane]
  - name: partners
    address: 127.0.0.1:0
    tls:
      domain: partners
      ca: {work}/offices/root.pem
      certificate: {work}/offices/server.pem
      key: {work}/offices/server.key
      client.auth: required
      crl: {work}/offices/lists.pem
""")
        (work / "operator.properties").write_text(f"""\
security.protocol=SSL
ssl.truststore.type=PEM
ssl.truststore.location={work}/pki/ca.pem
ssl.keystore.type=PEM
ssl.keystore.location={work}/pki/client.both.pem
""")

    @property
    def bootstrap(self):
        return self.at["operators"]


class Checks(counted.Checks):
    def operate(self, name, *arguments):
        config = self.cluster.work / "operator.properties"
        return self.tool(name, "--command-config", config, *arguments)

    def kcat(self, user, mechanism, *arguments, stdin="", token=None, password=None):
        command = [
            "kcat", "-b", self.cluster.at["users"], "-X", "security.protocol=sasl_ssl",
            "-X", f"ssl.ca.location={self.cluster.work}/pki/ca.pem",
            "-X", f"sasl.mechanism={mechanism}", "-X", "log_level=3", "-m", "10",
        ]  # fmt: skip
        if token is None:
            command += ["-X", f"sasl.username={user}", "-X", f"sasl.password={password or f'{user}-secret'}"]
        else:
            command += token
        done = subprocess.run(
            [*command, *arguments], input=stdin, text=True, capture_output=True, timeout=60,
            check=False,
        )  # fmt: skip
        return done.stdout + done.stderr
