"""A replication group beside etcd, with a round trip of 2 and of 30 ms between the members.

Proxies on this machine delay the bytes between the members; they limit no bandwidth and lose nothing. The clients are
next to the leader, and run in one thread of this program. Each has one request at a time, on a connection of its own
or on one that all share. Beside the readers, one further client writes, whose requests count too. The fsyncs are those
of the leader's log. The groups take turns. The rounds of a single writer are ten times as long.
"""
import contextlib, random, re, time

from harness import OURS, REDIS
from harness.clients import closed_loop, connected, random_bytes
from harness.figures import table
from harness.groups import groups

OPTIONS = {
    "seconds": (1.0, 0.05, "the length of a round"),
    "rounds": (3, 1, "rounds"),
    "warm-up": (4.0, 0.05, "the seconds of each of three loads that warm up a group"),
    "only": ("", "30 ms.*50", "a regular expression for the rows to measure"),
}
USES_DISK = True
ROUND_TRIPS_MS = 2, 30
LONGER = 10  # a single writer makes few writes per second, so one pause would decide a short round
COLUMNS = RATE, P50, FSYNCS = "per second", "p50, ms", "fsyncs per second"
SMALL, LARGE = random_bytes(100), random_bytes(20_000)


def writer(group, port):
    return group.writer(port, lambda: b"%d" % random.randrange(10_000), lambda: SMALL)


def reader(group, port):
    return group.reader(port, lambda: b"large")


LOADS = {  # what connects a client, the connections, and the clients on each
    "1 writer": (writer, 1, 1),
    "2 writers": (writer, 2, 1),
    "5 writers": (writer, 5, 1),
    "50 writers": (writer, 50, 1),
    "50 writers, one connection": (writer, 1, 50),
    "50 readers of 20 KB": (reader, 50, 1),
    "50 readers of 20 KB, one connection": (reader, 1, 50),
}


def run(group, connect, connections, sharing, seconds):
    """Returns the milliseconds of each request, the seconds of all, and the number of fsyncs."""
    leader = group.leader()
    with (connected(connections, lambda: connect(group, leader.port)) as clients,
          connected(1 if connect is reader else 0, lambda: writer(group, leader.port)) as beside):
        fsyncs, begin = group.fsyncs(leader), time.perf_counter()
        times = closed_loop(clients * sharing + beside, seconds=seconds)
        return times, time.perf_counter() - begin, group.fsyncs(leader) - fsyncs


def warm_up(group, seconds):
    run(group, lambda _, port: group.writer(port, lambda: b"large", lambda: LARGE), 1, 1, 0)
    for load in (writer, 2, 1), (writer, 10, 5), (reader, 10, 5):
        run(group, *load, seconds)
    group.settle()


def measure(options, figures):
    peers = [group for group in groups(options) if group.name != REDIS]
    with contextlib.ExitStack() as stack:
        for group in peers:
            group.is_distant = True
            warm_up(stack.enter_context(group), options.warm_up)
        for millis in ROUND_TRIPS_MS:
            for group in peers:
                group.round_trip_ms.value = millis
            for title, load in LOADS.items():
                if re.search(options.only, row := f"{millis} ms, {title}"):
                    for group in peers * options.rounds:
                        times, seconds, fsyncs = run(group, *load, options.seconds * (LONGER if load[1:] == (1, 1) else 1))
                        figures.add(f"{row}: {RATE}", group.name, len(times) / seconds)
                        figures.add_percentiles(row, group.name, times, ranks=(50,))
                        figures.add(f"{row}: {FSYNCS}", group.name, fsyncs / seconds)


def tables(figures):
    rows = [row.removesuffix(f": {RATE}") for row in figures.samples if row.endswith(f": {RATE}")]
    return table(["round trip, load", "", *COLUMNS],
                 [[row if server == OURS else "", server, *(figures.cell(f"{row}: {column}", server) for column in COLUMNS)]
                  for row in rows for server in figures.servers(f"{row}: {RATE}")])
