"""The name servers of a sandbox, which can be slow or silent. They have only IPv4 records."""
import socket
import socketserver
import struct
import threading

from . import sandbox

HEADER_BYTES, TYPE_A, RESPONSE, NO_SUCH_NAME = 12, 1, 0x8180, 3
SEARCH_DOMAIN = "sites.test"


class NameServer(socketserver.ThreadingUDPServer):
    daemon_threads = True

    def __init__(self, address, records):
        """`records` maps names without the search domain to addresses, and may change later."""
        self.address_family = socket.AF_INET6 if ":" in address else socket.AF_INET
        super().__init__((address, 53), None)
        self.records, self.is_silent, self.delay, self.asked = records, False, 0, set()
        self.ended = threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.1,), daemon=True).start()

    def finish_request(self, request, client):
        query, labels, at = request[0], [], HEADER_BYTES
        while length := query[at]:
            labels.append(query[at + 1 : at + 1 + length].decode())
            at += 1 + length
        self.asked.add(labels[0])
        if self.is_silent or self.ended.wait(self.delay):
            return
        address = self.records.get(labels[0]) if ".".join(labels[1:]) == SEARCH_DOMAIN else None
        record = b""
        if address and struct.unpack_from(">H", query, at + 1) == (TYPE_A,):
            record = struct.pack(">HHHIH4s", 0xC000 + HEADER_BYTES, TYPE_A, 1, 0, 4, socket.inet_aton(address))
        header = struct.pack(">2s5H", query[:2], RESPONSE + (0 if address else NO_SUCH_NAME), 1, bool(record), 0, 0)
        self.socket.sendto(header + query[HEADER_BYTES : at + 5] + record, client)

    def kill(self):
        self.ended.set()
        self.shutdown()
        self.server_close()


def start_name_servers(stage, addresses, records):
    """Starts a server at each of these local addresses, and lets the whole sandbox ask them in this order."""
    sandbox.resolve_names([])
    sandbox.replace_in_etc("resolv.conf", "\n".join([f"search {SEARCH_DOMAIN}", *(f"nameserver {one}" for one in addresses)]))
    sandbox.replace_in_etc("nsswitch.conf", "hosts: files dns")
    servers = [NameServer(address, records) for address in addresses]
    for server in servers:
        stage.ends.callback(server.kill)
    return servers
