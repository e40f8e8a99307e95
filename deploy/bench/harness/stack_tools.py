"""The tools as they run in `bench stack`: with a bucket, and perhaps beside pg_tde with encrypted WAL."""

import json
import os
import shlex
import signal
from typing import Any

from .bucket import ACCESS, SECRET, Gateway
from .keyserver import Certificates
from .measure import RunFailed, descendants
from .server import PORT, USER
from .tools import PgBackRestBucket, TidemarkBucket, Tool

CHANGES = "TIDEMARK_BACKUP__CHANGES"
RETENTION_DAYS = 14


class TidemarkOnStack(TidemarkBucket):
    """It has the keys and the retention rule that `setup` writes. The first archive_command starts a daemon, which is stopped before each step but the backups."""

    def __init__(self, certificates: Certificates, *others: Any) -> None:
        super().__init__(*others)
        self.certificates = certificates
        self.report = os.path.join(self.home, "backup.json")
        self.environment.pop("TIDEMARK_DAEMON__START", None)
        self.environment["TIDEMARK_KEYS__MEMORY"] = self.home

    def _place(self) -> list[str]:
        trust = [f'      trust: "{self.certificates.authority}"'] if self.relay and self.relay.endpoint.startswith("https") else []
        return [*super()._place(), *trust]

    def _rules(self) -> list[str]:
        return [f"    retention: {{ window: {RETENTION_DAYS}d }}"]

    def _keys(self) -> list[str]:
        recovery = os.path.join(self.home, "recovery.key")
        if not os.path.exists(recovery):
            self._run(["keys", "recovery-key", "--out", recovery])
        return [*super()._keys(), f'    - {{ recovery: "{recovery}.pub" }}']

    def _init_options(self) -> list[str]:
        return []

    def backup_again(self) -> str:
        return f"{self.backup()} --json >{shlex.quote(self.report)}"

    def facts_of_incremental(self) -> dict[str, float]:
        """Returns the number of requests, and the time that the backup's own report names."""
        with open(self.report, encoding="utf-8") as file:
            report = json.load(file)
        if self.environment.get(CHANGES) == "summaries" and report["changes"] != "summaries":
            raise RunFailed(f"{self.name} has not used the summaries: {report['changesWhy']}")
        return {"requests": sum(one["requests"] for store in report["requests"].values() for one in store.values()), "took": report["seconds"]}

    def last_label(self) -> str:
        """Returns the label of the backup that `backup_again` has taken."""
        with open(self.report, encoding="utf-8") as file:
            return str(json.load(file)["backup"])

    def archive_command(self) -> str:
        """All participants share the server, so the daemon that it starts gets this participant's settings here."""
        own = [f"{name}={value}" for name, value in self.environment.items() if name.startswith("TIDEMARK_")]
        return f"export {shlex.join(own)}\n{super().archive_command()}"

    def rehearse(self, binaries: str) -> None:
        self._run(["--config", self.configuration, "rehearse", "--scratch", self.home, "--pg-bin", binaries, "--role", USER])

    def predicted_seconds(self, target: str) -> int | None:
        """Returns the time that the plan of a restore prints; None if it prints none."""
        said = self._run(["--config", self.configuration, "restore", "--to", target, "--dry-run", "--json"])
        estimate = json.loads(said[said.index('{"'):])["estimate"]
        return None if estimate["rough"] else int(estimate["seconds"])

    def cool_down(self) -> None:
        if os.path.exists(self.configuration):
            self._run(["--config", self.configuration, "daemon", "stop"])

    def close(self) -> None:
        TidemarkOnStack.cool_down(self)


class SummarizedTidemark(TidemarkOnStack):
    """It has `backup.changes: summaries`. That changes only its backups, so it takes part in nothing else."""

    def __init__(self, certificates: Certificates, *others: Any) -> None:
        super().__init__(certificates, *others)
        self.environment[CHANGES] = "summaries"


class WarmTidemark(TidemarkOnStack):
    """Its service stays from round to round, so its code is compiled after the round that does not count."""

    def warm_up(self) -> None:
        self.service = self._started_service()

    def send(self, number: signal.Signals) -> None:
        for pid in [self.service.pid, *descendants(self.service.pid)]:
            os.kill(pid, number)

    def move_to_empty_repository(self, sockets: str) -> None:
        """The service follows its configuration."""
        os.makedirs(self.repository)
        self._configure(sockets)
        self._make_repository()

    def cool_down(self) -> None:
        """The service stays."""

    def close(self) -> None:
        if hasattr(self, "service"):
            self.send(signal.SIGCONT)
        super().close()


