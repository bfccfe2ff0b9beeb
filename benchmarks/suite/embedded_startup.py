"""The time that a test waits for a server in its own JVM, beside jedis-mock.

Each round starts a new JVM with default settings for each server, on the class path that its user would have: the
embedded jar and SLF4J, or jedis-mock and its dependencies. The first start includes the loading of classes. The small
test is ten commands on strings, a list and a hash. A script that reads one key follows it, and then a reset;
jedis-mock gets FLUSHALL instead.
"""
import statistics

from harness import OURS, conditions
from harness.builds import java, output
from harness.charts import Chart
from harness.embedded import embedded_class_paths, jedis_mock_class_path, jedis_mock_version

OPTIONS = {
    "rounds": (11, 1, "JVMs for each server"),
    "starts": (40, 3, "servers in each JVM"),
}
PEER = "jedis-mock"
FIRST = "first server of a JVM, until `PING` is answered, ms"
FIRST_TEST = "first server of a JVM, until a small test has run, ms"
FIRST_EVAL = "its first `EVAL`, ms"
NEXT = "later servers, until `PING` is answered, ms"
FIRST_RESET = "its first reset, ms"
RESET = "later resets, as between two tests, ms"
STOP = "stopping a server, ms"
CHART = Chart("Start inside a test (less is better)", {
    "first server of a JVM, ms": FIRST, "the same with a small test, ms": FIRST_TEST, "later servers, ms": NEXT})


def prepare(options):
    return embedded_class_paths(options) | {PEER: jedis_mock_class_path()}


def measure(options, figures):
    programs = {name: java("EmbeddedStartup", PEER if name == PEER else "mini-redis", options.starts, class_path=path)
                for name, path in prepare(options).items()}
    conditions.ran(jedis_mock_version())
    for _ in range(options.rounds):
        for name, program in programs.items():
            answered, tested, evaluated, reset, stopped = zip(*([int(nanos) / 1e6 for nanos in line] for line in output(program)))
            figures.add(FIRST, name, answered[0])
            figures.add(FIRST_TEST, name, tested[0])
            figures.add(FIRST_EVAL, name, evaluated[0])
            figures.add(FIRST_RESET, name, reset[0])
            figures.add(NEXT, name, statistics.median(answered[1:]))
            figures.add(RESET, name, statistics.median(reset[1:]))
            figures.add(STOP, name, statistics.median(stopped[1:]))


def phrases(figures):
    """For the conclusions, and the cells of the page that compares the test servers."""
    starts = {server: f"{figures.cell(FIRST, server)} ms, {figures.cell(NEXT, server)} ms" for server in (OURS, PEER)}
    return starts | {"reset": f"{figures.cell(RESET, OURS)} ms", "multiple": f"{figures.multiple(FIRST, OURS, PEER):.1f}"}
