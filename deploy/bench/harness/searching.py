"""The scenario that searches the archived WAL."""

from .measure import RunFailed
from .scenarios import Backup, Scenario
from .tools import Tidemark, Tool

# A server with archive_timeout = 15min writes at least so many segments in a day.
SEGMENTS = 96
ROWS = 20_000
TABLES = """
    CREATE TABLE visit (id integer, note text) PARTITION BY HASH (id);
    CREATE TABLE visit_0 PARTITION OF visit FOR VALUES WITH (MODULUS 2, REMAINDER 0);
    CREATE TABLE visit_1 PARTITION OF visit FOR VALUES WITH (MODULUS 2, REMAINDER 1);
    CREATE TABLE load_0 (id integer, note text)"""


class Search(Scenario):
    """Finds a DELETE in a day of WAL. Every second segment changes the partitioned table that is searched for, and all have DDL of another one."""

    name = "search"
    unit = ("s", 1)

    def start(self) -> None:
        backup = Backup(self.inputs, self.participants)
        server = self.inputs.server
        rows = f"SELECT i, md5(i::text) FROM generate_series(1, {ROWS}) AS i"
        try:
            backup.start()
            server.sql(TABLES)
            backup.take_all()
            for number in range(SEGMENTS):
                table = f"load_{number + 1}"
                server.sql(f"ALTER TABLE load_{number} RENAME TO {table}; TRUNCATE {table}; INSERT INTO {table} {rows}")
                if number % 2:
                    server.sql(f"INSERT INTO visit {rows}")
                server.archived()
            server.sql("DELETE FROM visit WHERE id = 1")
            server.sql(f"DROP TABLE visit, load_{SEGMENTS}")
            server.archived()
        finally:
            backup.end()

    def commands(self, tool: Tool, number: int) -> list[str]:
        if not isinstance(tool, Tidemark):
            raise RunFailed(f"{tool.name} cannot search the WAL")
        return [f"{tool.find('visit')} | grep -q 'visit_.: {SEGMENTS // 2} deleted'"]

    def directory(self) -> str:
        return self.inputs.directory
