"""An SFTP server for the benchmark: OpenSSH on loopback, behind a line that delays all bytes. Both tools can keep their repository there."""

import base64
import hashlib
import os
import pwd
import queue
import shutil
import socket
import subprocess
import threading
import time

from .listening import await_answer, free_port
from .server import command
from .tools import PgBackRest, Tidemark


class DelayedLine:
    """Passes bytes on, each after half of the round trip's time. Bytes do not wait for one another, so a client gains by sending many
    requests before the first answer, as on a real line. The relay of the bucket delays whole requests, which it cannot see in SSH."""

    def __init__(self, to: int, round_trip: float) -> None:
        self.to = to
        self.delay = round_trip / 2
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self._listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        while True:
            try:
                client, _ = self._listener.accept()
                server = socket.create_connection(("127.0.0.1", self.to))
            except OSError:
                return
            for source, sink in ((client, server), (server, client)):
                source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                under_way: queue.SimpleQueue[tuple[float, bytes]] = queue.SimpleQueue()
                threading.Thread(target=self._take, args=(source, under_way), daemon=True).start()
                threading.Thread(target=self._give, args=(under_way, sink), daemon=True).start()

    def _take(self, source: socket.socket, under_way: queue.SimpleQueue[tuple[float, bytes]]) -> None:
        while True:
            try:
                data = source.recv(1 << 18)
            except OSError:
                data = b""
            under_way.put((time.monotonic() + self.delay, data))
            if not data:
                return

    @staticmethod
    def _give(under_way: queue.SimpleQueue[tuple[float, bytes]], sink: socket.socket) -> None:
        try:
            while True:
                due, data = under_way.get()
                time.sleep(max(0, due - time.monotonic()))
                if not data:
                    sink.shutdown(socket.SHUT_WR)
                    return
                sink.sendall(data)
        except OSError:
            sink.close()


class SftpServer:
    """OpenSSH's server with keys of its own. It runs as the benchmark's user, and lets only that user in."""

    ROUND_TRIP = 0.03

    def __init__(self, program: str, directory: str) -> None:
        self.program = program
        self.directory = directory
        self.key = os.path.join(directory, "client")
        self.user = pwd.getpwuid(os.getuid()).pw_name
        self.process: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        shutil.rmtree(self.directory, ignore_errors=True)
        os.makedirs(self.directory, 0o700)
        host_key = os.path.join(self.directory, "host")
        for key in (host_key, self.key):
            command(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key])
        with open(host_key + ".pub", encoding="utf-8") as file:
            self.host_digest = hashlib.sha256(base64.b64decode(file.read().split()[1])).digest()
        port = free_port()
        settings = [f"ListenAddress 127.0.0.1:{port}", f"HostKey {host_key}", f"AuthorizedKeysFile {self.key}.pub", "PidFile none"]
        settings += ["StrictModes no", "PasswordAuthentication no", "Subsystem sftp internal-sftp"]
        configuration = os.path.join(self.directory, "sshd_config")
        with open(configuration, "w", encoding="utf-8") as file:
            file.write("\n".join(settings) + "\n")
        self.process = subprocess.Popen([self.program, "-D", "-f", configuration, "-E", os.path.join(self.directory, "log")])
        await_answer(self.process, port, self.program, f"{self.directory}/log")
        self.line = DelayedLine(port, self.ROUND_TRIP)

    def close(self) -> None:
        if self.process:
            self.process.terminate()
            self.process.wait()


class TidemarkSftp(Tidemark):
    """Reaches the directory of its repository through the SFTP server."""

    server: SftpServer

    def _place(self) -> list[str]:
        fingerprint = base64.b64encode(self.server.host_digest).decode().rstrip("=")
        return [
            "  local:",
            "    sftp:",
            "      host: 127.0.0.1",
            f"      port: {self.server.line.port}",
            f"      user: {self.server.user}",
            f'      path: "{self.repository}"',
            f'      key: "file:{self.server.key}"',
            f'      fingerprint: "SHA256:{fingerprint}"',
        ]


class PgBackRestSftp(PgBackRest):
    """The same for a pgBackRest that was built with libssh2."""

    server: SftpServer

    def _place(self) -> dict[str, str]:
        return {
            "repo1-type": "sftp",
            "repo1-sftp-host": "127.0.0.1",
            "repo1-sftp-host-port": str(self.server.line.port),
            "repo1-sftp-host-user": self.server.user,
            "repo1-sftp-private-key-file": self.server.key,
            "repo1-sftp-public-key-file": self.server.key + ".pub",
            "repo1-sftp-host-key-check-type": "fingerprint",
            "repo1-sftp-host-key-hash-type": "sha256",
            "repo1-sftp-host-fingerprint": self.server.host_digest.hex(),
        }
