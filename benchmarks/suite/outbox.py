"""A Spring Boot shop on PostgreSQL, with and without the outbox, beside db-scheduler on the same database.

Each transaction inserts an order and puts its job, whose handler does nothing. The pool has Spring's ten connections.
Mini-Redis runs with appendfsync always, so that a job is as durable as a row. db-scheduler polls by lock-and-fetch. It is
measured twice: woken after each commit, and idle until all orders are committed, which is the best case of its default
of a poll every ten seconds. The time to the handler starts when the database has confirmed the commit; one order is placed at a time.

Needs PostgreSQL and Maven.
"""
import contextlib, functools, subprocess, tempfile

from harness import OURS, REDIS, ROOT, conditions, postgres
from harness.builds import jdk_tool, library, peer_class_path, programs
from harness.load import Driver
from harness.servers import Server

OPTIONS = {
    "orders": (5000, 100, "orders of a round"),
    "rounds": (5, 1, "rounds, after those that warm up"),
    "warm-up": (3, 0, "rounds that are not counted"),
}
USES_DISK = True
DURABLE = "--appendonly", "yes", "--appendfsync", "always"
MODULES = "client", "frameworks/queue-spring-boot-starter"
OUTBOX, NO_OUTBOX, WOKEN, IDLE = "with the outbox", "without it", "db-scheduler, woken", "db-scheduler, idle"
SETTINGS = {
    OUTBOX: ["--mini-redis.queue.outbox.enabled=true", "--mini-redis.queue.outbox.initialize-schema=always"],
    NO_OUTBOX: [],
    WOKEN: ["--mini-redis.queue.enabled=false", "--db-scheduler=woken"],
    IDLE: ["--mini-redis.queue.enabled=false", "--db-scheduler=idle"],
}


@functools.cache
def class_path():
    subprocess.run([ROOT / "bin/build", MODULES[-1]], check=True)
    return ":".join([*(str(ROOT / module / "target/classes") for module in MODULES), peer_class_path("db-scheduler"), peer_class_path("shop")])


def prepare(_):
    class_path()


@contextlib.contextmanager
def shop(name, options, database):
    """Yields the application and its Mini-Redis. Each has its own schema in the database."""
    conditions.ran(library("Spring Boot", "spring-boot", class_path()))
    if name in (WOKEN, IDLE):
        conditions.ran(library("db-scheduler", "db-scheduler", class_path()))
    schema = f"shop{list(SETTINGS).index(name)}"
    database.sql(f"CREATE SCHEMA {schema}; SET search_path = {schema}; CREATE TABLE orders (id INT PRIMARY KEY, done BOOLEAN);"
                 + postgres.DB_SCHEDULER_TABLE)
    with tempfile.TemporaryDirectory() as folder, Server(OURS, programs(options, without=[REDIS])[OURS], *DURABLE, folder=folder) as server:
        with Driver([jdk_tool("java"), "--enable-native-access=ALL-UNNAMED", "-Dslf4j.internal.verbosity=ERROR", "-cp", class_path(),
                     ROOT / "benchmarks/peers/shop/Shop.java", "--spring.main.banner-mode=off", "--logging.level.root=error", *SETTINGS[name],
                     f"--spring.datasource.url={database.url}&currentSchema={schema}", f"--spring.data.redis.port={server.port}"]) as application:
            application.round("orders", 20, 1, "orders")
            yield application, server


def measure(options, figures):
    prepare(options)
    with postgres.postgres() as database, contextlib.ExitStack() as stack:
        shops = {name: stack.enter_context(shop(name, options, database))[0] for name in SETTINGS}
        for number in range(-options.warm_up, options.rounds):
            for name, application in shops.items():
                count, committed, handled = application.round("orders", options.orders, 8, "orders")
                rows = {"8 threads, committed orders/s": count / committed, "8 threads, handled orders/s": count / handled}
                if name != IDLE and number >= -1:
                    _, median, p99 = application.round("latency", options.orders // 50)
                    rows |= {"commit to handler: p50, ms": median, "commit to handler: p99, ms": p99}
                for row, sample in rows.items() if number >= 0 else ():
                    figures.add(row, name, sample)
