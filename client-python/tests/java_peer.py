"""The Python side of PythonClientTest, which kills a leader and a worker.

java_peer.py put URL                   puts 10 jobs, and prints their IDs
java_peer.py work URL [CONCURRENCY]    holds its jobs until it reads a line, and then echoes them
"""

import asyncio
import sys

from mini_redis import Producer, Queue, Worker

mode, url, *concurrency = sys.argv[1:]


async def work():
    go = asyncio.create_task(asyncio.to_thread(sys.stdin.readline))

    async def echo(job):
        print("holding a job of", "Python" if job.payload["number"] < 10 else "Java", flush=True)
        await asyncio.shield(go)
        return job.payload

    async with Queue("orders", url=url, lease=3, max_deliveries=0) as orders:
        worker = Worker(orders, echo, concurrency=int(concurrency[0]) if concurrency else 3)
        await worker.stop_on_signals().run()


if mode == "put":
    with Producer("orders", url=url) as producer:
        for number in range(10):
            print(producer.put({"number": number, "customer": "Zoë"}))
else:
    asyncio.run(work())
