"""What a newcomer measures first: redis-benchmark against a new server, and a JUnit run with one test.

redis-benchmark runs with its defaults, but without its long LRANGE tests, against a server that has just started. So its
first tests meet a cold JIT compiler. Each server runs with its shipped defaults, and again with its append-only file
switched: ours off, and that of Redis on. The JUnit run is a whole JVM, from its start to its exit, with one test that uses
Lettuce. It runs on Mini-Redis and on jedis-mock, each with the class path that its user would have.
"""
import csv, pathlib, resource, statistics, subprocess, tempfile, time

from harness import OURS, REDIS, ROOT, conditions
from harness.builds import jdk_tool, library, output, peer_class_path, programs, redis_tool
from harness.embedded import embedded_class_paths, jedis_mock_class_path, jedis_mock_version
from harness.figures import table
from harness.servers import Server

OPTIONS = {
    "rounds": (3, 1, "new servers for redis-benchmark"),
    "requests": (100_000, 1000, "requests of each test of redis-benchmark"),
    "jvms": (7, 1, "JUnit runs for each server"),
}
PEER = "jedis-mock"
TESTS = "ping,set,get,incr,lpush,rpop,sadd,hset,zadd,mset"
OURS_WITHOUT, REDIS_WITH = f"{OURS}, `appendonly no`", f"{REDIS}, `appendonly yes`"
ELAPSED, CPU = "a JUnit run with one test, ms elapsed", "a JUnit run with one test, ms of CPU"


class ShippedServer(Server):
    """A server that keeps its default save points, and so the default of its append-only file."""

    def place(self, folder: pathlib.Path) -> list[object]:
        return ["--port", self.port, "--bind", "127.0.0.1", "--dir", folder]


def prepare(options):
    """The class path of each JUnit run, with the name of its test class."""
    subprocess.run([ROOT / "bin/build", "frameworks/junit"], check=True, capture_output=True)
    extension = [jar for module in ("junit", "spring") for jar in ROOT.glob(f"frameworks/{module}/target/mini-redis-*.jar")
                 if not jar.stem.endswith(("-sources", "-javadoc", "-tests"))]
    libraries = peer_class_path("junit").strip()
    return {OURS: ("OnMiniRedis", [*embedded_class_paths(options)[OURS], *extension, libraries]),
            PEER: ("OnJedisMock", [*jedis_mock_class_path(), libraries])}


def joined(*paths):
    return ":".join(map(str, paths))


def children_cpu():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure_junit(options, figures):
    runs = prepare(options)
    conditions.ran(jedis_mock_version(), library("Lettuce", "lettuce-core", peer_class_path("junit")))
    with tempfile.TemporaryDirectory() as classes:
        output([jdk_tool("javac"), "-proc:none", "-d", classes, "-cp", joined(*runs[OURS][1], *runs[PEER][1]),
                ROOT / "benchmarks/peers/junit/OneTest.java"])
        for _ in range(options.jvms):
            for name, (test, path) in runs.items():
                cpu, begin = children_cpu(), time.perf_counter()
                output([jdk_tool("java"), "-cp", joined(classes, *path), "OneTest", test])
                figures.add(ELAPSED, name, (time.perf_counter() - begin) * 1000)
                figures.add(CPU, name, (children_cpu() - cpu) * 1000)


def measure(options, figures):
    servers = programs(options)
    servers |= {OURS_WITHOUT: [*servers[OURS], "--appendonly", "no"], REDIS_WITH: [*servers[REDIS], "--appendonly", "yes"]}
    for _ in range(options.rounds):
        for name, program in servers.items():
            with ShippedServer(name, program) as server:
                lines = subprocess.check_output([redis_tool(options, "benchmark"), "-p", str(server.port), "--csv",
                                                 "-n", str(options.requests), "-t", TESTS], text=True)
                for test in csv.DictReader(lines.splitlines()):
                    figures.add(f"`{test['test']}`, requests/s", name, float(test["rps"]))
    measure_junit(options, figures)


def tables(figures):
    others = OURS_WITHOUT, REDIS, REDIS_WITH
    tests = [row for row in figures.samples if row not in (ELAPSED, CPU)]
    means = [f"**{statistics.geometric_mean(figures.multiple(row, OURS, other) for row in tests):.2f}**" for other in others]
    rates = table(["", OURS, *others], [*([row, *(figures.cell(row, name) for name in (OURS, *others))] for row in tests),
                                        [f"**{OURS} as a multiple**, geometric mean", "", *means]])
    junit = table(["", OURS, PEER, f"{OURS} / {PEER}"],
                  [[row, figures.cell(row, OURS), figures.cell(row, PEER), f"{figures.multiple(row, OURS, PEER):.2f}"]
                   for row in (ELAPSED, CPU)])
    return rates + "\n\n" + junit
