"""`bench day`: a day of work beside the service with an RTO, and recoveries to moments of that day.

All tools archive the same WAL of one server. pgBackRest takes an incremental backup whenever Tidemark has taken an extra one. The recoveries
run after the day, when the server and the service have stopped.
"""

import dataclasses
import itertools
import os
import random
import statistics
import time

from .chart import FULL, INCREMENTAL
from .day_tools import Backup, ObjectiveTidemark, backups_of_pgbackrest, lsn
from .figures import paired_ratio
from .measure import RunFailed
from .opening import FIRST_WRITE, INSTANT, Opening
from .server import PORT, command
from .stack import ROWS, Participant
from .stack_tools import PgBackRestOnStack

RANDOM_MOMENTS = 5
# With less WAL, the estimate does not trust the speed of a rehearsal's replay.
REHEARSED_BYTES = 300 << 20
NIGHT, OFTEN = ", from the night's backup", ", with as many backups"
OURS, OURS_INSTANT = "Tidemark", "Tidemark" + INSTANT
AT_RANDOM, EXTRAS = "first committed write at a random moment", "extra backups"


@dataclasses.dataclass(frozen=True)
class Moment:
    """A restore point, its position in the WAL, and the rows that a recovery to it must find."""

    name: str
    position: int
    rows: str


def backup_for(moment: Moment, backups: list[Backup]) -> Backup:
    return max((one for one in backups if one.stop <= moment.position), key=lambda one: one.stop)


def wal_to_replay(moment: Moment, backups: list[Backup]) -> int:
    return moment.position - backup_for(moment, backups).start


def worst(moments: list[Moment], backups: list[Backup]) -> Moment:
    return max(moments, key=lambda moment: wal_to_replay(moment, backups))


