"""What is measured: Tidemark, and pgBackRest beside it. Each with a repository and a configuration of its own."""

from __future__ import annotations

import base64
import os
import re
import shlex
import shutil
import subprocess
import time

from harness.bucket import ACCESS, SECRET, Relay
from harness.measure import descendants, tree_cpu
from harness.server import PORT, USER, command


class Tool:
    """One participant. `home` holds its configuration, keys, repository and log; `data` is the cluster's data directory."""

    # The level of Zstandard, Tidemark's backup.format, and whether pg_tde encrypts the tables. The benchmark sets them once, for all
    # participants.
    level = 1
    backup_format = 2
    encrypted = False

    def __init__(self, name, home, program, data, environment):
        self.name = name
        self.home = home
        self.program = program
        self.data = data
        self.repository = os.path.join(home, "repository")
        self.pristine = os.path.join(home, "pristine")
        self.log = os.path.join(home, "log")
        self.environment = dict(environment, HOME=home)

    def prepare(self, sockets):
        """An empty repository, of which reset() makes copies."""
        for directory in (self.home, self.repository):  # a bucket is a directory of the gateway
            shutil.rmtree(directory, ignore_errors=True)
            os.makedirs(directory, 0o700)
        self._configure(sockets)
        self._make_repository()
        shutil.copytree(self.repository, self.pristine, symlinks=True)

    def reset(self):
        """As after prepare(): nothing is stored."""
        shutil.rmtree(self.repository)
        shutil.copytree(self.pristine, self.repository, symlinks=True)

    def stored(self):
        return sum(
            os.path.getsize(os.path.join(directory, file))
            for directory, _, files in os.walk(self.repository)
            for file in files
            if not os.path.islink(os.path.join(directory, file))
        )

    works_ahead = False
    relay: Relay | None = None

    def start_service(self):
        """Starts what stays beside the commands, if anything does."""

    def stop_service(self):
        """Ends it."""

    def service_cpu(self):
        """What it has taken so far, in seconds."""
        return 0

    def service_memory(self):
        """The most that it has taken so far, in bytes."""
        return 0

    def archive_command(self) -> str:
        """Returns the command that archives the file `$1`."""
        raise NotImplementedError

    def backup(self) -> str:
        """Returns the command that takes a full backup."""
        raise NotImplementedError

    def restore(self, target: str) -> str:
        """Returns the command that restores the latest backup into a directory."""
        raise NotImplementedError

    def verify(self) -> str:
        """Returns the command that reads the whole repository back."""
        raise NotImplementedError

    def forget(self):
        """What was fetched ahead for the last run is of no use to the next one."""

    def _run(self, words):
        return command([self.program, *words], env=self.environment, cwd=self.home)

    def _shell(self, *words):
        return " ".join(shlex.quote(word) for word in (self.program, *words))


