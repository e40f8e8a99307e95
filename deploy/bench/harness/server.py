"""A PostgreSQL server for the benchmark, and the inputs that it makes: a database and real WAL segments."""

import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import time

from harness.measure import signals_held, tree_cpu

PROGRAMS = {"initdb": "postgresql-15", "pg_ctl": "postgresql-15", "pgbench": "postgresql-15", "psql": "postgresql-client-15"}
CLIENTS = ("pgbench", "psql")
USER = "bench"
PORT = 25432  # below the ports that the kernel gives to outgoing connections

SETTINGS = """
listen_addresses = ''
port = {port}
shared_buffers = 256MB
wal_level = replica
max_wal_senders = 5
max_wal_size = 1GB
checkpoint_timeout = 30s
autovacuum = off            # a worker that wakes up would be measured with whoever runs just then
archive_mode = on
archive_command = '/bin/sh "{command}" %p'
archive_timeout = 0
synchronous_commit = off    # the inputs come sooner; what is measured does not commit
"""

# About 150 bytes a row: growing numbers, a few distinct words, a measured value, and 16 hex digits that do not compress much.
BULK = """
CREATE TABLE reading (id bigint PRIMARY KEY, at timestamptz, device int, value double precision, state text, note text);
INSERT INTO reading
  SELECT i, timestamptz '2026-01-01' + i * interval '1.7 s', (random() * 5000)::int, random() * 1000,
         (ARRAY['running', 'idle', 'warning: temperature above limit', 'maintenance'])[1 + (i % 7) % 4],
         'sensor ' || (i % 997) || ' of line ' || (i % 13) || ', batch ' || left(md5(i::text), 16)
    FROM generate_series(1, {rows}) AS i;
CREATE SEQUENCE later START {rows} INCREMENT 1;
SELECT nextval('later');
"""

# Each table has an index, and a TOAST table with its index.
TABLES = """
DO $$ BEGIN
  FOR i IN 1..{tables} LOOP
    EXECUTE format('CREATE TABLE small%s (i int PRIMARY KEY, s text); INSERT INTO small%1$s VALUES (1, md5(%1$s::text))', i);
    IF i % 200 = 0 THEN COMMIT; END IF;
  END LOOP;
END $$
"""

# One half of the WAL is pgbench's own transaction, whose rows are mostly blanks; this is the other half.
READINGS = """
\\set id random(1, {rows})
\\set value random(1, 1000000)
BEGIN;
UPDATE reading SET value = :value, at = now(), note = 'sensor ' || :id || ', seen ' || left(md5(:value::text), 16) WHERE id = :id;
INSERT INTO reading SELECT nextval('later'), now(), :value % 5000, :value, 'running', 'batch ' || left(md5(:value::text), 16);
END;
"""


def command(words, **options):
    """Runs a program that has to succeed, and returns what it said."""
    with contextlib.ExitStack() as interrupted:
        with signals_held():
            done = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **options)
            interrupted.callback(_stop, done)
        said = done.communicate()[0]
        interrupted.pop_all()
    if done.returncode != 0:
        raise SystemExit(f"bench: {' '.join(map(str, words))} ended with {done.returncode}:\n{said[-3000:]}")
    return said


def _stop(process):
    with process:
        # `timeout` passes this signal on to the commands below it. It could not do that with SIGKILL.
        process.terminate()
    # Right after its start, `timeout` may end without passing the signal on. Its commands are in the process group that it has made.
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGTERM)


