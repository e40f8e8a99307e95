"""The scenario that gets one table back, or undoes one DELETE, out of a small and a large database in a bucket."""

import copy
import json
import os
import shlex
import shutil
from collections.abc import Callable
from typing import Any

from .figures import paired_ratio
from .measure import RunFailed
from .scenarios import Scenario
from .server import PORT, USER, Server, command
from .tools import Tidemark, Tool

ROWS = 55_000
DELETED = ROWS // 10

# The table has 10 MB with its index.
TABLE = f"""
CREATE TABLE orders (id int PRIMARY KEY, at timestamptz, amount numeric, note text);
INSERT INTO orders SELECT i, timestamptz '2026-01-01' + i * interval '1 min', i % 977,
  'order ' || i || ' of customer ' || md5(i::text) || ', to be sent to the address ' || md5((-i)::text) FROM generate_series(1, {ROWS}) i;
"""

# Each page has one row, of which 256 bytes do not compress. So 10 GB are made in little more than the time to write them.
FILLER = """
CREATE TABLE filler{number} WITH (fillfactor = 10) AS
  SELECT sha512(b) || sha512(b || 'a') || sha512(b || 'b') || sha512(b || 'c') AS noise, repeat('x', 200) AS padding
    FROM generate_series(1, {pages}) i, LATERAL (SELECT int8send({number} * 4294967296 + i) AS b) bytes
"""
FILLER_TABLES = 10

EXTRACT, UNDO, RESTORE = "extract", "extract --undo", "restore and pg_dump"


class Database:
    """A cluster of some size. Each tool has a full backup of it, and the WAL of one DELETE after that."""

    def __init__(self, megabytes: int, directory: str, binaries: str, clients: str) -> None:
        self.megabytes = megabytes
        self.name = f"{megabytes} MB"
        self.directory = directory
        self.data = os.path.join(directory, "data")
        # pgBackRest requires that archive_command contains its name.
        self.server = Server(binaries, clients, self.data, os.path.join(directory, "tidemark-or-pgbackrest"))
        self.size = 0
        self.xid = ""

    def make(self, tools: list[Tool]) -> None:
        """Leaves only the repositories, because no tool needs the cluster for a rescue."""
        shutil.rmtree(self.directory, ignore_errors=True)
        os.makedirs(self.directory)
        server = self.server
        server.archive_with("exit 0")
        server.initialise(16)
        server.configure("checkpoint_timeout = 1h\nfsync = off")
        server.start()
        try:
            server.sql(TABLE)
            server.sql("VACUUM ANALYZE")
            pages = max(0, self.megabytes * 10**6 - self._measured()) // 8192 // FILLER_TABLES
            for number in range(FILLER_TABLES):
                server.sql(FILLER.format(number=number, pages=pages))
            self.size = self._measured()
            # The restored servers must not inherit this setting.
            server.configure("fsync = on")
            for tool in tools:
                tool.prepare(server.sockets)
            server.archive_with(" && ".join(f"({tool.archive_command()})" for tool in tools))
            # Tidemark comes last, so that the WAL of the other backups does not count as its download.
            for tool in reversed(tools):
                command(["sh", "-c", tool.backup()], env=tool.environment, cwd=self.directory)
            self.xid = server.sql("WITH gone AS (DELETE FROM orders WHERE id % 10 = 0) SELECT pg_current_xact_id()")
            server.sql("INSERT INTO orders (id) VALUES (0)")
            server.archive_with("exit 0")
        finally:
            server.stop()
        shutil.rmtree(self.data)
        print(f"bench: a database of {self.size} bytes; stored: {[tool.stored() for tool in tools]}", flush=True)

    def _measured(self) -> int:
        return int(self.server.sql("SELECT pg_database_size(current_database())"))


