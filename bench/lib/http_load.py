"""Request/response load: wrk against one nginx worker that returns a two-byte body."""
import contextlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from agents import run, until

PORT = 8080
MILLIS = {"us": 1e-3, "ms": 1.0, "s": 1e3}
EVENTS = {"raw_syscalls:sys_enter": "System calls", "sched:sched_wakeup": "Wake-ups", "net:netif_receive_skb": "Kernel hops"}
CONFIG = f"""
daemon off;
master_process off;
pid nginx.pid;
events {{ worker_connections 4096; }}
http {{
  access_log off;
  keepalive_requests 1000000000;
  server {{ listen {PORT}; return 200 ok; }}
}}
"""


class Load(NamedTuple):
    per_second: float
    p99_millis: float
    requests: int


@contextlib.contextmanager
def nginx(enter: list[str]) -> Iterator[None]:
    """Serves in the namespace that the command prefix enters."""
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "nginx.conf").write_text(CONFIG, encoding="ascii")
        with subprocess.Popen([*enter, "nginx", "-p", directory, "-c", "nginx.conf", "-e", "stderr"]) as server:
            try:
                until(lambda: run(*enter, "ss", "-Hltn", f"sport = {PORT}"), "nginx listens")
                yield
            finally:
                server.kill()


def wrk(enter: list[str], address: str, seconds: int, connections: int, keep_alive: bool = True) -> Load:
    header = [] if keep_alive else ["-H", "Connection: close"]
    report = run(*enter, "wrk", "-t1", f"-c{connections}", f"-d{seconds}s", "--latency", *header,
                 f"http://{address}:{PORT}/")
    rate = re.search(r"Requests/sec:\s+([\d.]+)", report)
    p99 = re.search(r"99%\s+([\d.]+)(us|ms|s)", report)
    if not rate or not p99 or not float(rate[1]):
        sys.exit(f"wrk completed no request to {address}:\n{report}")
    for errors in re.findall(r"Socket errors.*|Non-2xx.*", report):
        print(f"{address}, {connections} connections: {errors}; these requests are not in the figures")
    return Load(float(rate[1]), float(p99[1]) * MILLIS[p99[2]], int(re.findall(r"(\d+) requests in", report)[0]))


def kernel_events(enter: list[str], address: str, seconds: int, connections: int, keep_alive: bool) -> dict[str, float]:
    """The whole machine's events per request. A hop is a packet, or a batch of segments, that a device receives."""
    with tempfile.NamedTemporaryFile("r") as report:
        perf = ["perf", "stat", "-a", "-x,", "-e", ",".join(EVENTS), "-o", report.name]
        load = wrk([*perf, *enter], address, seconds, connections, keep_alive)
        return {EVENTS[event]: int(count) / load.requests
                for count, event in re.findall(r"^(\d+),,([^,]+)", report.read(), re.MULTILINE)}
