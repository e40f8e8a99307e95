"""The scenario with a bucket, and either pg_tde with encrypted WAL and a key server, or plain PostgreSQL.

A round takes each participant through a day of one cluster, in an empty bucket: a full backup, an incremental one, a backlog of WAL, a
restore, and the replay. The servers share the processors with the tools, so processor time is that of the whole machine.
"""

import os
import shlex
import shutil
import signal
import time
from typing import Any

from .chart import ALONE, ARCHIVE, FULL, INCREMENTAL, REPLAY, RESTORE, STARTED, STEPS, table_of_ratios
from .figures import alternated
from .keyserver import KeyServer
from .measure import TICK, RunFailed, tree_cpu
from .report import Results, table
from .scenarios import change_rows
from .server import BULK, PORT, READINGS, USER, Server, command
from .stack_tools import BarmanCloud, PgBackRestOnStack, SummarizedTidemark, TidemarkOnStack, WarmTidemark

Participant = TidemarkOnStack | PgBackRestOnStack | BarmanCloud

# Reading the large tables sets hint bits. That adds WAL after the last commit, as a nightly vacuum does.
HINT_BITS = "SELECT count(filler) FROM pgbench_accounts; SELECT count(r) FROM reading r"
ROWS = "SELECT (SELECT count(*) FROM pgbench_history), (SELECT max(id) FROM reading)"
DETAILS = "details of the incremental backup"


def machine_cpu() -> float:
    """Returns how long all processors have worked so far, in seconds."""
    with open("/proc/stat", encoding="utf-8") as file:
        user, nice, system, _idle, _waiting, interrupts, soft_interrupts = (int(word) for word in file.readline().split()[1:8])
    seconds: float = (user + nice + system + interrupts + soft_interrupts) / TICK
    return seconds


