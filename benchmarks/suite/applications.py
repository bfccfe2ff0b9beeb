"""Real programs on their own clients, beside Redis and Valkey: CPU time, p99 and resident memory.

BullMQ adds jobs with addBulk, and then one worker completes them, 100 at once; its p99 is that of a completion.
The others run on 16 threads of a JVM, for 5,000 users. Redisson changes an entry of a map under a lock. Spring loads a
session, reads a cache and saves the session. The rate limiter is a token bucket in Lua, on Lettuce.

Each program gets new servers, and each server gets three rounds in a row: the first round and all three are the figures
of a new server. Mini-Redis then warms up further. In the warm rounds the servers take turns, and the table has the median
and the range of these rounds. The CPU time is that of the whole process, with compilation and garbage collection.
Resident memory is read after the last round.

Needs node, npm and Maven, which install the clients once. All programs together take about 10 minutes; --programs runs fewer.

A server counts as warm after 64,000 to 400,000 operations, depending on the program. On Lettuce, the threads share a
connection, which pipelines their commands.
"""
import contextlib, statistics, typing

from harness import OURS, REDIS, ROOT, VALKEY, Failure, conditions
from harness.builds import jdk_tool, library, peer_class_path, programs, valkey
from harness.charts import Chart
from harness.figures import span, table, with_range
from harness.load import Driver
from harness.servers import Server
from suite.queue import bullmq_program, install_bullmq

OPTIONS = {
    "programs": ("bullmq,redisson,spring,limiter", "bullmq,redisson,spring,limiter", "the programs to run"),
    "scale": (1.0, 0.01, "a factor for the operations of a round"),
    "rounds": (9, 1, "warm rounds"),
}
JAVA = ROOT / "benchmarks/peers/applications"
NEW_ROUNDS = 3


class Program(typing.NamedTuple):
    title: str
    unit: str
    operations: int  # of a round
    warm_up: int  # rounds of Mini-Redis after those of a new server


PROGRAMS = {
    "bullmq": Program("BullMQ", "job", 20_000, 1),
    "redisson": Program("Redisson", "update", 8_000, 5),
    "spring": Program("Spring Session and cache", "request", 12_000, 5),
    "limiter": Program("Rate limiter", "call", 50_000, 5),
}
LIBRARIES = {"redisson": {"Redisson": "redisson"}, "limiter": {"Lettuce": "lettuce-core"},
             "spring": {"Spring Session": "spring-session-data-redis", "Lettuce": "lettuce-core"}}


def rows(program):
    """The rows of the first round, of all new rounds, of a warm round, of the two p99 and of the memory."""
    cpu = f"µs of CPU per {program.unit}"
    return [f"{program.title}: {name}" for name in (
        f"the first {program.operations:,}, {cpu}", f"the first {NEW_ROUNDS * program.operations:,}, {cpu}",
        f"warm, {cpu}", "p99 when new, ms", "p99 when warm, ms", "resident MB")]


CHART = Chart("Applications: CPU time (less is better)", {
    f"{program.title.removesuffix(' and cache')}, {state}, µs per {program.unit}": rows(program)[index]
    for program in PROGRAMS.values() for state, index in (("new", 0), ("warm", 2))})


def prepare(options):
    valkey(options)
    install_bullmq()
    peer_class_path("applications")


@contextlib.contextmanager
def clients(name, servers, operations):
    """Yields a function that runs a round of a program on a server, and returns its p99."""
    with contextlib.ExitStack() as stack:
        if name == "bullmq":
            nodes = {s: stack.enter_context(Driver(bullmq_program("processed.mjs", s.port))) for s in servers}
            yield lambda server: nodes[server].round(operations, 100, 100)[2]
            return
        conditions.ran(*(library(*each, peer_class_path("applications")) for each in LIBRARIES[name].items()))
        # Without the optimizing compiler, the client is as fast for the first server as for the last.
        jvm = stack.enter_context(Driver([
            jdk_tool("java"), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED",
            "-Dslf4j.internal.verbosity=ERROR", "-cp", peer_class_path("applications"), JAVA / "Applications.java"]))
        redis = next(server for server in servers if server.name == REDIS)
        jvm.round(name, stack.enter_context(Server(REDIS, redis.program)).port, operations // 2)
        yield lambda server: jvm.round(name, server.port, operations)[2]


def measure_program(name, servers, options, figures):
    program = PROGRAMS[name]
    operations = int(program.operations * options.scale)
    first, new, warm, p99_new, p99_warm, resident = rows(program)
    with clients(name, servers, operations) as run:
        for server in servers:
            begin = server.cpu()
            figures.add(p99_new, server.name, run(server))
            figures.add(first, server.name, (server.cpu() - begin) * 1e6 / operations)
            for _ in range(NEW_ROUNDS - 1):
                run(server)
            figures.add(new, server.name, (server.cpu() - begin) * 1e6 / operations / NEW_ROUNDS)
            for _ in range(0 if server.name in (REDIS, VALKEY) else program.warm_up):
                run(server)
        for number in range(options.rounds):
            leader = number % len(servers)  # no server always comes first
            for server in servers[leader:] + servers[:leader]:
                begin = server.cpu()
                figures.add(p99_warm, server.name, run(server))
                figures.add(warm, server.name, (server.cpu() - begin) * 1e6 / operations)
        for server in servers:
            figures.add(resident, server.name, server.resident() / 1e6)


def measure(options, figures):
    if unknown := set(options.programs.split(",")) - set(PROGRAMS):
        raise Failure(f"there is no program {', '.join(unknown)}")
    prepare(options)
    for name in options.programs.split(","):
        with contextlib.ExitStack() as stack:
            commands = programs(options) | {VALKEY: valkey(options)}
            measure_program(name, [stack.enter_context(Server(*server)) for server in commands.items()], options, figures)


def tables(figures):
    servers = OURS, REDIS, VALKEY
    return table(["", *servers, "Mini-Redis / Redis"], [
        [row, *(figures.cell(row, server) for server in servers), with_range(figures.ratios(row, OURS, REDIS), "{:.2f}".format)]
        for program in PROGRAMS.values() for row in rows(program) if row in figures.samples])


def phrases(figures):
    """The lowest and the highest multiple of Redis's figure among the programs."""
    return {name: span(statistics.median(figures.ratios(rows(program)[index], OURS, REDIS)) for program in PROGRAMS.values())
            for name, index in (("new", 0), ("warm", 2))}
