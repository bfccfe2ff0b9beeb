"""What a command, a stop and a start cost while the data grows to gigabytes.

One server at a time is filled to each size, with strings of 50 bytes to 7.5 KB and small hashes, all of random bytes.
At each size, one client sends pipelines of each command to other keys, and a second one reads a key every 2 ms to
find the longest stall. The CPU times of commands include the collector, but not the JIT compiler. The server is then stopped with a
final snapshot, and started from it. 8 GiB need 14 GiB of memory, and 9 GiB of disk space.

The script builds a hundred small tables, a job is put, taken and acknowledged, and the values of 50 KB expire after 100 ms.
"""
import contextlib, itertools, multiprocessing, os, pathlib, tempfile, time

from harness import OURS, REDIS, Failure
from harness.builds import programs
from harness.charts import TrendChart
from harness.figures import table
from harness.resp import Connection, command
from harness.servers import Server
from suite.steady_state import MIB, Workload, fill, probe, send

OPTIONS = {
    "sizes": ("0.5,2,8", "0.01,0.02", "GiB of used_memory in Mini-Redis; the other servers get the same keys"),
    "rounds": (3, 1, "of each command at each size, after a warm-up"),
    "seconds": (1.0, 0.05, "of the server's CPU time in each round"),
}
USES_DISK = True
BATCH_NUMBERS = itertools.count()
PATIENCE = 1800  # seconds for a stop or a start
SCRIPT = "local t = {} for i = 1, 100 do t[i] = {id = i, name = 'item' .. i} end return #t"
STALL, RESIDENT = "longest stall, ms", "resident, GiB"
SAVE, LOAD = "save, s of CPU", "load, s of CPU"
SAVE_ELAPSED, LOAD_ELAPSED = "save, s elapsed", "load, s elapsed"


def common_value(name, r):
    if r.item % 4 == 0:
        return command("HSET", name, *(word for i in range(5) for word in (f"field{i}", r.randbytes(120))))
    return command("SET", name, r.randbytes(r.randint(50, 950) if r.item % 4 == 1 else r.randint(2500, 7500)))


def job(name, r):
    return command("Q.PUT", "jobs", r.text(200, 800), "ID", name) + command("Q.GET", "jobs") + command("Q.DONE", "jobs", name)


DATA = Workload(200, common_value, variants=7)
COMMANDS = {
    "small SET, µs": Workload(1000, lambda _, r: command("SET", f"small:{r.number}:{r.item}", r.text(100)), variants=7),
    "script, µs": Workload(20, lambda *_: command("EVAL", SCRIPT, 0), variants=1),
    "job, µs": Workload(100, job, runs_on_redis=False, variants=7),
    "SET of 50 KB, µs": Workload(10, lambda name, r: command("SET", f"expiring:{name}", r.text(40_000, 60_000), "PX", 100)),
}
ROWS = *COMMANDS, STALL, RESIDENT, SAVE, LOAD


def sizes(figures):
    return list(dict.fromkeys(row.partition(":")[0] for row in figures.samples))


CHART = TrendChart("Costs as the data grows (less is better)",
                   lambda figures: {row: {size: f"{size}: {row}" for size in sizes(figures)} for row in ROWS})


def cpu_per_item(server, workload, seconds):
    """Sends batches for so much CPU time of the server, and returns its microseconds for each item."""
    batch, begin, cpu, count = workload.batches(workload.write), server.cpu(), server.warm_cpu(), 0
    while server.cpu() - begin < seconds:
        send(server, batch(next(BATCH_NUMBERS), count))
        count += 1
    return (server.warm_cpu() - cpu) / count / workload.items * 1e6


def run_commands(server, options, add):
    workloads = {row: each for row, each in COMMANDS.items() if each.runs_on_redis or server.name != REDIS}
    for workload in workloads.values() if server.name != REDIS else ():
        cpu_per_item(server, workload, 3 * options.seconds)
    longest = multiprocessing.RawValue("d")
    prober = multiprocessing.Process(target=probe, args=(server.port, longest), daemon=True)
    prober.start()
    for row, workload in workloads.items():
        for _ in range(options.rounds):
            add(row, cpu_per_item(server, workload, options.seconds))
    prober.kill()
    add(STALL, longest.value * 1000)
    add(RESIDENT, server.resident() / MIB / 1024)


def children_cpu():
    """The CPU time of all child processes that have ended."""
    return os.times().children_user + os.times().children_system


def stop_and_start(server, keys, add):
    begin, cpu = time.perf_counter(), children_cpu() + server.cpu()
    with Connection(server.port, PATIENCE) as client, contextlib.suppress(ConnectionError):
        client.call("SHUTDOWN", "SAVE")
    server.process.wait()
    add(SAVE, children_cpu() - cpu)
    add(SAVE_ELAPSED, time.perf_counter() - begin)
    server.restart()
    add(LOAD, server.cpu())
    add(LOAD_ELAPSED, server.start_seconds)
    if server.client.call("DBSIZE") < keys:
        raise Failure(f"{server.name} lacks keys after a restart")
    pathlib.Path(server.folder, "dump.rdb").unlink()


def measure(options, figures):
    batch, added = DATA.batches(DATA.write), {}
    for name, program in programs(options).items():
        with tempfile.TemporaryDirectory() as folder, Server(name, program, folder=folder, patience=PATIENCE) as server:
            stored = 0
            for size in options.sizes.split(","):
                def add(row, sample):
                    figures.add(f"{size} GiB: {row}", name, sample)

                if name == OURS:
                    added[size] = fill(server, lambda number: batch(stored + number, number), float(size) * 1024)
                else:
                    for number in range(added[size]):
                        send(server, batch(stored + number, number))
                stored += added[size]
                run_commands(server, options, add)
                stop_and_start(server, stored * DATA.items, add)


def tables(figures):
    def cell(row):
        theirs = figures.cell(row, REDIS)
        return figures.cell(row, OURS) + (f" ({theirs})" if theirs else "")

    rows = [[row, *(cell(f"{size}: {row}") for size in sizes(figures))] for row in (*ROWS, SAVE_ELAPSED, LOAD_ELAPSED)]
    return table(["Mini-Redis (Redis)", *sizes(figures)], rows)


def phrases(figures):
    """For the guides: the CPU time per GiB at the largest size."""
    largest = sizes(figures)[-1]
    return {name: f"{figures.median(f'{largest}: {row}', OURS) / float(largest.split()[0]):.0f} seconds"
            for name, row in (("stop", SAVE), ("start", LOAD))}
