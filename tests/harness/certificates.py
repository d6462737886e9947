"""Certificates for one test, created with openssl. They expire after two days."""
import pathlib
import subprocess

from .failures import check

CA_EXTENSIONS = "basicConstraints=critical,CA:TRUE\nkeyUsage=critical,keyCertSign,cRLSign\n"
LOOPBACK = "DNS:localhost,IP:127.0.0.1"


def openssl(folder, *words):
    done = subprocess.run(["openssl", *map(str, words)], cwd=folder, capture_output=True, text=True, timeout=60, check=False)
    check(done.returncode == 0, f"openssl {words[0]}: {done.stderr[-300:]}")


def leaf_extensions(names=LOOPBACK, usage="serverAuth,clientAuth"):
    return f"subjectAltName={names}\nextendedKeyUsage={usage}\n"


def certify(folder, name, subject, extensions, issuer=None, *, days=2, suffix=".pem", keep_key=False):
    """Writes NAME.key and the certificate NAME + `suffix`, which the files of `issuer` in the same folder sign.

    Without an issuer the certificate is self-signed. With `days=-1` it expired yesterday."""
    if not keep_key:
        openssl(folder, "genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", f"{name}.key")
        (folder / f"{name}.key").chmod(0o600)
    identifiers = "subjectKeyIdentifier=hash\n" + ("authorityKeyIdentifier=keyid\n" if issuer else "")
    (folder / f"{name}.ext").write_text(extensions + identifiers)
    signer = ("-CA", issuer + suffix, "-CAkey", f"{issuer}.key", "-CAcreateserial") if issuer else ("-signkey", f"{name}.key")
    openssl(folder, "req", "-new", "-key", f"{name}.key", "-subj", subject, "-out", f"{name}.csr")
    openssl(folder, "x509", "-req", "-in", f"{name}.csr", "-days", days, "-extfile", f"{name}.ext", "-out", name + suffix, *signer)


def bundle(folder, name, *parts):
    """Joins files into one that only its owner can read. Java's clients want a key and its chain in one file."""
    path = folder / name
    path.touch(0o600)
    path.write_text("".join((folder / part).read_text() for part in parts))
    return path


def make_certificates(folder, domain="interop", names=LOOPBACK):
    """Writes ca.pem, a .pem and a .key file each for `server` and `client`, and the bundle client.both.pem."""
    folder.mkdir(parents=True)
    certify(folder, "ca", f"/CN={domain} CA", CA_EXTENSIONS)
    for name in ("server", "client"):
        certify(folder, name, f"/CN={name}", leaf_extensions(names), "ca")
    bundle(folder, "client.both.pem", "client.key", "client.pem")


class Authority:
    """The certificate authority of a security domain. Its folder is laid out as the `secrets` of a topology file are."""

    def __init__(self, directory, domain):
        self.domain = domain
        self.folder = pathlib.Path(directory) / f"pki-{domain}"
        self.folder.mkdir(exist_ok=True)
        self.ca = self.crt("ca")
        certify(self.folder, "ca", f"/O={domain}/CN={domain} authority", CA_EXTENSIONS, suffix=".crt")

    def issue(self, name, days=2, **extensions):
        """Writes NAME.crt and NAME.key. `extensions` are the arguments of `leaf_extensions`."""
        certify(self.folder, name, f"/O={self.domain}/CN={name}", leaf_extensions(**extensions), "ca", days=days, suffix=".crt")
        return self

    def crt(self, name):
        return self.folder / f"{name}.crt"

    def key(self, name):
        return self.folder / f"{name}.key"

    def flags(self, name, ca=None):
        """Returns the flags with which `sealane` connects as `name`, or without a certificate if `name` is empty."""
        flags = [f"--tls-ca={ca or self.ca}"]
        if name:
            flags += [f"--tls-cert={self.crt(name)}", f"--tls-key={self.key(name)}"]
        return flags

    def listener(self, name, server, auth="required"):
        """Returns an item of a broker's `listeners`."""
        return (
            f"  - name: {name}\n    address: 127.0.0.1:0\n    tls: {{domain: {self.domain}, "
            f"ca: {self.ca}, certificate: {self.crt(server)}, key: {self.key(server)}, "
            f"client.auth: {auth}}}\n"
        )
