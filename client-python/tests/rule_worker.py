"""The Python program of WorkerRulesTest; worker-rules.txt says what it does."""

import asyncio
import contextlib
import sys
import time

from mini_redis import TEXT, DoNotRetry, Producer, Queue, QueueConnectionError, RetryLater, Worker

URL = sys.argv[1]
HOUR = 3600


class Rule:
    def __init__(self, exit):
        self.exit = exit
        self.queues, self.workers, self.events = {}, {}, []
        self.go, self.holding = asyncio.Event(), asyncio.Event()

    def queue(self, name, **options):
        queue = Queue(name, url=URL, codec=TEXT, result_codec=TEXT, **options)
        return self.queues.setdefault(name, queue)

    async def answer(self, words):
        match words:
            case "work", name, concurrency, *limit:
                worker = Worker(
                    self.queue(name),
                    self.block if name == "blocking" else self.handle,
                    concurrency=int(concurrency),
                    time_limit=int(limit[0]) / 1000 if limit else None,
                )
                self.workers[worker] = asyncio.create_task(worker.stop_on_signals().run())
                self.workers[worker].add_done_callback(self.exit_after_the_last)
            case "declare", name:
                self.queue(name, max_deliveries=3)
            case "put", name, _ if name in self.queues:
                await self.queue(name).put("any")
            case "put", name, millis:
                try:
                    with Producer(name, url=URL, codec=TEXT) as producer:
                        producer.put("any", timeout=int(millis) / 1000)
                except QueueConnectionError:
                    return "unreachable"
            case "count", event:
                return self.events.count(event)
            case ["health"]:
                return "down" if any(worker.fetch_failure for worker in self.workers) else "up"
            case ["go"]:
                self.go.set()
            case ["stop"]:
                for task in self.workers.values():
                    task.cancel()
                    await asyncio.wait([task])
            case ["reset"]:
                await self.answer(["stop"])
                for queue in self.queues.values():
                    await queue.aclose()
            case _:
                raise ValueError(words)
        return "ok"

    def exit_after_the_last(self, _):
        if all(task.done() and not task.cancelled() for task in self.workers.values()):
            self.exit()

    def block(self, job):
        self.events.append("hold")
        while not self.go.is_set():
            time.sleep(0.005)
            if job.interrupted:
                return self.events.append("interrupted")

    async def handle(self, job):
        try:
            for action in job.payload.split(","):
                await self.act(job.steps, action)
            return "result"
        finally:
            self.events.append("ended")

    async def act(self, steps, action):
        match action:
            case _ if ":" in action:
                await self.wrap(steps, *action.split(":", 1))
            case "fail":
                raise ValueError("broken")
            case "fatal":
                raise DoNotRetry("hopeless")
            case "later":
                raise RetryLater(60)
            case "hold":
                await self.hold(action)
            case "charge" | "cleanup":
                await steps.run(action, self.events.append, action)
            case "slow-charge":
                await steps.run(action, self.hold, action)
            case "unencodable":
                await steps.run(action, object)
            case "sleep":
                await steps.sleep(action, HOUR)
            case "await":
                try:
                    self.events.append(f"approved-{await steps.await_('approval', timeout=HOUR)}")
                except TimeoutError:
                    self.events.append("unanswered")
            case _:
                self.events.append(action)
                verb, *children = action.split("-")
                if verb == "gather":
                    await steps.gather("parts", self.queue("pages"), children, timeout=HOUR)

    async def wrap(self, steps, how, action):
        match how:
            case "task":
                async with asyncio.TaskGroup() as group:
                    group.create_task(self.act(steps, action))
            case "inside":
                await steps.run("outer", self.act, steps, action)
            case "beside":
                charge = asyncio.create_task(self.act(steps, "slow-charge"))
                await self.holding.wait()
                await self.act(steps, action)
                await charge
            case "cause":
                try:
                    await self.act(steps, action)
                except Exception as error:
                    raise ValueError("wrapped") from error
            case "catch" | "swallow":
                with contextlib.suppress(Exception if how == "catch" else BaseException):
                    await self.act(steps, action)
            case "finally":
                try:
                    await self.act(steps, action)
                finally:
                    await self.act(steps, "cleanup")
            case _:
                raise ValueError(how)

    async def hold(self, action):
        self.events.append(action)
        self.holding.set()
        try:
            await self.go.wait()
        except asyncio.CancelledError:
            self.events.append("interrupted")
            raise


async def main():
    lines = asyncio.StreamReader()
    loop = asyncio.get_running_loop()
    await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    rule = Rule(lines.feed_eof)
    async for line in lines:
        print(await rule.answer(line.decode().split()), flush=True)
        if line == b"reset\n":
            rule = Rule(lines.feed_eof)


asyncio.run(main())
