"""The scenarios: how a run is prepared, its commands, and how its result is checked. Only the commands are measured."""

import filecmp
import os
import shutil
import time

from harness.measure import MemoryWatch, RunFailed, run
from harness.figures import alternated
from harness.server import Server, command

RANGES = 20  # in each table, so that every file of a database of 10 GB has some


def change_rows(server: Server, share: int, in_ranges: bool) -> None:
    """Changes one row in `share`, and other rows at each call."""
    part = server.sql("SELECT nextval('later')")
    for table, key, column in (("pgbench_accounts", "aid", "abalance"), ("reading", "id", "device")):
        rows = f"(SELECT max({key}) FROM {table})"
        change = f"UPDATE {table} SET {column} = {column} + 1 WHERE "
        if not in_ranges:
            server.sql(change + f"{key} % {share} = {part} % {share}")
            continue
        length = int(server.sql(f"SELECT {rows}")) // (RANGES * share)
        firsts = [(one * share + int(part) % share) * length for one in range(RANGES)]
        server.sql(change + " OR ".join(f"{key} BETWEEN {first} AND {first + length - 1}" for first in firsts))


def remove(file):
    if os.path.exists(file):
        os.unlink(file)


class Scenario:
    """A scenario with some participants. Subclasses define what a run is. A failed run ends the benchmark."""

    name = ""
    unit = ("ms", 1000)
    served = False
    as_server = False

    def __init__(self, inputs, participants):
        self.inputs = inputs
        self.participants = participants

    def start(self):
        """Called before the first run."""

    def before(self, tool, number):
        """Called before each run. `number` counts the runs of a participant."""

    def commands(self, tool, number):
        raise NotImplementedError

    def check(self, tool, number):
        """Called after each run. Raises RunFailed if the result is wrong."""

    def end(self):
        """Called after the last run, even if runs have failed."""

    def directory(self):
        return self.inputs.skeleton

    def measure(self, rounds, warm_up, memory, results, limit):
        """Does all runs in their order. `limit` is a time limit in seconds for each run."""
        counts = {tool.name: 0 for tool in self.participants}
        try:
            self.start()
            for tool in self.participants:
                tool.start_service()
            for kind, number, tool in alternated(self.participants, warm_up, rounds, memory):
                index = counts[tool.name]
                counts[tool.name] += 1
                results.add(self._one(kind, number, tool, index, limit))
        finally:
            for tool in self.participants:
                tool.stop_service()
            self.end()

    def _one(self, kind, number, tool, index, limit):
        self.before(tool, index)
        os.sync()
        server_before = self.inputs.server.cpu() if self.served else 0
        if tool.relay:
            tool.relay.take_most_busy()
        watch = MemoryWatch() if kind == "memory" else None
        commands = self.commands(tool, index)
        at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        service_before = tool.service_cpu()
        taken = run(commands, self.directory(), tool.environment, tool.log, limit, watch, self.as_server)
        service_cpu = tool.service_cpu() - service_before
        if watch:
            watch.stop()
        line = {"scenario": self.name, "participant": tool.name, "kind": kind, "round": number, "at": at}
        line.update(wall=self.measured(taken), settled=taken.settled, cpu=taken.cpu + service_cpu, user=taken.user, system=taken.system, written=taken.written)
        line.update(largest=max(taken.largest, tool.service_memory()), codes=sorted(set(taken.codes)), commands=len(commands), load=os.getloadavg()[0])
        if len(commands) > 1:
            line["walls"] = [round(wall, 4) for wall in taken.walls]
        if self.served:
            line["server_cpu"] = self.inputs.server.cpu() - server_before
        if watch:
            line.update(memory_sum=watch.sum, memory_largest=watch.largest)
        if tool.relay and tool.relay.rate:
            line["connections"] = tool.relay.take_most_busy()
        self.check(tool, index)
        line.update(self.extra(tool))
        print(f"bench: {self.name} {kind} {number + 1} {tool.name}: wall {taken.wall:.3f} s, CPU {taken.cpu + service_cpu:.3f} s", flush=True)
        return line

    def measured(self, taken):
        """Returns the time to report."""
        return taken.wall

    def extra(self, tool):
        """Returns more values for the run's result line."""
        return {}


class ArchivePush(Scenario):
    """Archives one segment, including the start of the program. Each round uses another segment, which is the same for all participants."""

    name = "archive-push"

    def start(self):
        for tool in self.participants:
            tool.prepare(None)
        self.before_stored = {}

    def _segment(self, number):
        segments = self.inputs.segments()
        if number >= len(segments):
            raise RunFailed(f"{len(segments)} segments are too few for so many rounds: give --segments")
        return segments[number]

    def before(self, tool, number):
        self.before_stored[tool.name] = tool.stored()

    def commands(self, tool, number):
        return [tool.push(self._segment(number))]

    def extra(self, tool):
        return {"stored": tool.stored() - self.before_stored[tool.name]}


