"""Jobs per second of default workers with an fsync for each write, beside db-scheduler, BullMQ and RabbitMQ.

All jobs are put first. Then one worker runs them, with its defaults except for the concurrency, which is 10 or 1. Its
handler is empty, or sleeps for 2 or 10 ms. Payloads have 100 bytes.

One Mini-Redis server, and the Redis of BullMQ, have `appendfsync always`. A replication group always syncs; its three
members share one machine and its disk. db-scheduler runs on PostgreSQL, with its default polling and with lock-and-fetch,
which its documentation recommends for high throughput. RabbitMQ has a quorum queue, and each of its consumers has
Spring AMQP's default prefetch of 250. The build of --before runs its own client, and needs benchmarks/target/benchmarks.jar.

Our worker fetches and acknowledges jobs in batches. Their mean size is read from the server's count of commands.

BullMQ needs node and npm, db-scheduler needs PostgreSQL, and RabbitMQ needs rabbitmq-server with Erlang's epmd on the PATH.

A job's time includes its fetch, its handler and its acknowledgement. We keep the history of finished jobs; BullMQ removes them.
"""
import contextlib, re

from harness import OURS, REDIS, ROOT, Failure, conditions, postgres, rabbitmq
from harness.builds import benchmarks_jar, builds, java, jdk_tool, library, peer_class_path, programs
from harness.charts import Chart
from harness.figures import span
from harness.groups import ReplicationGroup
from harness.load import Driver
from harness.servers import Server
from suite.queue import bullmq_program, install_bullmq

PEER_NAMES = ("db-scheduler", "BullMQ", "RabbitMQ")
OPTIONS = {
    "seconds": (1.0, 0.05, "the approximate length of a round with an empty handler"),
    "slow-jobs": (2500, 100, "jobs of a round with a handler of 10 ms, five times as many with 2 ms; fewer leave consumers of RabbitMQ idle"),
    "rounds": (5, 1, "rounds"),
    "warm-up": (5, 0, "ignored rounds before them, which also find the number of jobs"),
    "peers": (",".join(PEER_NAMES), ",".join(PEER_NAMES), "the peers to measure; '' for none"),
    "group": (1, 1, "0 leaves out the replication group"),
}
USES_DISK = True
PAYLOAD_BYTES, FIRST_JOBS = 100, 300
DEFAULT_PREFETCH = 0  # as QueueWorkers reads it
CASES = {"empty handler": (10, 0), "handler of 2 ms": (10, 2), "handler of 10 ms": (10, 10),
         "empty handler, concurrency 1": (1, 0)}
FSYNC = ("--appendonly", "yes", "--appendfsync", "always")
PEERS = ROOT / "benchmarks/peers"
POLLING = {"db-scheduler": "fetch", "db-scheduler, lock-and-fetch": "lock-and-fetch"}
SINGLE, GROUP = "one server", "a group of three"
RATE, BATCH = "jobs/s", "jobs per `Q.DONE`"
CHART = Chart("Job queue with fsync (more is better)", {
    f"ten handlers of {millis} ms, jobs/s": f"{SINGLE}, handler of {millis} ms, {RATE}" for millis in (10, 2)})


def peers(options):
    names = set(filter(None, options.peers.split(",")))
    if not names <= set(PEER_NAMES):
        raise Failure(f"--peers takes some of {','.join(PEER_NAMES)}, not {options.peers}")
    return names


def prepare(options):
    benchmarks_jar()
    if "db-scheduler" in peers(options):
        postgres.version()
        peer_class_path("db-scheduler")
    if "BullMQ" in peers(options):
        install_bullmq()
    if "RabbitMQ" in peers(options):
        rabbitmq.program()
        peer_class_path("rabbitmq")


