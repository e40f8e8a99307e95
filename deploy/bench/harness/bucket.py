"""A bucket for the benchmark: versitygw or MinIO on a directory, behind a relay that can delay each request and limit each connection."""

from __future__ import annotations

import encodings.idna  # noqa: F401 sockets load this codec by name; that fails later if the user "nobody" cannot read Python's files
import os
import shutil
import signal
import socket
import subprocess
import threading
import time

from .listening import await_answer, free_port

ACCESS = "bench"
SECRET = "a-secret-of-the-benchmark"
CATCH_UP = 0.01  # seconds


class Relay:
    """Passes bytes on. The first bytes of each request wait `delay` seconds, and so does a body that follows "100 Continue".
    With a `rate`, each connection passes at most that many bytes in a second. With a `link`, all of them together do."""

    def __init__(self, to: int, delay: float, rate: int | None = None, scheme: str = "http", link: int | None = None):
        self._link = link
        self._link_free_at = 0.0
        self.to = to
        self.delay = delay
        self.rate = rate
        self._lock = threading.Lock()
        self._limited = 0
        self._most_limited = 0
        self._answered = 0
        self._listener = socket.create_server(("127.0.0.1", 0), backlog=512)
        self.port = self._listener.getsockname()[1]
        self.endpoint = f"{scheme}://127.0.0.1:{self.port}"
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self):
        self._listener.close()

    def take_most_busy(self) -> int:
        """Returns the most connections that the rate has held back at the same time, since the last call."""
        with self._lock:
            most, self._most_limited = self._most_limited, 0
        return most

    def take_answered(self) -> int:
        """Returns how many bytes the server has sent since the last call."""
        with self._lock:
            count, self._answered = self._answered, 0
        return count

    def _accept(self):
        while True:
            try:
                client, _ = self._listener.accept()
            except OSError:
                return
            threading.Thread(target=self._serve, args=(client,), daemon=True).start()

    def _serve(self, client):
        try:
            server = socket.create_connection(("127.0.0.1", self.to))
        except OSError:
            client.close()
            return
        for end in (client, server):
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        answered = threading.Event()
        answered.set()

        def answer(count):
            answered.set()
            with self._lock:
                self._answered += count

        threading.Thread(target=self._pass, args=(server, client, answer), daemon=True).start()

        def hold(_count):
            if answered.is_set():
                answered.clear()
                time.sleep(self.delay)

        self._pass(client, server, hold)

    def _limit(self, free_at: float, count: int) -> float:
        """Waits until a connection that is free at this time has carried these bytes. Returns when it is free again."""
        if self._link:
            with self._lock:
                free_at = self._link_free_at = max(self._link_free_at, time.monotonic() - CATCH_UP) + count / self._link
            time.sleep(max(0.0, free_at - time.monotonic()))
        if not self.rate:
            return free_at
        # A connection may catch up on a sleep that took too long, but it saves nothing while it is idle.
        free_at = max(free_at, time.monotonic() - CATCH_UP) + count / self.rate
        wait = free_at - time.monotonic()
        if wait > 0:
            with self._lock:
                self._limited += 1
                self._most_limited = max(self._most_limited, self._limited)
            time.sleep(wait)
            with self._lock:
                self._limited -= 1
        return free_at

    def _pass(self, source, sink, before):
        free_at = 0.0
        buffer = bytearray(1 << 18)
        view = memoryview(buffer)
        try:
            while count := source.recv_into(buffer):
                before(count)
                free_at = self._limit(free_at, count)
                sink.sendall(view[:count])
            sink.shutdown(socket.SHUT_WR)
        except OSError:
            for end in (source, sink):
                end.close()


def is_minio(program):
    return os.path.basename(program) == "minio"


class Gateway:
    """versitygw on a directory. Stored objects are files there. MinIO will do for a scenario that never changes these files itself."""

    def __init__(self, program, directory, certificates=None):
        self.certificates = certificates
        self.program = program
        self.directory = directory
        self.data = os.path.join(directory, "data")
        self.link: int | None = None
        self.process = None
        self.relays = []

    def start(self):
        shutil.rmtree(self.directory, ignore_errors=True)
        os.makedirs(self.data)
        port = free_port()
        with open(os.path.join(self.directory, "log"), "w", encoding="utf-8") as log:
            if is_minio(self.program):
                words = ["server", "--quiet", "--address", f"127.0.0.1:{port}", self.data]
                words += ["--certs-dir", self.certificates.directory] if self.certificates else []
                variables = {"MINIO_ROOT_USER": ACCESS, "MINIO_ROOT_PASSWORD": SECRET, "MINIO_BROWSER": "off", "MINIO_UPDATE": "off", "HOME": self.directory}
            else:
                words = ["--port", f"127.0.0.1:{port}", "--quiet", "--keep-alive", "posix", self.data]
                words[:0] = ["--cert", self.certificates.certificate, "--key", self.certificates.key] if self.certificates else []
                variables = {"ROOT_ACCESS_KEY": ACCESS, "ROOT_SECRET_KEY": SECRET}
            self.process = subprocess.Popen(
                [self.program, *words], env=dict(variables, PATH="/usr/bin:/bin"), stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.port = port
        await_answer(self.process, port, self.program, f"{self.directory}/log")

    def relay(self, delay: float, rate: int | None = None) -> Relay:
        relay = Relay(self.port, delay, rate, "https" if self.certificates else "http", self.link)
        self.relays.append(relay)
        return relay

    def close(self):
        for relay in self.relays:
            relay.close()
        if self.process:
            self.process.send_signal(signal.SIGTERM)
            self.process.wait()