class ArchivePushMany(Scenario):
    """Archives many segments one after the other, as PostgreSQL's archiver does, each time into an empty repository."""

    unit = ("s", 1)
    as_server = True

    def __init__(self, inputs, participants, count):
        super().__init__(inputs, participants)
        self.name = f"archive-push-{count}"
        self.count = count

    def start(self):
        for tool in self.participants:
            tool.prepare(None)

    def before(self, tool, number):
        tool.reset()
        self.inputs.offer(self._segments())

    def commands(self, tool, number):
        return [tool.push(segment) for segment in self._segments()]

    def end(self):
        self.inputs.offer([])
        remove(os.path.join(self.inputs.skeleton, "postmaster.pid"))

    def _segments(self):
        segments = self.inputs.segments()[: self.count]
        if len(segments) < self.count:
            raise RunFailed(f"{len(segments)} segments are too few: give --segments")
        return segments

    def extra(self, tool):
        return {"stored": tool.stored()}


class ArchivePushAcknowledged(ArchivePushMany):
    """Measures an archive_command whose segment has already been stored ahead, and for comparison a shell that does nothing."""

    CALLS = 20
    unit = ("ms a call", 1000 / CALLS)

    def __init__(self, inputs, participants):
        super().__init__(inputs, participants, self.CALLS + 1)
        self.name = "archive-push-acknowledged"

    def commands(self, tool, number):
        """The first command, which starts the work ahead, is not measured, nor is the time until that work is done."""
        first = tool.push(self._segments()[0])
        wait = "while [ $(find {} -type f | grep -c '[0-9A-F]\\{{24\\}}') -lt {} ]; do sleep 0.1; done"
        return [first + " && " + wait.format(tool.repository, self.count if tool.works_ahead else 0)] + super().commands(tool, number)[1:]

    def measured(self, taken):
        return sum(taken.walls[1:])


class ArchivePushTogether(ArchivePushMany):
    """Archives many segments with several archive_commands at the same time, which hides the delay of a store. PostgreSQL's archiver runs
    only one, but a script that catches up can run more."""

    AT_ONCE = 8

    def __init__(self, inputs, participants, count):
        super().__init__(inputs, participants, count)
        self.name = f"archive-push-{count}-together"

    def commands(self, tool, number):
        return [tool.push_all(self._segments(), self.AT_ONCE)]


class ArchiveGet(Scenario):
    """Fetches one segment, including the start of the program, and compares it with the archived one."""

    name = "archive-get"

    def __init__(self, inputs, participants, runs):
        super().__init__(inputs, participants)
        self.runs = runs
        self.place = os.path.join(inputs.skeleton, "pg_wal", "RECOVERYXLOG")

    def start(self):
        for tool in self.participants:
            tool.prepare(None)
            tool.start_service()  # started already now, only to have the segments sooner
            self.inputs.offer(self.inputs.segments()[: self.runs])
            for segment in self.inputs.segments()[: self.runs]:
                command(["sh", "-c", tool.push(segment)], env=tool.environment, cwd=self.inputs.skeleton)
            tool.stop_service()
        self.inputs.offer([])

    def before(self, tool, number):
        if os.path.exists(self.place):
            os.unlink(self.place)

    def commands(self, tool, number):
        return [tool.get(self.inputs.segments()[number], "pg_wal/RECOVERYXLOG")]

    def check(self, tool, number):
        pushed = os.path.join(self.inputs.wal, self.inputs.segments()[number])
        if not filecmp.cmp(pushed, self.place, shallow=False):
            raise RunFailed(f"{tool.name} returned another {pushed}")
        os.unlink(self.place)

    def end(self):
        if os.path.exists(self.place):
            os.unlink(self.place)


class ArchiveGetMany(ArchiveGet):
    """Fetches many segments one after the other, as a recovery does, and compares the last one with the archived one."""

    unit = ("s", 1)
    as_server = True

    def __init__(self, inputs, participants, count):
        super().__init__(inputs, participants, count)
        self.name = f"archive-get-{count}"

    def before(self, tool, number):
        super().before(tool, number)
        tool.forget()

    def commands(self, tool, number):
        return [tool.get(segment, "pg_wal/RECOVERYXLOG") for segment in self.inputs.segments()[: self.runs]]

    def check(self, tool, number):
        super().check(tool, self.runs - 1)

    def end(self):
        super().end()
        remove(os.path.join(self.inputs.skeleton, "postmaster.pid"))


