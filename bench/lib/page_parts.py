"""The parts of bench/page: what each one runs, and how its output becomes a section of docs/benchmarks.md."""

import re
from collections.abc import Callable, Sequence
from typing import NamedTuple

NUMBER = r"([\d.]+)"
SPREAD = rf"{NUMBER} \({NUMBER}(?:-| \.\. ){NUMBER}\)"  # a median and its range


class BenchError(Exception):
    pass


class Section(NamedTuple):
    blocks: list[str]  # of Markdown
    readme: dict[str, str]  # figures by marker


class Part(NamedTuple):
    render: Callable[[str], Section]
    command: str
    full: str = ""  # further arguments
    smoke: str = ""
    version: str = ""  # a command that prints the other program's version
    chart: str = ""  # a file that the command leaves in $RESULTS
    page: str = "docs/benchmarks.md"


def find(pattern: str, text: str) -> tuple[str, ...]:
    match = re.search(pattern, text, re.MULTILINE)
    if not match:
        raise BenchError(f"nothing matches {pattern}")
    return match.groups()


def number(value: str | float) -> str:
    """Whole numbers, or about three digits."""
    size = float(value)
    return f"{size:,.{0 if size >= 100 else 1 if size >= 10 else 2}f}"


def spread(values: Sequence[str]) -> str:
    return "{} ({} to {})".format(*map(number, values))


def table(*rows: Sequence[str]) -> str:
    head, *body = ("| " + " | ".join(row) + " |" for row in rows)
    return "\n".join([head, "|---" * len(rows[0]) + "|", *body])


def printed_row(title: str, text: str) -> list[str]:
    """The first row with this title in the Markdown tables that a script printed."""
    return [title, *(cell.strip() for cell in find(rf"^\| {re.escape(title)} \|(.*)\|$", text)[0].split("|"))]


def containers(output: str) -> Section:
    def row(title: str, printed: str, peer: str, better: str) -> list[str]:
        found = find(rf"^{printed}: Weft {SPREAD}, \w+ {SPREAD}, ratio {NUMBER}", output)
        return [title, spread(found[:3]), peer, spread(found[3:6]), found[6], better]

    client = row("`docker run` of a client to the first response by name (ms)", "new client.*", "Swarm", "Lower")
    server = row("The same for a server (ms)", "new server.*", "Swarm", "Lower")
    dns = row("DNS queries per second for local names", "DNS queries.*", "Swarm", "Higher")
    outside = row("Lookup of a new outside name (µs)", "outside lookup.*", "A bridge", "Lower")
    outbound = row("One outbound TCP stream (Mbit/s)", "outbound TCP.*", "A bridge", "Higher")
    head = ["", "Weft", "Compared with", "Its figure", "Ratio", "Better is"]
    (docker,) = find(r"^Docker ([\d.]+)", output)
    cpu = find(rf"^agent CPU per run.*: on Weft {SPREAD}, on a bridge {SPREAD}", output)
    notes = (f"The engines are Docker {docker}. One run and removal of a container costs the agent {cpu[0]} ms of CPU time,\n"
             f"or {cpu[3]} ms if the container is on a bridge.")
    return Section([table(head, client, server, dns, outside, outbound), notes],
                   {"docker-run": client[4], "dns": dns[4]})


def tunnels(output: str) -> Section:
    compared = ["TCP, one stream, Gbit/s", "Requests/s, 64 connections", "Requests/s, all clients behind a bridge",
                "Connections/s"]
    others = ["Machine CPU, s/GB", "UDP, 64 bytes, packets/s", "Ping, ms", "Ping beside four streams, ms"]
    rows = [printed_row(title, output) for title in compared + others]
    rows[2][1] = "As above"
    (ratio_table,) = find(r"(?s)^\|  \| Weft / wireguard-go \| Weft / Nebula \|$(.*)", output)
    ratios = [printed_row(title, ratio_table) for title in compared]
    nebula, wireguard = (find(rf"\b{package}@([\d.]+)", output)[0] for package in ("nebula", "wireguard-go"))
    notes = f"The peers are wireguard-go {wireguard} and Nebula {nebula}."
    if "not in the figures" in output:
        notes += " Some HTTP requests failed, and are not counted."
    return Section(["![Throughput and request rates of Weft, wireguard-go and Nebula](pictures/tunnels.svg)",
                    table(["", "Weft", "wireguard-go", "Nebula", "Plaintext VXLAN"], *rows),
                    table(["", "Weft / wireguard-go", "Weft / Nebula"], *ratios), notes],
                   {"tcp": ratios[0][1].split()[0], "http": ratios[1][2].split()[0]})


def drivers(output: str) -> Section:
    tcp, udp, ping = zip(*(find(rf"^{system}: TCP {NUMBER} Mbit/s, UDP {NUMBER} Mbit/s, ping {NUMBER} ms", output)
                           for system in ("kernel", "user", "wireguard")), strict=True)
    (guest,) = find(r"^Linux (\d+\.\d+)", output)
    return Section([table(["", "`kernel`", "`user`", "Kernel WireGuard"], ["TCP (Mbit/s)", *map(number, tcp)],
                          ["UDP received (Mbit/s)", *map(number, udp)], ["Mean ping (ms)", *ping]),
                    f"The guest runs Linux {guest}."],
                   {"kernel-driver": number(float(tcp[0]) / float(tcp[1]))})


