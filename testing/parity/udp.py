"""A UDP server and client for the parity probes. Usage: udp.py serve | udp.py HOST PORT MODE

The server responds with the client's address. MODE "same" asks for a response from the same socket,
"port" for one from a new port, as in TFTP, and "back" for a TCP connection to the client's port 80 first,
as in active FTP. The client repeats its request until a response arrives.
"""

import contextlib
import socket
import sys


def udp() -> socket.socket:
    return socket.socket(type=socket.SOCK_DGRAM)


def serve() -> None:
    server = udp()
    server.bind(("", 5151))
    while True:
        mode, client = server.recvfrom(16)
        with contextlib.suppress(OSError), udp() as other:
            if mode == b"back":
                # The server handles one request at a time, so it cannot wait long.
                socket.create_connection((client[0], 80), 0.05).close()
            (other if mode == b"port" else server).sendto(client[0].encode(), client)


def request(host: str, port: str, mode: str) -> None:
    client = udp()
    client.settimeout(0.5)
    while True:
        client.sendto(mode.encode(), (host, int(port)))
        with contextlib.suppress(TimeoutError):
            print("saw", client.recv(64).decode())
            return


if sys.argv[1] == "serve":
    serve()
else:
    request(*sys.argv[1:])
