"""Runs PostgreSQL on the loopback address, with its default settings, and with the table of db-scheduler."""
import contextlib, os, pathlib, shutil, signal, subprocess, tempfile, typing

from . import Failure, conditions
from .builds import output
from .servers import free_port, until

DB_SCHEDULER_TABLE = """
CREATE TABLE scheduled_tasks (
  task_name TEXT NOT NULL, task_instance TEXT NOT NULL, task_data BYTEA, execution_time TIMESTAMPTZ NOT NULL,
  picked BOOLEAN NOT NULL, picked_by TEXT, last_success TIMESTAMPTZ, last_failure TIMESTAMPTZ, consecutive_failures INT,
  last_heartbeat TIMESTAMPTZ, version BIGINT NOT NULL, priority SMALLINT, PRIMARY KEY (task_name, task_instance));
CREATE INDEX ON scheduled_tasks (execution_time);
CREATE INDEX ON scheduled_tasks (last_heartbeat)"""


class Postgres(typing.NamedTuple):
    port: int

    @property
    def url(self):
        """The JDBC URL, with the user."""
        return f"jdbc:postgresql://127.0.0.1:{self.port}/postgres?user=benchmark"

    def sql(self, statements):
        """Returns the words of each row of the result."""
        return output([tool("psql"), "-XqAt", "-F", " ", "-h", "127.0.0.1", "-p", str(self.port), "-U", "benchmark", "-c", statements, "postgres"])


def tool(name):
    """A program of the PostgreSQL on the PATH, or else of Debian's newest."""
    initdb = shutil.which("initdb") or max(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"), default=None)
    if not initdb:
        raise Failure("initdb is missing: install PostgreSQL")
    return pathlib.Path(initdb).resolve().with_name(name)


def version():
    return f"PostgreSQL {output([tool('postgres'), '--version'])[0][2]}"


@contextlib.contextmanager
def postgres():
    """Yields a new server."""
    user = {"user": "nobody"} if os.geteuid() == 0 else {}  # PostgreSQL refuses root
    port = free_port()
    conditions.ran(version())
    with tempfile.TemporaryDirectory() as folder:
        if user:
            shutil.chown(folder, "nobody")
        quiet = {"cwd": folder, "stdout": subprocess.DEVNULL, **user}
        subprocess.run([tool("initdb"), "--no-sync", "--no-locale", "--encoding=UTF8", "--auth=trust", "--username=benchmark", "data"],
                       check=True, **quiet)
        with subprocess.Popen([tool("postgres"), "-D", "data", "-p", str(port), "--listen_addresses=127.0.0.1",
                               "--unix_socket_directories=", "--log_min_messages=panic"], **quiet) as process:
            try:
                until("PostgreSQL", lambda: not subprocess.call([tool("pg_isready"), "-h", "127.0.0.1", "-p", str(port)], **quiet))
                server = Postgres(port)
                server.sql(DB_SCHEDULER_TABLE)
                yield server
            finally:
                process.send_signal(signal.SIGQUIT)
