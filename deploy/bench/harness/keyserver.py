"""PyKMIP's server for the benchmark, and the certificates that it and a bucket with TLS need."""

import os
import signal
import subprocess

from .listening import await_answer, free_port
from .server import command


class Certificates:
    """An authority, and one certificate from it that serves for 127.0.0.1 and for the client. PyKMIP needs an EC key."""

    def __init__(self, directory: str) -> None:
        os.makedirs(directory, 0o700)
        # MinIO looks for the last two names.
        self.authority, self.certificate, self.key = (os.path.join(directory, name) for name in ("ca.crt", "public.crt", "private.key"))
        self.directory = directory
        authority_key = os.path.join(directory, "ca.key")
        new = ["openssl", "req", "-x509", "-days", "90", "-nodes", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"]
        command([*new, "-subj", "/CN=authority", "-keyout", authority_key, "-out", self.authority])
        extensions = ["subjectAltName=IP:127.0.0.1", "extendedKeyUsage=serverAuth,clientAuth", "basicConstraints=CA:FALSE"]
        signed = ["-CA", self.authority, "-CAkey", authority_key, *(word for one in extensions for word in ("-addext", one))]
        command([*new, "-subj", "/CN=127.0.0.1", "-keyout", self.key, "-out", self.certificate, *signed])


class KeyServer:
    """The caller must close it."""

    def __init__(self, program: str, directory: str, certificates: Certificates) -> None:
        self.certificates = certificates
        self.port = free_port()
        self.log = os.path.join(directory, "log")
        os.makedirs(os.path.join(directory, "policy"))
        settings = {
            "hostname": "127.0.0.1",
            "port": self.port,
            "certificate_path": certificates.certificate,
            "key_path": certificates.key,
            "ca_path": certificates.authority,
            "auth_suite": "TLS1.2",
            "policy_path": os.path.join(directory, "policy"),
            "enable_tls_client_auth": True,
            "logging_level": "INFO",
            "database_path": os.path.join(directory, "keys.sqlite"),
        }
        configuration = os.path.join(directory, "server.conf")
        with open(configuration, "w", encoding="utf-8") as file:
            file.write("[server]\n" + "".join(f"{name}={value}\n" for name, value in settings.items()))
        with open(os.path.join(directory, "output"), "wb") as output:
            words = [program, f"--config_path={configuration}", f"--log_path={self.log}"]
            self.process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
        await_answer(self.process, self.port, program, os.path.join(directory, "output"))

    def close(self) -> None:
        """PyKMIP has child processes."""
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
