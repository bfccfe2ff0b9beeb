"""The time until a reply or a push arrives: in a new server, and under steady writes.

The first rows time one exchange every 2 ms on new servers, in turns; the job's row is repeated after --warm-up
exchanges. The others send SET at a steady rate to a server with --keys strings, and count from the moment when a
command was due: alone, while one BGSAVE follows the other, and with appendfsync everysec. The times include the
client, which is written in Python.
"""
import itertools, random, time

from harness import REDIS
from harness.load import STRING_SET, paced, strings
from harness.resp import command
from harness.servers import running, until

OPTIONS = {
    "seconds": (5.0, 0.1, "the length of each row"),
    "warm-up": (30_000, 10, "jobs before the warm row"),
    "keys": (1_000_000, 5000, "keys under steady writes"),
    "rate": (50_000, 2000, "writes per second"),
}
USES_DISK = True
RANKS = (50, 99, 99.9)
PAUSE_SECONDS = 0.002


def timed(sender, request, receiver, pause=PAUSE_SECONDS):
    """The milliseconds from sending the request until the receiver has input."""
    time.sleep(pause)  # the server is idle, and a blocking command has begun to wait
    begin = time.perf_counter()
    sender.socket.sendall(request)
    receiver.read()
    millis = (time.perf_counter() - begin) * 1000
    if sender is not receiver:
        sender.read()
    return millis


def reply(server):
    client, request = server.connect(), command("GET", "key")
    return lambda: timed(client, request, client)


def message(server):
    publisher, subscriber, request = server.connect(), server.connect(), command("PUBLISH", "news", "hello")
    subscriber.call("SUBSCRIBE", "news")
    return lambda: timed(publisher, request, subscriber)


def job(server, warm_up=0):
    producer, consumer = server.connect(), server.connect()
    if server.name == REDIS:
        put, get = command("LPUSH", "jobs", "payload"), command("BRPOP", "jobs", 0)
    else:
        put, get = command("Q.PUT", "jobs", "payload"), command("Q.GET", "jobs")

    def exchange(pause=PAUSE_SECONDS):
        consumer.socket.sendall(get)
        return timed(producer, put, consumer, pause)

    for _ in range(warm_up):
        exchange(pause=0)
    producer.call("DEL", "jobs")  # or the leases of earlier jobs would end meanwhile
    return exchange


EXCHANGES = {
    "`GET` in the first seconds": reply,
    "from `PUBLISH` to the subscriber": message,
    "from `Q.PUT` to a waiting `Q.GET` (Redis: `LPUSH`, `BRPOP`)": job,
}


def measure(options, figures):
    with running(options) as servers:
        warm = {"the same on a warm server": lambda server: job(server, options.warm_up)}
        for row, kind in (EXCHANGES | warm).items():
            exchanges, rounds, end = [kind(server) for server in servers], [], time.monotonic() + options.seconds
            while not rounds or time.monotonic() < end:
                rounds.append([exchange() for exchange in exchanges])
            for server, times in zip(servers, zip(*rounds)):
                figures.add_percentiles(row, server.name, times, ranks=RANKS)
        for server in servers:
            server.client.call("DEL", "jobs")
            steady_writes(server, options, figures)


def steady_writes(server, options, figures):
    def writes():
        return [STRING_SET % int(random.random() * options.keys) for _ in range(options.rate // 1000)]

    def writes_and_snapshots(batches=itertools.count()):
        if next(batches) % 100 == 0:
            administrator.socket.sendall(command("BGSAVE"))  # refused while the last one runs
        return writes()

    def phase(name, batch):
        times = paced(server.client, batch, options.seconds)
        figures.add_percentiles(f"`SET` at {options.rate:,} per second{name}", server.name, times, ranks=RANKS)

    def await_files():
        until("the server's files", lambda: all(server.info(field) == "0" for field in (
            "rdb_bgsave_in_progress", "aof_rewrite_in_progress", "aof_rewrite_scheduled")))

    administrator = server.connect()
    server.client.load(strings(options.keys))
    paced(server.client, writes, options.seconds / 2)
    phase("", writes)
    phase(", during `BGSAVE`", writes_and_snapshots)
    await_files()
    server.client.call("CONFIG", "SET", "appendonly", "yes")
    await_files()
    phase(", with `appendonly yes`", writes)
    server.client.call("CONFIG", "SET", "appendonly", "no")  # leaves the disk to the next server


def tables(figures):
    return figures.percentile_table(RANKS)
