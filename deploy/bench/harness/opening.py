"""`bench stack --instant`: how long it takes from the restore command to the first committed write, with and without instant recovery."""

import json
import os
import re
import shlex
import subprocess
import time
from contextlib import suppress

from .chart import FULL, RATES
from .measure import RunFailed, descendants
from .server import PORT, USER, command
from .stack import ROWS, Participant, Stack
from .stack_tools import TidemarkOnStack

FIRST_WRITE, ALL_FILES = "first committed write", "all files"
INSTANT = " --instant"
# pgbench goes on for so many seconds after the last file is there.
SECONDS_AFTER = 20
LONGEST_WAIT_FOR_REPLAY = 30


def _peak_kib(process: int) -> int:
    with suppress(OSError), open(f"/proc/{process}/status", encoding="utf-8") as file:
        return next((int(line.split()[1]) for line in file if line.startswith("VmHWM:")), 0)
    return 0


class Opening(Stack):
    """Each participant takes one full backup, and archives the WAL after it."""

    steps: tuple[str, ...] = (FIRST_WRITE, ALL_FILES)

    def _round(self, tool: Participant) -> None:
        self.server.sql("CHECKPOINT; SELECT pg_switch_wal()")
        self.server.archived()
        self._step(FULL, tool, tool.backup())
        rows = self._archive(tool)
        if not isinstance(tool, TidemarkOnStack):
            self._empty_copy()
            start = self._opening_command(["-k", self.server.sockets, "-p", str(PORT + 1)])
            self._step(FIRST_WRITE, tool, f"{tool.restore(self.copy)} && {start} && {self._write()}")
            self._check_and_stop(tool, rows)
            return
        for option in ("", INSTANT):
            self._without_clients(tool, option, rows)
        for option in ("", INSTANT) if self.given.rates and self.turn == {"kind": "timed", "round": 0} else ():
            self._with_clients(tool, option)

    def _hints_after_backlog(self) -> bool:
        return bool(self.given.long_wal)

    def _psql(self, sql: str) -> list[str]:
        return [self.server.program("psql"), "-XAt", "-h", self.server.sockets, "-p", str(PORT + 1), "-U", USER, "-c", sql, "postgres"]

    def _write(self) -> str:
        return shlex.join(self._psql("UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = 54321"))

    def _restore(self, tool: TidemarkOnStack, option: str) -> str:
        return f"{tool.restore(self.copy)}{option} " + shlex.join(["--start", "--pg-bin", self.given.postgres, "--port", str(PORT + 1)])

    def _first_write(self, step: str, tool: TidemarkOnStack, name: str, restore: str, **facts: int) -> None:
        """An application writes as soon as the server lets it in. The command ends later, because it also tries each database."""
        ended, signal_file = (shlex.quote(one) for one in (os.path.join(self.directory, "exit-code"), os.path.join(self.copy, "recovery.signal")))
        promoted = f"[ -e {shlex.quote(self.copy)}/postmaster.pid ] && [ ! -e {signal_file} ]"
        write = f"until {promoted} && {self._write()}; do [ ! -s {ended} ] || exec {self._write()}; sleep 0.05; done"
        self._step(step, tool, f"rm -f {ended}; {{ {restore}; echo $? >{ended}; }} & {write}", name, **facts)
        wait = f'until [ -s {ended} ]; do sleep 0.1; done; [ "$(cat {ended})" = 0 ] || {{ tail {shlex.quote(tool.log)}; exit 1; }}'
        command(["timeout", str(self.given.limit), "sh", "-c", wait])

    def _without_clients(self, tool: TidemarkOnStack, option: str, rows: str) -> None:
        """The time for all files is that of the ordinary restore's own report, or that of the filling's background work."""
        self._empty_copy()
        report = os.path.join(self.directory, "restore.json")
        self._first_write(FIRST_WRITE, tool, tool.name + option, f"{self._restore(tool, option)} --json >{shlex.quote(report)}")
        if option:
            begun = self._start_of_filling()
            largest = self._await_filling()
            seconds = time.time() - begun
        else:
            with open(report, encoding="utf-8") as file:
                seconds, largest = json.load(file)["seconds"], None
        self.results.add(dict(self.turn, scenario=ALL_FILES, participant=tool.name + option, wall=seconds, largest=largest))
        print(f"bench: {ALL_FILES} {tool.name}{option}: wall {seconds:.3f} s", flush=True)
        self._check_and_stop(tool, rows)

    def _start_of_filling(self) -> float:
        """The background work begins soon after the end of recovery, which writes the history file, or at the latest 30 seconds after the mount."""
        ended, started = (os.path.getmtime(os.path.join(self.copy, name)) for name in ("pg_wal/00000002.history", "postmaster.opts"))
        return min(ended, started + LONGEST_WAIT_FOR_REPLAY)

    def _await_filling(self) -> int:
        """Returns the most memory that the file system and its filler had together, in bytes."""
        deadline, largest = time.monotonic() + self.given.limit, 0
        while os.path.islink(os.path.join(self.copy, "base")):
            if time.monotonic() > deadline:
                raise RunFailed(f"the filling has not ended: see {self.copy}/tidemark-filling.log")
            with suppress(OSError, ValueError), open(os.path.join(self.copy, "tidemark.filling", "lock"), encoding="utf-8") as file:
                system = int(file.read())
                largest = max(largest, sum(_peak_kib(process) for process in [system, *descendants(system)]))
            time.sleep(0.2)
        return largest << 10

    def _with_clients(self, tool: TidemarkOnStack, option: str) -> None:
        self._empty_copy()
        tool.cool_down()
        os.sync()
        begun = time.time()
        command(["timeout", str(self.given.limit), "sh", "-c", f"({self._restore(tool, option)}) >>{shlex.quote(tool.log)} 2>&1"],
                env=tool.environment, cwd=self.directory)
        opened = time.time() - begun
        words = [self.server.program("pgbench"), "-h", self.server.sockets, "-p", str(PORT + 1), "-U", USER, "-n", "-M", "prepared", "-c", "4",
                 "-T", str(self.given.limit), "-P", "1", "--progress-timestamp", "postgres"]
        with open(os.path.join(self.directory, "pgbench.log"), "w+", encoding="utf-8") as log:
            with subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log) as clients:
                try:
                    self._await_filling()
                    filled = time.time() - begun
                    time.sleep(SECONDS_AFTER)
                    has_ended = clients.poll() is not None
                finally:
                    clients.terminate()
            log.seek(0)
            said = log.read()
        if has_ended or "error" in said:
            raise RunFailed(f"pgbench has failed on the restored server:\n{said[-2000:]}")
        rates = [[round(float(at) - begun, 1), float(rate)] for at, rate in re.findall(r"progress: ([0-9.]+) s, ([0-9.]+) tps", said)]
        self.results.add(dict(self.turn, scenario=RATES, participant=tool.name + option, opened=opened, filled=filled if option else None, rates=rates))
        self._stop_copy()

    def _check(self, tool: Participant, rows: str) -> None:
        if command(self._psql(ROWS)).strip() != rows:
            raise RunFailed(f"{tool.name} has recovered other rows than {rows}")

    def _check_and_stop(self, tool: Participant, rows: str) -> None:
        self._check(tool, rows)
        self._stop_copy()

    def _stop_copy(self) -> None:
        """The filler cleans up for a moment after the last page."""
        command([self.server.program("pg_ctl"), "stop", "-D", self.copy, "-m", "immediate"])
        command(["timeout", "120", "sh", "-c", 'while [ -e "$0" ]; do sleep 0.1; done', os.path.join(self.copy, "tidemark.filling")])
