"""The scenario that reads a repository back."""

from .scenarios import Backup, Scenario
from .tools import Tidemark, Tool


class Verify(Scenario):
    """Verifies a full backup, and the WAL of an update of one account in five after it. All participants have archived the same WAL."""

    name = "verify"
    unit = ("s", 1)

    def start(self) -> None:
        backup = Backup(self.inputs, self.participants)
        server = self.inputs.server
        try:
            backup.start()
            backup.take_all()
            server.sql("UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid % 5 = 0")
            server.sql("SELECT pg_switch_wal()")
            server.archived()
        finally:
            backup.end()

    def commands(self, tool: Tool, number: int) -> list[str]:
        return [tool.verify()]

    def directory(self) -> str:
        return self.inputs.directory

    def extra(self, tool: Tool) -> dict[str, int]:
        return {"stored": tool.stored()}


class VerifyQuick(Verify):
    """Only compares what is stored with its checksums, which is all that pgBackRest's verify does."""

    name = "verify-quick"

    def commands(self, tool: Tool, number: int) -> list[str]:
        return [tool.verify() + (" --quick" if isinstance(tool, Tidemark) else "")]
