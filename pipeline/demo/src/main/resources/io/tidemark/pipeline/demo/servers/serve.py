"""Runs PyKMIP's server. It ends with the process that started it, and logs to standard error."""
import logging
import multiprocessing
import os
import signal
import threading


def end_with_the_starter() -> None:
    os.read(0, 1)  # nothing is ever written to this pipe, so it can only be read when the process at its other end has ended
    os.killpg(0, signal.SIGKILL)


def serve() -> None:
    os.setsid()
    threading.Thread(target=end_with_the_starter, daemon=True).start()
    multiprocessing.set_start_method("fork")
    spoken = logging.StreamHandler()
    spoken.setFormatter(logging.Formatter("%(asctime)s %(levelname)s %(name)s %(message)s"))
    logging.getLogger("kmip.server").addHandler(spoken)
    from kmip.services.server import server  # type: ignore[import-not-found]

    server.main()


if __name__ == "__main__":
    serve()
