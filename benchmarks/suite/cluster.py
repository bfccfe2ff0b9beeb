"""Operations per second of a cluster of three, beside one server and a Redis Cluster.

All nodes run on this machine: 50 connections, 100,000 keys, values of 64 bytes. The single server and Redis have
appendfsync always. Redis is a master with two replicas, and gets WAIT 1 after each SET. redis-benchmark cannot send
that pair, so this program is the client of both clusters in those rows.
With --before, it measures only the writes of the two builds.
"""
import contextlib, random, selectors, time

from harness import BEFORE, OURS, REDIS
from harness.builds import programs
from harness.load import redis_benchmark
from harness.resp import Connection, ErrorReply, command
from harness.servers import Server, node_ports, until

OPTIONS = {
    "requests": (40_000, 500, "requests of a round without a pipeline; pipelines get ten times as many"),
    "rounds": (3, 1, "rounds"),
    "warm-up": (3, 0, "ignored rounds before them"),
}
CONNECTIONS, KEYS, VALUE = 50, 100_000, b"x" * 64
ALWAYS = "--appendonly", "yes", "--appendfsync", "always"
CLUSTER, SINGLE, REDIS_CLUSTER = "cluster", "one server", "Redis Cluster with `WAIT 1`"


def leader(nodes):
    def accepts_writes(node):
        with contextlib.suppress(ErrorReply):
            return node.client.call("SET", "k", "v")

    return until("a leader", lambda: next(filter(accepts_writes, nodes), None))


def join_redis(master, *replicas):
    master.client.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
    name = master.client.call("CLUSTER", "MYID")
    for replica in replicas:
        replica.client.call("CLUSTER", "MEET", "127.0.0.1", master.port)
        until("gossip", lambda: replica.client.call("CLUSTER", "REPLICATE", name))
    until("replicas", lambda: master.client.call("INFO", "replication").count("state=online") == len(replicas))


def scripted_rate(server, pipeline, requests, suffix=b""):
    batches = [b"".join(command("SET", f"key:{random.randrange(KEYS):012}", VALUE) + suffix for _ in range(pipeline))
               for _ in range(1000)]
    lines, missing, writes = pipeline * (2 if suffix else 1), {}, 0
    with selectors.DefaultSelector() as selector, contextlib.ExitStack() as connections:
        def send(connection):
            connection.socket.sendall(random.choice(batches))
            missing[connection] = lines

        begin = time.perf_counter()
        for _ in range(CONNECTIONS):
            connection = connections.enter_context(Connection(server.port))
            selector.register(connection.socket, selectors.EVENT_READ, connection)
            send(connection)
        while writes < requests:
            for key, _ in selector.select():
                replies = key.data.buffer[:key.data.read()]
                if b"-" in replies:
                    raise ErrorReply(replies.decode())
                missing[key.data] -= replies.count(b"\n")
                if not missing[key.data]:
                    writes += pipeline
                    send(key.data)
        return writes / (time.perf_counter() - begin)


def one_round(options, single, cluster, redis):
    """Yields a row, a column and a rate for each measurement."""
    for pipeline, requests in (1, options.requests), (16, 10 * options.requests):
        def rate(server, test):
            return requests / redis_benchmark(options, server, requests, "-t", test, "-P", pipeline, "-c", CONNECTIONS,
                                              "-r", KEYS, "-d", len(VALUE))[1]

        for test in "SET", "GET":
            yield f"`{test}`, pipeline {pipeline}, 1/s", CLUSTER, rate(leader(cluster), test)
            yield f"`{test}`, pipeline {pipeline}, 1/s", SINGLE, rate(single, test)
        row = f"`SET` from Python, pipeline {pipeline}, 1/s"
        yield row, CLUSTER, scripted_rate(leader(cluster), pipeline, requests)
        yield row, REDIS_CLUSTER, scripted_rate(leader(redis), pipeline, options.requests, command("WAIT", 1, 0))


def compare_builds(options, figures):
    """Measures only the writes of two builds' clusters, in turn."""
    ports = node_ports()
    with contextlib.ExitStack() as servers:
        clusters = {}
        for name in OURS, BEFORE:
            own = [next(ports) for _ in range(3)]
            settings = "--cluster-enabled", "yes", "--cluster-nodes", ",".join(f"127.0.0.1:{port}" for port in own)
            clusters[name] = [servers.enter_context(Server(name, programs(options)[name], *settings, port=port))
                              for port in own]
        for number in range(-options.warm_up, options.rounds):
            for pipeline, requests in (1, options.requests), (16, 10 * options.requests):
                for name, cluster in clusters.items():
                    seconds = redis_benchmark(options, leader(cluster), requests, "-t", "SET", "-P", pipeline,
                                              "-c", CONNECTIONS, "-r", KEYS, "-d", len(VALUE))[1]
                    if number >= 0:
                        figures.add(f"`SET`, pipeline {pipeline}, 1/s", name, requests / seconds)


def measure(options, figures):
    if options.before or options.before_settings:
        return compare_builds(options, figures)
    ports = node_ports()
    our_ports, redis_ports = ([next(ports) for _ in range(3)] for _ in range(2))
    with contextlib.ExitStack() as servers:
        def start(name, *settings, port=None):
            return servers.enter_context(Server(name, programs(options)[name], *settings, port=port))

        nodes = ",".join(f"127.0.0.1:{port}" for port in our_ports)
        single = start(OURS, *ALWAYS)
        cluster = [start(OURS, "--cluster-enabled", "yes", "--cluster-nodes", nodes, port=port) for port in our_ports]
        redis = [start(REDIS, *ALWAYS, "--cluster-enabled", "yes", "--repl-diskless-sync-delay", 0, port=port)
                 for port in redis_ports]
        join_redis(*redis)
        for number in range(-options.warm_up, options.rounds):
            for sample in one_round(options, single, cluster, redis):
                if number >= 0:
                    figures.add(*sample)