class Server:
    """A data directory and its server. The caller must stop the server."""

    def __init__(self, binaries, clients, data, archiver):
        self.binaries = binaries
        self.clients = clients
        self.data = data
        self.archiver = archiver
        self.sockets = tempfile.mkdtemp(prefix="tidemark-bench-", dir="/tmp")  # the path of a socket must be short

    def program(self, name):
        return os.path.join(self.clients if name in CLIENTS else self.binaries, name)

    def major(self):
        return int(re.search(r"\) ([0-9]+)", command([self.program("postgres"), "--version"])).group(1))

    def configure(self, line):
        with open(os.path.join(self.data, "postgresql.conf"), "a", encoding="utf-8") as file:
            file.write(line + "\n")

    def encrypt(self, add_provider: str) -> None:
        """Makes pg_tde encrypt the tables that are created from now on. The call of `add_provider` makes the key provider "keys"."""
        self.configure("shared_preload_libraries = 'pg_tde'")
        try:
            self.start()
        except SystemExit as failure:
            raise SystemExit(f"{failure}bench: {self.data}.log says why. --postgres must name a PostgreSQL that has pg_tde") from None
        try:
            self.sql("CREATE EXTENSION pg_tde")
            self.sql(f"SELECT {add_provider}")
            for action in ("create", "set_default", "set_server"):
                self.sql(f"SELECT pg_tde_{action}_key_using_global_key_provider('bench', 'keys')")
        finally:
            self.stop()
        self.configure("default_table_access_method = 'tde_heap'")

    def initialise(self, segment_mib):
        command([self.program("initdb"), "-D", self.data, "-U", USER, "--auth=trust", "--data-checksums", "--no-locale",
                 "--encoding=UTF8", f"--wal-segsize={segment_mib}"])
        with open(os.path.join(self.data, "postgresql.conf"), "a", encoding="utf-8") as file:
            file.write(SETTINGS.format(port=PORT, command=self.archiver))
        if self.major() >= 17:
            self.configure("summarize_wal = on")

    def start(self, data=None):
        data = data or self.data
        command([self.program("pg_ctl"), "start", "-w", "-t", "300", "-D", data, "-l", data + ".log",
                 "-o", f"-k {self.sockets}"])

    def stop(self, data=None):
        command([self.program("pg_ctl"), "stop", "-w", "-t", "300", "-D", data or self.data, "-m", "fast"])

    def close(self):
        shutil.rmtree(self.sockets, ignore_errors=True)

    def sql(self, text):
        return command([self.program("psql"), "-X", "-q", "-A", "-t", "-v", "ON_ERROR_STOP=1", "-h", self.sockets, "-p", str(PORT),
                        "-U", USER, "-d", "postgres", "-c", text]).strip()

    def pgbench(self, *words):
        return command([self.program("pgbench"), "-h", self.sockets, "-p", str(PORT), "-U", USER, *words, "postgres"])

    def archive_with(self, shell):
        """Sets what the server's archive_command runs from now on; `$1` is the file. Everything before is archived with the old one."""
        if os.path.exists(os.path.join(self.data, "postmaster.pid")):
            self.archived()
        with open(self.archiver + ".new", "w", encoding="utf-8") as file:
            file.write(shell + "\n")
        os.replace(self.archiver + ".new", self.archiver)

    def archived(self):
        """Switches to a new segment, and waits until all earlier WAL is archived."""
        name = self.sql("SELECT pg_walfile_name(pg_switch_wal())")
        deadline = time.monotonic() + 120
        status = os.path.join(self.data, "pg_wal/archive_status")
        while any(file.endswith(".ready") for file in os.listdir(status)):
            if time.monotonic() > deadline:
                raise SystemExit(f"bench: {name} is not archived after two minutes; see {self.data}.log")
            time.sleep(0.05)

    def cpu(self):
        """Returns the processor time of the server so far, with all processes that it has started, in seconds."""
        with open(os.path.join(self.data, "postmaster.pid"), encoding="utf-8") as file:
            return tree_cpu(int(file.readline()))


