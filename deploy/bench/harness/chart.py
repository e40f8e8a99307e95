"""Draws the results of `bench stack` as an SVG: Tidemark's time divided by pgBackRest's, for each step and each run. Or draws pgbench's rate after a restore."""

import json
import math
from html import escape
from typing import Any

from .figures import paired_ratio

FULL, INCREMENTAL, ARCHIVE, RESTORE, REPLAY, STARTED = STEPS = (
    "full backup", "incremental backup", "segments in", "restore", "replay", "restore --start")
RATES = "rates of pgbench"
SUMMARIZED, WARM = "Tidemark, summaries", "Tidemark, warm daemon"
ALONE = "PostgreSQL with all segments in pg_wal"

# A row has its title, our participant, its steps, and the steps of pgBackRest that do the same.
ROWS = (
    ("Full backup", "Tidemark", [FULL], [FULL]),
    ("Incremental backup", "Tidemark", [INCREMENTAL], [INCREMENTAL]),
    ("The same with summaries", SUMMARIZED, [INCREMENTAL], [INCREMENTAL]),
    ("Archiving", "Tidemark", [ARCHIVE], [ARCHIVE]),
    ("Restore and replay", "Tidemark", [RESTORE, REPLAY], [RESTORE, REPLAY]),
    ("The same with --start", "Tidemark", [STARTED], [RESTORE, REPLAY]),
)
COLOURS = ("#14476e", "#4f9bc9", "#d9922e", "#77808a")
FONT = 'font-family="sans-serif" font-size="13" fill="#1f2933"'
WIDTH, LEFT, RIGHT, TOP, BAR, GAP = 720, 200, 660, 100, 17, 14


def _seconds(lines: list[dict[str, Any]], participant: str, steps: list[str]) -> dict[int, float]:
    """Returns the time of these steps together, for each round that has them all."""
    rounds: dict[int, list[float]] = {}
    for line in lines:
        if line.get("participant") == participant and line["kind"] == "timed" and line["scenario"] in steps:
            rounds.setdefault(line["round"], []).append(line["wall"])
    return {number: sum(times) for number, times in rounds.items() if len(times) == len(steps)}


def _lines(path: str) -> list[dict[str, Any]]:
    with open(path, encoding="utf-8-sig") as file:
        return [json.loads(line) for line in file if line.strip()]


def ratios(path: str) -> list[float]:
    """Returns the ratio for each of ROWS from a file of results. Raises ValueError if it lacks one."""
    lines = _lines(path)
    found = [paired_ratio(_seconds(lines, name, ours), _seconds(lines, "pgBackRest", theirs)) for _, name, ours, theirs in ROWS]
    if None in found:
        raise ValueError("it has no whole round of both tools")
    return found


def table_of_ratios(lines: list[dict[str, Any]]) -> str:
    """Returns a Markdown table with the ratios of all other participants; empty if no round has both pgBackRest and another one."""
    columns = [(step, [step], [step]) for step in (FULL, INCREMENTAL, ARCHIVE, RESTORE, REPLAY)]
    columns += [("restore and replay", [RESTORE, REPLAY], [RESTORE, REPLAY]), (STARTED, [STARTED], [RESTORE, REPLAY])]
    rows = []
    for name in dict.fromkeys(line["participant"] for line in lines if line["participant"] != "pgBackRest"):
        found = [paired_ratio(_seconds(lines, name, ours), _seconds(lines, "pgBackRest", theirs)) for _, ours, theirs in columns]
        if any(found):
            rows.append([name, *("" if ratio is None else f"{ratio:.2f}" for ratio in found)])
    heads = [["", *(title for title, *_ in columns)], ["---"] * (len(columns) + 1)]
    return "\n".join("| " + " | ".join(row) + " |" for row in heads + rows) if rows else ""


def _text(x: float, y: float, words: str, style: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" {style}>{escape(words)}</text>'


def _head(title: str, height: int) -> list[str]:
    return [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}" role="img" {FONT}>',
        f"<title>{escape(title, quote=False)}</title>",
        '<rect width="100%" height="100%" fill="#fff"/>',
        _text(20, 30, title, 'font-size="16" font-weight="bold"'),
    ]