class Tidemark(Tool):
    """With its defaults, but for the level, the format that `setup` chooses, and a checkpoint as fast as pgBackRest's."""

    def __init__(self, name, home, program, data, environment):
        super().__init__(name, home, program, data, environment)
        self.configuration = os.path.join(home, "tidemark.yaml")

    def _configure(self, sockets, root=None):
        with open(os.open(os.path.join(self.home, "box.key"), os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
            file.write(bytes(range(32)))
        lines = ["cluster:", "  bench:", f'    data-directory: "{self.data}"']
        lines += [f'    root: "{root}"'] if root else []
        lines += [f'    connection: "host={sockets} port={PORT} user={USER} dbname=postgres"'] if sockets else []
        lines += [*self._rules(), "repository:", *self._place()]
        lines += ["keys:", f'  memory: "{self.home}"', *self._keys()]
        lines += [f"compression: {{ level: {self.level} }}", "backup:", "  checkpoint: fast"]
        lines += [f"  format: {self.backup_format}"] if self.backup_format > 1 else []  # older builds do not know the setting
        with open(self.configuration, "w", encoding="utf-8") as file:
            file.write("\n".join(lines) + "\n")
        self.sockets, self.root = sockets, root

    def _place(self):
        return [f'  local: {{ directory: "{self.repository}" }}']

    def _rules(self) -> list[str]:
        return []

    def _keys(self) -> list[str]:
        return ["  provider:", f'    box: {{ file: "{self.home}/box.key" }}', "  recipients:", "    - { provider: box }"]

    def _init_options(self) -> list[str]:
        return ["--without-recovery-key"]

    def _make_repository(self):
        said = self._run(["--config", self.configuration, "init", *self._init_options()])
        root = re.search(r"\broot: ([0-9a-f]{32})\b", said)
        if not root:
            raise SystemExit(f"bench: tidemark init printed no root: line, but\n{said}")
        self._configure(self.sockets, root.group(1))

    def _started_service(self) -> subprocess.Popen[bytes]:
        service = subprocess.Popen(
            [self.program, "--config", self.configuration, "--set", "daemon.metrics=off", "daemon"],
            env=self.environment,
            cwd=self.home,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=open(self.log, "ab"),
        )
        deadline = time.monotonic() + 60
        while not os.path.exists(os.path.join(self.home, "daemon.socket")):
            if time.monotonic() > deadline or service.poll() is not None:
                raise SystemExit(f"bench: the daemon does not start: see {self.log}")
            time.sleep(0.05)
        return service

    def push(self, segment):
        return self._shell("--config", self.configuration, "archive-push", f"pg_wal/{segment}")

    def push_all(self, segments, at_once):
        """Returns a command that archives all segments, with one archive_command for each and some of them at the same time."""
        push = self._shell("--config", self.configuration, "archive-push")
        return f"printf '%s\\n' {' '.join(segments)} | xargs -P {at_once} -I SEGMENT {push} pg_wal/SEGMENT"

    def archive_command(self):
        """As PostgreSQL's own user runs it: the first call leaves a daemon behind, for whose socket a user without a home needs to be told a place."""
        return f'exec env TIDEMARK_KEYS__MEMORY={self.home} {self._shell("--config", self.configuration, "archive-push")} "$1"'

    def get(self, segment, destination):
        return self._shell("--config", self.configuration, "archive-get", segment, destination)

    def backup(self):
        return self._shell("--config", self.configuration, "backup")

    def backup_again(self):
        return self.backup()

    def restore(self, target):
        return self._shell("--config", self.configuration, "restore", "--to", target)

    def verify(self) -> str:
        return self._shell("--config", self.configuration, "verify")

    def find(self, table: str) -> str:
        return self._shell("--config", self.configuration, "wal", "find", "--table", table)


class TidemarkDaemon(Tidemark):
    """With a process that stays, started before the first run; its processor time counts."""

    works_ahead = True

    def __init__(self, name, home, program, data, environment):
        # where client and daemon meet; each run is another server's, of which the daemon knows nothing yet
        super().__init__(name, home, program, data, dict(environment, TIDEMARK_KEYS__MEMORY=home))
        self.service = None

    def start_service(self):
        self.service = self._started_service()

    def stop_service(self):
        if self.service:
            self.service.terminate()
            self.service.wait(60)

    def service_cpu(self):
        return tree_cpu(self.service.pid)

    def service_memory(self):
        largest = 0
        for pid in [self.service.pid] + descendants(self.service.pid):
            with open(f"/proc/{pid}/status", encoding="utf-8") as file:
                largest = max([largest] + [int(line.split()[1]) * 1024 for line in file if line.startswith("VmHWM:")])
        return largest


class TidemarkBucket(Tidemark):
    """With its repository in a bucket, which answers `delay` seconds later than it could, and gives a connection `rate` bytes a second."""

    def __init__(self, name, home, program, data, environment, gateway, delay, rate=None):
        super().__init__(name, home, program, data, environment)
        self.bucket = "bench-" + re.sub("[^a-z0-9]+", "-", name.lower())
        self.repository = os.path.join(gateway.data, self.bucket)
        self.relay = gateway.relay(delay, rate)

    def _place(self):
        for name, text in (("id", ACCESS), ("secret", SECRET)):
            with open(os.open(os.path.join(self.home, name), os.O_WRONLY | os.O_CREAT, 0o600), "w", encoding="utf-8") as file:
                file.write(text)
        return [
            "  local:",
            "    s3:",
            f"      bucket: {self.bucket}",
            "      region: us-east-1",
            f'      endpoint: "{self.relay.endpoint}"',
            f'      access-key: "file:{self.home}/id"',
            f'      secret-key: "file:{self.home}/secret"',
        ]


class Nothing(Tool):
    """A shell that does nothing: what PostgreSQL pays for any command."""

    def _configure(self, sockets):
        pass

    def _make_repository(self):
        pass

    def push(self, segment):
        return "true"


class TidemarkStopped(Tidemark):
    """Backs up the data directory of a stopped server."""

    def backup(self):
        return self._shell("--config", self.configuration, "backup", "--from-directory", self.data)


class PgBackRest(Tool):
    """Zstandard at the same level as Tidemark, aes-256-cbc, process-max as given; everything else as it comes, durability included."""

    def __init__(self, name, home, program, data, environment, processes, asynchronous="n"):
        super().__init__(name, home, program, data, environment)
        self.processes = processes
        self.asynchronous = asynchronous
        self.configuration = os.path.join(home, "pgbackrest.conf")

    def _configure(self, sockets):
        options = {
            "repo1-path": self.repository,
            "repo1-cipher-type": "aes-256-cbc",
            "repo1-cipher-pass": base64.b64encode(bytes(range(48))).decode(),
            "repo1-retention-full": "100",
            "compress-type": "zst",
            "compress-level": str(self.level),
            "process-max": str(self.processes),
            "archive-async": self.asynchronous,
            "start-fast": "y",
            "delta": "n",
            "expire-auto": "n",
            "lock-path": self.home + "/lock",
            "log-path": self.home + "/log-files",
            "spool-path": self.home + "/spool",
        }
        options |= self._place()
        if self.encrypted:
            options["checksum-page"] = "n"  # it cannot decrypt the pages, so all their checksums would seem wrong
        version = [int(part) for part in re.findall("[0-9]+", command([self.program, "version"], env=self.environment))[:2]]
        if version >= [2, 46]:
            options |= {"repo1-bundle": "y", "repo1-block": "y"}
        server = {"pg1-path": self.data, "pg1-port": str(PORT), "pg1-user": USER, "pg1-database": "postgres"}
        if sockets:
            server["pg1-socket-path"] = sockets
        with open(self.configuration, "w", encoding="utf-8") as file:
            file.write("[global]\n" + "".join(f"{key}={value}\n" for key, value in options.items()))
            file.write("\n[bench]\n" + "".join(f"{key}={value}\n" for key, value in server.items()))
        os.chmod(self.configuration, 0o600)
        for name in ("lock", "log-files", "spool"):
            os.makedirs(os.path.join(self.home, name), 0o700)

    def _place(self):
        return {}

    def _make_repository(self):
        self._run(["--config", self.configuration, "--stanza=bench", "--no-online", "stanza-create"])

    def reset(self):
        super().reset()
        shutil.rmtree(os.path.join(self.home, "spool"))  # where the asynchronous one notes what is done
        os.mkdir(os.path.join(self.home, "spool"), 0o700)

    def forget(self):
        shutil.rmtree(os.path.join(self.home, "spool"))
        os.mkdir(os.path.join(self.home, "spool"), 0o700)

    def _of_stanza(self, *words):
        return self._shell("--config", self.configuration, "--stanza=bench", *words)

    def push(self, segment):
        return self._of_stanza("archive-push", f"pg_wal/{segment}")

    def archive_command(self):
        return f'exec {self._of_stanza("archive-push")} "$1"'

    def get(self, segment, destination):
        return self._of_stanza("archive-get", segment, destination)

    def backup(self):
        return self._of_stanza("--type=full", "backup")

    def backup_again(self):
        return self._of_stanza("--type=incr", "backup")

    def restore(self, target):
        return self._of_stanza(f"--pg1-path={target}", "restore")

    def verify(self) -> str:
        return self._of_stanza("verify")


class PgBackRestBucket(PgBackRest):
    """With its repository in a bucket, as TidemarkBucket. Needs a pgBackRest that speaks plain HTTP."""

    def __init__(self, name, home, program, data, environment, processes, gateway, delay, rate=None):
        super().__init__(name, home, program, data, environment, processes)
        self.bucket = "bench-" + re.sub("[^a-z0-9]+", "-", name.lower())
        self.repository = os.path.join(gateway.data, self.bucket)
        self.relay = gateway.relay(delay, rate)

    def _place(self):
        return {
            "repo1-type": "s3",
            "repo1-path": "/bench",
            "repo1-s3-bucket": self.bucket,
            "repo1-s3-endpoint": self.relay.endpoint,
            "repo1-s3-region": "us-east-1",
            "repo1-s3-uri-style": "path",
            "repo1-s3-key": ACCESS,
            "repo1-s3-key-secret": SECRET,
        }