class Backup(Scenario):
    """Takes a full backup of a running but idle server into an empty repository. The time includes waiting for the backup's own WAL."""

    name = "backup"
    unit = ("s", 1)
    served = True

    def start(self):
        self.inputs.server.start()
        for tool in self.participants:
            tool.prepare(self.inputs.server.sockets)

    def take_all(self) -> None:
        """Gives each participant a full backup of the started server. From then on all of them archive the same WAL: a daemon that
        archives ahead would otherwise store a segment after one that only another participant has got."""
        self.inputs.server.archive_with("exit 0")
        for tool in self.participants:
            tool.reset()
        self.inputs.server.archive_with(" && ".join(f"({tool.archive_command()})" for tool in self.participants))
        for tool in self.participants:
            command(["sh", "-c", tool.backup()], env=tool.environment, cwd=self.inputs.directory)

    def before(self, tool, number):
        server = self.inputs.server
        server.archive_with("exit 0")
        tool.reset()
        server.sql("CHECKPOINT")
        server.archive_with(tool.archive_command())

    def commands(self, tool, number):
        return [tool.backup()]

    def directory(self):
        return self.inputs.directory

    def extra(self, tool):
        return {"stored": tool.stored()}

    def end(self):
        try:
            self.inputs.server.archive_with("exit 0")
        finally:
            self.inputs.server.stop()


class BackupIncremental(Backup):
    """Takes a backup after some rows have changed, based on the participant's last backup. The first one of each participant is a full
    backup and is not counted."""

    def __init__(self, inputs, participants, name):
        super().__init__(inputs, participants)
        self.name = name
        self.stored_before = 0

    def start(self):
        super().start()
        for tool in self.participants:
            super().before(tool, 0)
            command(["sh", "-c", tool.backup()], env=tool.environment, cwd=self.inputs.directory)

    def before(self, tool, number):
        """Changes one row in a hundred between two backups of a participant. The changes are made in several parts, one before each
        participant's run."""
        server = self.inputs.server
        server.archive_with("exit 0")
        change_rows(server, 100 * len(self.participants), in_ranges=self.name.endswith("range"))
        server.sql("CHECKPOINT")
        server.archive_with(tool.archive_command())
        self.stored_before = tool.stored()

    def commands(self, tool, number):
        return [tool.backup_again()]

    def extra(self, tool):
        return {"stored": tool.stored() - self.stored_before}


class BackupStopped(Scenario):
    """Takes a full backup of a stopped server's directory into an empty repository."""

    name = "backup-stopped"
    unit = ("s", 1)

    def start(self):
        for tool in self.participants:
            tool.prepare(None)

    def before(self, tool, number):
        tool.reset()

    def commands(self, tool, number):
        return [tool.backup()]

    def directory(self):
        return self.inputs.directory

    def extra(self, tool):
        return {"stored": tool.stored()}


class Restore(Scenario):
    """Restores a full backup into an empty directory. A server is started on the last restore of each participant, and must answer."""

    ROWS = "SELECT (SELECT count(*) FROM pgbench_accounts), (SELECT count(*) FROM reading)"
    name = "restore"
    unit = ("s", 1)

    def __init__(self, inputs, participants, runs):
        super().__init__(inputs, participants)
        self.target = os.path.join(inputs.directory, "restored")
        self.runs = runs

    def start(self):
        backup = Backup(self.inputs, self.participants)
        try:
            backup.start()
            self.rows = self._rows()
            backup.take_all()
            self.inputs.server.archived()
        finally:
            backup.end()

    def before(self, tool, number):
        shutil.rmtree(self.target, ignore_errors=True)
        os.mkdir(self.target, 0o700)

    def commands(self, tool, number):
        return [tool.restore(self.target)]

    def directory(self):
        return self.inputs.directory

    def check(self, tool, number):
        if number < self.runs - 1:
            return
        server = self.inputs.server
        with open(os.path.join(self.target, "postgresql.auto.conf"), "a", encoding="utf-8") as file:
            file.write("archive_mode = off\n")
        server.start(self.target)
        try:
            self._wait_until_up()
            if self._rows() != self.rows:
                raise RunFailed(f"{tool.name} restored {self._rows()} rows, not {self.rows}")
        finally:
            server.stop(self.target)

    def _rows(self):
        return self.inputs.server.sql(self.ROWS)

    def _wait_until_up(self):
        for _ in range(600):
            if self.inputs.server.sql("SELECT pg_is_in_recovery()") == "f":
                return
            time.sleep(0.1)
        raise RunFailed("the restored server is still in recovery after a minute")

    def end(self):
        shutil.rmtree(self.target, ignore_errors=True)
