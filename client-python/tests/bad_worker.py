"""The program of test_bad_handlers.py: a worker with one slot, whose jobs name a misbehavior."""

import asyncio
import faulthandler
import multiprocessing
import os
import resource
import signal
import socket
import sys
import threading
import time

from mini_redis import Queue, Worker, _health

URL, KIND = sys.argv[1:]
released = threading.Event()


def good():
    pass


def hangs():
    ours, _theirs = socket.socketpair()
    ours.recv(1)


def spins():
    while not released.is_set():
        pass


def fills_the_heap():
    resource.setrlimit(resource.RLIMIT_DATA, (150 << 20, 150 << 20))
    rows = None
    while True:
        rows = (rows, bytes(200))


def overflows_its_stack():
    overflows_its_stack()


def stays_cancelled():
    asyncio.current_task().cancel()


def exits():
    sys.exit(1)


def raises_the_unprintable():
    raise type("Unprintable", (BaseException,), {"__str__": None})


def sleep_in_pool(started):
    started.wait()
    time.sleep(60)


def uses_pools():
    forking = multiprocessing.get_context("fork")
    for _ in range(10):
        started = forking.Barrier(3)
        # CPython can deadlock if it terminates a pool whose workers are still starting.
        with forking.Pool(2, sleep_in_pool, [started]):
            started.wait()
        child = forking.Process(target=time.sleep, args=[60])
        child.start()
        child.terminate()
        child.join()


def forks():
    if (child := os.fork()) == 0:
        sys.exit(7)
    assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 7


def forks_a_worker():
    """The idle threads of the parent do not exist in the child."""

    async def work():
        async with Queue("inner", url=URL) as queue, Worker(queue, lambda job: 7):
            return await queue.result(await queue.put("job"))

    assert asyncio.run(work()) == 7
    if (child := os.fork()) == 0:
        sys.exit(asyncio.run(work()))
    assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 7


def in_thread(job):
    globals()[job.payload]()


async def on_loop(job):
    in_thread(job)


async def in_step(job):
    await job.steps.run("step", on_loop, job)


def answer(worker):
    """Prints the health for each byte of input; an r also releases the handler that spins."""
    while request := os.read(0, 1):
        if request == b"r":
            released.set()
        print(worker.fetch_failure, flush=True)


async def main():
    _health._CHECK_INTERVAL, _health._MAX_LOOP_DELAY = 0.05, 1
    worker = Worker(Queue("jobs", url=URL), globals()[KIND], concurrency=1)
    threading.Thread(target=answer, args=[worker], daemon=True).start()
    await worker.stop_on_signals().run()


faulthandler.register(signal.SIGUSR1, chain=True)
asyncio.run(main())
