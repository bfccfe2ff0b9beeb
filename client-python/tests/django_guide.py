"""Runs the guide's section on Django, for PythonClientTest. Arguments: the queue's and JDBC URL."""

import asyncio
import contextlib
import gc
import sys
import threading
from pathlib import Path
from urllib.parse import urlsplit

import django
import psycopg
from asgiref.sync import sync_to_async
from django.conf import settings
from django.core.management import call_command
from django.db import connection, transaction

from mini_redis import Queue, Worker

URL, PORT = sys.argv[1], urlsplit(sys.argv[2].removeprefix("jdbc:")).port
CONCURRENCY = 10

settings.configure(
    INSTALLED_APPS=["django.contrib.contenttypes", "django.contrib.auth"],
    DATABASES={
        "default": {
            "ENGINE": "django.db.backends.postgresql",
            "HOST": "127.0.0.1",
            "PORT": PORT,
            "NAME": "postgres",
            "USER": "test",
            "CONN_MAX_AGE": 600,
            "CONN_HEALTH_CHECKS": True,
        }
    },
)
django.setup()
call_command("migrate", verbosity=0)
admin = psycopg.connect(
    host="127.0.0.1", port=PORT, dbname="postgres", user="test", autocommit=True
)
OTHERS = "FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()"


def count(query):
    return admin.execute(f"SELECT count(*) {query}").fetchone()[0]


def drop_connections():
    admin.execute(f"SELECT pg_terminate_backend(pid, 30000) {OTHERS}")


def block_of_guide(index):
    guide = (Path(__file__).parents[2] / "docs/guides/queue-python.md").read_text()
    code = guide.split("## Django")[1].split("```python")[1 + index].split("```")[0]
    exec(code.replace("redis://localhost", URL), names := {})
    return names


def unaware(job):
    with connection.cursor() as cursor:
        cursor.execute("SELECT 1")


async def work(handler, payloads):
    """Runs these and all waiting jobs. None may fail, and the connections must stay few."""
    async with Queue("activations", url=URL, max_deliveries=1) as queue:
        await queue.put_all(payloads)
        async with Worker(queue, handler, concurrency=CONCURRENCY):
            while not await queue.empty():
                assert count(OTHERS) <= 2 * CONCURRENCY  # a closed one ends a little later
                await asyncio.sleep(0.01)
            await queue.join()
        assert (await queue.info())["dead"] == 0


def check_puts():
    register = block_of_guide(2)["register"]
    with contextlib.suppress(ZeroDivisionError), transaction.atomic():
        register("rolled back")
        raise ZeroDivisionError
    with transaction.atomic():
        register("anna")
        assert asyncio.run(Queue("activations", url=URL).qsize()) == 0
    assert asyncio.run(Queue("activations", url=URL).qsize()) == 1
    connection.close()
    return admin.execute("SELECT id FROM auth_user").fetchone()[0]


async def until(condition):
    while not condition():
        await asyncio.sleep(0.01)


@sync_to_async
def wait_for_lock():
    with connection.cursor() as cursor:
        cursor.execute("SET lock_timeout = '30s'")  # which ends a test whose event loop is blocked
        cursor.execute("SELECT pg_advisory_xact_lock(1)")


async def check_slow_query(ending):
    """The query waits for a lock that only the event loop releases, after its job has ended."""
    tasks, strays = [], []

    async def query_twice():
        await sync_to_async(unaware)(None)
        await wait_for_lock()

    @block_of_guide(1)["async_database"]()
    async def handle(job):
        tasks.append(asyncio.current_task())
        if ending == "a task outlives it":
            strays.append(asyncio.create_task(query_twice()))
            await asyncio.sleep(0)
        else:
            query = asyncio.create_task(wait_for_lock())
            await until(is_waiting)
            query.cancel()  # as by a timeout
            strays.append(query)

    def is_waiting():
        return count("FROM pg_locks WHERE NOT granted") == 1

    admin.execute("SELECT pg_advisory_lock(1)")
    async with Queue(ending, url=URL, max_deliveries=1) as queue:
        id = await queue.put(None)
        async with Worker(queue, handle, grace=0) as worker:
            await until(lambda: strays and is_waiting())
            if ending == "it is cancelled":
                await queue.cancel(id)
            elif ending == "its worker stops":
                worker.stop()
            await until(lambda: tasks[0].done() or tasks[0].cancelling())
            await queue.qsize()
            assert is_waiting(), f"the event loop was blocked when {ending}"
            assert tasks[0].done() == (ending == "a task outlives it")  # else it keeps its slot
            admin.execute("SELECT pg_advisory_unlock(1)")
            await asyncio.wait(tasks + strays)


gc.disable()  # which would hide connections that nobody closes
user = check_puts()
asyncio.run(work(unaware, [user] * 1000))
assert count(OTHERS) <= CONCURRENCY
for handler in block_of_guide(0)["activate"], block_of_guide(1)["activate"]:
    for _ in range(2):
        admin.execute("UPDATE auth_user SET is_active = false")
        drop_connections()
        asyncio.run(work(handler, [user] * 30))
        assert count("FROM auth_user WHERE is_active") == 1
threads = threading.active_count()
for ending in "it is cancelled", "its worker stops", "a task outlives it":
    asyncio.run(asyncio.wait_for(check_slow_query(ending), 60))
    if ending != "a task outlives it":
        asyncio.run(asyncio.wait_for(until(lambda: count(OTHERS) == 0), 60))
asyncio.run(asyncio.wait_for(until(lambda: threading.active_count() <= threads), 60))
