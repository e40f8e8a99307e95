"""Checks the programs that the options name, before the benchmark makes anything."""

import argparse
import os
import shutil

from .server import CLIENTS, PROGRAMS

WRAPPERS = ("pg_tde_archive_decrypt", "pg_tde_restore_encrypt")
SERVERS = {"bucket": "versitygw or MinIO", "kmip": "PyKMIP's pykmip-server", "sftp": "OpenSSH's sshd"}
FUSE = "/dev/fuse"


def find_servers(given: argparse.Namespace) -> None:
    """Replaces the name of each server's program by its absolute path. The name may be one on the PATH."""
    for option in SERVERS:
        named = getattr(given, option, None)
        if named and (found := shutil.which(named)):
            setattr(given, option, os.path.abspath(found))


def faults(given: argparse.Namespace) -> list[str]:
    """Says which programs and devices the current user cannot use, and what to do about each."""
    found = _of_postgres(given)
    if given.peer == "pgbackrest" and not can_run(given.pgbackrest):
        found.append(f"cannot run {given.pgbackrest}: install the package pgbackrest, or give --pgbackrest PROGRAM or --peer none")
    if not can_run(given.tidemark):
        found.append(f"cannot run {given.tidemark}: give Tidemark's launcher to --tidemark")
    if getattr(given, "barman", None) and not can_run(barman := os.path.join(given.barman, "barman-cloud-wal-archive")):
        found.append(f"cannot run {barman}: give the directory with barman-cloud's commands to --barman")
    for option, what in SERVERS.items():
        program = getattr(given, option, None)
        if program and not can_run(program):
            found.append(f"cannot run {program}: give {what} to --{option}")
    if (given.scenario == "day" or getattr(given, "instant", False)) and not os.access(FUSE, os.R_OK | os.W_OK):
        found.append(f"cannot open {FUSE}, which an instant recovery needs: install the package fuse3, and let this user read and write the device")
    return found


def _of_postgres(given: argparse.Namespace) -> list[str]:
    needed = {os.path.join(given.clients if name in CLIENTS else given.postgres, name): package for name, package in PROGRAMS.items()}
    if given.pg_tde and given.scenario in ("stack", "day") and given.peer == "pgbackrest":
        needed |= {os.path.join(given.postgres, name): "" for name in WRAPPERS}
    missing = [program for program in needed if not can_run(program)]
    if not missing:
        return []
    if given.clients != given.postgres and os.path.basename(missing[0]) in CLIENTS:
        advice = "give the directory of psql and pgbench to --clients"
    elif given.pg_tde:
        advice = "give the bin directory of a PostgreSQL with pg_tde to --postgres"
    else:
        packages = " ".join(sorted({needed[program] for program in missing}))
        advice = f"give PostgreSQL's bin directory to --postgres, or leave that out and run `apt-get install {packages}`"
    return [f"cannot run {missing[0]}: {advice}"]


def can_run(program: str) -> bool:
    return os.path.isfile(program) and os.access(program, os.X_OK)
