"""The Python client, and bare redis-py with the same commands, for `benchmarks/run interfaces`.

Argument: the server's port. It reads a line for each round: `ours` or `bare`, then OPERATION QUEUE JOBS PAYLOAD_BYTES
WIDTH. The width is the size of a batch, or a worker's concurrency. It prints the jobs and the seconds.
"""
import asyncio
import itertools
import os
import sys
import time
from typing import Any

import redis
import redis.asyncio
from mini_redis import BYTES, Job, Producer, Queue, Worker

URL = f"redis://127.0.0.1:{sys.argv[1]}"
ID, DELIVERY = 1, 4
TOKENS = itertools.count(os.getpid() << 32)


def put_command(name: str, payloads: list[bytes]) -> tuple[Any, ...]:
    options = "TOKEN", next(TOKENS), "NOWAIT"
    if len(payloads) == 1:
        return "Q.PUT", name, payloads[0], *options
    return "Q.MPUT", name, *options, "VALUES", len(payloads), *payloads


def blocking_ours(name: str, calls: int, payloads: list[bytes]) -> None:
    with Producer(name, url=URL, codec=BYTES) as producer:
        for _ in range(calls):
            if len(payloads) == 1:
                producer.put(payloads[0])
            else:
                producer.put_all(payloads)


def blocking_bare(name: str, calls: int, payloads: list[bytes]) -> None:
    client: Any = redis.Redis.from_url(URL)
    with client:
        for _ in range(calls):
            client.execute_command(*put_command(name, payloads))


async def ignore(_: Job[bytes]) -> None:
    """A handler without work."""


async def ours(operation: str, name: str, calls: int, payloads: list[bytes]) -> None:
    async with Queue(name, url=URL, codec=BYTES) as queue:
        if operation == "worker":
            async with Worker(queue, ignore, concurrency=len(payloads)):
                return await queue.join()
        for _ in range(calls):
            if operation == "put":
                await queue.put(payloads[0])
            elif operation == "put-all":
                await queue.put_all(payloads)
            else:
                await queue.get()
                queue.task_done()


async def bare(operation: str, name: str, calls: int, payloads: list[bytes]) -> None:
    client: Any = redis.asyncio.Redis.from_url(URL)
    async with client:
        for _ in range(calls):
            if operation.startswith("put"):
                await client.execute_command(*put_command(name, payloads))
            else:
                jobs = await client.execute_command("Q.GET", name, "COUNT", len(payloads), "FULL", "NOWAIT")
                ids, deliveries = ([job[field] for job in jobs] for field in (ID, DELIVERY))
                await client.execute_command("Q.DONE", name, *ids, "DELIVERY", *deliveries, "REPEATABLE")


def main() -> None:
    for line in sys.stdin:
        side, operation, name, jobs, payload_bytes, width = line.split()
        arguments = name, int(jobs) // int(width), [bytes(int(payload_bytes))] * int(width)
        start = time.perf_counter()
        if operation.startswith("blocking"):
            (blocking_bare if side == "bare" else blocking_ours)(*arguments)
        else:
            asyncio.run((bare if side == "bare" else ours)(operation, *arguments))
        print(jobs, time.perf_counter() - start, flush=True)


if __name__ == "__main__":
    main()
