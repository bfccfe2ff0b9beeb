"""An asyncio worker for a job queue of Mini-Redis, with redis-py. It needs Python 3.10.

    pip install -r requirements.txt
    python async_consumer.py redis://localhost emails

It runs ten jobs at a time. SIGTERM or Ctrl-C lets the running ones finish, and returns those
that take longer than the grace period to the queue.
"""

import asyncio
import signal
import sys
import traceback

import redis.asyncio as redis

URL, QUEUE = sys.argv[1:3]
LEASE = int(sys.argv[3]) if len(sys.argv) > 3 else 30_000  # milliseconds, as all times of Q.*
GRACE = float(sys.argv[4]) if len(sys.argv) > 4 else 25  # seconds
CONCURRENCY = 10

client = redis.from_url(URL, socket_timeout=5, socket_connect_timeout=5)  # ends a silent connection
stopping, grace_over = asyncio.Event(), asyncio.Event()


async def handle(payload: bytes) -> None:
    """Does the work, and must not block the event loop: here it waits for the given number of seconds."""
    await asyncio.sleep(float(payload))


async def pause(problem: Exception) -> None:
    print(f"retrying: {problem}", flush=True)
    await client.connection_pool.disconnect(inuse_connections=False)  # the master may be another
    await asyncio.sleep(1)


async def send(*command) -> None:
    """Repeats a command about a job until it succeeds, or raises if the job is not ours any more."""
    while True:
        try:
            return await client.execute_command(*command)
        except redis.RedisError as problem:
            if str(problem).startswith(("NOTLEASED", "NOQUEUE")):
                raise
            await pause(problem)


async def renew(job: bytes, delivery: int, work: asyncio.Task) -> None:
    while not work.done():  # before Python 3.12, redis-py may swallow the cancellation of this task
        await asyncio.sleep(LEASE / 3000)
        await send("Q.EXTEND", QUEUE, job, LEASE, "DELIVERY", delivery)


async def run(job: bytes, payload: bytes, delivery: int) -> None:
    """Runs the handler until it ends, the job is lost, or the grace period is over."""
    work = asyncio.create_task(handle(payload))
    renewal = asyncio.create_task(renew(job, delivery, work))
    tasks = [work, renewal, asyncio.create_task(grace_over.wait())]
    ended, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
    for task in tasks:
        task.cancel()
    result, lost, _ = await asyncio.gather(*tasks, return_exceptions=True)
    if work in ended and isinstance(result, BaseException):
        error = f"{result!r}\n{''.join(traceback.format_exception(result))}"
        outcome = ["Q.FAIL", QUEUE, job, "DELIVERY", delivery, "ERROR", error]
    elif work in ended:
        outcome = ["Q.DONE", QUEUE, job, "DELIVERY", delivery, "REPEATABLE"]
    elif renewal in ended:
        raise lost
    else:
        outcome = ["Q.FAIL", QUEUE, job, "DELIVERY", delivery, "RELEASE"]
    await send(*outcome)
    print(f"{outcome[0]} {job.decode(errors='replace')}", flush=True)


async def consume() -> None:
    while not stopping.is_set():
        try:
            # Never cancel this call: a job that is on its way would be leased to nobody.
            jobs = await client.execute_command("Q.GET", QUEUE, "LEASE", LEASE, "TIMEOUT", 1000)
        except redis.RedisError as problem:
            await pause(problem)
            continue
        for _queue, job, payload, _deliveries, delivery in jobs or []:
            try:
                await run(job, payload, delivery)
            except redis.ResponseError as refused:  # cancelled, or delivered to another consumer
                print(f"job {job.decode(errors='replace')}: {refused}", flush=True)


async def main() -> None:
    loop = asyncio.get_running_loop()
    for name in (signal.SIGTERM, signal.SIGINT):
        signal.signal(name, lambda *_: loop.call_soon_threadsafe(stopping.set))
    consumers = [asyncio.create_task(consume()) for _ in range(CONCURRENCY)]
    for consumer in consumers:
        consumer.add_done_callback(lambda _: stopping.set())  # a bug stops the program
    await stopping.wait()
    await asyncio.wait(consumers, timeout=GRACE)
    grace_over.set()
    await asyncio.wait_for(asyncio.gather(*consumers), 3)  # raises if the server stays away
    await client.connection_pool.disconnect()


asyncio.run(main())
