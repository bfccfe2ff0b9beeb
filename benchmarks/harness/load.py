"""Ways to put load on a server."""
import os, subprocess, time

from . import Failure
from .builds import output, redis_tool
from .servers import Process

STRING_SET = b"*3\r\n$3\r\nSET\r\n$10\r\n%010d\r\n$32\r\n" + b"v" * 32 + b"\r\n"


def strings(count):
    """Commands that write keys of 10 bytes with values of 32."""
    return (STRING_SET % key for key in range(count))


def redis_benchmark(options, server, requests, *arguments):
    """Runs redis-benchmark on the last core. Returns the server's CPU seconds, and the elapsed seconds."""
    program = ["taskset", "-c", max(os.sched_getaffinity(0)), redis_tool(options, "benchmark"),
               "-p", server.port, "-n", requests, "-q", *arguments]
    cpu, begin = server.cpu(), time.perf_counter()
    output([*map(str, program)])
    return server.cpu() - cpu, time.perf_counter() - begin


def paced(connection, batch, seconds):
    """Sends batch() every millisecond: a list of commands whose replies are one line each.

    Returns the milliseconds from the moment when each batch was due to its last reply. So a stall
    counts for all batches that it delays.
    """
    times, begin = [], time.perf_counter()
    while time.perf_counter() < begin + seconds:
        commands = batch()
        request, due = b"".join(commands), begin + len(times) / 1000
        if (early := due - time.perf_counter()) > 0:
            time.sleep(early)
            due = time.perf_counter()  # a late wake-up of this client is not the server's
        connection.socket.sendall(request)
        connection.skip_lines(len(commands))
        times.append((time.perf_counter() - due) * 1000)
    return times


class Driver(Process):
    """A load generator in another language. It reads a line for each round, and prints operations and seconds."""

    def __init__(self, program):
        self.process = subprocess.Popen([*map(str, program)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        with self.process:
            self.process.kill()

    def round(self, *words):
        """Returns the number of operations, the seconds that they took, and any further figures of the line."""
        print(*words, file=self.process.stdin, flush=True)
        outcome = self.process.stdout.readline().split()
        if len(outcome) < 2:
            raise Failure(f"{' '.join(self.process.args)} has failed")
        return int(outcome[0]), *map(float, outcome[1:])