def svg(runs: dict[str, list[float]]) -> str:
    """`runs` has the ratios of each run by its name."""
    row = len(runs) * BAR + GAP
    height = TOP + len(ROWS) * row + 6
    scale = (RIGHT - LEFT) / max(1.0, math.ceil(2 * max(max(run) for run in runs.values())) / 2)
    title = "Tidemark's time as a ratio of pgBackRest's: shorter is faster"
    parts = [
        *_head(title, height),
        f'<path d="M{LEFT + scale:.0f} {TOP - 8}V{height - 12}" stroke="#52606d" stroke-dasharray="4 3"/>',
        _text(LEFT + scale, TOP - 14, "pgBackRest = 1", 'text-anchor="middle"'),
    ]
    for index, (name, *_) in enumerate(ROWS):
        parts.append(_text(20, TOP + index * row + (row - GAP) / 2 + 4, name))
    legend = 20
    for place, (name, run) in enumerate(runs.items()):
        parts += [f'<rect x="{legend}" y="46" width="12" height="12" fill="{COLOURS[place]}"/>', _text(legend + 18, 57, name)]
        legend += 44 + 7 * len(name)
        for index, ratio in enumerate(run):
            y = TOP + index * row + place * BAR
            parts.append(f'<rect x="{LEFT}" y="{y}" width="{ratio * scale:.0f}" height="{BAR - 2}" fill="{COLOURS[place]}"/>')
            parts.append(_text(LEFT + ratio * scale + 5, y + 12, f"{ratio:.2f}", 'stroke="#fff" stroke-width="4" paint-order="stroke"'))
    return "\n".join([*parts, "</svg>"])


def _step_for(most: float) -> int:
    """Returns a round distance for at most six marks on an axis."""
    return next(factor * int(10**power) for power in range(9) for factor in (1, 2, 5) if factor * 10**power * 6 >= most)


def svg_of_rates(path: str) -> str:
    """Draws the runs of `bench stack --instant --rates`. Raises ValueError if the file has none."""
    runs = [line for line in _lines(path) if line.get("scenario") == RATES and line["rates"]]
    if not runs:
        raise ValueError("it has no rates")
    left, right, top, bottom = 60, WIDTH - 30, 90, 300
    seconds, rate = (max(1, *(point[axis] for run in runs for point in run["rates"])) for axis in (0, 1))

    def x(second: float) -> float:
        return float(left + second / seconds * (right - left))

    def y(transactions: float) -> float:
        return float(bottom - transactions / rate * (bottom - top))

    title = "pgbench's transactions a second, from the restore command on"
    parts = _head(title, bottom + 36)
    for mark in range(0, int(rate) + 1, _step_for(rate)):
        parts += [f'<path d="M{left} {y(mark):.0f}H{right}" stroke="#e4e7eb"/>', _text(left - 8, y(mark) + 4, str(mark), 'text-anchor="end"')]
    parts += [_text(x(mark), bottom + 20, f"{mark} s", 'text-anchor="middle"') for mark in range(0, int(seconds) + 1, _step_for(seconds))]
    for place, run in enumerate(runs[:2]):
        colour, legend = COLOURS[2 - 2 * place], 20 + 300 * place
        points = " ".join(f"{x(at):.0f},{y(done):.0f}" for at, done in [[0, 0], [run["opened"], 0], *run["rates"]])
        parts += [
            f'<rect x="{legend}" y="46" width="12" height="12" fill="{colour}"/>',
            _text(legend + 18, 57, f"{run['participant']}: open after {run['opened']:.0f} s"),
            f'<polyline points="{points}" fill="none" stroke="{colour}" stroke-width="2"/>',
        ]
        if run["filled"] is not None:
            parts.append(f'<path d="M{x(run["filled"]):.0f} {top - 6}V{bottom}" stroke="{colour}" stroke-dasharray="4 3"/>')
            parts.append(_text(x(run["filled"]), top - 12, "filled", 'text-anchor="middle"'))
    return "\n".join([*parts, "</svg>"])
