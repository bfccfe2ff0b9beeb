"""A queue of at most five jobs, with one producer and three consumers.

    python queue_example.py redis://localhost

This is a program for asyncio.Queue, in which only the import and the line that makes the queue
have changed. A queue stays shut down, so delete the key `example` before you run it again.
"""

import asyncio
import sys
from collections import Counter

from mini_redis import Queue, QueueShutDown


async def consume(queue, name, done):
    try:
        while True:
            job = await queue.get()
            await asyncio.sleep((20 + job * 7 % 5 * 10) / 1000)
            print(f"{name} did job {job}")
            done[name] += 1
            queue.task_done()
    except QueueShutDown:
        return


async def main():
    queue = Queue("example", 5, url=sys.argv[1])
    done = Counter()
    consumers = [asyncio.create_task(consume(queue, f"consumer-{n}", done)) for n in (1, 2, 3)]
    for job in range(10):
        await queue.put(job)
        print(f"put job {job}")
    queue.shutdown()
    await queue.join()
    await asyncio.gather(*consumers)
    print(f"{len(done)} workers did {done.total()} jobs: {dict(done)}")


asyncio.run(main())
