"""Mocks of the clouds' object stores and credential services on loopback, and Microsoft's emulator Azurite."""
import base64
import collections
import email.utils
import hashlib
import hmac
import http.client
import http.server
import json
import os
import re
import ssl
import threading
import time
import urllib.parse

from .failures import check
from .processes import Daemon, free_ports
from .setting_up import npm

Request = collections.namedtuple("Request", "method host path query headers body")
PAGE = 3  # so that every listing follows markers
IDENTITY_TOKEN = "token-of-the-service-account"
ROLE = "arn:aws:iam::1:role/backup"


class WebServer:
    """Answers with `hook(request)`, or with `respond` if that returns None. A response is (status, body[, headers])."""

    def __init__(self, certificate=None, host="127.0.0.1", port=0):
        self.requests, self.hook = [], lambda request: None
        server, lock = self, threading.Lock()

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

            def log_message(self, *_):
                pass

            def serve(self):
                url = urllib.parse.urlsplit(self.path)
                query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
                sent = self.rfile.read(int(self.headers.get("content-length", 0)))
                request = Request(self.command, url.netloc, urllib.parse.unquote(url.path), query, self.headers, sent)
                with lock:
                    server.requests.append(request)
                    status, body, *headers = server.hook(request) or server.respond(request)
                body = json.dumps(body) if isinstance(body, dict) else body
                body = body.encode() if isinstance(body, str) else body
                self.send_response(status)
                for name, value in {"Content-Length": len(body), **(headers[0] if headers else {})}.items():
                    self.send_header(name, str(value))
                self.end_headers()
                self.wfile.write(body)

            do_GET = do_PUT = do_POST = do_DELETE = serve

        self.server = http.server.ThreadingHTTPServer((host, port), Handler)
        self.server.socket.listen(128)
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate, certificate.with_name("private.key"))
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.endpoint = f"{'https' if certificate else 'http'}://{host}:{self.server.server_port}"
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()

    def respond(self, request):
        return 404, ""

    def kill(self):
        self.server.shutdown()
        self.server.server_close()


def xml(**elements):
    return "".join(f"<{name}>{text}</{name}>" for name, text in elements.items())


def xml_error(status, code, headers=None):
    return status, xml(Error=xml(Code=code)), headers or {}


