"""`bench stack --restart`: whether a recovery gets past a restart of the server, at which pg_tde makes a new key for the WAL."""

from .chart import FULL
from .server import Server, command
from .stack import Participant, Stack


class Restarted(Stack):
    """It times nothing. A recovery with too few rows is its result, and no failure."""

    steps = ()

    def _rounds(self, participants: list[Participant], rounds: int) -> None:
        self.turn = {"kind": "restart", "round": 0}
        for index, tool in enumerate(participants):
            self._prepare(tool, index)
            self.server.sql("DROP TABLE IF EXISTS around_restart; CREATE TABLE around_restart (i int)")
            self._step(FULL, tool, tool.backup())
            self.server.sql("INSERT INTO around_restart VALUES (1)")
            self.server.stop()
            self.server.start()
            self.server.sql("INSERT INTO around_restart VALUES (2)")
            self.server.archived()
            self.results.show(f"{tool.name}: the restored server is open, and has {self._recovered_rows(tool)} of 2 rows")

    def _recovered_rows(self, tool: Participant) -> str:
        self._empty_copy()
        copy = Server(self.given.postgres, self.given.clients, self.copy, "")
        try:
            start = self._opening_command(["-k", copy.sockets])
            command(["timeout", str(self.given.limit), "sh", "-c", f"({tool.restore(self.copy)} && {start}) >/dev/null"], env=tool.environment)
            rows: str = copy.sql("SELECT count(*) FROM around_restart")
            copy.stop()
            return rows
        finally:
            copy.close()
