"""Jobs per second of the queue, beside Redis Streams and BullMQ.

Commands: each of 8 connections puts a batch, gets one and acknowledges it, with Q.PUT or Q.MPUT, Q.GET and Q.DONE, or
with XADD, XREADGROUP and XACK. The same Java program loads both servers.

Workers: all jobs are put first. Then one worker with an empty handler runs 100 at once, until the last is acknowledged.
The Java worker runs with its default prefetch, and with prefetch(8000). BullMQ runs on Node.js and Redis.
Its rows are without the history of finished jobs (RESULTS 0), unless they name it. Times of CPU are the server's.
The build of --before runs its own worker, if it has benchmarks/target/benchmarks.jar; else it has no worker rows.

Payloads have 100 bytes. Needs node and npm; BullMQ is installed once, as peers/bullmq/package-lock.json lists it.
"""
import contextlib, subprocess

from harness import OURS, REDIS, ROOT
from harness.builds import benchmarks_jar, builds, java
from harness.charts import Chart
from harness.load import Driver
from harness.servers import running

OPTIONS = {
    "seconds": (1.0, 0.05, "the length of a round of commands"),
    "jobs": (100_000, 1000, "jobs of a round of the Java worker; BullMQ gets a tenth"),
    "rounds": (3, 1, "rounds"),
    "warm-up": (4, 0, "ignored rounds before them"),
}
BULLMQ = ROOT / "benchmarks/peers/bullmq"
CONNECTIONS, CONCURRENCY, PAYLOAD_BYTES = 8, 100, 100
BATCHES = {1: "commands, one job at a time, jobs/s", 100: "commands, batches of 100, jobs/s"}
WORKER, PREFETCHING = "a worker, jobs/s", "a worker with `prefetch(8000)`, jobs/s"
HISTORY = "a worker with `prefetch(8000)` and the history, jobs/s"
CHART = Chart("Jobs per second (more is better)", {
    "one job at a time": BATCHES[1], "batches of 100": BATCHES[100], "a worker with an empty handler": WORKER})


def prepare(_):
    benchmarks_jar()
    install_bullmq()


def install_bullmq():
    if not (BULLMQ / "node_modules").is_dir():
        subprocess.run(["npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts"], cwd=BULLMQ, check=True)


def measure(options, figures):
    workers = {}  # the server of each Java worker

    def take_turns(turns):
        for number in range(-options.warm_up, options.rounds):
            for row, name, driver, words in turns:
                server = workers.get(driver)
                if server:
                    server.client.call("Q.CREATE", "benchmark")
                    server.client.call("Q.ALTER", "benchmark", "RESULTS", 3_600_000 if row == HISTORY else 0)
                cpu = server.cpu() if server else 0
                jobs, seconds, *_ = driver.round(*words)
                if number >= 0:
                    figures.add(row, name, jobs / seconds)
                    if server:
                        figures.add(row.replace("jobs/s", "ns of CPU per job"), name, (server.cpu() - cpu) * 1e9 / jobs)

    prepare(options)
    with running(options) as servers, Driver(java("JobLoad")) as driver:
        turns = []
        for batch, row in BATCHES.items():
            for server in servers:
                name, kind = ("Redis Streams", "streams") if server.name == REDIS else (server.name, "queue")
                turns.append((row, name, driver, (kind, server.port, CONNECTIONS, PAYLOAD_BYTES, batch, options.seconds)))
        take_turns(turns)
        *ours, redis = servers
        with contextlib.ExitStack() as drivers:
            turns, with_history = [], []
            for server in ours:
                jar = benchmarks_jar() if server.name == OURS else builds(options)[server.name] / "benchmarks/target/benchmarks.jar"
                if not jar.exists():
                    continue
                worker = drivers.enter_context(Driver(java("QueueWorkers", server.port, class_path=[jar])))
                workers[worker] = server
                turns.append((WORKER, server.name, worker, (options.jobs, CONCURRENCY, PAYLOAD_BYTES, 0)))
                turns.append((PREFETCHING, server.name, worker, (3 * options.jobs, CONCURRENCY, PAYLOAD_BYTES, 8000)))
                with_history.append((HISTORY, server.name, worker, (3 * options.jobs, CONCURRENCY, PAYLOAD_BYTES, 8000)))
            bullmq = drivers.enter_context(Driver(["node", BULLMQ / "processed.mjs", redis.port]))
            take_turns([*turns, (WORKER, "BullMQ", bullmq, (options.jobs // 10, CONCURRENCY, PAYLOAD_BYTES))])
            take_turns(with_history)  # last, since the finished jobs stay in the heap