class PgBackRestOnStack(PgBackRestBucket):
    """It archives and fetches asynchronously, which is its fastest way."""

    def __init__(self, certificates: Certificates, *others: Any) -> None:
        super().__init__(*others)
        self.certificates = certificates
        self.asynchronous = "y"

    def _place(self) -> dict[str, str]:
        place: dict[str, str] = super()._place()
        place |= {"expire-auto": "y", "repo1-retention-full-type": "time", "repo1-retention-full": str(RETENTION_DAYS)}
        if self.relay and self.relay.endpoint.startswith("https"):
            place["repo1-storage-ca-file"] = self.certificates.authority
        return place

    def restore_command(self, target: str) -> str:
        """Returns a command that fetches only the file that is asked for."""
        return f'{self._of_stanza(f"--pg1-path={target}", "--no-archive-async", "archive-get")} %f %p'

    def facts_of_incremental(self) -> dict[str, float]:
        return {}

    def cool_down(self) -> None:
        """Nothing stays between its commands."""

    def close(self) -> None:
        """Nothing stays between its commands."""


class WrappedPgBackRest(PgBackRestOnStack):
    """With pg_tde it runs through Percona's wrappers. They hand over one segment at a time, so its asynchronous mode cannot be used."""

    def __init__(self, certificates: Certificates, binaries: str, *others: Any) -> None:
        super().__init__(certificates, *others)
        self.binaries = binaries
        self.asynchronous = "n"

    def archive_command(self) -> str:
        wrapper = shlex.quote(os.path.join(self.binaries, "pg_tde_archive_decrypt"))
        return f'exec {wrapper} "${{1##*/}}" "$1" {shlex.quote(self._of_stanza("archive-push") + " %p")}'

    def restore_command(self, target: str) -> str:
        wrapper = shlex.quote(os.path.join(self.binaries, "pg_tde_restore_encrypt"))
        return f'{wrapper} %f %p "{self._of_stanza("archive-get")} %%f %%p"'

    def restore(self, target: str) -> str:
        restore: str = self._of_stanza(f"--pg1-path={target}", f"--recovery-option=restore_command={self.restore_command(target)}", "restore")
        return restore


class UnwrappedPgBackRest(PgBackRestOnStack):
    """It stores WAL as pg_tde has encrypted it, which it can neither check nor compress. So it can work asynchronously."""

    def _place(self) -> dict[str, str]:
        return super()._place() | {"archive-header-check": "n", "compress-type": "none"}


class BarmanCloud(Tool):
    """Its program is the directory with barman-cloud's commands. They encrypt nothing, and take no incremental backups.

    WAL is compressed with Zstandard, and backups with LZ4, because barman-cloud-backup has no Zstandard.
    """

    def __init__(self, certificates: Certificates, workers: int, gateway: Gateway, delay: float, *others: Any) -> None:
        super().__init__(*others)
        self.workers = workers
        self.endpoint = gateway.relay(delay).endpoint
        self.bucket = "bench-barman"
        self.repository = os.path.join(gateway.data, self.bucket)
        self.sockets = ""
        self.access = [
            f"AWS_ACCESS_KEY_ID={ACCESS}", f"AWS_SECRET_ACCESS_KEY={SECRET}", "AWS_DEFAULT_REGION=us-east-1",
            f"AWS_CA_BUNDLE={certificates.authority}", "AWS_EC2_METADATA_DISABLED=true"]

    def _configure(self, sockets: str) -> None:
        self.sockets = sockets

    def _make_repository(self) -> None:
        """An empty bucket is all that it needs."""

    def _command(self, name: str, *options: str) -> str:
        program = os.path.join(self.program, f"barman-cloud-{name}")
        return shlex.join(["env", *self.access, program, "--endpoint-url", self.endpoint, *options, f"s3://{self.bucket}/barman", "bench"])

    def archive_command(self) -> str:
        return f'exec {self._command("wal-archive", "--zstd", "--compression-level", str(self.level))} "$1"'

    def backup(self) -> str:
        server = ["-h", self.sockets, "-p", str(PORT), "-U", USER, "-d", "postgres"]
        return self._command("backup", "--lz4", "--immediate-checkpoint", "--jobs", str(self.workers), *server)

    def restore(self, target: str) -> str:
        """barman-cloud-restore leaves the settings for recovery to its caller."""
        fetch = self._command("wal-restore", "--parallel", str(self.workers), "--spool-dir", os.path.join(self.home, "spool"))
        setting = "restore_command = '" + fetch.replace("'", "''") + " %f %p'"
        return (f'{self._command("restore")} latest {shlex.quote(target)} && cd {shlex.quote(target)} && touch recovery.signal'
                f" && echo {shlex.quote(setting)} >>postgresql.auto.conf")

    def facts_of_incremental(self) -> dict[str, float]:
        return {}

    def cool_down(self) -> None:
        """Nothing stays between its commands."""

    def close(self) -> None:
        """Nothing stays between its commands."""
