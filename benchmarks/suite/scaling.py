"""Commands per second of the engine without sockets, on more and more threads (JMH).

Each thread is an event loop, and runs pipelines of 16 commands on its share of a million keys. The append-only file is
written before the replies of each turn, and never fsynced. The serial share is that of Amdahl's law for the speed-up.

Then the programs of `applications` show how much of a real server's work holds all shards: the time of their scripts in
INFO commandstats, as a share of the server's CPU time without JIT compilation. That time includes any in which the
thread had no core, so the share is an upper bound.
"""
import os, re

from harness import OURS
from harness.builds import benchmarks_jar
from harness.figures import number, table
from harness.servers import running
from suite import applications
from suite.jmh import run_jmh

CORES = len(os.sched_getaffinity(0))
OPTIONS = {
    "threads": (",".join(str(1 << i) for i in range(min(CORES, 64).bit_length())), "1,2", "the numbers of threads, from 1"),
    "rounds": (1, 1, "rounds"),
    "warm-up": (4, 0, "ignored rounds of each application"),
}
LOADS = {"GET": "`GET`", "SET": "`SET`", "SET_WITH_AOF": "`SET` with the append-only file", "SCRIPT": "`EVAL` of one `SET`"}
SCRIPT_MICROS = re.compile(r"cmdstat_(?:eval|fcall)\w*:calls=\d+,usec=(\d+)")


def prepare(options):
    benchmarks_jar()
    applications.prepare(options)


def measure_shares(options, figures):
    with running(options) as servers:
        server = servers[0]
        for name, program in applications.PROGRAMS.items():
            server.client.call("FLUSHALL")
            with applications.clients(name, servers, program.operations // (100 if options.quick else 2)) as run:
                for _ in range(options.warm_up):
                    run(server)
                server.client.call("CONFIG", "RESETSTAT")
                cpu = server.warm_cpu()
                run(server)
                micros = sum(map(int, SCRIPT_MICROS.findall(server.client.call("INFO", "commandstats"))))
                figures.add(program.title, OURS, micros / 1e6 / (server.warm_cpu() - cpu))


def measure(options, figures):
    prepare(options)
    measure_shares(options, figures)
    for threads in options.threads.split(",") * options.rounds:
        for result in run_jmh("Scaling", "-t", threads, *(["-wi", "0", "-i", "1"] if options.quick else [])):
            figures.add(f"{LOADS[result['params']['load']]}/{threads}", OURS, result["primaryMetric"]["score"])


def tables(figures):
    def cells(load, threads):
        rate = figures.median(f"{load}/{threads}", OURS)
        speed_up, count = rate / figures.median(f"{load}/1", OURS), int(threads)
        serial = f"{(count / speed_up - 1) / (count - 1):.0%}" if count > 1 else ""
        return [load, threads, number(rate), f"{speed_up:.2f}", serial]

    rates = table(["", "threads", "commands/s", "speed-up", "serial share"],
                  [cells(*row.split("/")) for load in LOADS.values() for row in figures.samples if row.startswith(load + "/")])
    shares = table(["", "share of the CPU time that holds all shards"],
                   [[program.title, f"{figures.median(program.title, OURS):.0%}"] for program in applications.PROGRAMS.values()])
    return f"{rates}\n\n{shares}"