class Day(Opening):
    """The first participant is Tidemark."""

    steps = (FIRST_WRITE,)

    def _rounds(self, participants: list[Participant], rounds: int) -> None:
        ours = participants[0]
        if not isinstance(ours, ObjectiveTidemark):
            raise RunFailed("Tidemark must take part in a day")
        peers = [one for one in participants if isinstance(one, PgBackRestOnStack)]
        self.turn = {"kind": "day", "round": 0}
        self._night(ours, peers)
        moments = self._work(ours, peers)
        ours.close()
        self.server.stop()
        backups = ours.backups()
        for kind, number in [*(("warm-up", one) for one in range(self.given.warm_up)), *(("timed", one) for one in range(rounds))]:
            self.turn = {"kind": kind, "round": number}
            self._worst_moments(ours, backups, peers, moments)
        for number, moment in enumerate(random.Random(self.given.seed).sample(moments, min(RANDOM_MOMENTS, len(moments)))):
            self.turn = {"kind": "timed", "round": number}
            self._open_ours(AT_RANDOM, ours, OURS_INSTANT, moment, backup_for(moment, backups))
        self._report([peer.name for peer in peers])

    def _night(self, ours: ObjectiveTidemark, peers: list[PgBackRestOnStack]) -> None:
        """The estimate needs a rehearsal, so this begins with the day before."""
        tools: list[ObjectiveTidemark | PgBackRestOnStack] = [ours, *peers]
        for tool in tools:
            tool.prepare(self.server.sockets)
        self.server.sql("CHECKPOINT")
        self.server.archive_with(" && ".join(f"({tool.archive_command()})" for tool in tools))
        for tool in tools:
            self._step(FULL, tool, tool.backup())
        position = self._wal_bytes()
        while self._wal_bytes() - position < REHEARSED_BYTES:
            self._transactions()
        self.server.archived()
        ours.rehearse(self.given.postgres)
        for tool in tools:
            self._step(INCREMENTAL, tool, tool.backup_again())

    def _work(self, ours: ObjectiveTidemark, peers: list[PgBackRestOnStack]) -> list[Moment]:
        """Writes the day's WAL at an even rate. The work waits for pgBackRest's backups, but not for the service's."""
        rto = ours.shortest_seconds() + self.given.margin
        print(f"bench: the day begins, with an RTO of {rto} s", flush=True)
        ours.keep(rto)
        first, begun, followed = self._wal_bytes(), time.monotonic(), 0
        moments: list[Moment] = []
        for number in itertools.count():
            written = self._wal_bytes() - first
            if written >= self.given.segments * self.given.segment_size << 20:
                break
            time.sleep(max(0.0, begun + written / (self.given.rate << 20) - time.monotonic()))
            self._transactions()
            name, rows = f"moment-{number}", self.server.sql(ROWS)
            moments.append(Moment(name, lsn(self.server.sql(f"SELECT pg_create_restore_point('{name}')")), rows))
            if (done := ours.jobs_done()) > followed:
                followed, paused = done, time.monotonic()
                for peer in peers:
                    command(["sh", "-c", peer.backup_again()], env=peer.environment)
                begun += time.monotonic() - paused
        self.server.archived()
        extras = [one for one in ours.backups() if one.is_extra]
        cost = {"count": len(extras), "seconds": sum(one.seconds for one in extras), "stored": sum(one.stored for one in extras)}
        self.results.add(dict(self.turn, scenario=EXTRAS, participant=OURS, rto=rto, wal=written, day=time.monotonic() - begun, **cost))
        return moments

    def _worst_moments(self, ours: ObjectiveTidemark, backups: list[Backup], peers: list[PgBackRestOnStack], moments: list[Moment]) -> None:
        moment = worst(moments, backups)
        self._open_ours(FIRST_WRITE, ours, OURS_INSTANT, moment, backup_for(moment, backups))
        if not self.given.only_instant:
            self._open_ours(FIRST_WRITE, ours, OURS, moment, backup_for(moment, backups))
            self._open_ours(FIRST_WRITE, ours, OURS + NIGHT, moments[-1], backup_for(moments[0], backups))
        for peer in peers:
            theirs = backups_of_pgbackrest(peer)
            moment = worst(moments, theirs)
            self._open_theirs(peer, peer.name + NIGHT, moments[-1], backup_for(moments[0], theirs))
            self._open_theirs(peer, peer.name + OFTEN, moment, backup_for(moment, theirs))

    def _open_ours(self, step: str, ours: ObjectiveTidemark, name: str, moment: Moment, backup: Backup) -> None:
        option = INSTANT if name == OURS_INSTANT else ""
        self._empty_copy()
        restore = f"{self._restore(ours, option)} --name {moment.name} --backup {backup.label}"
        self._first_write(step, ours, name, restore, wal=moment.position - backup.start)
        self._check(ours, moment.rows)
        if option:
            ours.discard(self.copy)
        if os.path.exists(self.copy):
            self._stop_copy()

    def _open_theirs(self, peer: PgBackRestOnStack, name: str, moment: Moment, backup: Backup) -> None:
        restore = f"{peer.restore(self.copy)} --type=name --target={moment.name} --target-action=promote --set={backup.label}"
        start = self._opening_command(["-k", self.server.sockets, "-p", str(PORT + 1)])
        self._empty_copy()
        self._step(FIRST_WRITE, peer, f"{restore} && {start} && {self._write()}", name, wal=moment.position - backup.start)
        self._check_and_stop(peer, moment.rows)

    def _report(self, peers: list[str]) -> None:
        def values(step: str, name: str, key: str = "wall") -> dict[int, float]:
            lines = self.results.lines
            return {one["round"]: one[key] for one in lines if (one["scenario"], one["participant"], one["kind"]) == (step, name, "timed")}

        rows = ["| | MiB of WAL | | MiB of WAL | ratio of time |", "|---|---|---|---|---|"]
        for peer in peers:
            ordinary = [] if self.given.only_instant else [(OURS, peer + OFTEN), (OURS + NIGHT, peer + NIGHT)]
            for pair in [(OURS_INSTANT, peer + NIGHT), (OURS_INSTANT, peer + OFTEN), *ordinary]:
                cells = (f"{name} | {statistics.median(values(FIRST_WRITE, name, 'wal').values()) / 2**20:.0f}" for name in pair)
                rows.append(f"| {' | '.join(cells)} | {paired_ratio(*(values(FIRST_WRITE, name) for name in pair)):.2f} |")
        if peers:
            self.results.show("\n**The worst moment of each**\n\n" + "\n".join(rows))
        times = values(AT_RANDOM, OURS_INSTANT).values()
        cost = next(line for line in self.results.lines if line["scenario"] == EXTRAS)
        self.results.show(f"\nThe objective was {cost['rto']} s. Random moments took " + ", ".join(f"{one:.1f} s" for one in times) + ".")
        self.results.show(f"The day had {cost['wal'] >> 20} MiB of WAL in {cost['day']:.0f} s. "
                          f"{cost['count']} extra backups took {cost['seconds']:.0f} s, and stored {cost['stored'] >> 20} MiB.")
