"""The gaps in writes when the leader of a replication group with 500 MB is paused just above the election timeout.

One client writes to each member without a break, and reconnects after an error. So the leader has uncommitted changes when
SIGSTOP pauses it, and must reload its data if it is deposed. A gap is the longest time without an acknowledged write, from
the start of a pause until all members have caught up again. It includes the pause.
"""
import concurrent.futures, contextlib, signal, statistics, threading, time

from harness import REDIS, Failure
from harness.builds import programs
from harness.groups import ReplicationGroup, call
from harness.resp import Connection, ErrorReply
from harness.servers import until
from suite.group_recovery import VALUE_BYTES, load

OPTIONS = {"megabytes": (500, 10, "the size of the data"),
           "pauses": (10, 1, "the number of pauses"),
           "millis": (1050, 1050, "the length of a pause; cluster-election-timeout is 1000")}


def write(member, times, done):
    while not done.wait(0.02):
        with contextlib.suppress(ErrorReply, Failure, OSError), Connection(member.port) as client:
            while not done.is_set():
                client.call("INCR", "probe")
                times.append(time.perf_counter())


def has_recovered(group):
    with contextlib.suppress(OSError):
        return call(group.leader(), "WAIT", 2, 1000) == 2


def gap_of_pause(group, seconds, times):
    leader = group.leader().process
    begin = time.perf_counter()
    leader.send_signal(signal.SIGSTOP)
    time.sleep(seconds)
    leader.send_signal(signal.SIGCONT)
    time.sleep(1)  # an election may begin only now
    until("all members", lambda: has_recovered(group))
    time.sleep(1)
    moments = [begin, *sorted(each for each in times if each > begin), time.perf_counter()]
    return max(b - a for a, b in zip(moments, moments[1:]))


def measure(options, figures):
    keys = options.megabytes * 1_000_000 // VALUE_BYTES
    for build in programs(options, without=[REDIS]).items():
        times, done = [], threading.Event()
        with ReplicationGroup(*build) as group, concurrent.futures.ThreadPoolExecutor() as threads:
            load(group, keys, keys)
            group.settle()
            writers = [threads.submit(write, member, times, done) for member in group.members]
            try:
                until("a write", lambda: times)
                gaps = [gap_of_pause(group, options.millis / 1000, times) for _ in range(options.pauses)]
            finally:
                done.set()
            for writer in writers:
                writer.result()
            reloads = sum(member.log.read_text().count("reloading the data") for member in group.members)
        figures.add("longest gap in writes, ms", group.name, max(gaps) * 1000)
        figures.add("median gap, ms", group.name, statistics.median(gaps) * 1000)
        figures.add("reloads", group.name, reloads)
