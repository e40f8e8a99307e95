"""The scenario that brings a server back: a restore, and the replay of a hundred segments."""

import os
import shlex

from .measure import Run
from .scenarios import Backup, Restore
from .server import PORT, USER, Inputs
from .tools import Tool


class Recovery(Restore):
    """Restores a full backup, starts the server, and waits until it has replayed the WAL after the backup and is open. All participants
    have archived the same WAL."""

    SEGMENTS = 100
    name = f"recovery-{SEGMENTS}"

    def __init__(self, inputs: Inputs, participants: list[Tool], runs: int) -> None:
        super().__init__(inputs, participants, runs)
        for tool in participants:
            # The recovering server starts a daemon, as it does for users.
            tool.environment.pop("TIDEMARK_DAEMON__START", None)
            tool.environment["TIDEMARK_KEYS__MEMORY"] = tool.home

    def start(self) -> None:
        backup = Backup(self.inputs, self.participants)
        server = self.inputs.server
        try:
            backup.start()
            backup.take_all()
            first = server.sql("SELECT pg_current_wal_lsn()")
            wanted = self.SEGMENTS * self.inputs.wanted["segment_mib"] << 20
            while int(server.sql(f"SELECT pg_current_wal_lsn() - '{first}'")) < wanted:
                server.pgbench("-n", "-c", "4", "-j", "1", "-T", "2", "-b", "tpcb-like", "-f", self.inputs.readings)
                # Counting sets hint bits, which writes WAL too.
                self.rows = self._rows()
            server.archived()
        finally:
            backup.end()

    def commands(self, tool: Tool, number: int) -> list[str]:
        server = self.inputs.server
        pg_ctl = shlex.join([server.program("pg_ctl"), "-w", "-t", "900", "-D", self.target])
        options = shlex.quote(f"-k {server.sockets} -c archive_mode=off -c hot_standby=off")
        pid = shlex.quote(os.path.join(self.target, "postmaster.pid"))
        psql = shlex.join([server.program("psql"), "-X", "-A", "-t", "-h", server.sockets, "-p", str(PORT), "-U", USER, "-d", "postgres"])
        return [
            tool.restore(self.target),
            f"{pg_ctl} start -l {shlex.quote(self.target + '.log')} -o {options}",
            f'until [ "$(sed -n 8p {pid})" = "ready   " ]; do [ -f {pid} ] || exit 1; sleep 0.1; done',
            f'rows=$({psql} -c {shlex.quote(self.ROWS)}); {pg_ctl} stop -m immediate && [ "$rows" = {shlex.quote(self.rows)} ]',
        ]

    def measured(self, taken: Run) -> float:
        """The last command counts the rows and stops the server."""
        return sum(taken.walls[:-1])

    def check(self, tool: Tool, number: int) -> None:
        """The last command has compared the rows."""