def our_worker(build, port):
    """This clone's program, on the client of a build."""
    jar = build / "benchmarks/target/benchmarks.jar"
    if not jar.exists():
        raise Failure(f"{jar} is missing: run bin/build benchmarks in that clone")
    return java("QueueWorkers", port, class_path=[ROOT / "benchmarks/target/classes", jar])


def peer_worker(peer, source, *arguments):
    return [jdk_tool("java"), "-Dslf4j.internal.verbosity=ERROR", "-cp", peer_class_path(peer), PEERS / peer / source, *arguments]


def acknowledgements(server):
    """The calls of Q.DONE so far."""
    calls = re.search(r"cmdstat_q\.done:calls=(\d+)", server.client.call("INFO", "commandstats"))
    return int(calls[1]) if calls else 0


def measure(options, figures):
    def take_turns(deployment, workers, counted=None):
        """`workers` has the program of each column, and `counted` is the server of this build."""
        with contextlib.ExitStack() as stack:
            drivers = {column: stack.enter_context(Driver(program)) for column, program in workers.items()}
            rates = {}
            for number in range(-options.warm_up, options.rounds):
                for case, (concurrency, millis) in CASES.items():
                    if millis and number < 0:
                        continue
                    for column, driver in drivers.items():
                        jobs = (options.slow_jobs * 10 // millis if millis
                                else max(FIRST_JOBS, int(rates.get((case, column), 0) * options.seconds)))
                        prefetch = [DEFAULT_PREFETCH] if column in builds(options) else []
                        calls = acknowledgements(counted) if counted and column == OURS else None
                        done, seconds, *_ = driver.round(jobs, concurrency, PAYLOAD_BYTES, *prefetch, millis)
                        rates[case, column] = done / seconds
                        if number >= 0:
                            figures.add(f"{deployment}, {case}, {RATE}", column, done / seconds)
                            if calls is not None:
                                figures.add(f"{case}, {BATCH}", OURS, done / (acknowledgements(counted) - calls))

    prepare(options)
    commands = programs(options, without=[] if "BullMQ" in peers(options) else [REDIS])
    with contextlib.ExitStack() as servers:
        ours = {name: servers.enter_context(Server(name, commands[name], *FSYNC)) for name in builds(options)}
        workers = {name: our_worker(build, ours[name].port) for name, build in builds(options).items()}
        if "db-scheduler" in peers(options):
            database = servers.enter_context(postgres.postgres())
            workers |= {column: peer_worker("db-scheduler", "DbSchedulerWorker.java", database.url, polling)
                        for column, polling in POLLING.items()}
            conditions.ran(library("db-scheduler", "db-scheduler", peer_class_path("db-scheduler")))
        if "BullMQ" in peers(options):
            redis = servers.enter_context(Server(REDIS, commands[REDIS], *FSYNC))
            workers["BullMQ"] = bullmq_program("processed.mjs", redis.port)
        if "RabbitMQ" in peers(options):
            broker = servers.enter_context(rabbitmq.rabbitmq())
            workers["RabbitMQ"] = peer_worker("rabbitmq", "RabbitWorker.java", broker.port)
        take_turns(SINGLE, workers, ours[OURS])
    for name, build in builds(options).items() if options.group else ():
        with ReplicationGroup(name, commands[name]) as group:
            take_turns(GROUP, {name: our_worker(build, group.leader().port)})


def tables(figures):
    """The rates come with their range, since those of empty handlers vary widely."""
    rates, batches = ([row for row in figures.samples if row.endswith(unit)] for unit in (RATE, BATCH))
    return f"{figures.table(rates, figures.spread)}\n\n{figures.table(batches)}"


def phrases(figures):
    """For the conclusions: our rate with handlers that take time, as a multiple of each peer's with its better setting."""
    def multiples(*columns):
        return span(min(figures.multiple(row, OURS, column) for column in columns) for row in CHART.groups.values())

    return {"RabbitMQ": multiples("RabbitMQ"), "BullMQ": multiples("BullMQ"), "db-scheduler": multiples(*POLLING)}