class MockCloud(WebServer):
    """The bucket `vault` of all three providers, without versions. It accepts the `tokens` that it has issued below /auth."""

    def __init__(self, certificate=None, host="127.0.0.1"):
        self.objects, self.tokens = {}, set()
        super().__init__(certificate, host)

    def keys(self):
        return list(self.objects)

    def delete(self, key):
        del self.objects[key]

    def respond(self, request):
        if request.path.startswith("/auth"):
            return self.issue(request) or (403, "")
        token = request.headers["x-amz-security-token"] or request.headers["authorization"].removeprefix("Bearer ")
        if token not in self.tokens:
            return xml_error(400, "ExpiredToken") if "x-amz-date" in request.headers else (401, "")
        if "/storage/v1/b/vault" in request.path:
            return self.gcs(request)
        key = request.path.removeprefix("/vault").lstrip("/")
        if not key:
            return self.azure_container(request.query) if "x-ms-version" in request.headers else self.s3_bucket(request.query)
        if request.method != "PUT":
            return self.read_or_delete(request, key)
        if key in self.objects and request.headers["if-none-match"] == "*":
            return xml_error(409, "BlobAlreadyExists") if "x-ms-version" in request.headers else xml_error(412, "PreconditionFailed")
        self.objects[key] = request.body
        return 200, "", {"ETag": "1"}

    def issue(self, request):
        token, headers, form = os.urandom(8).hex(), request.headers, dict(urllib.parse.parse_qsl(request.body.decode()))
        self.tokens.add(token)
        end = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 3600))
        keys, bearer = {"AccessKeyId": "id", "SecretAccessKey": "secret", "Expiration": end}, {"access_token": token, "expires_in": 3600}
        assumed = xml(AssumeRoleWithWebIdentityResult=xml(Credentials=xml(**keys, SessionToken=token)))
        has_session = headers["x-aws-ec2-metadata-token"] == "session"
        is_valid, body = {
            "POST ": (form.get("WebIdentityToken") == IDENTITY_TOKEN and form.get("RoleArn") == ROLE,
                      xml(AssumeRoleWithWebIdentityResponse=assumed)),
            "GET ": (headers["authorization"] == IDENTITY_TOKEN, keys | {"Token": token}),
            "PUT /latest/api/token": (headers["x-aws-ec2-metadata-token-ttl-seconds"], "session"),
            "GET /latest/meta-data/iam/security-credentials/": (has_session, "backup"),
            "GET /latest/meta-data/iam/security-credentials/backup": (has_session, keys | {"Token": token}),
            "GET /computeMetadata/v1/instance/service-accounts/default/token": (headers["metadata-flavor"] == "Google", bearer),
            "POST /token": (form.get("grant_type") == "urn:ietf:params:oauth:grant-type:jwt-bearer", bearer),
            "POST /tenant/oauth2/v2.0/token": (form.get("client_assertion") == IDENTITY_TOKEN and form.get("client_id") == "app", bearer),
            "GET /metadata/identity/oauth2/token": (headers["metadata"] == "true", bearer | {"expires_in": "3600"}),
        }[f"{request.method} {request.path.removeprefix('/auth')}"]
        return is_valid and (200, body)

    def read_or_delete(self, request, key):
        if key not in self.objects:
            return 404, ""
        if request.method == "DELETE":
            del self.objects[key]
            return 204, ""
        if not request.headers["range"]:
            return 200, self.objects[key], {"ETag": "1"}
        first, last = map(int, request.headers["range"].removeprefix("bytes=").split("-"))
        return 206, self.objects[key][first:last + 1], {"ETag": "1"}

    def page(self, query, marker):
        """Returns the sizes by key, and the marker of the next page."""
        keys = sorted(key for key in self.objects if key.startswith(query.get("prefix", "")) and key > query.get(marker, ""))
        return {key: len(self.objects[key]) for key in keys[:PAGE]}, keys[PAGE - 1] if len(keys) > PAGE else ""

    def s3_bucket(self, query):
        if "list-type" not in query:
            return xml_error(403, "AccessDenied") if "versions" in query else (404, "")
        sizes, marker = self.page(query, "continuation-token")
        entries = "".join(xml(Contents=xml(Key=key, Size=size)) for key, size in sizes.items())
        return 200, xml(ListBucketResult=entries + xml(IsTruncated=json.dumps(bool(marker)), NextContinuationToken=marker))

    def azure_container(self, query):
        sizes, marker = self.page(query, "marker")
        entries = "".join(xml(Blob=xml(Name=key, Properties=xml(**{"Content-Length": size}))) for key, size in sizes.items())
        return 200, xml(EnumerationResults=xml(Blobs=entries, NextMarker=marker)) if "comp" in query else ""

    def gcs(self, request):
        rest, query = request.path.partition("/b/vault")[2], request.query
        if request.method == "POST":
            if query["name"] in self.objects and query.get("ifGenerationMatch") == "0":
                return 412, {"error": {"errors": [{"reason": "conditionNotMet"}]}}
            self.objects[query["name"]] = request.body
            return 200, {"size": str(len(request.body)), "md5Hash": base64.b64encode(hashlib.md5(request.body).digest()).decode()}
        if rest == "/o":
            sizes, marker = self.page(query, "pageToken")
            items = [{"name": key, "generation": "1", "size": str(size)} for key, size in sizes.items()]
            return 200, {"kind": "storage#objects", "items": items, "nextPageToken": marker or None}
        return self.read_or_delete(request, rest.removeprefix("/o/")) if rest else (200, {"kind": "storage#bucket"})


class Azurite(Daemon):
    """Has the account `tester` with the container `vault`."""

    def __init__(self, directory):
        self.port, self.key = free_ports(1)[0], base64.b64encode(os.urandom(32)).decode()
        self.endpoint = f"http://127.0.0.1:{self.port}/tester"
        self.credentials = directory / "azurite.credentials"
        self.credentials.touch(0o600)
        self.credentials.write_text(f"AZURE_STORAGE_KEY={self.key}\n")
        command = [npm("azurite") / "node_modules/.bin/azurite-blob", "--blobHost", "127.0.0.1", "--blobPort", str(self.port),
                   "--inMemoryPersistence", "--disableTelemetry"]
        super().__init__("azurite", command, directory, env=os.environ | {"AZURITE_ACCOUNTS": f"tester:{self.key}"}, cwd=directory)

    def start(self):
        self.spawn()
        self.wait_until(self.create_container, 120)
        return self

    def create_container(self):
        try:
            return self.call("PUT", "", restype="container")[0] == 201
        except OSError:
            return False

    def keys(self):
        """Returns the first 5,000 keys."""
        status, body = self.call("GET", "", comp="list", restype="container")
        check(status == 200, f"Azurite does not list its container: {status} {body[:300]}")
        return re.findall("<Name>(.*?)</Name>", body.decode())

    def delete(self, key):
        status, body = self.call("DELETE", f"/{key}")
        check(status == 202, f"Azurite does not delete {key}: {status} {body[:300]}")

    def call(self, method, path, **query):
        """Returns the status and the body of a signed request. `path` is below the container."""
        path = f"/tester/vault{path}"
        headers = {"x-ms-date": email.utils.formatdate(usegmt=True), "x-ms-version": "2021-12-02"}
        lines = [method, *[""] * 11, *map(":".join, headers.items()), f"/tester{path}", *map(":".join, sorted(query.items()))]
        signature = base64.b64encode(hmac.digest(base64.b64decode(self.key), "\n".join(lines).encode(), "sha256")).decode()
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)
        try:
            target = f"{path}?{urllib.parse.urlencode(query)}" if query else path
            connection.request(method, target, b"", headers | {"authorization": f"SharedKey tester:{signature}"})
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            connection.close()
