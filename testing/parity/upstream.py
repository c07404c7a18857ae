"""An upstream DNS server that logs each query as it arrived. Usage: upstream.py LOG ADDRESS...

It answers over UDP and TCP, and returns the query's flags and EDNS options, with its own NSID.
It refuses names that start with "refused", and ignores repeats of those that start with "once".
"""

import socketserver
import struct
import sys
import threading

FLAGS = {"rd": 0x100, "ad": 0x20, "cd": 0x10}
RESPONSE, REFUSED, DNSSEC_OK, OPT, NSID = 0x8080, 5, 0x8000, 41, 3
ANSWER = struct.pack(">HHHIH4B", 0xC00C, 1, 1, 60, 4, 203, 0, 113, 9)
seen: set[str] = set()


def options_of(data: bytes) -> list[tuple[int, bytes]]:
    options = []
    while data:
        code, length = struct.unpack_from(">HH", data)
        options.append((code, data[4 : 4 + length]))
        data = data[4 + length :]
    return options


def respond(query: bytes, route: str) -> bytes | None:
    labels, end = [], 12
    while length := query[end]:
        labels.append(query[end + 1 : end + 1 + length].decode())
        end += 1 + length
    name, question, additional = ".".join(labels), query[12 : end + 5], query[end + 5 :]
    flags = int.from_bytes(query[2:4], "big") & sum(FLAGS.values())
    words = [word for word, bit in FLAGS.items() if flags & bit]
    opt = b""
    if additional:
        size, ttl = struct.unpack_from(">HI", additional, 3)
        options = options_of(additional[11:])
        words += [f"edns={size}"] + ["do"] * bool(ttl & DNSSEC_OK)
        words += [f"{code}:{value.hex()}" for code, value in options]
        echoed = [(code, b"mock" if code == NSID else value) for code, value in options]
        data = b"".join(struct.pack(">HH", code, len(value)) + value for code, value in echoed)
        opt = struct.pack(">BHHIH", 0, OPT, 1232, ttl & DNSSEC_OK, len(data)) + data
    with open(sys.argv[1], "a", encoding="ascii") as log:
        log.write(" ".join([name, route, *words]) + "\n")
    if name.startswith("once") and name in seen:
        return None
    seen.add(name)
    answer = b"" if name.startswith("refused") else ANSWER
    flags |= RESPONSE | (0 if answer else REFUSED)
    header = query[:2] + struct.pack(">5H", flags, 1, bool(answer), 0, bool(opt))
    return header + question + answer + opt


class Udp(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        query, server = self.request
        route = f"udp {self.client_address[0]}>{server.getsockname()[0]}"
        if response := respond(query, route):
            server.sendto(response, self.client_address)


class Tcp(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        route = f"tcp {self.client_address[0]}>{self.request.getsockname()[0]}"
        while length := self.rfile.read(2):
            if response := respond(self.rfile.read(int.from_bytes(length, "big")), route):
                self.wfile.write(struct.pack(">H", len(response)) + response)


for address in sys.argv[2:]:
    udp = socketserver.UDPServer((address, 53), Udp)
    tcp = socketserver.ThreadingTCPServer((address, 53), Tcp)
    for listener in (udp, tcp):
        threading.Thread(target=listener.serve_forever).start()
