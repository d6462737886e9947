"""The providers' credential files and transient errors, against mocks.

Every default address of a credential service is replaced with that of the mock.
"""
import hashlib
import hmac
import json
import os
import re
import urllib.parse

import pytest
from harness import kcat
from harness.clouds import IDENTITY_TOKEN, ROLE, MockCloud, xml, xml_error
from test_stores import URLS, Backup, broker_with_orders

KEYS = "aws_access_key_id = id\naws_secret_access_key = secret\n"
GRANTED = (200, {"access_token": "granted", "expires_in": 3600})


@pytest.fixture
def cloud(workspace, monkeypatch):
    mock = workspace.add(MockCloud())
    mock.tokens.add("granted")
    for name in [name for name in os.environ if name.startswith(("AWS_", "AZURE_"))]:
        monkeypatch.delenv(name)
    for name in ("AWS_ENDPOINT_URL_STS", "AWS_EC2_METADATA_SERVICE_ENDPOINT", "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                 "AZURE_AUTHORITY_HOST", "AZURE_POD_IDENTITY_AUTHORITY_HOST"):
        monkeypatch.setenv(name, f"{mock.endpoint}/auth")
    monkeypatch.setenv("GCE_METADATA_HOST", mock.endpoint.removeprefix("http://"))
    return mock


def with_file(space, cloud, provider, text):
    space.write("credentials", text).chmod(0o600)
    return Backup(space, {"url": URLS[provider], "endpoint": cloud.endpoint, "credentials": "credentials"})


def with_method(cloud, provider, method):
    return {"url": URLS[provider], "endpoint": cloud.endpoint, "auth": {"method": method, "endpoint": f"{cloud.endpoint}/auth"}}


def form_of(request):
    return dict(urllib.parse.parse_qsl(request.body.decode()))


def is_signed_for_sts(path, query, headers, body):
    scope, names, signature = re.search("=id/(.*), SignedHeaders=(.*), Signature=(.*)", headers["Authorization"]).groups()
    lines = ["POST", path, query, *(f"{name}:{headers[name]}" for name in names.split(";")), "", names, hashlib.sha256(body).hexdigest()]
    text = "\n".join(["AWS4-HMAC-SHA256", headers["x-amz-date"], scope, hashlib.sha256("\n".join(lines).encode()).hexdigest()])
    key = b"AWS4secret"
    for part in [*scope.split("/"), text]:
        key = hmac.digest(key, part.encode(), "sha256")
    return scope.endswith("/us-east-1/sts/aws4_request") and key.hex() == signature


@pytest.mark.parametrize("source", [
    KEYS,
    "source_profile = default\n[default]\n" + KEYS,
    "source_profile = hop\n[hop]\nrole_arn = hop\nsource_profile = base\n[base]\n" + KEYS,
    "source_profile = web\n[web]\nweb_identity_token_file = {token}\nrole_arn = " + ROLE,
    "credential_source = Ec2InstanceMetadata",
], ids=["keys", "profile", "chain", "web-identity", "instance"])
def test_the_role_of_an_aws_profile_is_assumed(workspace, cloud, source):
    def assume(request):
        form = form_of(request)
        if form.get("Action") != "AssumeRole":
            return None
        if not is_signed_for_sts(request.path, "", request.headers, request.body) or not form["RoleSessionName"]:
            return xml_error(403, "SignatureDoesNotMatch")
        token = "granted" if (form["RoleArn"], form.get("ExternalId")) == ("writer", "acme") else "other"
        keys = xml(AccessKeyId="id", SecretAccessKey="secret", SessionToken=token, Expiration="2100-01-01T00:00:00Z")
        return 200, xml(AssumeRoleResponse=xml(AssumeRoleResult=xml(Credentials=keys)))

    cloud.hook = assume
    profile = "[profile backup]\nrole_arn = writer\nexternal_id = acme\n" + source.format(token=workspace.write("token", IDENTITY_TOKEN))
    with_file(workspace, cloud, "s3", profile)("init")
    assert {one.headers["x-amz-security-token"] for one in cloud.requests if one.path.startswith("/vault")} == {"granted"}


@pytest.mark.parametrize(("line", "name"), [("role_session_name = nightly", "nightly"), ("", "sealane")])
def test_a_web_identity_has_the_session_name_of_its_profile(workspace, cloud, line, name):
    token = workspace.write("token", IDENTITY_TOKEN)
    with_file(workspace, cloud, "s3", f"[default]\nrole_arn = {ROLE}\nweb_identity_token_file = {token}\n{line}")("init")
    assert {form_of(one)["RoleSessionName"] for one in cloud.requests if one.path == "/auth"} == {name}


@pytest.mark.parametrize(("profile", "text", "is_used"), [
    ("backup", "[default]\n{keys}", False),
    ("backup", "[default]\n{keys}[profile backup]\nsso_session = acme\n", False),
    ("backup", "[default]\n" + KEYS + "[backup]\n{keys}", True),
    ("backup", "{keys}", True),
    ("", "[default]\n{keys}[backup]\n" + KEYS, True),
], ids=["absent", "sso", "present", "no-profiles", "empty"])
def test_aws_profile_never_selects_the_keys_of_another_profile(workspace, cloud, monkeypatch, profile, text, is_used):
    monkeypatch.setenv("AWS_PROFILE", profile)
    backup = with_file(workspace, cloud, "s3", text.format(keys=KEYS + "aws_session_token = granted\n"))
    output = backup("init", exits=0 if is_used else None)
    assert bool(cloud.requests) == is_used
    assert is_used or "AWS_PROFILE names the profile 'backup'" in " ".join(output.split())


@pytest.mark.parametrize("token", [None, "from-the-environment"])
def test_container_credentials_need_no_token_file(workspace, cloud, monkeypatch, token):
    if token:
        monkeypatch.setenv("AWS_CONTAINER_AUTHORIZATION_TOKEN", token)
    cloud.hook = lambda request: request.path == "/auth" and (200, {"AccessKeyId": "id", "SecretAccessKey": "secret", "Token": "granted"})
    Backup(workspace, with_method(cloud, "s3", "pod-identity"))("init")
    assert cloud.requests[0].headers["authorization"] == token


@pytest.mark.parametrize(("provider", "code"), [("s3", "BadDigest"), ("azure", "Md5Mismatch")])
def test_an_upload_that_was_damaged_in_transit_is_repeated(workspace, cloud, provider, code):
    errors = [xml_error(400, code)]
    cloud.hook = lambda request: request.method == "PUT" and request.path.startswith("/vault") and errors and errors.pop()
    Backup(workspace, with_method(cloud, provider, "instance-role"))("init")
    assert not errors


def test_a_lifecycle_rule_for_some_sizes_does_not_expire_the_backup(workspace, cloud):
    backup = Backup(workspace, with_method(cloud, "s3", "instance-role"))
    for size in 0, 1000:
        rule = xml(Status="Enabled", Filter=xml(And=xml(Prefix="live/", ObjectSizeGreaterThan=size)), Expiration=xml(Days=42))
        cloud.hook = lambda request, rule=rule: "lifecycle" in request.query and (200, xml(LifecycleConfiguration=xml(Rule=rule)))
        assert ("no lifecycle rule deletes" in backup("init")) == (size > 0)


@pytest.mark.parametrize("line", ["AZURE_STORAGE_SAS_TOKEN='?{}'", "BlobEndpoint=unused;SharedAccessSignature={}"])
def test_an_azure_sas_is_sent_and_never_printed(workspace, cloud, line):
    def check(request):
        if request.headers["authorization"] or request.query.get("sig") != "hidden+=":
            return xml_error(403, "AuthenticationFailed")
        request.headers["authorization"] = "granted"
        return None

    cloud.hook = check
    with_file(workspace, cloud, "azure", line.format("sv=2021-12-02&sig=hidden%2B%3D"))("init")
    out = with_file(workspace, cloud, "azure", line.format("sv=2021-12-02&sig=hidden"))("init", exits=None)
    assert "AuthenticationFailed" in out
    assert "hidden" not in out


def test_an_azure_client_secret_gets_a_token_and_the_role_has_a_scope(workspace, cloud):
    wanted = {"grant_type": "client_credentials", "client_id": "app", "client_secret": "a~b+",
              "scope": "https://storage.azure.com/.default"}
    cloud.hook = lambda request: request.path == "/auth/tenant/oauth2/v2.0/token" and form_of(request) == wanted and GRANTED
    out = with_file(workspace, cloud, "azure", "AZURE_TENANT_ID=tenant\nAZURE_CLIENT_ID=app\nAZURE_CLIENT_SECRET=a~b+\n")("init")
    assert '"AssignableScopes":["/subscriptions/' in out
    assert "up to 3 full copies, and erased records stay restorable for 62 days" in out


def test_azure_identity_errors_during_an_update_are_retried(workspace, cloud):
    errors = [(404, ""), (410, "")]
    cloud.hook = lambda _: errors and errors.pop()
    Backup(workspace, with_method(cloud, "azure", "instance-role"))("init")


@pytest.mark.parametrize("kind", ["authorized_user", "external_account_authorized_user"])
def test_a_google_user_refreshes_its_token(workspace, cloud, kind):
    url, client = f"{cloud.endpoint}/auth/token", {"client_id": "a", "client_secret": "b"}
    cloud.hook = lambda request: request.path == "/auth/token" and GRANTED
    file = {"type": kind, "refresh_token": "1//r", "token_uri": url, "token_url": url, **client}
    with_file(workspace, cloud, "gcs", json.dumps(file))("init")
    refresh, sent = {"grant_type": "refresh_token", "refresh_token": "1//r"}, cloud.requests[0]
    wanted = (refresh | client, None) if kind == "authorized_user" else (refresh, "Basic YTpi")
    assert (form_of(sent), sent.headers["authorization"]) == wanted


@pytest.mark.parametrize(("source", "impersonates"), [("file", False), ("url", True), ("aws", False)])
def test_a_google_federation_file_exchanges_its_subject_token(workspace, cloud, source, impersonates):
    auth, query = f"{cloud.endpoint}/auth", "Action=GetCallerIdentity&Version=2011-06-15"
    sources = {
        "file": {"file": str(workspace.write("token", IDENTITY_TOKEN + "\n"))},
        "url": {"url": f"{auth}/subject", "headers": {"Metadata": "True"}, "format": {"type": "json", "subject_token_field_name": "value"}},
        "aws": {"environment_id": "aws1", "region_url": f"{auth}/zone", "url": f"{auth}/latest/meta-data/iam/security-credentials/",
                "imdsv2_session_token_url": f"{auth}/latest/api/token", "regional_cred_verification_url": f"{auth}/{{region}}?{query}"},
    }
    file = {"type": "external_account", "audience": "//pool", "subject_token_type": "urn:type", "token_url": f"{auth}/sts",
            "credential_source": sources[source], "service_account_impersonation_url": f"{auth}/impersonate" if impersonates else None}
    cloud.hook = lambda request: {
        "/auth/subject": (200, {"value": IDENTITY_TOKEN if request.headers["metadata"] == "True" else ""}),
        "/auth/zone": (200, "us-east-1b"),
        "/auth/sts": (200, {"access_token": "federated"}) if impersonates else GRANTED,
        "/auth/impersonate": (200 if request.headers["authorization"] == "Bearer federated" else 403, {"accessToken": "granted"}),
    }.get(request.path)
    with_file(workspace, cloud, "gcs", json.dumps(file))("init")
    form = next(form_of(one) for one in cloud.requests if one.path == "/auth/sts")
    assert (form["grant_type"], form["audience"]) == ("urn:ietf:params:oauth:grant-type:token-exchange", "//pool")
    assert form["scope"].endswith("cloud-platform" if impersonates else "devstorage.read_write")
    if source == "aws":
        headers = {one["key"]: one["value"] for one in json.loads(urllib.parse.unquote(form["subject_token"]))["headers"]}
        assert headers["x-goog-cloud-target-resource"] == "//pool"
        assert is_signed_for_sts("/auth/us-east-1", query, headers, b"")
    else:
        assert form["subject_token"] == IDENTITY_TOKEN


def test_the_mirror_sends_sse_and_only_the_operator_gives_up_a_throttled_pack(workspace, cloud):
    live, lines = broker_with_orders(workspace)
    backup = Backup(workspace, with_method(cloud, "s3", "instance-role") | {"sse": "AES256", "ca": "system"}, live)
    backup.topology.write_text(backup.topology.read_text().replace('"interval"', '"full_bandwidth": "100MiB/s", "interval"'))
    backup.start().stop()
    assert "full.bandwidth: 104857600/s" in workspace.path("hosts/mirror-here/mirror/here.yaml").read_text()
    uploads = [one for one in cloud.requests if one.method == "PUT" and one.path.startswith("/vault")]
    assert {one.headers["x-amz-server-side-encryption"] for one in uploads} == {"AES256"}
    assert "takes no KMS key" in backup("init", "--kms-key=1", exits=None)

    cloud.hook = lambda request: "/data/" in request.path and xml_error(503, "SlowDown")
    out = backup("restore", "--as=copy", "--accept-gaps", "--timeout=300ms", exits=None)
    assert "no sign of damage" in out
    assert "cannot be read" not in out
    out = backup("restore", "--as=copy", "--new-offsets", "--skip-unavailable", "--timeout=300ms", exits=65)
    assert "cannot be read" in out
    cloud.hook = lambda _: None
    backup("restore", "--as=copy", "--yes")
    assert kcat.values(live, "copy") == lines
