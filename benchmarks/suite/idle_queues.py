"""The CPU time that idle queues cost a Java program and its server.

Each queue is declared and has a worker, as with the Spring starter, and no job is put. The figures are CPU time
over elapsed time, so they also hold on a busy machine.
"""
from harness import OURS, REDIS
from harness.builds import benchmarks_jar, java, programs
from harness.load import Driver
from harness.servers import Server, allow_connections, until

OPTIONS = {
    "queues": (1000, 20, "idle queues"),
    "seconds": (20.0, 0.1, "the length of a round"),
    "rounds": (3, 1, "rounds"),
    "warm-up": (3, 0, "ignored rounds before them, in which the JIT compiler still works"),
}


def prepare(_):
    benchmarks_jar()


def measure(options, figures):
    allow_connections(options.queues)
    with Server(OURS, programs(options, without=[REDIS])[OURS]) as server:
        with Driver(java("IdleWorkers", server.port, options.queues)) as driver:
            until("all workers wait", lambda: int(server.info("blocked_clients")) == options.queues)
            for number in range(-options.warm_up, options.rounds):
                cpu = server.cpu()
                micros, seconds = driver.round(options.seconds)
                if number >= 0:
                    figures.add("the program, % of a core", OURS, micros / 1e4 / seconds)
                    figures.add("the server, % of a core", OURS, (server.cpu() - cpu) * 100 / seconds)
