"""Tests that the harness measures correctly. Needs only Python, and checks no durations."""

import argparse
import contextlib
import io
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import unittest
from unittest import mock
from xml.etree import ElementTree

from harness import chart, day, programs
from harness.bucket import Relay
from harness.day_tools import Backup, lsn
from harness.figures import Figure, alternated, paired_ratio
from harness.measure import MemoryWatch, RunFailed, run, tree_cpu
from harness.report import table

BURN = "import time\nwhile time.process_time() < 0.2: pass\n"
# makes a daemon: the child of a child that has ended, in its own session
DAEMON = "import os\nif os.fork(): os._exit(0)\nos.setsid()\nif os.fork(): os._exit(0)\n" + BURN


def _python(directory, name, text):
    path = os.path.join(directory, name)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    return f"'{sys.executable}' -I -S '{path}'"


class Figures(unittest.TestCase):
    def test_a_median_is_the_middle_or_between_the_two_in_the_middle(self):
        self.assertEqual(Figure.of([3, 1, 2]), Figure(2, 1, 3, 3))
        self.assertEqual(Figure.of([4, 1, 2, 3]).median, 2.5)

    def test_a_ratio_compares_each_round_with_itself(self):
        ours, theirs = {0: 1.0, 1: 10.0, 2: 100.0}, {0: 2.0, 1: 20.0, 2: 200.0, 3: 9.0}
        self.assertEqual(paired_ratio(theirs, ours), 2.0)
        self.assertIsNone(paired_ratio({}, ours))

    def test_runs_alternate_and_warm_up_comes_first(self):
        order = [(kind, name) for kind, _, name in alternated("AB", 1, 2, 1)]
        self.assertEqual([name for _, name in order], list("ABABABAB"))
        self.assertEqual([kind for kind, _ in order], ["warm-up"] * 2 + ["timed"] * 4 + ["memory"] * 2)

    def test_only_timed_runs_reach_the_table(self):
        def line(participant, kind, wall):
            return {"scenario": "s", "participant": participant, "kind": kind, "round": 0, "wall": wall, "cpu": wall, "largest": 2**20}

        lines = [line("a", "warm-up", 9), line("a", "timed", 1), line("b", "timed", 3), line("b", "memory", 7)]
        text = table(lines, "s", ("s", 1))
        self.assertIn("**1.00** (1.00–1.00)", text)
        self.assertIn("| b | **3.00** (3.00–3.00) | **3.00** (3.00–3.00) | 3.00 | 3.00 | 1 |", text)
        self.assertNotIn("9.00", text)
        self.assertNotIn("7.00", text)


class Runs(unittest.TestCase):
    def setUp(self):
        self.directory = tempfile.TemporaryDirectory()
        self.addCleanup(self.directory.cleanup)
        self.log = os.path.join(self.directory.name, "log")

    def run_commands(self, *commands, **options):
        return run(list(commands), self.directory.name, dict(os.environ), self.log, **options)

    def test_what_succeeds_is_measured(self):
        taken = self.run_commands("true", "exit 0")
        self.assertEqual(taken.codes, [0, 0])
        self.assertEqual(len(taken.walls), 2)

    def test_a_command_that_fails_is_no_measurement_and_ends_the_run(self):
        with self.assertRaisesRegex(RunFailed, "exit code 3.*said why"):
            self.run_commands("true", "echo said why; exit 3", "touch after")
        self.assertFalse(os.path.exists(os.path.join(self.directory.name, "after")))

    def test_a_command_that_a_signal_ends_is_no_measurement(self):
        with self.assertRaisesRegex(RunFailed, "exit code -9"):
            self.run_commands("kill -9 $$")

    def test_a_run_that_hangs_fails(self):
        with self.assertRaisesRegex(RunFailed, "not at an end"):
            self.run_commands("sleep 600 & sleep 600", patience=0)

    def test_the_cpu_of_children_counts(self):
        taken = self.run_commands(f"( {_python(self.directory.name, 'burn', BURN)}; : ); :")
        self.assertGreaterEqual(taken.cpu, 0.2)

    def test_the_cpu_of_what_stays_behind_counts(self):
        taken = self.run_commands(_python(self.directory.name, "daemon", DAEMON))
        self.assertGreaterEqual(taken.cpu, 0.2)
        self.assertGreaterEqual(taken.settled, taken.wall)

    def test_memory_is_that_of_the_largest_process(self):
        self.assertGreaterEqual(self.run_commands(_python(self.directory.name, "eat", "x = b'x' * (96 << 20)\n")).largest, 96 << 20)

    def test_memory_that_is_watched_is_summed_over_processes(self):
        script = "import sys\nx = b'x' * (64 << 20)\nsys.stdin.read()\n"
        eat = _python(self.directory.name, "eat", script)
        watch = MemoryWatch()
        seen = os.path.join(self.directory.name, "seen")

        def look():
            while watch.sum < 128 << 20 and not given_up.wait(0.01):
                pass
            open(seen, "w", encoding="utf-8").close()

        given_up = threading.Event()
        looking = threading.Thread(target=look)
        patience = threading.Timer(60, given_up.set)
        looking.start()
        patience.start()
        # both processes live until the watcher has seen them
        self.run_commands(f"mkfifo p q; ( exec 8>p 9>q; while [ ! -e seen ]; do sleep 0.01; done ) & {eat} <p & {eat} <q & wait", watch=watch)
        watch.stop()
        patience.cancel()
        looking.join()
        self.assertGreaterEqual(watch.sum, 128 << 20)

    def test_the_cpu_of_a_tree_that_lives_is_known(self):
        self.assertGreater(tree_cpu(os.getpid()), 0)

    def test_a_result_survives_json(self):
        self.assertEqual(json.loads(json.dumps(self.run_commands("true").codes)), [0])


