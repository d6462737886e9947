"""An authority whose offices sign clients, until it revokes them."""
import socket
import ssl
import struct

from harness.certificates import CA_EXTENSIONS, bundle, certify, openssl

API_VERSIONS = struct.pack(">ihhih", 10, 18, 0, 1, -1)
SETTINGS = """\
[ca]
default_ca = this
[this]
database = {name}.index
default_md = sha256
default_crl_days = 2
"""
MACHINE = "subjectAltName=IP:127.0.0.1\n"


class Offices:
    """Files in a folder: root.pem, server.pem, clerk.both.pem, and lists.pem, which a listener reads."""

    def __init__(self, folder):
        self.folder = folder
        folder.mkdir()
        self.sign("root", None, CA_EXTENSIONS)
        self.sign("offices", "root", CA_EXTENSIONS)
        self.sign("server", "root", MACHINE)
        self.sign("clerk", "offices", MACHINE)
        bundle(folder, "clerk.both.pem", "clerk.key", "clerk.pem", "offices.pem")
        for authority in ("root", "offices"):
            (folder / f"{authority}.cnf").write_text(SETTINGS.format(name=authority))
            (folder / f"{authority}.index").touch()
        self.write_lists()

    def sign(self, name, by, extensions):
        certify(self.folder, name, f"/CN={name}", extensions, by)

    def authority(self, name, *words):
        openssl(self.folder, "ca", "-config", f"{name}.cnf", "-keyfile", f"{name}.key", "-cert", f"{name}.pem", *words)

    def write_lists(self):
        for name in ("root", "offices"):
            self.authority(name, "-gencrl", "-out", f"{name}.crl")
        lists = "".join((self.folder / f"{name}.crl").read_text() for name in ("root", "offices"))
        (self.folder / "lists.new").write_text(lists)
        (self.folder / "lists.new").replace(self.folder / "lists.pem")

    def revoke(self):
        self.authority("root", "-revoke", "offices.pem")
        self.write_lists()

    def connect(self, address):
        """As the clerk."""
        context = ssl.create_default_context(cafile=self.folder / "root.pem")
        context.load_cert_chain(self.folder / "clerk.both.pem")
        host, port = address.rsplit(":", 1)
        return context.wrap_socket(socket.create_connection((host, int(port)), 10), server_hostname=host)


def answer(stream):
    """What a client sees that asks which APIs there are."""
    try:
        stream.sendall(API_VERSIONS)
        return "served" if stream.recv(4) else "closed"
    except OSError as why:
        return str(why)


def is_closed(stream, seconds):
    """Whatever it still says, the other side ends the connection in time."""
    stream.settimeout(seconds)
    try:
        while stream.recv(4096):
            pass
    except TimeoutError:
        return False
    except OSError:
        pass
    return True
