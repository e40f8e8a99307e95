"""Runs commands one after the other, and measures the time and processor time of all their processes.

A forked process runs the commands. It adopts all orphaned descendants (PR_SET_CHILD_SUBREAPER). So it also waits for processes that a
command leaves behind, as pgBackRest's asynchronous archive-push does. getrusage(RUSAGE_CHILDREN) then gives the exact sum for all of them,
without polling.
"""

import contextlib
import ctypes
import dataclasses
import json
import os
import resource
import signal
import sys
import threading
import time

PR_SET_CHILD_SUBREAPER = 36
PAGE = os.sysconf("SC_PAGE_SIZE")
TICK = os.sysconf("SC_CLK_TCK")


class RunFailed(Exception):
    """A run without a valid result: a command failed, or a process did not end."""


@dataclasses.dataclass
class Run:
    """The results of a run, in seconds and bytes. `wall` ends with the last command, and `settled` with the last process that it left
    behind."""

    wall: float
    settled: float
    user: float
    system: float
    largest: int
    written: int
    codes: list
    walls: list

    @property
    def cpu(self):
        return self.user + self.system


def clean_up_after_signals() -> None:
    """Python ends at once after SIGTERM or SIGHUP, and would leave the servers running. What nohup ignores stays ignored."""
    for number in (signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) == signal.SIG_DFL:
            signal.signal(number, lambda received, _frame: sys.exit(128 + received))


@contextlib.contextmanager
def signals_held():
    """Lets those two signals take effect only at the end of the block. A blocked signal would not do, because children inherit that."""
    received = []
    handled = [number for number in (signal.SIGTERM, signal.SIGHUP) if callable(signal.getsignal(number))]
    if threading.current_thread() is not threading.main_thread():
        handled = []  # only the main thread is interrupted, and only it may change handlers
    earlier = {number: signal.signal(number, lambda one, _frame: received.append(one)) for number in handled}
    try:
        yield
    finally:
        for number, handler in earlier.items():
            signal.signal(number, handler)
        for number in received:
            signal.raise_signal(number)


def run(commands, directory, environment, log, patience=1800, watch=None, as_server=False):
    """Runs shell commands as PostgreSQL runs archive_command (sh -c), and returns the measured values.

    With `as_server`, the process that runs the commands is entered as the server in the directory's postmaster.pid, because a daemon works
    ahead only for servers.

    `log` is a file for the output. `watch` is called, if given, with the number of the process that runs the commands. Raises RunFailed
    unless every exit code is 0 and all processes have ended after `patience` seconds.
    """
    reader, writer = os.pipe()
    sys.stdout.flush()
    sys.stderr.flush()
    above = os.fork()
    if above == 0:
        code = 1
        try:
            os.close(reader)
            said = json.dumps(_above(commands, directory, environment, log, patience, as_server))
            os.write(writer, said.encode())
            code = 0
        except BaseException as e:  # no exception may continue in the caller's code, because this is the forked process
            os.write(writer, json.dumps({"error": repr(e)}).encode())
        finally:
            os._exit(code)
    os.close(writer)
    if watch:
        watch(above)
    with os.fdopen(reader, "rb") as pipe:
        said = pipe.read()
    os.waitpid(above, 0)
    if not said:
        raise RunFailed("the process that measures ended without a word")
    taken = json.loads(said)
    if "error" in taken:
        raise RunFailed(taken["error"])
    if taken["left"]:
        raise RunFailed(f"not at an end after {patience} s, with all that it started: {commands[-1]}")
    bad = [i for i, code in enumerate(taken["codes"]) if code != 0]
    if bad:
        raise RunFailed(f"exit code {taken['codes'][bad[0]]} of: {commands[bad[0]]}\n{_end_of(log)}")
    del taken["left"]
    return Run(**taken)