class Signals(unittest.TestCase):
    SCRIPT = (
        "import sys\nfrom harness.measure import clean_up_after_signals\nfrom harness.server import command\n"
        "clean_up_after_signals()\n"
        "try: command(['timeout', '120', 'sh', '-c', 'exec >\"$0\"; echo begun; sleep 60; echo survived', sys.argv[1]])\n"
        "finally: print('cleaned up')\n"
    )

    # On a busy machine the step may begin before Popen returns. This Popen returns only when the signal has come.
    SLOW_START = (
        "import os, signal, subprocess\n"
        "woken, waking = os.pipe()\nos.set_blocking(waking, False)\nsignal.set_wakeup_fd(waking)\n"
        "class Slow(subprocess.Popen):\n"
        "    def __init__(self, *words, **options): super().__init__(*words, **options); os.read(woken, 1)\n"
        "subprocess.Popen = Slow\n"
    )

    def test_a_signal_ends_the_running_step_and_lets_the_servers_be_stopped(self):
        self.require_clean_end(self.SCRIPT)

    def test_a_signal_ends_a_step_that_is_just_being_started(self):
        self.require_clean_end(self.SLOW_START + self.SCRIPT)

    def require_clean_end(self, script):
        for number in (signal.SIGTERM, signal.SIGHUP):
            with self.subTest(number.name), tempfile.TemporaryDirectory() as directory:
                pipe = os.path.join(directory, "pipe")
                os.mkfifo(pipe)
                root = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
                words = ["env", "--default-signal", sys.executable, "-B", "-c", script, pipe]
                with subprocess.Popen(words, cwd=root, stdout=subprocess.PIPE, text=True) as bench, open(pipe, encoding="utf-8") as step:
                    step.readline()
                    bench.send_signal(number)
                    self.assertEqual([bench.stdout.read(), bench.wait(), step.read()], ["cleaned up\n", 128 + number, ""])


class Relays(unittest.TestCase):
    def test_a_limited_connection_is_counted_and_passes_every_byte(self):
        sent = os.urandom(1 << 20)
        with socket.create_server(("127.0.0.1", 0)) as store:
            relay = Relay(store.getsockname()[1], 0, 1 << 20)
            self.addCleanup(relay.close)
            with socket.create_connection(("127.0.0.1", relay.port)) as client, store.accept()[0] as served:
                threading.Thread(target=client.sendall, args=(sent,), daemon=True).start()
                self.assertEqual(served.recv(len(sent), socket.MSG_WAITALL), sent)
        self.assertEqual([relay.take_most_busy(), relay.take_most_busy()], [1, 0])

    def test_only_answers_count_as_downloaded(self):
        with socket.create_server(("127.0.0.1", 0)) as store:
            relay = Relay(store.getsockname()[1], 0)
            self.addCleanup(relay.close)
            with socket.create_connection(("127.0.0.1", relay.port)) as client, store.accept()[0] as served:
                client.sendall(b"request")
                served.recv(7, socket.MSG_WAITALL)
                served.sendall(bytes(1000))
                client.recv(1000, socket.MSG_WAITALL)
        self.assertEqual([relay.take_answered(), relay.take_answered()], [1000, 0])


