"""What `bench day` needs of the tools: a service with an RTO, and the backups that each of them has."""

import dataclasses
import datetime
import json
import re
import shlex
from typing import Any

from .keyserver import Certificates
from .measure import RunFailed
from .server import command
from .stack_tools import CHANGES, PgBackRestOnStack, TidemarkOnStack


@dataclasses.dataclass(frozen=True)
class Backup:
    """`start` and `stop` are positions in the WAL. The other values are known only of Tidemark's backups."""

    label: str
    start: int
    stop: int
    is_extra: bool = False
    seconds: float = 0
    stored: int = 0


def lsn(text: str) -> int:
    high, low = text.split("/")
    return int(high, 16) << 32 | int(low, 16)


def backups_of_pgbackrest(peer: PgBackRestOnStack) -> list[Backup]:
    said = command([peer.program, "--config", peer.configuration, "--stanza=bench", "--output=json", "info"], env=peer.environment)
    return [Backup(one["label"], lsn(one["lsn"]["start"]), lsn(one["lsn"]["stop"])) for one in json.loads(said)[0]["backup"]]


class ObjectiveTidemark(TidemarkOnStack):
    """From PostgreSQL 17 on, its backups use WAL summaries."""

    def __init__(self, certificates: Certificates, major: int, *others: Any) -> None:
        super().__init__(certificates, *others)
        self.objectives: list[str] = []
        if major >= 17:
            self.environment[CHANGES] = "summaries"

    def _rules(self) -> list[str]:
        return [*super()._rules(), *self.objectives]

    def shortest_seconds(self) -> int:
        """Returns the estimate for a recovery right after a backup. The service takes no extra backup for a shorter RTO."""
        said = self._run(["--config", self.configuration, "--set", "cluster.bench.objectives.rto=1s", "info"])
        found = re.search(r"by the files alone: .* about (?:([0-9]+) min ?)?(?:([0-9]+) s)?", said)
        if not found:
            raise RunFailed(f"info has no estimate:\n{said}")
        return 60 * int(found[1] or 0) + int(found[2] or 0)

    def keep(self, seconds: int) -> None:
        """Starts the service with this RTO. The day is squeezed into minutes, so extra backups may take all the time."""
        self.cool_down()
        self.objectives = [f"    objectives: {{ rto: {seconds}s, extra-backups-percent: 100 }}"]
        self._configure(self.sockets, self.root)
        self.service = self._started_service()

    def discard(self, target: str) -> None:
        """Removes an instant copy without waiting for its filling. It stays if that has ended already."""
        discard = self._shell("--config", self.configuration, "filling", "--discard", target, "--yes")
        command(["sh", "-c", f"{discard} || [ ! -L {shlex.quote(target)}/base ]"], env=self.environment, cwd=self.home)

    def jobs_done(self) -> int:
        """The service has no schedule, so each job is an extra backup."""
        with open(self.log, encoding="utf-8") as file:
            return sum("TM-SCH-009" in line for line in file)

    def backups(self) -> list[Backup]:
        said = self._run(["--config", self.configuration, "info", "--json"])
        listed = json.loads(next(line for line in said.splitlines() if line.startswith("{")))["systems"][0]["backups"]
        return [
            Backup(one["label"], lsn(one["start"]), lsn(one["stop"]), one["kind"] == "extra", _seconds(one), one["storedBytes"])
            for one in listed if one["state"] == "complete"]


def _seconds(backup: dict[str, Any]) -> float:
    """A label begins with the time of the backup's start."""
    begun = datetime.datetime.fromisoformat(backup["label"].partition("-")[0])
    return (datetime.datetime.fromisoformat(backup["finished"]) - begun).total_seconds()
