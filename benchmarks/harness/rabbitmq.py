"""Runs RabbitMQ on the loopback address, with its default settings."""
import contextlib, os, pathlib, re, shutil, signal, subprocess, tempfile

from . import Failure, conditions
from .servers import START_SECONDS, free_port, until


class RabbitMQ:
    """A broker with its files in a folder. Its start script and the Erlang VM share a process group."""

    def __init__(self, folder, patience):
        self.port, self.log, self.patience = free_port(), folder / "output", patience
        self.cleanup = contextlib.ExitStack()
        (folder / "rabbitmq.conf").write_text(
            f"listeners.tcp.1 = 127.0.0.1:{self.port}\ndistribution.listener.interface = 127.0.0.1\nlog.console = true\n")
        name = str(folder)
        self.environment = os.environ | {
            "HOME": name, "RABBITMQ_CONFIG_FILE": f"{name}/rabbitmq.conf", "RABBITMQ_MNESIA_BASE": name, "RABBITMQ_LOG_BASE": name,
            "RABBITMQ_ENABLED_PLUGINS_FILE": f"{name}/plugins", "RABBITMQ_NODENAME": "benchmark@localhost",
            "RABBITMQ_DIST_PORT": str(free_port()), "ERL_EPMD_PORT": str(free_port()), "ERL_EPMD_ADDRESS": "127.0.0.1"}

    def start(self):
        output = self.cleanup.enter_context(self.log.open("w"))
        for command in ["epmd"], [program()]:  # else Erlang starts an epmd that stays
            self.process = subprocess.Popen(command, env=self.environment, stdout=output, stderr=output, start_new_session=True)
            self.cleanup.callback(kill, self.process)
        until("RabbitMQ", lambda: "startup complete" in self.log.read_text() or self.process.poll() is not None, self.patience)
        if self.process.poll() is not None:
            raise Failure(f"RabbitMQ does not start:\n{self.log.read_text()[-2000:]}")
        conditions.ran(re.search(r"RabbitMQ \d[\d.]*", self.log.read_text())[0])

    def restart(self):
        """Kills the broker, and starts it with the same files. Its queues may still be recovering afterwards."""
        self.cleanup.close()
        self.start()

    def resident(self, field="VmRSS"):
        """The resident memory of the Erlang VM in bytes; its peak for "VmHWM"."""
        return max(int(re.search(field + r":\s+(\d+)", status)[1]) for status in statuses(self.process.pid)) * 1024


def program():
    if not (found := shutil.which("rabbitmq-server")):
        raise Failure("rabbitmq-server is missing: install RabbitMQ, for example from conda-forge")
    return found


@contextlib.contextmanager
def rabbitmq(patience=START_SECONDS):
    """Yields a new broker. `patience` is the seconds that a start may take."""
    with tempfile.TemporaryDirectory() as name:
        broker = RabbitMQ(pathlib.Path(name), patience)
        with broker.cleanup:
            broker.start()
            yield broker


def statuses(group):
    """The /proc/PID/status of each process of a process group that still has its memory."""
    found = []
    for file in pathlib.Path("/proc").glob("[0-9]*/status"):
        with contextlib.suppress(OSError):  # the process has just ended
            if os.getpgid(int(file.parent.name)) == group and "VmRSS" in (status := file.read_text()):
                found.append(status)
    return found


def kill(process):
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()
    until("RabbitMQ to exit", lambda: not statuses(process.pid))
