"""What an outage of the queue, and a full queue, do to the database pool of a Spring Boot shop, with and without the outbox.

The shop is that of the benchmark outbox, with a pool of ten. The server is killed. Each second then has two orders and two
unrelated queries, each on its own thread. Afterwards the server is started again, and the orders without a job are counted.
In the second case, 16 threads place 300 orders in a queue with maxSize 50, whose listener needs 50 ms and a connection.

Needs PostgreSQL and Maven.
"""
from harness import postgres
from suite.outbox import NO_OUTBOX, OUTBOX, prepare, shop

OPTIONS = {"seconds": (45, 2, "the length of the outage")}
USES_DISK = True


def measure(options, figures):
    prepare(options)
    with postgres.postgres() as database:
        for name in OUTBOX, NO_OUTBOX:
            with shop(name, options, database) as (application, server):
                server.process.kill()
                failed, median, longest = application.round("outage", options.seconds)
                server.restart()
                committed, missing = application.round("missing", 30)
                _, _, handled = application.round("orders", 300, 16, "limited")
            for row, sample in {
                "unrelated queries in the outage: p50, ms": median, "the slowest of them, ms": longest, "those that failed": failed,
                f"orders that committed, of {2 * options.seconds}": committed, "committed orders without a job": missing,
                "300 orders through a queue with `maxSize` 50, s": handled,
            }.items():
                figures.add(row, name, sample)
