"""The --agents mode of bench/cluster/membership: failure detection by whole agents, compared with Serf.

Each lab host runs both, with default settings, and every fault hits both at once.
"""
import contextlib
import json
import os
import random
import re
import signal
import socket
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from datetime import datetime
from typing import Any, NamedTuple

from agents import LAB, SMOKE, Agent, cpu_group, lab, limit_cpu, run, until, weft

SYSTEMS = ("weft", "serf")
SETTLE_SECONDS = 3
WARM_UP_SECONDS = 0 if SMOKE else 15
STARVED_HOSTS, STARVED_PERCENT, STARVED_PERIOD_MICROS = 2, 1, 1_000_000
STARVED_SECONDS = 2 if SMOKE else 30
SILENCE = """table inet silence {
  chain in { type filter hook prerouting priority -500; policy drop; }
  chain out { type filter hook postrouting priority 500; policy drop; }
}
"""


class Failure(NamedTuple):
    seconds: float  # Unix time
    subject: str


class Host:
    def __init__(self, status: dict[str, Any], cleanup: contextlib.ExitStack) -> None:
        self.number, self.socket, self.cleanup = status["host"], status["socket"], cleanup
        self.enter = ["nsenter", f"--net={status['netns']}"]
        self.name = f"host{self.number}"
        self.address = next(m["address"] for m in self.get("members") if m["name"] == self.name).rpartition(":")[0]
        self.serf_alive: set[str] = set()
        self.serf_failures: list[Failure] = []

    def get(self, resource: str) -> Any:
        with contextlib.closing(Agent(self.socket)) as agent:
            return agent.ask("GET", f"/v1/{resource}")[resource]

    def start_serf(self, seed: "Host") -> None:
        self.serf_alive = set()
        self.serf = subprocess.Popen(
            [*self.enter, "serf", "agent", "-node", self.name, "-bind", self.address,
             "-retry-join", seed.address, "-retry-interval", "1s"], stdout=subprocess.PIPE, text=True)
        self.cleanup.callback(self.serf.kill)
        threading.Thread(target=self.read_serf, daemon=True).start()

    def read_serf(self) -> None:
        for line in self.serf.stdout or ():
            if joined := re.search(r"EventMemberJoin: (\S+)", line):
                self.serf_alive.add(joined[1])
            elif failed := re.search(r"EventMemberFailed: (\S+)", line):
                self.serf_alive.discard(failed[1])
                self.serf_failures.append(Failure(time.time(), failed[1]))

    def pids(self) -> list[int]:
        with socket.socket(socket.AF_UNIX) as api:
            api.connect(self.socket)
            return [api.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED), self.serf.pid]

    def failures(self, system: str, since: float) -> list[Failure]:
        found = self.serf_failures if system == "serf" else [
            Failure(datetime.fromisoformat(event["time"]).timestamp(), event["subject"])
            for event in self.get("events") if event["type"] == "member-failed"]
        return [failure for failure in found if failure.seconds >= since]

    def sees(self, count: int) -> bool:
        return len(self.serf_alive) == count and sum(m["state"] == "alive" for m in self.get("members")) == count


def lab_hosts() -> Any:
    return json.loads(weft("lab", "status", "--name", LAB, "-o", "json"))["hosts"]


def settle(hosts: list[Host]) -> None:
    until(lambda: all(host.sees(len(hosts)) for host in hosts), "all members are alive")
    time.sleep(SETTLE_SECONDS + random.random())


@contextlib.contextmanager
def killed(victim: Host) -> Iterator[None]:
    for pid in victim.pids():
        os.kill(pid, signal.SIGKILL)
    yield
    weft("lab", "start", str(victim.number), "--name", LAB)


@contextlib.contextmanager
def silent(victim: Host) -> Iterator[None]:
    run(*victim.enter, "nft", "-f", "-", input=SILENCE)
    yield
    victim.serf.kill()  # it would take up to 30 s to reconnect
    run(*victim.enter, "nft", "delete", "table", "inet", "silence")


def known_to_all(system: str, observers: list[Host], victim: Host, start: float) -> float:
    def notices(host: Host) -> list[float]:
        return [f.seconds - start for f in host.failures(system, start) if f.subject == victim.name]

    until(lambda: all(map(notices, observers)), f"{system} detects the failure")
    return max(notices(host)[0] for host in observers)


def starve(hosts: list[Host]) -> None:
    """Each starved host's agent and Serf share one small quota with a busy loop."""
    victims = hosts[-STARVED_HOSTS:]
    start = time.time()
    with contextlib.ExitStack() as cleanup:
        for victim in victims:
            group = cleanup.enter_context(cpu_group(f"{LAB}-{victim.name}"))
            pids = victim.pids()
            hog = subprocess.Popen(["sh", "-c", "while :; do :; done"])
            cleanup.callback(hog.kill)
            for pid in [hog.pid, *pids]:
                (group / "cgroup.procs").write_text(str(pid))
            limit_cpu(group, STARVED_PERCENT, STARVED_PERIOD_MICROS)
        time.sleep(STARVED_SECONDS)
    time.sleep(SETTLE_SECONDS)
    for system in SYSTEMS:
        subjects = [failure.subject for host in hosts for failure in host.failures(system, start)]
        starved = sum(subjects.count(victim.name) for victim in victims)
        print(f"starvation, {system}: {starved} false failures of starved hosts, {len(subjects) - starved} of others")


def measure(size: int, rounds: int) -> None:
    with lab(size, "user"), contextlib.ExitStack() as cleanup:
        hosts = [Host(status, cleanup) for status in lab_hosts()]
        for host in hosts:
            host.start_serf(hosts[0])
        settle(hosts)
        time.sleep(WARM_UP_SECONDS)
        print(f"{size} hosts, {rounds} rounds; seconds until known to all: median (range), "
              "and the round with the highest ratio")
        for label, fault in (("kill -9", killed), ("silent host", silent)):
            seconds: dict[str, list[float]] = {system: [] for system in SYSTEMS}
            for turn in range(rounds):
                victim = hosts[turn % size]
                observers = [host for host in hosts if host is not victim]
                with fault(victim):
                    start = time.time()
                    for system in reversed(SYSTEMS):  # Serf first, since polling loads the agents
                        seconds[system].append(known_to_all(system, observers, victim, start))
                        print(f"  {label}, {system}: {seconds[system][-1]:.2f}", file=sys.stderr)
                victim.serf.wait()
                victim.start_serf(observers[0])
                settle(hosts)
            cells = [f"{name} {statistics.median(s):.2f} ({min(s):.2f} .. {max(s):.2f})" for name, s in seconds.items()]
            ratio = statistics.median(seconds["weft"]) / statistics.median(seconds["serf"])
            ours, theirs = max(zip(seconds["weft"], seconds["serf"], strict=True), key=lambda pair: pair[0] / pair[1])
            print(f"{label}: {', '.join(cells)}, ratio {ratio:.2f}; "
                  f"worst round: weft {ours:.2f}, serf {theirs:.2f}, ratio {ours / theirs:.2f}", flush=True)
        starve(hosts)
