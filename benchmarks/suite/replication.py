"""The cost of a replica for its master, its lag under full load, and the pause of a move into a replication group.

Each server has a replica of its own kind on this machine. The master has keys of 10 bytes with values of 32.
- Delays: a client sends a read and a write every millisecond, during BGSAVE, and during a full synchronization until the
  master has sent its snapshot. The receiver is redis-cli --rdb, since a replica that loads would compete for the cores.
- Load: redis-benchmark overwrites the keys as fast as it can, from 50 connections, without and with a replica. The
  lag is the difference of both offsets, sampled ten times a second, and expressed as the time that the master needs
  for this many bytes. The catch-up time begins when the load ends.
- The move: the steps of docs/guides/migrating.md, from CLIENT PAUSE on Redis to the first write that a replication group of three commits.
"""
import concurrent.futures, contextlib, itertools, pathlib, shutil, tempfile, time

from harness import OURS, REDIS, Failure
from harness.builds import output, programs, redis_tool
from harness.figures import percentile
from harness.load import paced, redis_benchmark, strings
from harness.resp import ErrorReply, command
from harness.servers import Server, node_ports, until

OPTIONS = {
    "keys": (1_000_000, 10_000, "keys of the master"),
    "requests": (30_000, 2_000, "requests of a round without a pipeline; pipelines get twenty times as many"),
    "rounds": (3, 1, "rounds"),
    "warm-up": (1, 0, "ignored rounds before them"),
}
THROUGH_A_FILE = "--repl-diskless-sync", "no"  # as Mini-Redis always does


def meanwhile(work, sample):
    """Calls sample() again and again while work() runs. Returns the result of the work, and the samples."""
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        running, samples = thread.submit(work), []
        while not samples or not running.done():
            samples.append(sample())
        return running.result(), samples


def delays(options, master):
    """Yields a row and a figure for each measurement."""
    def save():
        master.client.call("BGSAVE")
        until("the snapshot", lambda: master.info("rdb_bgsave_in_progress") == "0")

    def synchronize():
        with tempfile.NamedTemporaryFile() as file:
            output([redis_tool(options, "cli"), "-p", str(master.port), "--rdb", file.name])

    keys = (b"%010d" % (number * 7919 % options.keys) for number in itertools.count())
    client = master.connect()

    def batch():
        return [command("STRLEN", next(keys)), command("SET", next(keys), "v" * 32)]

    for name, work in ("`BGSAVE`", save), ("a full synchronization", synchronize):
        times = sum(meanwhile(work, lambda: paced(client, batch, 0.1))[1], [])
        yield f"during {name}: p99, ms", percentile(times, 99)
        yield f"during {name}: slowest reply, ms", max(times)


def offset(server):
    return int(server.info("master_repl_offset"))


def load(options, master, replica):
    """Yields rows and figures, for a master without a replica if that is None."""
    def lag():
        time.sleep(0.1)
        applied = offset(replica)
        return offset(master) - applied

    for pipeline, requests in (1, options.requests), (16, 20 * options.requests):
        def write():
            return redis_benchmark(options, master, requests, "-P", pipeline, "-r", options.keys,
                                   "SET", "key:__rand_int__", "v" * 32)

        name = f"`SET`, pipeline {pipeline}"
        if not replica:
            yield f"{name}: master's CPU without a replica, µs", write()[0] / requests * 1e6
            continue
        first, replica_cpu = offset(master), replica.cpu()
        (cpu, seconds, late), lags = meanwhile(lambda: (*write(), catch_up(master)), lag)
        millis = [1000 * seconds * max(0, behind) / (offset(master) - first) for behind in lags]
        yield f"{name}: master's CPU with a replica, µs", cpu / requests * 1e6
        yield f"{name}: replica's CPU, µs", (replica.cpu() - replica_cpu) / requests * 1e6
        yield f"{name}: rate with a replica, 1/s", requests / seconds
        yield f"{name}: largest lag in the first half, ms", max(millis[:(len(millis) + 1) // 2])
        yield f"{name}: largest lag in the second half, ms", max(millis[len(millis) // 2:])
        yield f"{name}: catch-up, ms", late * 1000


def catch_up(master):
    """Returns the seconds until the replica has all writes."""
    client, begin = master.connect(), time.perf_counter()
    client.call("SET", "last", "write")
    if client.call("WAIT", 1, 30_000) != 1:
        raise Failure(f"the replica of {master.name} does not catch up")
    return time.perf_counter() - begin


def move_into_replication_group(options, redis, snapshot):
    """Returns the seconds without writes."""
    ports = list(itertools.islice(node_ports(), 3))
    addresses = ",".join(f"127.0.0.1:{port}" for port in ports)
    with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(3) as threads:
        folders = [stack.enter_context(tempfile.TemporaryDirectory()) for _ in ports]
        nodes = [Server(OURS, programs(options)[OURS], "--cluster-nodes", addresses, port=port, folder=folder)
                 for port, folder in zip(ports, folders)]
        begin = time.perf_counter()
        redis.client.call("CLIENT", "PAUSE", 600_000, "WRITE")
        redis.client.call("SAVE")
        for folder in folders:
            shutil.copy(snapshot, folder)
        list(threads.map(stack.enter_context, nodes))
        serving = until("a leader", lambda: next((node for node in nodes if accepts_write(node)), None))
        seconds = time.perf_counter() - begin
        if serving.connect().call("DBSIZE") != redis.client.call("DBSIZE"):
            raise Failure("the replication group lacks keys")
        redis.client.call("CLIENT", "UNPAUSE")
        return seconds


def accepts_write(node):
    with contextlib.suppress(ErrorReply, ConnectionError):  # a node that does not lead closes the connection
        return node.connect().call("SET", "%010d" % 0, "v")


def measure(options, figures):
    def rounds(name, measurement):
        for number in range(-options.warm_up, options.rounds):
            for row, figure in measurement():
                if number >= 0:
                    figures.add(row, name, figure)

    for name, program in programs(options).items():
        with tempfile.TemporaryDirectory() as folder, \
                Server(name, program, *THROUGH_A_FILE, folder=folder) as master:
            master.client.load(strings(options.keys))
            rounds(name, lambda: delays(options, master))
            if name == REDIS:
                seconds = move_into_replication_group(options, master, pathlib.Path(folder, "dump.rdb"))
                figures.add("pause of a move from Redis into a replication group, s", OURS, seconds)
        with Server(name, program, *THROUGH_A_FILE) as master:
            master.client.load(command("SET", b"key:%012d" % key, b"v" * 32) for key in range(options.keys))
            rounds(name, lambda: load(options, master, None))
            with Server(name, program) as replica:
                begin = time.perf_counter()
                replica.client.call("REPLICAOF", "127.0.0.1", master.port)
                until("the replica", lambda: replica.info("master_link_status") == "up")
                figures.add("from `REPLICAOF` until the link is up, s", name, time.perf_counter() - begin)
                rounds(name, lambda: load(options, master, replica))
                if master.info("sync_full") != "1":
                    raise Failure(f"the replica of {name} was dropped for its lag")