class Rescue(Scenario):
    """Each participant is a tool, a way to use it, and a database. All of them take turns, so that both sizes meet the same machine."""

    name = "rescue"
    unit = ("s", 1)

    def __init__(self, work: str, databases: list[Database], tools_of: Callable[[Database], list[Tool]]) -> None:
        super().__init__(None, [])
        self.scratch = os.path.join(work, "rescue")
        self.target = os.path.join(self.scratch, "restored")
        self.out = os.path.join(self.scratch, "rows.sql")
        self.report = os.path.join(self.scratch, "report.json")
        self.databases = databases
        self.tools = {database.name: tools_of(database) for database in databases}
        self.tasks: dict[str, tuple[str, Database]] = {}
        for way in (EXTRACT, UNDO, RESTORE):
            for database in databases:
                for tool in self.tools[database.name]:
                    if isinstance(tool, Tidemark) == (way != RESTORE):
                        self._add(tool, way, database)

    def _add(self, tool: Tool, way: str, database: Database) -> None:
        participant = copy.copy(tool)
        participant.name = self._name(way, database)
        # The recovering server starts a daemon, as it does for users.
        participant.environment = dict(tool.environment, TIDEMARK_KEYS__MEMORY=tool.home)
        participant.environment.pop("TIDEMARK_DAEMON__START", None)
        self.participants.append(participant)
        self.tasks[participant.name] = (way, database)

    @staticmethod
    def _name(way: str, database: Database) -> str:
        return f"{'pgBackRest' if way == RESTORE else 'Tidemark'}: {way}, {database.name}"

    def start(self) -> None:
        for database in self.databases:
            database.make(self.tools[database.name])

    def directory(self) -> str:
        return self.scratch

    def before(self, tool: Tool, number: int) -> None:
        shutil.rmtree(self.scratch, ignore_errors=True)
        os.makedirs(self.scratch, 0o700)
        if tool.relay:
            tool.relay.take_answered()

    def commands(self, tool: Tool, number: int) -> list[str]:
        way, database = self.tasks[tool.name]
        if not isinstance(tool, Tidemark):
            return self._restore_and_dump(tool, database)
        what = ["--undo"] if way == UNDO else ["--table", "orders", "--exclusive"]
        words = [tool.program, "--config", tool.configuration, "extract", *what, "--xid", database.xid, "--database", "postgres"]
        words += ["--pg-bin", database.server.binaries, "--scratch", self.scratch, "--out", self.out, "--json"]
        return [f"{shlex.join(words)} >{shlex.quote(self.report)}"]

    def _restore_and_dump(self, tool: Tool, database: Database) -> list[str]:
        server = database.server
        pg_ctl = shlex.join([server.program("pg_ctl"), "-w", "-t", "900", "-D", self.target])
        options = shlex.quote(f"-k {server.sockets} -c archive_mode=off -c hot_standby=off")
        pid = shlex.quote(os.path.join(self.target, "postmaster.pid"))
        connection = ["-h", server.sockets, "-p", str(PORT), "-U", USER, "-d", "postgres"]
        return [
            f"{tool.restore(self.target)} --type=xid --target={database.xid} --target-exclusive --target-action=promote",
            f"{pg_ctl} start -l {shlex.quote(self.target + '.log')} -o {options}",
            f'until [ "$(sed -n 8p {pid})" = "ready   " ]; do [ -f {pid} ] || exit 1; sleep 0.1; done',
            shlex.join([server.program("pg_dump"), *connection, "-t", "orders", "-f", self.out]),
            f"{pg_ctl} stop -m immediate",
        ]

    def check(self, tool: Tool, number: int) -> None:
        if self.tasks[tool.name][0] == UNDO:
            with open(self.report, encoding="utf-8") as file:
                found, wanted = sum(table["deleted"] for table in json.load(file)["tables"]), DELETED
        else:
            with open(self.out, encoding="utf-8") as file:
                found, wanted = sum("\torder " in line for line in file), ROWS
        if found != wanted:
            raise RunFailed(f"{tool.name} has given {found} rows, and not {wanted}")

    def extra(self, tool: Tool) -> dict[str, int]:
        return {"downloaded": tool.relay.take_answered() if tool.relay else 0, "stored": tool.stored()}

    def end(self) -> None:
        shutil.rmtree(self.scratch, ignore_errors=True)
        for database in self.databases:
            database.server.close()

    def growth(self, lines: list[dict[str, Any]]) -> str:
        """Returns a Markdown table that compares the largest database with the smallest one."""
        small, large = self.databases[0], self.databases[-1]

        def by_round(way: str, database: Database, key: str) -> dict[int, float]:
            name = self._name(way, database)
            return {line["round"]: line[key] for line in lines if line["participant"] == name and line["kind"] == "timed"}

        rows = [f"| {large.name} ÷ {small.name} | wall | CPU | most downloaded, of the database | most written |", "|---|---|---|---|---|"]
        for way in dict.fromkeys(way for way, _ in self.tasks.values()):
            cells = [f"{paired_ratio(by_round(way, large, key), by_round(way, small, key)):.2f}" for key in ("wall", "cpu")]
            cells += [f"{max(by_round(way, large, key).values()) / large.size:.2%}" for key in ("downloaded", "written")]
            rows.append(f"| {way} | {' | '.join(cells)} |")
        return "\n".join(rows)
