"""After a bad handler, good jobs run, or the worker reports, or its process has exited."""

import signal
import subprocess
import sys
from pathlib import Path

import pytest


class Program:
    def __init__(self, server, log):
        self.server, self.log = server, log

    async def start(self, kind, misbehavior, lease=30, **options):
        queue = self.server.queue(max_deliveries=1, lease=lease)
        await queue.put(misbehavior, **options)
        await queue.put("good")
        command = [sys.executable, Path(__file__).with_name("bad_worker.py"), self.server.url, kind]
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                command, bufsize=0, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log
            )

    def health(self, request=b"?"):
        self.process.stdin.write(request)
        return self.process.stdout.readline().decode().strip()


@pytest.fixture
def program(server, tmp_path):
    program = Program(server, tmp_path / "log")
    yield program
    with program.process:
        program.process.send_signal(signal.SIGUSR1)  # it logs its stacks, and dies
    print(program.log.read_text())


@pytest.mark.sampled
@pytest.mark.parametrize(
    ("kind", "misbehavior", "error"),
    [
        ("in_thread", "overflows_its_stack", "RecursionError"),
        ("on_loop", "stays_cancelled", None),
        ("on_loop", "raises_the_unprintable", "Unprintable"),
        ("in_thread", "exits", "SystemExit"),
        ("on_loop", "exits", "SystemExit"),
        ("in_step", "exits", "SystemExit"),
        ("in_thread", "uses_pools", None),
        ("in_thread", "forks", None),
        ("in_thread", "forks_a_worker", None),
        ("on_loop", "forks", None),
    ],
)
async def test_only_its_own_job_is_affected(server, program, kind, misbehavior, error):
    await program.start(kind, misbehavior)
    await server.job_is("done", "jobs 2")
    job = await server.job_is("dead" if error else "done")
    assert error is None or job["error"].startswith(error)
    program.process.terminate()
    assert program.process.wait(30) == 0


@pytest.mark.parametrize("misbehavior", ["hangs", "spins"])
async def test_a_thread_that_keeps_the_last_slot_is_reported(server, program, misbehavior):
    await program.start("in_thread", misbehavior, time_limit=0.1)
    assert f"in {misbehavior}" in (await server.job_is("dead"))["error"]
    await server.until(lambda: "all slots are held" in program.health())
    await server.until(lambda: "cannot take jobs: all slots" in program.log.read_text())
    if misbehavior == "spins":
        await server.until(lambda: program.health(b"r") == "None")
        await server.job_is("done", "jobs 2")


async def test_a_blocked_event_loop_loses_its_lease_and_is_reported(server, program):
    await program.start("on_loop", "hangs", lease=1)
    assert (await server.job_is("dead"))["error"] == "lease expired"
    await server.until(lambda: "event loop is blocked" in program.health())


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux enforces the memory limit")
@pytest.mark.parametrize("kind", ["in_thread", "on_loop"])
async def test_after_a_full_heap_the_worker_goes_on_or_exits(server, program, kind):
    await program.start(kind, "fills_the_heap")
    await server.until(
        lambda: server.map("Q.JOB jobs 2")["state"] == "done" or program.process.poll() is not None
    )


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux enforces the memory limit")
def test_a_thread_that_fills_the_heap_frees_it_and_reports_the_error():
    """A thread that dies without memory can keep a lock that every Thread.start needs."""
    command = [sys.executable, Path(__file__).with_name("full_heap.py")]
    subprocess.run(command, check=True, timeout=60)
