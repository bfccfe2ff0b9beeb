"""Memory per key and per idle connection, and the resident memory of the process.

A key's bytes are the growth of the live heap after a full collection in Mini-Redis, and of used_memory in Redis.
Strings have 32 bytes, and their keys 10. Hashes have five fields with values of 10 bytes. Resident memory is read
before any forced collection, so it includes the JVM itself and uncollected garbage.

Resident memory understates a connection as far as that fits into heap that is resident already.
"""
from harness import OURS, REDIS
from harness.builds import programs
from harness.charts import Chart
from harness.load import strings
from harness.resp import command
from harness.servers import Server, allow_connections, running

OPTIONS = {
    "keys": (1_000_000, 5000, "strings; the number of hashes is a fifth of it"),
    "connections": (5000, 50, "idle connections"),
}
STRING, HASH = "a key with a string, bytes", "a key with a small hash, bytes"
EMPTY, FILLED = "the process without data, resident MB", "the process with all strings, resident MB"
CONNECTION = "an idle connection, resident bytes"
CHART = Chart("Memory (less is better)", {
    STRING: STRING, HASH: HASH, "the process without data, MB": EMPTY, "the process with a million strings, MB": FILLED})


def hashes(count):
    fields = [word for field in range(5) for word in (f"field{field}", "v" * 10)]
    return (command("HSET", f"h{key:09}", *fields) for key in range(count))


def stored(server):
    return int(server.info("used_memory")) if server.name == REDIS else server.live_heap()


def measure(options, figures):
    allow_connections(options.connections)
    with running(options) as servers:
        for server in servers:
            figures.add(EMPTY, server.name, server.resident() / 1e6)
            server.client.load(strings(options.keys))
            figures.add(FILLED, server.name, server.resident() / 1e6)
    with running(options) as servers:
        for server in servers:
            before = stored(server)
            for row, write, count in (STRING, strings, options.keys), (HASH, hashes, options.keys // 5):
                server.client.load(write(count))
                after = stored(server)
                figures.add(row, server.name, (after - before) / count)
                before = after
    for name, program in programs(options).items():
        with Server(name, program) as server:
            before = server.resident()
            for _ in range(options.connections):
                server.connect().call("PING")
            figures.add(CONNECTION, name, (server.resident() - before) / options.connections)


def tables(figures):
    return figures.table([STRING, HASH, CONNECTION, EMPTY, FILLED])


def phrases(figures):
    """For the README."""
    return {f"idle {server}": f"{figures.median(EMPTY, server):.0f} MB" for server in (OURS, REDIS)}