class Stack:
    """The cluster and the rounds. `given` has the options of the benchmark. Without a key server, the cluster has no pg_tde."""

    steps: tuple[str, ...] = STEPS

    def __init__(self, given: Any, directory: str, keys: KeyServer | None, results: Results) -> None:
        self.given = given
        self.directory = directory
        self.keys = keys
        self.results = results
        self.data, self.copy, self.kept, self.hold, self.readings = (
            os.path.join(directory, name) for name in ("data", "restored", "segments", "hold", "readings.sql"))
        self.status = os.path.join(self.data, "pg_wal", "archive_status")
        # pgBackRest requires that archive_command contains its name.
        self.server = Server(given.postgres, given.clients, self.data, os.path.join(directory, "tidemark-or-pgbackrest"))
        self.turn: dict[str, Any] = {}

    def measure(self, participants: list[Participant], rounds: int) -> None:
        try:
            self._make()
            if self.given.predictions:
                self._predictions(participants[0])
                return
            self._rounds(participants, rounds)
        finally:
            for data in (self.copy, self.data):
                if os.path.exists(os.path.join(data, "postmaster.pid")):
                    command([self.server.program("pg_ctl"), "stop", "-D", data, "-m", "immediate"])
            for tool in participants:
                tool.close()
            self.server.close()
        for step in (one for one in self.steps if any(line["scenario"] == one for line in self.results.lines)):
            self.results.show(f"\n**{step}**, {rounds} rounds\n\n" + table(self.results.lines, step, ("s", 1)))
        if ratios := table_of_ratios(self.results.lines):
            self.results.show("\n**Time as a ratio of pgBackRest's**\n\n" + ratios)

    def _rounds(self, participants: list[Participant], rounds: int) -> None:
        for index, (kind, number, tool) in enumerate(alternated(participants, self.given.warm_up, rounds, 0)):
            self.turn = {"kind": kind, "round": number}
            self._prepare(tool, index)
            self._round(tool)

    def _round(self, tool: Participant) -> None:
        self._back_up(tool)
        if not self.given.backups_only and not isinstance(tool, SummarizedTidemark):
            self._recover(tool, self._archive(tool))

    def _hints_after_backlog(self) -> bool:
        return True

    def _make(self) -> None:
        server = self.server
        server.archive_with("exit 0")
        server.initialise(self.given.segment_size)
        if self.keys:
            files = self.keys.certificates
            place = f"'127.0.0.1', {self.keys.port}, '{files.certificate}', '{files.key}', '{files.authority}'"
            server.encrypt(f"pg_tde_add_global_key_provider_kmip('keys', {place})")
            server.configure("pg_tde.wal_encrypt = on")
        server.configure(f"unix_socket_directories = '{server.sockets}'")
        server.start()
        print("bench: making a database", flush=True)
        server.pgbench("-i", "-q", "-s", str(self.given.scale))
        server.sql(BULK.format(rows=self.given.rows))
        server.sql("VACUUM ANALYZE")
        with open(self.readings, "w", encoding="utf-8") as file:
            file.write(READINGS.format(rows=self.given.rows))

    def _prepare(self, tool: Participant, index: int) -> None:
        """Gives the participant an empty bucket. The files of the last one are removed, because nobody asks for them again."""
        self.server.archive_with("exit 0")
        shutil.rmtree(tool.repository, ignore_errors=True)
        tool.bucket = f"bench-{index}"
        tool.repository = os.path.join(os.path.dirname(tool.repository), tool.bucket)
        if isinstance(tool, WarmTidemark) and os.path.exists(tool.configuration):
            tool.move_to_empty_repository(self.server.sockets)
        else:
            tool.cool_down()
            tool.prepare(self.server.sockets)
            if isinstance(tool, WarmTidemark):
                tool.warm_up()
        self.server.sql("CHECKPOINT")
        self.server.archive_with(f"while [ -e {shlex.quote(self.hold)} ]; do sleep 0.02; done\n{tool.archive_command()}")

    def _predictions(self, tool: Participant) -> None:
        """Compares the times in a restore's plan with the restore and its replay, after rehearsals with little WAL and with all of it."""
        if not isinstance(tool, TidemarkOnStack):
            raise RunFailed("only Tidemark predicts times")
        self.turn = {"kind": "prediction", "round": 0}
        self._prepare(tool, 0)
        self._back_up(tool)
        tool.rehearse(self.given.postgres)
        rows = self._archive(tool)
        plans = {"before the backlog": tool.predicted_seconds(self.copy)}
        tool.rehearse(self.given.postgres)
        plans["after the backlog"] = tool.predicted_seconds(self.copy)
        self._recover(tool, rows)
        measured = sum(line["wall"] for line in self.results.lines if line["scenario"] in (RESTORE, REPLAY))
        self.results.show(f"\nThe restore and its replay took {measured:.1f} s.\n\n| rehearsal | the plan's time | divided by the measured one |\n|---|---|---|")
        for when, seconds in plans.items():
            self.results.show(f"| {when} | not printed | |" if seconds is None else f"| {when} | {seconds} s | {seconds / measured:.2f} |")

    def _back_up(self, tool: Participant) -> None:
        # On a server that archives, the daemon is running when a backup begins.
        self.server.sql("CHECKPOINT; SELECT pg_switch_wal()")
        self.server.archived()
        self._step(FULL, tool, tool.backup())
        if isinstance(tool, BarmanCloud):
            return
        summarizer, position = self._summarizer_cpu() if isinstance(tool, SummarizedTidemark) else 0, self._wal_bytes()
        change_rows(self.server, 100, in_ranges=True)
        self.server.sql("CHECKPOINT")
        self.server.archived()
        self._step(INCREMENTAL, tool, tool.backup_again())
        facts = tool.facts_of_incremental()
        if isinstance(tool, SummarizedTidemark):
            facts |= {"summarizer_cpu": self._summarizer_cpu() - summarizer, "summarized_mib": (self._wal_bytes() - position) >> 20}
        if facts:
            self.results.add(dict(self.turn, scenario=DETAILS, participant=tool.name, **facts))
            self.results.show(f"{tool.name}, {INCREMENTAL}: " + ", ".join(f"{name} {value:g}" for name, value in facts.items()))

    def _summarizer_cpu(self) -> float:
        seconds: float = tree_cpu(int(self.server.sql("SELECT summarizer_pid FROM pg_get_wal_summarizer_state()")))
        return seconds

    def _wal_bytes(self) -> int:
        return int(self.server.sql("SELECT pg_current_wal_lsn() - '0/0'"))

    def _archive(self, tool: Participant) -> str:
        """Returns the rows that a recovery must find."""
        rows = self._write_backlog(tool)
        waits = f"ls {shlex.quote(self.status)} | grep -q '[.]ready$'"
        self._step(ARCHIVE, tool, f"rm {shlex.quote(self.hold)}; while {waits}; do sleep 0.05; done")
        return rows

    def _recover(self, tool: Participant, rows: str) -> None:
        self._empty_copy()
        self._step(RESTORE, tool, tool.restore(self.copy))
        self._replay(tool, tool.name, rows)
        if isinstance(tool, PgBackRestOnStack):
            if not self.given.no_floor and tool.name == "pgBackRest":
                self._replay_alone(tool, rows)
        elif isinstance(tool, TidemarkOnStack) and not self.given.predictions:
            self._restore_and_start(tool, rows)

    def _restore_and_start(self, tool: TidemarkOnStack, rows: str) -> None:
        """The command starts the daemon early. It also tries each database at the end, which the other steps do not."""
        self._empty_copy()
        self._step(STARTED, tool, tool.restore(self.copy) + " " + shlex.join(["--start", "--pg-bin", self.given.postgres, "--port", str(PORT + 1)]))
        ask = [self.server.program("psql"), "-XAt", "-h", self.server.sockets, "-p", str(PORT + 1), "-U", USER, "-c", ROWS, "postgres"]
        if command(ask).strip() != rows:
            raise RunFailed(f"{tool.name} has recovered other rows than {rows}")
        command([self.server.program("pg_ctl"), "stop", "-D", self.copy, "-m", "immediate"])

    def _write_backlog(self, tool: Participant) -> str:
        """Writes WAL that the archiver may not take yet. Returns the rows that a recovery must find."""
        self.server.archived()
        # A daemon would archive each segment as soon as it is ready, also without a call.
        tool.cool_down()
        if isinstance(tool, WarmTidemark):
            tool.send(signal.SIGSTOP)
        open(self.hold, "w", encoding="utf-8").close()
        while len(self._waiting()) < self.given.segments - 1:
            self._transactions()
        rows: str = self.server.sql(ROWS)
        self.server.sql("CHECKPOINT")
        if self._hints_after_backlog():
            self.server.sql(HINT_BITS)
        self.server.sql("CHECKPOINT; SELECT pg_switch_wal()")
        shutil.rmtree(self.kept, ignore_errors=True)
        os.mkdir(self.kept)
        for name in self._waiting():
            shutil.copy(os.path.join(self.data, "pg_wal", name), self.kept)
        return rows

    def _transactions(self) -> None:
        self.server.pgbench("-n", "-M", "prepared", "-c", "4", "-j", "1", "-t", "200", "-b", "tpcb-like", "-f", self.readings)

    def _waiting(self) -> list[str]:
        return [name.removesuffix(".ready") for name in os.listdir(self.status) if name.endswith(".ready")]

    def _empty_copy(self) -> None:
        shutil.rmtree(self.copy, ignore_errors=True)
        os.mkdir(self.copy, 0o700)

    def _opening_command(self, more_options: list[str]) -> str:
        """Returns the command that starts the restored server, and ends when it is open."""
        options = [*more_options, "-c", "archive_mode=off", "-c", "hot_standby=off"]
        start = [self.server.program("pg_ctl"), "start", "-w", "-t", "900", "-D", self.copy, "-l", self.copy + ".log", "-o", shlex.join(options)]
        pid = shlex.quote(os.path.join(self.copy, "postmaster.pid"))
        return f'{shlex.join(start)} && until [ "$(sed -n 8p {pid})" = "ready   " ]; do [ -f {pid} ] || exit 1; sleep 0.05; done'

    def _replay(self, tool: Participant, name: str, rows: str, restore_command: str = "") -> None:
        copy = Server(self.given.postgres, self.given.clients, self.copy, "")
        options = ["-k", copy.sockets] + (["-c", f"restore_command={restore_command}"] if restore_command else [])
        try:
            self._step(REPLAY, tool, self._opening_command(options), name)
            if copy.sql(ROWS) != rows:
                raise RunFailed(f"{name} has recovered other rows than {rows}")
            command([copy.program("pg_ctl"), "stop", "-D", self.copy, "-m", "immediate"])
        finally:
            copy.close()

    def _replay_alone(self, tool: PgBackRestOnStack, rows: str) -> None:
        """No tool can make a replay faster than this. Only the WAL of the backup itself is fetched."""
        self._empty_copy()
        command(["sh", "-c", tool.restore(self.copy)], env=tool.environment)
        shutil.copytree(self.kept, os.path.join(self.copy, "pg_wal"), dirs_exist_ok=True)
        self._replay(tool, ALONE, rows, f"test ! -e {shlex.quote(self.kept)}/%f && {tool.restore_command(self.copy)}")

    def _step(self, step: str, tool: Participant, shell: str, name: str = "", **facts: int) -> None:
        """Daemons and servers outlive the command, so this does not wait for the processes that it leaves behind."""
        if step not in (FULL, INCREMENTAL):
            tool.cool_down()
        os.sync()
        stored, cpu, begun = tool.stored(), machine_cpu(), time.monotonic()
        if isinstance(tool, WarmTidemark):
            tool.send(signal.SIGCONT)
        command(["timeout", str(self.given.limit), "sh", "-c", f"({shell}) >>{shlex.quote(tool.log)} 2>&1"], env=tool.environment, cwd=self.directory)
        wall, cpu = time.monotonic() - begun, machine_cpu() - cpu
        line: dict[str, Any] = dict(self.turn, scenario=step, participant=name or tool.name, wall=wall, cpu=cpu, load=os.getloadavg()[0], **facts)
        if step in (FULL, INCREMENTAL, ARCHIVE):
            line["stored"] = tool.stored() - stored
        if step in (ARCHIVE, REPLAY) and os.path.exists(self.kept):
            line["segments"] = len(os.listdir(self.kept))
        self.results.add(line)
        print(f"bench: {step} {line['kind']} {line['round'] + 1} {line['participant']}: wall {wall:.3f} s, CPU {cpu:.3f} s", flush=True)