class Inputs:
    """The inputs, made once for each segment size and kept in the work directory: data (with a stopped server), segments, skeleton.

    The skeleton has the parts of a data directory that archive_command and restore_command need: pg_control, and all segments in pg_wal.
    """

    def __init__(self, work, binaries, clients, encrypted, segment_mib, count, scale, rows, tables=0):
        self.encrypted = encrypted
        self.directory = os.path.join(work, f"inputs-{segment_mib}" + ("-pg_tde" if encrypted else "") + (f"-{tables}" if tables else ""))
        self.tables = tables
        self.data = os.path.join(self.directory, "data")
        self.skeleton = os.path.join(self.directory, "skeleton")
        self.readings = os.path.join(self.directory, "readings.sql")
        self.wal = os.path.join(self.skeleton, "pg_wal")
        # pgBackRest requires that archive_command contains its name
        self.server = Server(binaries, clients, self.data, os.path.join(self.directory, "tidemark-or-pgbackrest"))
        self.wanted = {"segment_mib": segment_mib, "segments": count, "scale": scale, "rows": rows}

    def prepare(self):
        made = os.path.join(self.directory, "made.json")
        if os.path.exists(made):
            with open(made, encoding="utf-8") as file:
                facts = json.load(file)
            same = all(facts[key] == self.wanted[key] for key in ("segment_mib", "scale", "rows"))
            same = same and facts["version"] == command([self.server.program("postgres"), "--version"]).strip()
            if same and facts["segments"] >= self.wanted["segments"]:
                return facts
        shutil.rmtree(self.directory, ignore_errors=True)
        os.makedirs(self.directory)
        started = time.monotonic()
        self._make()
        facts = dict(self.wanted, data_bytes=self.data_bytes(), version=command([self.server.program("postgres"), "--version"]).strip())
        with open(made, "w", encoding="utf-8") as file:
            json.dump(facts, file)
        print(f"bench: inputs made in {time.monotonic() - started:.0f} s: {facts}", flush=True)
        return facts

    def _make(self):
        server = self.server
        server.archive_with("exit 0")
        server.initialise(self.wanted["segment_mib"])
        if self.encrypted:
            server.encrypt(f"pg_tde_add_global_key_provider_file('keys', '{self.directory}/keyring')")
        server.start()
        try:
            print("bench: making a database and WAL, once for all", flush=True)
            server.pgbench("-i", "-q", "-s", str(self.wanted["scale"]))
            server.sql(BULK.format(rows=self.wanted["rows"]))
            server.sql("VACUUM ANALYZE")
            server.sql(TABLES.format(tables=self.tables))
            kept = os.path.join(self.directory, "segments")
            os.makedirs(kept)
            server.archive_with(f'exec cp "$1" "{kept}"')
            with open(self.readings, "w", encoding="utf-8") as file:
                file.write(READINGS.format(rows=self.wanted["rows"]))
            while len(os.listdir(kept)) < self.wanted["segments"]:
                server.pgbench("-n", "-c", "4", "-j", "1", "-T", "10", "-b", "tpcb-like", "-f", self.readings)
            server.archive_with("exit 0")
            server.sql("CHECKPOINT")
        finally:
            server.stop()
        os.makedirs(self.wal)
        os.makedirs(os.path.join(self.skeleton, "global"))
        for name in sorted(os.listdir(kept))[: self.wanted["segments"]]:
            os.rename(os.path.join(kept, name), os.path.join(self.wal, name))
        shutil.rmtree(kept)
        for name in ("PG_VERSION", "global/pg_control"):
            shutil.copy(os.path.join(self.data, name), os.path.join(self.skeleton, name))
        os.chmod(self.skeleton, 0o700)

    def segments(self):
        return sorted(name for name in os.listdir(self.wal) if len(name) == 24)

    def offer(self, segments):
        """Marks these segments as waiting for the archiver, as PostgreSQL does. An asynchronous archive-push looks there for segments that
        it can archive ahead."""
        status = os.path.join(self.wal, "archive_status")
        shutil.rmtree(status, ignore_errors=True)
        os.mkdir(status, 0o700)
        for segment in segments:
            open(os.path.join(status, segment + ".ready"), "w", encoding="utf-8").close()

    def data_bytes(self):
        """Returns the size of the files that a backup takes: all except pg_wal."""
        total = 0
        for directory, below, files in os.walk(self.data):
            if "pg_wal" in below:
                below.remove("pg_wal")
            total += sum(os.path.getsize(os.path.join(directory, file)) for file in files)
        return total
