"""Both tools as they run beside pg_tde with encrypted WAL, a key server and a bucket."""

import json
import os
import shlex
import signal
from typing import Any

from .keyserver import KeyServer
from .measure import RunFailed, descendants
from .server import USER
from .tools import PgBackRestBucket, TidemarkBucket

CHANGES = "TIDEMARK_BACKUP__CHANGES"
RETENTION_DAYS = 14


class TidemarkOnStack(TidemarkBucket):
    """It has the keys and the retention rule that `setup` writes. The first archive_command starts a daemon, which is stopped before each step but the backups."""

    def __init__(self, keys: KeyServer, *others: Any) -> None:
        super().__init__(*others)
        self.keys = keys
        self.report = os.path.join(self.home, "backup.json")
        self.environment.pop("TIDEMARK_DAEMON__START", None)
        self.environment["TIDEMARK_KEYS__MEMORY"] = self.home

    def _place(self) -> list[str]:
        trust = [f'      trust: "{self.keys.certificates.authority}"'] if self.relay and self.relay.endpoint.startswith("https") else []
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

    def __init__(self, keys: KeyServer, *others: Any) -> None:
        super().__init__(keys, *others)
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
    """It archives through Percona's wrappers. They hand over one segment at a time, so its asynchronous archive-push cannot be used."""

    def __init__(self, keys: KeyServer, binaries: str, *others: Any) -> None:
        super().__init__(*others)
        self.keys = keys
        self.binaries = binaries

    def _place(self) -> dict[str, str]:
        place: dict[str, str] = super()._place()
        place |= {"expire-auto": "y", "repo1-retention-full-type": "time", "repo1-retention-full": str(RETENTION_DAYS)}
        if self.relay and self.relay.endpoint.startswith("https"):
            place["repo1-storage-ca-file"] = self.keys.certificates.authority
        return place

    def archive_command(self) -> str:
        wrapper = shlex.quote(os.path.join(self.binaries, "pg_tde_archive_decrypt"))
        return f'exec {wrapper} "${{1##*/}}" "$1" {shlex.quote(self._of_stanza("archive-push") + " %p")}'

    def restore_command(self) -> str:
        wrapper = shlex.quote(os.path.join(self.binaries, "pg_tde_restore_encrypt"))
        return f'{wrapper} %f %p "{self._of_stanza("archive-get")} %%f %%p"'

    def restore(self, target: str) -> str:
        restore: str = self._of_stanza(f"--pg1-path={target}", f"--recovery-option=restore_command={self.restore_command()}", "restore")
        return restore

    def facts_of_incremental(self) -> dict[str, float]:
        return {}

    def cool_down(self) -> None:
        """Nothing stays between its commands."""

    def close(self) -> None:
        """Nothing stays between its commands."""
