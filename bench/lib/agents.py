"""A lab of real agents for benchmarks, and how to talk to them. Needs root and ip.

WEFT_LAUNCHER names another launcher than this checkout's, such as one that is built already.
"""
import contextlib
import ctypes
import http.client
import json
import os
import pathlib
import signal
import socket
import subprocess
import sys
import time

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", ".."))
WEFT = os.environ.get("WEFT_LAUNCHER") or os.path.join(ROOT, "weft")
LAB = f"be{os.getpid()}"
TIMEOUT_SECONDS = 60
SMOKE = bool(os.environ.get("BENCH_SMOKE"))  # set by bench/smoke
CGROUPS = pathlib.Path("/sys/fs/cgroup")
CGROUP_V2 = (CGROUPS / "cgroup.controllers").exists()
LIBC = ctypes.CDLL(None, use_errno=True)


class Agent(http.client.HTTPConnection):
    """The API of one host, over its socket; for one thread."""

    def __init__(self, path):
        super().__init__("weft", timeout=TIMEOUT_SECONDS)
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)

    def ask(self, method, path, body=None):
        self.request(method, path, body and json.dumps(body), {"Content-Type": "application/json"} if body else {})
        answer = self.getresponse()
        text = answer.read()
        if answer.status >= 300:
            raise RuntimeError(f"{method} {path}: {answer.status} {text.decode()}")
        return json.loads(text) if text else None


def weft(*words):
    done = subprocess.run([WEFT, *words], capture_output=True, text=True)
    if done.returncode:
        sys.exit(f"weft {' '.join(words)} ended with {done.returncode}: {done.stderr.strip()}")
    return done.stdout


def run(*command, **more):
    done = subprocess.run(command, capture_output=True, text=True, check=False, **more)
    if done.returncode:
        sys.exit(f"{' '.join(command)} ended with {done.returncode}: {(done.stderr or done.stdout).strip()}")
    return done.stdout


def until(holds, what):
    end = time.monotonic() + TIMEOUT_SECONDS
    while not holds():
        if time.monotonic() > end:
            sys.exit(f"not within {TIMEOUT_SECONDS} s: {what}")
        time.sleep(0.1)


def attach_all(sockets, name=LAB):
    """Makes a network with an endpoint on each host; their addresses, by host."""
    weft("network", "create", "bench", "--subnet", "10.60.0.0/16", "--socket", sockets[1])
    addresses = {}
    for host, path in sockets.items():
        agent = Agent(path)
        until(lambda a=agent: a.ask("GET", "/v1/networks")["networks"], f"host {host} knows the network")
        place = {"network": "bench", "netns": f"/run/netns/{namespace(host, name)}"}
        addresses[host] = agent.ask("POST", "/v1/endpoints", place)["ip"]
    return addresses


def namespace(host, name=LAB):
    return f"{name}-e{host}"


def cpu_seconds(pid: int) -> float:
    clock = ctypes.c_int()
    return 0 if LIBC.clock_getcpuclockid(pid, ctypes.byref(clock)) else time.clock_gettime(clock.value)


def stat(task: pathlib.Path) -> tuple[str, float]:
    """The name and the CPU seconds of a process or thread."""
    name, rest = (task / "stat").read_text().split("(", 1)[1].rsplit(")", 1)
    fields = rest.split()
    return name, (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


@contextlib.contextmanager
def cpu_group(name):
    """A temporary cgroup. Processes that remain at the end move to the root."""
    group = CGROUPS / ("" if CGROUP_V2 else "cpu") / name
    try:
        group.mkdir()
    except OSError as e:
        sys.exit(f"cannot make {group} ({e.strerror}): run as root, where control groups have the controller 'cpu'")
    try:
        yield group
    finally:
        for pid in (group / "cgroup.procs").read_text().split():
            with contextlib.suppress(OSError):
                (group.parent / "cgroup.procs").write_text(pid)
        time.sleep(1)  # for what was just killed
        with contextlib.suppress(OSError):
            group.rmdir()


def limit_cpu(group, percent, period_micros=100_000):
    """Caps the group, and gives it priority up to the cap."""
    quota = period_micros * percent // 100
    files = ({"cpu.max": f"{quota} {period_micros}", "cpu.weight": 10_000} if CGROUP_V2 else
             {"cpu.cfs_period_us": period_micros, "cpu.cfs_quota_us": quota, "cpu.shares": 102_400})
    for file, value in files.items():
        (group / file).write_text(str(value))


@contextlib.contextmanager
def lab(hosts, driver, *options, name=LAB):
    """The sockets of agents that are up, by host, with a namespace for endpoints on each; all goes at the end."""
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda caught, _: sys.exit(128 + caught))
    weft("version")  # builds if it must, so that no figure has a build in it
    made = []
    try:
        weft("lab", "up", "--hosts", str(hosts), "--name", name, "--driver", driver, *options)
        for host in range(1, hosts + 1):
            subprocess.run(["ip", "netns", "add", namespace(host, name)], check=True)
            made.append(namespace(host, name))
        status = json.loads(weft("lab", "status", "--name", name, "-o", "json"))
        yield {h["host"]: h["socket"] for h in status["hosts"]}
    finally:
        for each in made:
            subprocess.run(["ip", "netns", "del", each], check=False)
        subprocess.run([WEFT, "lab", "down", "--name", name], check=False, stdout=subprocess.DEVNULL)