class Mistakes(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.bin = directory.name
        self.work = os.path.join(self.bin, "work")
        for name in ("initdb", "pg_ctl", "postgres", "psql", "pgbench", "pg_tde_archive_decrypt", "pg_tde_restore_encrypt", "other"):
            os.symlink("/bin/false", os.path.join(self.bin, name))

    def refusal(self, scenario, *mistake):
        bench = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "bench")
        servers = ["--bucket", "other"] if scenario == "stack" else []
        servers += ["--kmip", "other"] if servers and "--without-pg-tde" not in mistake else []
        sound = ["--postgres", self.bin, "--pgbackrest", "/bin/false", "--tidemark", "/bin/false", "--work", self.work, *servers]
        done = subprocess.run([sys.executable, bench, scenario, *sound, *mistake], env={"PATH": self.bin}, capture_output=True, text=True)
        self.assertEqual([done.returncode, len(done.stderr.splitlines()), os.path.exists(self.work)], [2, 1, False], done.stderr)
        return done.stderr

    def test_a_wrong_program_is_named_with_its_option(self):
        for option in ("--bucket", "--kmip", "--pgbackrest", "--tidemark"):
            for wrong in (os.path.join(self.bin, "mistyped"), self.bin):
                with self.subTest(option=option, wrong=wrong):
                    self.assertRegex(self.refusal("stack", option, wrong), f"cannot run {wrong}: .*{option}")

    def test_debians_server_is_advised_only_where_pg_tde_is_not_needed(self):
        self.assertIn("apt-get install postgresql-15", self.refusal("backup", "--postgres", "/nowhere"))
        for words in (["stack"], ["backup", "--pg-tde"]):
            self.assertRegex(self.refusal(*words, "--postgres", "/nowhere"), "with pg_tde to --postgres$")

    def test_wrong_clients_are_not_blamed_on_the_server(self):
        self.assertRegex(self.refusal("stack", "--clients", "/nowhere"), "cannot run /nowhere/.* to --clients$")

    def test_a_day_without_fuse_is_refused_before_it_makes_a_database(self):
        given = argparse.Namespace(scenario="day", postgres=self.bin, clients=self.bin, pg_tde=False, peer="none", tidemark="/bin/false")
        with mock.patch.object(programs, "FUSE", os.path.join(self.bin, "fuse")):
            self.assertRegex("\n".join(programs.faults(given)), "^cannot open .*/fuse, which an instant recovery needs")

    def test_the_stack_needs_perconas_wrappers(self):
        os.remove(os.path.join(self.bin, "pg_tde_restore_encrypt"))
        self.assertRegex(self.refusal("stack"), "pg_tde_restore_encrypt: .*with pg_tde")

    def test_the_stack_without_pg_tde_needs_no_wrappers_but_the_named_barman(self):
        os.remove(os.path.join(self.bin, "pg_tde_restore_encrypt"))
        self.assertRegex(self.refusal("stack", "--without-pg-tde", "--barman", self.bin), "barman-cloud-wal-archive: .* to --barman$")


class Charts(unittest.TestCase):
    def ratios(self, **seconds):
        with tempfile.NamedTemporaryFile("w") as file:
            print(json.dumps({"machine": {}}), file=file)
            for tool, times in {**seconds, chart.SUMMARIZED: [9, 1]}.items():
                for step, wall in zip(chart.STEPS, times):
                    print(json.dumps({"kind": "timed", "round": 0, "participant": tool, "scenario": step, "wall": wall}), file=file, flush=True)
            return chart.ratios(file.name)

    def test_restore_and_replay_count_together(self):
        self.assertEqual(self.ratios(Tidemark=[1, 4, 3, 5, 1, 2], pgBackRest=[2, 2, 3, 2, 6]), [0.5, 2, 0.5, 1, 0.75, 0.25])

    def test_an_interrupted_round_gives_no_figure(self):
        self.assertRaises(ValueError, self.ratios, Tidemark=[1] * 6, pgBackRest=[1] * 4)

    def test_the_table_of_ratios_leaves_out_what_a_participant_does_not_do(self):
        walls = {"pgBackRest": {chart.RESTORE: 2, chart.REPLAY: 6}, "other": {chart.RESTORE: 1, chart.REPLAY: 3}, chart.ALONE: {chart.REPLAY: 2}}
        lines = [{"kind": "timed", "round": 0, "participant": name, "scenario": step, "wall": wall}
                 for name, steps in walls.items() for step, wall in steps.items()]
        self.assertEqual(chart.table_of_ratios(lines).splitlines()[2:],
                         ["| other |  |  |  | 0.50 | 0.50 | 0.50 |  |", f"| {chart.ALONE} |  |  |  |  | 0.33 |  |  |"])
        self.assertEqual(chart.table_of_ratios(lines[2:]), "")

    def test_a_name_stays_text(self):
        texts = list(ElementTree.fromstring(chart.svg({"<1 GB & far": [0.5, 2, 0.5, 1, 0.75, 0.25]})).itertext())
        self.assertIn("<1 GB & far", texts)
        self.assertIn("0.75", texts)


class Days(unittest.TestCase):
    def test_the_worst_moment_is_the_last_one_before_a_backup_ends(self):
        backups = [Backup("night", 0, 10), Backup("extra", 100, 150)]
        moments = [day.Moment(str(position), position, "") for position in (20, 90, 149, 150, 240)]
        self.assertEqual([day.wal_to_replay(moment, backups) for moment in moments], [20, 90, 149, 50, 140])
        self.assertEqual(day.worst(moments, backups).name, "149")

    def test_a_position_counts_past_four_gibibytes(self):
        self.assertEqual(lsn("1/10") - lsn("0/FFFFFFF0"), 32)


def run_all():
    """Runs the tests. Returns 0 if all pass."""
    suite = unittest.TestSuite()
    for case in (Figures, Charts, Days, Runs, Signals, Relays, Mistakes):
        suite.addTests(unittest.defaultTestLoader.loadTestsFromTestCase(case))
    said = io.StringIO()
    with contextlib.redirect_stderr(said):
        outcome = unittest.TextTestRunner(stream=said, verbosity=2).run(suite)
    print(said.getvalue())
    return 0 if outcome.wasSuccessful() else 1
