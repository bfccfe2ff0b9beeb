"""Jobs per second of the queue, beside Redis Streams and BullMQ.

Commands: each of 8 connections puts a batch, gets one and acknowledges it, with Q.PUT or Q.MPUT, Q.GET and Q.DONE, or
with XADD, XREADGROUP and XACK. The same Java program loads both servers.

Workers: all jobs are put first. Then one worker with an empty handler runs 100 at once, until the last is acknowledged.
The Java worker runs with its automatic prefetch, and with prefetch(8000). BullMQ runs on Node.js and Redis.
Its rows are without the history of finished jobs (RESULTS 0), unless they name it. Times of CPU are the server's.
The build of --before runs its own worker, if it has benchmarks/target/benchmarks.jar; else it has no worker rows.

Flows: parents gather 100 children each, and workers with empty handlers run 100 parents and 100 children at once. The
time includes the put of the children, as it does for BullMQ's FlowProducer. Results have 16 bytes, and parents read them.
The rows of one large parent are the server's own time for a command, during which it holds the locks of the queues.

Payloads have 100 bytes. Needs node and npm; BullMQ is installed once, as peers/bullmq/package-lock.json lists it.

Streams have no command for a batch, so theirs is a pipeline of XADD.
"""
import contextlib, json, re, subprocess

from harness import OURS, REDIS, ROOT, conditions
from harness.builds import benchmarks_jar, builds, java, output
from harness.load import Driver
from harness.servers import running

OPTIONS = {
    "seconds": (1.0, 0.05, "the length of a round of commands"),
    "jobs": (100_000, 1000, "jobs of a round of the Java worker; BullMQ gets a tenth"),
    "flows-only": (0, 0, "1 measures only the flows, and the plain worker beside them"),
    "rounds": (3, 1, "rounds"),
    "warm-up": (4, 0, "ignored rounds before them"),
}
BULLMQ = ROOT / "benchmarks/peers/bullmq"
CONNECTIONS, CONCURRENCY, PAYLOAD_BYTES = 8, 100, 100
BATCHES = {1: "commands, one job at a time, jobs/s", 100: "commands, batches of 100, jobs/s"}
WORKER, PREFETCHING = "a worker, jobs/s", "a worker with `prefetch(8000)`, jobs/s"
HISTORY = "a worker with `prefetch(8000)` and the history, jobs/s"
FLOWS = {0: "children of flows, jobs/s", 16: "children of flows, with results, jobs/s"}
CHILDREN, LARGE = 100, 10_000


def prepare(_):
    benchmarks_jar()
    install_bullmq()


def install_bullmq():
    if not (BULLMQ / "node_modules").is_dir():
        subprocess.run(["npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts"], cwd=BULLMQ, check=True)


def bullmq_program(script, port):
    """The command for a script of peers/bullmq."""
    version = json.loads((BULLMQ / "node_modules/bullmq/package.json").read_text())["version"]
    conditions.ran(f"BullMQ {version} on Node.js {output(['node', '--version'])[0][0].removeprefix('v')}")
    return ["node", BULLMQ / script, port]


def server_micros(client, *command):
    """Runs a command, and returns the time that the server has spent in it."""
    client.call("CONFIG", "RESETSTAT")
    client.call(*command)
    return int(re.search(rf"cmdstat_{command[0].lower()}:calls=1,usec=(\d+)", str(client.call("INFO", "commandstats")))[1])


def large_parent(client):
    """How long the commands for a parent with many children hold up other clients, beside a put of as many jobs."""
    def gather(count):
        client.call("DEL", "one", "many")
        client.call("Q.PUT", "one", "parent", "ID", "p")
        delivery = client.call("Q.GET", "one")[0][4]
        return server_micros(client, "Q.GATHER", "one", "p", "all", "DELIVERY", delivery, "INTO", "many", "VALUES", count, *payloads[:count])

    payloads = ["x" * PAYLOAD_BYTES] * LARGE
    client.call("DEL", "many")
    rows = {"a put of 10,000 jobs, µs": server_micros(client, "Q.MPUT", "many", "VALUES", LARGE, *payloads)}
    rows["a gather of 10,000 children, µs"] = gather(LARGE)
    rows["canceling their parent, µs"] = server_micros(client, "Q.CANCEL", "one", "p")
    for count in (LARGE // 10, LARGE):
        gather(count)
        ids = [job[1] for job in client.call("Q.GET", "many", "COUNT", count)]
        micros = sum(server_micros(client, "Q.DONE", "many", *ids[i:i + 100], "RESULT", "r") for i in range(0, count, 100))
        rows[f"finishing {count:,} children of one parent, ns per child"] = micros * 1000 / count
    client.call("DEL", "one", "many")
    return rows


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
        take_turns([] if options.flows_only else turns)
        *ours, redis = servers
        with contextlib.ExitStack() as drivers:
            turns, with_history, jars = [], [], []
            for server in ours:
                jar = benchmarks_jar() if server.name == OURS else builds(options)[server.name] / "benchmarks/target/benchmarks.jar"
                if not jar.exists():
                    continue
                worker = drivers.enter_context(Driver(java("QueueWorkers", server.port, class_path=[jar])))
                workers[worker] = server
                jars.append((server, jar))
                turns.append((WORKER, server.name, worker, (options.jobs, CONCURRENCY, PAYLOAD_BYTES, 0)))
                if options.flows_only:
                    continue
                turns.append((PREFETCHING, server.name, worker, (3 * options.jobs, CONCURRENCY, PAYLOAD_BYTES, 8000)))
                with_history.append((HISTORY, server.name, worker, (3 * options.jobs, CONCURRENCY, PAYLOAD_BYTES, 8000)))
            bullmq = drivers.enter_context(Driver(bullmq_program("processed.mjs", redis.port)))
            turns.append((WORKER, "BullMQ", bullmq, (options.jobs // 10, CONCURRENCY, PAYLOAD_BYTES)))
            take_turns(turns)
            take_turns(with_history)  # after the others, since the finished jobs stay in the heap
            # Flows come last: they change what the JIT compiler makes of the rows above.
            turns = []
            flows = {}
            for server, jar in jars:
                server.client.call("DEL", "benchmark")
                flows[server.name] = drivers.enter_context(Driver(java("QueueFlows", server.port, class_path=[jar])))
                workers[flows[server.name]] = server
            bullmq_flows = drivers.enter_context(Driver(bullmq_program("flows.mjs", redis.port)))
            for result_bytes, row in FLOWS.items():
                words = (CHILDREN, CONCURRENCY, PAYLOAD_BYTES, result_bytes)
                turns += [(row, name, driver, (options.jobs // CHILDREN, *words)) for name, driver in flows.items()]
                turns.append((row, "BullMQ", bullmq_flows, (max(1, options.jobs // 10 // CHILDREN), *words)))
            take_turns(turns)
            for number in range(-5 * options.warm_up, 5 * options.rounds):  # these rounds are short
                for server in ours:
                    for row, value in large_parent(server.client).items():
                        if number >= 0:
                            figures.add(row, server.name, value)
