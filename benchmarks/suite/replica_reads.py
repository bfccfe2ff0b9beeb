"""Rate and latency of reads on a replica: current ones, and those with cluster-stale-reads.

A replication group of three nodes runs on this machine, with 100,000 keys and values of 64 bytes. Rates are those of
50 connections. Latencies are those of one connection, which sends each GET just after an INCR on the leader; the last
row counts how often it has missed that write. Reads on the leader are shown for comparison.
"""
import contextlib, time

from harness import OURS
from harness.builds import programs
from harness.load import redis_benchmark
from harness.servers import Server, node_ports, until
from suite.cluster import CONNECTIONS, KEYS, VALUE

OPTIONS = {
    "requests": (30_000, 500, "requests of a round without a pipeline; pipelines get ten times as many"),
    "samples": (300, 20, "reads after a write in each round"),
    "rounds": (3, 1, "rounds"),
    "warm-up": (2, 0, "ignored rounds before them"),
}


def one_round(options, leader, reader):
    """Yields a row and a figure for each measurement."""
    for pipeline, requests in (1, options.requests), (16, 10 * options.requests):
        seconds = redis_benchmark(options, reader, requests, "-t", "GET", "-P", pipeline, "-c", CONNECTIONS, "-r", KEYS)[1]
        yield f"`GET`, pipeline {pipeline}, 1/s", requests / seconds
    times, missed = [], 0
    for _ in range(options.samples):
        written = leader.client.call("INCR", "counter")
        begin = time.perf_counter()
        read = reader.client.call("GET", "counter")
        times.append((time.perf_counter() - begin) * 1e6)
        missed += int(read or 0) != written
    times.sort()
    yield "`GET` after a write, median, µs", times[len(times) // 2]
    yield "`GET` after a write, 99th percentile, µs", times[len(times) * 99 // 100]
    yield "stale replies, %", 100 * missed / options.samples


def measure(options, figures):
    free = node_ports()
    ports = [next(free) for _ in range(3)]
    addresses = ",".join(f"127.0.0.1:{port}" for port in ports)
    with contextlib.ExitStack() as servers:
        nodes = [servers.enter_context(Server(OURS, programs(options)[OURS], "--cluster-nodes", addresses, port=port))
                 for port in ports]
        for node in nodes:
            node.client = node.connect()  # a node without a majority has closed the first connection

        def having(field):
            return [node for node in nodes if field in node.client.call("INFO", "replication")]

        until("two replicas", lambda: len(having("master_link_status:up")) == 2)
        (leader,), (current, stale) = having("role:master"), having("role:slave")
        stale.client.call("CONFIG", "SET", "cluster-stale-reads", "yes")
        redis_benchmark(options, leader, 10 * options.requests, "-t", "SET", "-P", 64, "-r", KEYS, "-d", len(VALUE))
        for number in range(-options.warm_up, options.rounds):
            for column, reader in ("replica", current), ("replica, stale reads", stale), ("leader", leader):
                for row, figure in one_round(options, leader, reader):
                    if number >= 0:
                        figures.add(row, column, figure)
