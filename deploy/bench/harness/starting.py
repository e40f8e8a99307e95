"""The scenario of commands that have nearly nothing to do."""

import re
import shlex
import time

from .scenarios import Backup, Scenario
from .server import Inputs, command
from .tools import Tidemark, Tool


class Command(Tool):
    """One command line, with the configuration of a Tidemark."""

    def __init__(self, name: str, line: str, tidemark: Tidemark) -> None:
        super().__init__(name, tidemark.home, tidemark.program, tidemark.data, tidemark.environment)
        self.line = line


class Start(Scenario):
    """Runs short commands by turns with a Java that only prints its version. Nothing has changed before the backup."""

    name = "start"
    # A backup reads a file again if that was written shortly before its parent began.
    SETTLE_SECONDS = 11

    def __init__(self, inputs: Inputs, tidemark: Tidemark) -> None:
        shown = command([tidemark.program, "--version"], env=dict(tidemark.environment, TIDEMARK_JAVA_OPTS="-XshowSettings:properties"))
        java = re.findall("java.home = (.*)", shown)[0] + "/bin/java"
        program = shlex.quote(tidemark.program)
        lines = {
            "java --version": f"{shlex.quote(java)} --version",
            "tidemark --version": f"{program} --version",
            "tidemark --help": f"{program} --help",
            "tidemark info": f"{program} --config {shlex.quote(tidemark.configuration)} info",
            "tidemark backup": tidemark.backup(),
        }
        super().__init__(inputs, [Command(name, line, tidemark) for name, line in lines.items()])
        self.backup = Backup(inputs, [tidemark])

    def start(self) -> None:
        self.backup.start()
        time.sleep(self.SETTLE_SECONDS)
        self.backup.take_all()

    def commands(self, tool: Command, number: int) -> list[str]:
        return [tool.line]

    def directory(self) -> str:
        return self.inputs.directory

    def end(self) -> None:
        self.backup.end()
