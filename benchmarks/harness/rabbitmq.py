"""Runs RabbitMQ on the loopback address, with its default settings."""
import contextlib, os, pathlib, re, shutil, signal, subprocess, tempfile, typing

from . import Failure, conditions
from .servers import free_port, until


class RabbitMQ(typing.NamedTuple):
    port: int


def program():
    if not (found := shutil.which("rabbitmq-server")):
        raise Failure("rabbitmq-server is missing: install RabbitMQ, for example from conda-forge")
    return found


@contextlib.contextmanager
def rabbitmq():
    """Yields a new broker."""
    port = free_port()
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        log = folder / "output"
        (folder / "rabbitmq.conf").write_text(
            f"listeners.tcp.1 = 127.0.0.1:{port}\ndistribution.listener.interface = 127.0.0.1\nlog.console = true\n")
        environment = os.environ | {
            "HOME": name, "RABBITMQ_CONFIG_FILE": f"{name}/rabbitmq.conf", "RABBITMQ_MNESIA_BASE": name, "RABBITMQ_LOG_BASE": name,
            "RABBITMQ_ENABLED_PLUGINS_FILE": f"{name}/plugins", "RABBITMQ_NODENAME": "benchmark@localhost",
            "RABBITMQ_DIST_PORT": str(free_port()), "ERL_EPMD_PORT": str(free_port()), "ERL_EPMD_ADDRESS": "127.0.0.1"}
        with contextlib.ExitStack() as stack:
            output = stack.enter_context(log.open("w"))
            for command in ["epmd"], [program()]:  # else Erlang starts an epmd that stays
                process = stack.enter_context(
                    subprocess.Popen(command, env=environment, stdout=output, stderr=output, start_new_session=True))
                stack.callback(kill, process)
            until("RabbitMQ", lambda: "startup complete" in log.read_text() or process.poll() is not None)
            if process.poll() is not None:
                raise Failure(f"RabbitMQ does not start:\n{log.read_text()[-2000:]}")
            conditions.ran(re.search(r"RabbitMQ \d[\d.]*", log.read_text())[0])
            yield RabbitMQ(port)


def kill(process):
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
