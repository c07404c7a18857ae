"""The hosts of testing/docker/hosts, for benchmarks."""

import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SCRIPT = str(ROOT / "testing/docker/hosts")
TIMEOUT_SECONDS = 60
SERVER = "busybox sh -c 'echo hello >/tmp/index.html; exec httpd -f -h /tmp'"
# Without an upstream resolver, a lookup of a name that does not exist yet takes 5 s to time out.
NXDOMAIN_SERVER = """
import socket
server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind(("127.0.0.53", 53))
while True:
    query, client = server.recvfrom(4096)
    server.sendto(query[:2] + bytes([0x81, 0x83]) + query[4:], client)
"""


def execute(*command: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        output = done.stderr.strip() or done.stdout.strip()
        sys.exit(f"{' '.join(command)[:300]} exited {done.returncode}: {output}")
    return done.stdout.strip()


@dataclass(frozen=True)
class DockerHost:
    directory: str
    number: int

    def command(self, verb: str, *arguments: str) -> list[str]:
        return [SCRIPT, self.directory, verb, str(self.number), *arguments]

    def control(self, verb: str, *arguments: str) -> str:
        return execute(*self.command(verb, *arguments))

    def sh(self, script: str) -> str:
        return self.control("run", "bash", "-ec", script)


def retry(command: str, before: str = "") -> str:
    loop = f"until {command} 2>/dev/null; do sleep 0.02; done"
    return f"timeout {TIMEOUT_SECONDS} sh -c '{before}{loop}'"


@contextmanager
def docker_hosts(name: str, count: int, launcher: str = "") -> Iterator[str]:
    """Yields the directory of new hosts, whose logs are kept in target/bench-NAME."""
    launcher = launcher or os.environ.get("WEFT_LAUNCHER") or str(ROOT / "weft")
    execute(launcher, "version")  # build now: the hosts have no route out
    logs = ROOT / f"target/bench-{name}"
    shutil.rmtree(logs, ignore_errors=True)
    os.environ.update(HOSTS_WEFT=launcher, HOSTS_LOGS=str(logs), HOSTS_OWNER=str(os.getpid()))
    directory = tempfile.mkdtemp(prefix="weft-hosts")
    execute(SCRIPT, directory, "up", str(count))
    try:
        yield directory
    finally:
        execute(SCRIPT, directory, "down")