def _above(commands, directory, environment, log, patience, as_server):
    """Runs the commands in the forked process, and waits for all descendants."""
    if ctypes.CDLL(None, use_errno=True).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        raise OSError(ctypes.get_errno(), "prctl(PR_SET_CHILD_SUBREAPER)")
    os.setpgid(0, 0)
    os.chdir(directory)
    if as_server:
        with open("postmaster.pid", "w", encoding="utf-8") as file:
            file.write(f"{os.getpid()}\n{directory}\n{int(time.time())}\n1\n\n\n\nready   \n")
    out = os.open(log, os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o600)
    nothing = os.open("/dev/null", os.O_RDONLY)
    files = [(os.POSIX_SPAWN_DUP2, nothing, 0), (os.POSIX_SPAWN_DUP2, out, 1), (os.POSIX_SPAWN_DUP2, out, 2)]
    hung = _end_after(patience)
    codes, walls = [], []
    started = time.monotonic()
    for command in commands:
        begun = time.monotonic()
        child = os.posix_spawn("/bin/sh", ["sh", "-c", command], environment, file_actions=files, setsigmask=[])
        while True:
            reaped, status, _ = os.wait4(-1, 0)
            if reaped == child:
                break
        walls.append(time.monotonic() - begun)
        codes.append(os.waitstatus_to_exitcode(status))
        if codes[-1] != 0:
            break
    wall = time.monotonic() - started
    if codes[-1] != 0:
        _kill_below(os.getpid())
    try:
        while True:
            os.wait4(-1, 0)
    except ChildProcessError:
        pass
    settled = time.monotonic() - started
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return {
        "wall": wall,
        "settled": settled,
        "user": used.ru_utime,
        "system": used.ru_stime,
        "largest": used.ru_maxrss * 1024,
        "written": used.ru_oublock * 512,
        "codes": codes,
        "walls": walls,
        "left": bool(hung),
    }


def _end_after(patience):
    """Kills all processes of a run that takes too long, so that the waiting ends. The returned list is not empty then."""
    hung = []

    def late(_signal, _frame):
        hung.append(True)
        _kill_below(os.getpid())
        signal.alarm(1)

    signal.signal(signal.SIGALRM, late)
    signal.alarm(int(patience) + 1)
    return hung


def _kill_below(above):
    for pid in descendants(above):
        try:
            os.kill(pid, signal.SIGKILL)
        except ProcessLookupError:
            pass


def _end_of(log, characters=2000):
    try:
        with open(log, encoding="utf-8", errors="replace") as file:
            return file.read()[-characters:]
    except OSError as e:
        return str(e)


def descendants(pid):
    """Returns the descendants of a process. Processes that end meanwhile are left out."""
    found, waiting = [], [pid]
    while waiting:
        parent = waiting.pop()
        try:
            for task in os.listdir(f"/proc/{parent}/task"):
                with open(f"/proc/{parent}/task/{task}/children", encoding="utf-8") as file:
                    children = [int(word) for word in file.read().split()]
                found += children
                waiting += children
        except OSError:
            continue
    return found


class MemoryWatch:
    """Looks at the memory of a process tree every few milliseconds, and keeps the largest sum of resident sets and the largest single one.

    Pages that several processes share are counted for each of them. Watching takes processor time, so the times of these runs are not used.
    """

    def __init__(self, interval=0.005):
        self.interval = interval
        self.sum = 0
        self.largest = 0
        self._ended = threading.Event()
        self._thread = None
        self._failure = None

    def __call__(self, pid):
        self._thread = threading.Thread(target=self._look, args=(pid,), daemon=True)
        self._thread.start()

    def stop(self):
        self._ended.set()
        self._thread.join()
        if self._failure:
            raise RunFailed(f"memory could not be watched: {self._failure!r}")

    def _look(self, above):
        try:
            self._look_until_the_end(above)
        except Exception as e:  # from another thread; stop() reports it
            self._failure = e

    def _look_until_the_end(self, above):
        while not self._ended.wait(self.interval):
            total = 0
            for pid in descendants(above):
                try:
                    with open(f"/proc/{pid}/status", encoding="utf-8") as file:
                        fields = dict(line.split(":", 1) for line in file)
                    total += _kib(fields.get("VmRSS", "0"))
                    self.largest = max(self.largest, _kib(fields.get("VmHWM", "0")))
                except (OSError, ValueError):
                    continue
            self.sum = max(self.sum, total)


def _kib(text):
    return int(text.split()[0]) * 1024


def tree_cpu(pid):
    """Returns the processor time of a process, its descendants, and all processes that these have waited for, in seconds."""
    ticks = 0
    for one in [pid] + descendants(pid):
        try:
            with open(f"/proc/{one}/stat", encoding="utf-8", errors="replace") as file:
                fields = file.read().rpartition(")")[2].split()
            ticks += sum(int(field) for field in fields[11:15])
        except OSError:
            continue
    return ticks / TICK