def memory(output: str) -> Section:
    titles = {
        "resident (RSS), MB": "Resident memory (MiB)",
        "of the agent alone, MB": "Of which the agent",
        "not backed by files, MB": "Not backed by files, both processes",
        "idle CPU, % of a core": "Idle CPU (% of a core)",
        "restart to response, s": "Restart to the API's first response (s)",
        "cold start to response, s": "The same with a new encryptor (s)",
        "weft members, s": "`weft members` (s)",
        "weft network ls, s": "`weft network ls` (s)",
    }
    rows = [[title, number(find(rf"^ *{re.escape(printed)} +{NUMBER}$", output)[0])] for printed, title in titles.items()]
    return Section([table(["Agent and encryptor", ""], *rows)], {"host-memory": rows[0][1], "agent-memory": rows[1][1]})


def membership(output: str) -> Section:
    def row(title: str, printed: str) -> list[str]:
        found = find(rf"^{printed}: weft {SPREAD}, serf {SPREAD}, ratio {NUMBER}; worst round: .* ratio {NUMBER}", output)
        return [title, spread(found[:3]), spread(found[3:6]), *found[6:]]

    killed = row("`kill -9` is known to all (s)", "kill -9")
    starved, others = zip(*(find(rf"^starvation, {system}: (\d+) false failures of starved hosts, (\d+) of others", output)
                            for system in ("weft", "serf")), strict=True)
    (serf,) = find(r"(\d\S+)\nAgent Protocol", output)
    return Section([table(["", "Weft", "Serf", "Ratio", "In the worst round"], killed,
                          row("A silent host is known to all (s)", "silent host"),
                          ["False failures of starved hosts", *starved, "", ""],
                          ["False failures of other hosts", *others, "", ""]), f"Serf reports its version as {serf}."],
                   {"detection": killed[3]})


def registry(output: str) -> Section:
    def figures(clients: str, printed: str) -> tuple[str, ...]:
        """Weft's median and range, etcd's, and their ratio."""
        return find(rf"^{clients} clients: {printed} +{SPREAD} +{SPREAD} +([\d.-]+)", output)

    rows = []
    counts = ("16", "64")
    for clients in counts:
        writes, p50, p99 = (figures(clients, printed) for printed in ("writes/s", "p50 ms", "p99 ms"))
        latencies = [f"{number(p50[median])}, {number(p99[median])}" for median in (0, 3)]
        rows.append([clients, spread(writes[:3]), spread(writes[3:6]), writes[6], *latencies])
    head = ["Clients", "Weft writes/s", "etcd writes/s", "Ratio", "Weft p50, p99 (ms)", "etcd p50, p99 (ms)"]
    jit = max(float(figures(clients, "JIT, % of members' CPU")[2]) for clients in counts)
    (etcd,) = find(r"^etcd Version: (\S+)", output)
    notes = f"The peer is etcd {etcd}. The JIT compilers still took up to {jit:.0f} % of the agents' CPU time in a round."
    return Section([table(head, *rows), notes], {"writes": rows[-1][3]})


def scale(output: str) -> Section:
    titles = ["Idle: links per host, mean", "Idle: bytes/s per host", "Crash: detection by all hosts (s)",
              "Crash: reconvergence (s)", "Partition: detection by all hosts (s)", "Heal: reconvergence (s)",
              "Peak traffic, mean host (kB/s)", "Peak traffic, busiest host (kB/s)",
              "Peak work, mean host (millicores)", "Peak work, busiest host (millicores)",
              "False failures, worst phase", "Simulator: live heap when idle (MB)"]
    sizes = find(r"^\| \| (.* hosts) \|$", output)[0].split(" | ")
    return Section([table(["", *sizes], *(printed_row(title, output) for title in titles)),
                    "![Detection time, reconvergence time, peak traffic and peak work by cluster size](pictures/scale.svg)"], {})


def heal(output: str) -> Section:
    titles = ["Declared failed, median pair (s)", "Declared failed, last pair (s)", "Alive again, median pair (s)",
              "Alive again, last pair (s)", "False failures", "CPU, idle (ms per host)",
              "CPU, partition above idle (ms per host)", "CPU, heal above idle (ms per host)"]
    runs = re.split(r"^(?=\d+ hosts, phases)", output, flags=re.MULTILINE)[1:]
    heads = [find(rf"^(\d+) hosts, phases of (\d+) s, load average {NUMBER}", run) for run in runs]
    columns = [f"{hosts} hosts, {kind}" for hosts, _, _ in heads for kind in ("real", "simulated")]
    rows = [[title, *(cell.replace("inf", "Not within the phase") for run in runs for cell in printed_row(title, run)[1:3])]
            for title in titles]
    loads = " and ".join(f"{load} with {hosts} hosts" for hosts, _, load in heads)
    return Section([table(["", *columns], *rows), f"Each phase lasted {heads[0][1]} s. The load average was {loads}."], {})


PARTS = {
    "containers": Part(containers, "bench/workloads/containers --only start --only cpu --only outbound --only outside "
                                   "--only dns",
                       smoke="--rounds 1"),
    "tunnels": Part(tunnels, 'bench/tunnels/tunnel --driver user --debian sid --chart "$RESULTS/tunnels.svg"',
                    smoke="--runs 1 --seconds 1", chart="tunnels.svg"),
    "drivers": Part(drivers, "bench/tunnels/drivers"),
    "memory": Part(memory, "bench/host/footprint", smoke="--runs 1"),
    "membership": Part(membership, "bench/cluster/membership --agents", "--runs 7", "--members 5 --runs 1",
                       version="serf version"),
    "registry": Part(registry, "bench/cluster/registry --clients 16,64", smoke="--runs 1 --seconds 1 --before 1",
                     version="etcd --version"),
    "scale": Part(scale, 'bench/simulation/scale --results "$RESULTS"', "100 1000", "65", chart="scale.svg"),
    "heal": Part(heal, "bench/cluster/heal", "10 20", "2 --seconds 2", page="design/simulator.md"),
}
