"""Helps to start a server on loopback."""

import socket
import subprocess
import time


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port: int = listener.getsockname()[1]
        return port


def await_answer(process: subprocess.Popen[bytes], port: int, program: str, log: str) -> None:
    """Waits until the server accepts a connection. Ends the benchmark if the server ends first, or takes too long."""
    deadline = time.monotonic() + 30
    while True:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                return
        if process.poll() is not None or time.monotonic() > deadline:
            raise SystemExit(f"bench: {program} does not answer; see {log}")
        time.sleep(0.05)
