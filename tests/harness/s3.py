"""Real S3 servers on loopback, and a small client for what their administrator does."""
import hashlib
import hmac
import http.client
import json
import os
import re
import secrets
import shutil
import ssl
import subprocess
import time
import urllib.parse
from base64 import b64encode

from .failures import check
from .processes import Daemon, free_ports
from .setting_up import from_conda_forge

# The program of each server, and its package.
SERVERS = {"minio": ("minio", "minio-server=2025.01.20.14.49.07"), "seaweedfs": ("weed", "seaweedfs=4.18")}


def set_up_server(kind):
    """Returns the server's program. One in the PATH is used; otherwise it is fetched once into the cache."""
    program, package = SERVERS[kind]
    return shutil.which(program) or from_conda_forge(kind, package) / program


def self_signed(folder, name="IP:127.0.0.1"):
    """Writes a certificate for this name and its key where MinIO looks for them, and returns the certificate."""
    folder.mkdir()
    subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=s3",
                    "-addext", f"subjectAltName={name}", "-keyout", folder / "private.key", "-out", folder / "public.crt"],
                   check=True, capture_output=True)  # fmt: skip
    return folder / "public.crt"


class S3Server(Daemon):
    """MinIO or SeaweedFS. `credentials` is the file that Sealane reads, and `ca` the certificate if MinIO serves TLS."""

    def __init__(self, kind, directory, with_tls=False):
        self.port, *others = free_ports(8)
        self.secret = secrets.token_hex(16)
        data = directory / f"{kind}-data"
        data.mkdir(parents=True)
        self.credentials = directory / f"{kind}.credentials"
        self.credentials.touch(0o600)
        self.credentials.write_text(f"aws_access_key_id = tester\naws_secret_access_key = {self.secret}\n")
        self.ca = self_signed(directory / "certs") if with_tls else None
        self.endpoint = f"{'https' if with_tls else 'http'}://127.0.0.1:{self.port}"
        env = os.environ | {"MINIO_UPDATE": "off", "MINIO_BROWSER": "off", "MINIO_ROOT_USER": "tester", "MINIO_ROOT_PASSWORD": self.secret}
        command = [set_up_server(kind), "server", data, "--address", f"127.0.0.1:{self.port}", "--certs-dir", directory / "certs"]
        if kind == "seaweedfs":
            keys = [{"accessKey": "tester", "secretKey": self.secret}]
            users = directory / "seaweedfs.json"
            tester = {"name": "tester", "credentials": keys, "actions": ["Admin", "Read", "Write", "List"]}
            users.write_text(json.dumps({"identities": [tester]}))
            names = ["master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc", "s3.port.grpc"]
            command = [command[0], "server", f"-dir={data}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-s3",
                       f"-s3.port={self.port}", "-s3.port.iceberg=0", f"-s3.config={users}", "-volume.max=100",
                       *(f"-{name}={port}" for name, port in zip(names, others, strict=True))]  # fmt: skip
        super().__init__(kind, command, directory, env=env, cwd=directory)

    def start(self):
        self.spawn()
        self.wait_until(self.answers, 120)
        return self

    def flags(self):
        """Returns the flags with which `sealane backup` reaches this server."""
        return [f"--endpoint={self.endpoint}", f"--credentials={self.credentials}", *([f"--store-ca={self.ca}"] if self.ca else [])]

    def answers(self):
        try:
            return self.call("GET", "/")[0] == 200
        except (OSError, http.client.HTTPException):
            return False

    def call(self, method, path, query=None, body=b"", headers=None, digests=None):
        """Returns the status and the body of a signed request. `digests` are those of the body, if they are known."""
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        digest, md5 = digests or digests_of(body)
        signed = {"host": f"127.0.0.1:{self.port}", "x-amz-date": now, "x-amz-content-sha256": digest, **(headers or {})}
        if body:
            signed["content-md5"] = md5
        names = sorted(signed)
        asked = urllib.parse.urlencode(sorted((query or {}).items()), quote_via=urllib.parse.quote)
        canonical = "\n".join([method, path, asked, *(f"{name}:{signed[name]}" for name in names), "", ";".join(names), digest])
        scope = f"{now[:8]}/us-east-1/s3/aws4_request"
        key = f"AWS4{self.secret}".encode()
        for part in [*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(canonical.encode()).hexdigest()}"]:
            key = hmac.digest(key, part.encode(), "sha256")
        signed["authorization"] = f"AWS4-HMAC-SHA256 Credential=tester/{scope}, SignedHeaders={';'.join(names)}, Signature={key.hex()}"
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=120)
        if self.ca:
            trust = ssl.create_default_context(cafile=self.ca)
            connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=120, context=trust)
        try:
            connection.request(method, f"{path}?{asked}" if asked else path, body, signed)
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            connection.close()

    def must(self, *arguments, **options):
        status, body = self.call(*arguments, **options)
        check(status < 300, f"{self.name}: {arguments[:2]}: {status} {body[:300]}")
        return body

    def create_bucket(self, name, locked=False):
        """With `locked`, no version of an object can be deleted for a day."""
        self.must("PUT", f"/{name}", headers={"x-amz-bucket-object-lock-enabled": "true"} if locked else None)
        rule = "<Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule>"
        lock = f"<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>{rule}</ObjectLockConfiguration>"
        if locked:
            self.must("PUT", f"/{name}", {"object-lock": ""}, lock.encode())

    def versions(self, bucket):
        """Returns the key and the version id of every version that is no delete marker."""
        found, marker = [], {}
        while True:
            page = self.must("GET", f"/{bucket}", {"versions": "", **marker}).decode()
            found += [(element(one, "Key"), element(one, "VersionId")) for one in re.findall("<Version>(.*?)</Version>", page)]
            if element(page, "IsTruncated") != "true":
                return found
            marker = {"key-marker": element(page, "NextKeyMarker"), "version-id-marker": element(page, "NextVersionIdMarker")}


def digests_of(body):
    return hashlib.sha256(body).hexdigest(), b64encode(hashlib.md5(body).digest()).decode()


def element(xml, name):
    return re.search(f"<{name}>(.*?)</{name}>", xml)[1]
