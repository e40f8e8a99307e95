"""`bench stack --extras N`: whether a day of extra backups slows a restore, because its pages are in many packs."""

from .chart import FULL, RESTORE
from .measure import RunFailed
from .server import command
from .stack import ROWS, Participant, Stack
from .stack_tools import TidemarkOnStack

AFTER_FULL = "after a full backup"


class Extras(Stack):
    """Restores the last extra backup, and a backup of the same rows that has stored all pages anew."""

    steps = (RESTORE,)

    def _rounds(self, participants: list[Participant], rounds: int) -> None:
        tool = participants[0]
        if not isinstance(tool, TidemarkOnStack):
            raise RunFailed("only Tidemark takes extra backups")
        self.turn = {"kind": "day", "round": 0}
        self._prepare(tool, 0)
        self._step(FULL, tool, tool.backup())
        for _ in range(self.given.extras):
            self._transactions()
            command(["sh", "-c", tool.backup_again() + " --extra"], env=tool.environment)
        rows, extra = self.server.sql(ROWS), tool.last_label()
        self._step(FULL, tool, tool.backup_again() + " --full")
        labels = {AFTER_FULL: tool.last_label(), f"after {self.given.extras} extra backups": extra}
        self.server.archived()
        self.server.stop()
        for number in range(rounds):
            self.turn = {"kind": "timed", "round": number}
            for name, label in labels.items():
                self._empty_copy()
                self._step(RESTORE, tool, f"{tool.restore(self.copy)} --backup {label}", name)
                self._replay(tool, name, rows)
