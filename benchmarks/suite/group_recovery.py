"""A replication group with 1 GB, beside etcd and Redis: loading, a snapshot, replacing a member, a restart of all.

The groups are those of the benchmark `group`, one after the other. 50 clients load values of 10 KB that do not compress.
During each later step, one client writes every 10 ms; its pause is the longest time without an acknowledged write.
- Snapshot: all members of Mini-Redis compact their logs, for which the data is first written once more. Redis's master
  rewrites its append-only file. etcd keeps its data in a B-tree on disk, so its snapshot is `etcdctl snapshot save`.
- Replacing: a follower is killed, and starts with an empty directory. The step ends when it has all data.
- Restart: all members are killed and started. The step ends with the first acknowledged write. Files are in the page cache.
"""
import concurrent.futures, contextlib, itertools, time

from harness import Failure
from harness.clients import closed_loop, connected, random_bytes
from harness.groups import groups

OPTIONS = {"megabytes": (1000, 70, "the size of the data; at least 70")}
USES_DISK = True
VALUE_BYTES = 10_000


def load(group, keys, writes):
    numbers, value, port = itertools.cycle(range(keys)), random_bytes(VALUE_BYTES), group.leader().port
    with connected(50, lambda: group.writer(port, lambda: b"key:%d" % next(numbers), lambda: value)) as clients:
        closed_loop(clients, requests=writes, nudge=group.nudge)


def write_until(group, port, is_done):
    """Returns the times of the acknowledgements. After an error, it looks for the leader again."""
    times = []
    while True:
        with contextlib.suppress(Failure, OSError), \
                connected(1, lambda: group.writer(port, lambda: b"probe", lambda: b"x")) as client:
            while True:
                closed_loop(client, requests=1, nudge=group.nudge)
                times.append(time.perf_counter())
                if is_done():
                    return times
                time.sleep(0.01)
        port = group.leader().port


def measure_step(title, step, group, figures):
    group.settle()
    port = group.leader().port
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        begin, running = time.perf_counter(), thread.submit(step)
        times = [begin, *write_until(group, port, running.done)]
        running.result()
    figures.add(f"{title}, s", group.name, times[-1] - begin)
    figures.add(f"{title}: longest pause, ms", group.name, max(b - a for a, b in zip(times, times[1:])) * 1000)


def measure(options, figures):
    keys = options.megabytes * 1_000_000 // VALUE_BYTES
    for group in groups(options):
        with group:
            begin = time.perf_counter()
            load(group, keys, keys)
            figures.add(f"loading {options.megabytes:,} MB, MB/s", group.name, options.megabytes / (time.perf_counter() - begin))
            if hasattr(group, "postpone_snapshots"):
                group.postpone_snapshots()
                load(group, keys, keys + keys // 50)
            measure_step("a snapshot", group.snapshot, group, figures)
            follower = group.follower()
            measure_step("replacing a member", lambda: group.replace(follower), group, figures)
            group.settle()
            begin = time.perf_counter()
            group.kill()
            group.start()
            end = write_until(group, group.leader().port, lambda: True)[0]
            figures.add("a restart of all, which is one pause, s", group.name, end - begin)
