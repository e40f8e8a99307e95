"""Both tools as they run beside pg_tde with encrypted WAL, a key server and a bucket."""

import json
import os
import shlex
import signal
from typing import Any

from .keyserver import KeyServer
from .measure import descendants
from .server import USER
from .tools import PgBackRestBucket, TidemarkBucket


class TidemarkOnStack(TidemarkBucket):
    """Its own key is at the key server too. The first archive_command starts a daemon, which is stopped before each step but the backups."""

    def __init__(self, keys: KeyServer, *others: Any) -> None:
        super().__init__(*others)
        self.keys = keys
        self.environment.pop("TIDEMARK_DAEMON__START", None)
        self.environment["TIDEMARK_KEYS__MEMORY"] = self.home

    def _place(self) -> list[str]:
        trust = [f'      trust: "{self.keys.certificates.authority}"'] if self.relay and self.relay.endpoint.startswith("https") else []
        return [*super()._place(), *trust]

    def _keys(self) -> list[str]:
        files = self.keys.certificates
        return [
            "  provider:",
            "    kms:",
            "      kmip:",
            f'        hosts: [ "127.0.0.1:{self.keys.port}" ]',
            f'        certificate: "{files.certificate}"',
            f'        key: "{files.key}"',
            f'        trust: "{files.authority}"',
            "  recipients:",
            "    - { provider: kms, key: tidemark }",
        ]

    def _init_options(self) -> list[str]:
        return ["--create-keys"]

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

    def cool_down(self) -> None:
        """Nothing stays between its commands."""

    def close(self) -> None:
        """Nothing stays between its commands."""
