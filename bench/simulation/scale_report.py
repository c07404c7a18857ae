"""Formats the results of bench/simulation/scale as a Markdown table and an SVG chart."""

from typing import Any, NamedTuple

Result = dict[str, Any]
FAULTS = "crash partition heal"


class Row(NamedTuple):
    title: str
    phases: str
    key: str
    divisor: int = 1
    charted: bool = False

    def value(self, result: Result) -> float | None:
        """The highest figure of the row's phases, or None if one of them lacks it."""
        values = [result.get(phase, {}).get(self.key) for phase in self.phases.split()]
        return None if None in values else float(max(values)) / self.divisor


ROWS = [
    Row("Idle: links per host, mean", "idle", "idle-links-mean"),
    Row("Idle: links per host, most", "idle", "idle-links-most"),
    Row("Idle: bytes/s per host", "idle", "idle-bytes-per-host-and-second"),
    Row("Crash: detection by all hosts (s)", "crash", "detection-seconds", charted=True),
    Row("Crash: reconvergence (s)", "crash", "convergence-seconds"),
    Row("Partition: detection by all hosts (s)", "partition", "detection-seconds"),
    Row("Partition: detected before the heal (%)", "partition", "detected-percent"),
    Row("Heal: reconvergence (s)", "heal", "convergence-seconds", charted=True),
    Row("Peak traffic, mean host (kB/s)", FAULTS, "peak-bytes-mean", 1000, charted=True),
    Row("Peak traffic, busiest host (kB/s)", FAULTS, "peak-bytes-max", 1000),
    Row("Peak work, mean host (millicores)", FAULTS, "peak-millicores-mean", charted=True),
    Row("Peak work, busiest host (millicores)", FAULTS, "peak-millicores-max"),
    Row("Heal: total work, mean host (CPU ms)", "heal", "work-millis-mean"),
    Row("Heal: total work, busiest host (CPU ms)", "heal", "work-millis-max"),
    Row("False failures, worst phase", FAULTS, "false-positives"),
    Row("Frames lost on direct tunnels, worst phase", FAULTS, "frames-lost"),
    Row("Simulator: CPU before the faults (s)", "idle", "cpu-seconds-since-start"),
    Row("Simulator: CPU in total (s)", "heal", "cpu-seconds-since-start"),
    Row("Simulator: live heap when idle (MB)", "idle", "live-heap-mb"),
]
PANEL_WIDTH = 440
LABEL_WIDTH = 190
BAR_WIDTH = 195
LINE_HEIGHT = 24


def label(result: Result) -> str:
    return f"{result['hosts']:,} hosts" + (", one network" if result["networks"] == 1 else "")


def number(value: float | None) -> str:
    if value is None:
        return "-"
    return f"{value:,.0f}" if value >= 100 or value.is_integer() else f"{value:.1f}"


def table(results: list[Result]) -> str:
    lines = ["| | " + " | ".join(map(label, results)) + " |", "|---" * (len(results) + 1) + "|"]
    for row in ROWS:
        lines.append(f"| {row.title} | " + " | ".join(number(row.value(r)) for r in results) + " |")
    lines += [f"\n{label(r)}: failed in phase {r['failed']}" for r in results if "failed" in r]
    lines += [f"\n{label(r)}: {r['damage']}" for r in results if "damage" in r]
    return "\n".join(lines)


def panel(row: Row, results: list[Result]) -> list[str]:
    longest = max((row.value(result) or 0 for result in results), default=0) or 1
    parts = [f'<text x="12" y="{LINE_HEIGHT}" font-weight="bold">{row.title}</text>']
    for line, result in enumerate(results, start=2):
        y = line * LINE_HEIGHT
        value = row.value(result)
        width = round(BAR_WIDTH * (value or 0) / longest)
        colour = "#d9822b" if result["networks"] == 1 else "#2b6cb0"
        parts += [
            f'<text x="{LABEL_WIDTH - 8}" y="{y}" text-anchor="end">{label(result)}</text>',
            f'<rect x="{LABEL_WIDTH}" y="{y - 13}" width="{width}" height="17" fill="{colour}"/>',
            f'<text x="{LABEL_WIDTH + width + 6}" y="{y}">{number(value)}</text>',
        ]
    return parts


def chart(results: list[Result]) -> str:
    results = [result for result in results if "crash" in result]
    height = (len(results) + 2) * LINE_HEIGHT
    size = f'width="{2 * PANEL_WIDTH}" height="{2 * height}"'
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="13">',
        "<title>Recovery from faults by cluster size</title>",
        f'<rect {size} fill="white"/>',
    ]
    for n, row in enumerate(row for row in ROWS if row.charted):
        parts.append(f'<g transform="translate({n % 2 * PANEL_WIDTH} {n // 2 * height})">')
        parts += [*panel(row, results), "</g>"]
    return "\n".join([*parts, "</svg>\n"])
