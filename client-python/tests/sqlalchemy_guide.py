"""Runs the guide's section on SQLAlchemy, for PythonClientTest. Arguments: as for django_guide."""

import asyncio
import gc
import sys
import time
from pathlib import Path
from urllib.parse import urlsplit

import psycopg
from sqlalchemy import text

from mini_redis import Queue, Worker

URL, PORT = sys.argv[1], urlsplit(sys.argv[2].removeprefix("jdbc:")).port
DATABASE = f"test@127.0.0.1:{PORT}/postgres"
OTHERS = "FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()"
FAULTS = "exception", "SQL error", "dropped connection", "time limit", "cancelled", "stopped"

admin = psycopg.connect(f"postgresql://{DATABASE}", autocommit=True)
admin.execute("CREATE TABLE accounts AS SELECT generate_series(1, 2) AS id, 0 AS balance")
at_bank = []


def call_bank(job):
    fault = job.payload["fault"]
    at_bank.append(fault)
    if fault == "SQL error":
        guide["Session"].execute(text("SELECT 1 / 0"))
    if fault == "dropped connection":
        admin.execute(f"SELECT pg_terminate_backend(pid, 30000) {OTHERS}")
    if fault in ("exception", "dropped connection"):
        raise OSError("the bank is down")
    while fault and not job.interrupted:
        time.sleep(0.01)


def transfer_of(amount, fault=None):
    return {"from": 1, "to": 2, "amount": amount, "fault": fault}


async def check(handler, fault, cleans_up=True):
    """A job ends halfway, and the next one changes the same row."""
    admin.execute("UPDATE accounts SET balance = 0")
    at_bank.clear()
    name = f"{handler.__name__}, {fault}, {cleans_up}"
    async with Queue(name, url=URL, max_deliveries=1) as queue:
        limit = 0.2 if fault == "time limit" else None
        id = await queue.put(transfer_of(1000, fault))
        async with Worker(queue, handler, concurrency=1, grace=0, time_limit=limit):
            while not at_bank:
                await asyncio.sleep(0.01)
            if fault == "cancelled":
                await queue.cancel(id)
            if fault != "stopped":
                await queue.join()
        while not cleans_up and in_transaction():
            await asyncio.sleep(0.01)
        assert not in_transaction(), fault
        if fault == "stopped":
            assert await queue.steps(id) == []
            await queue.cancel(id)
        async with Worker(queue, handler, concurrency=1):
            await queue.result(await queue.put(transfer_of(1)))
    debited = admin.execute("SELECT balance FROM accounts WHERE id = 1").fetchone()[0]
    assert debited == -1, (fault, debited)


def in_transaction():
    return admin.execute(f"SELECT count(*) {OTHERS} AND state <> 'idle'").fetchone()[0] > 0


page = (Path(__file__).parents[2] / "docs/guides/queue-python.md").read_text()
guide = {"call_bank": call_bank}
for block in page.split("## SQLAlchemy")[1].split("\n## ")[0].split("```python")[1:]:
    exec(block.split("```")[0].replace("localhost/shop", DATABASE), guide)

gc.disable()  # which would roll back what the recipe has left
for handler in guide["transfer"], guide["pay_out"]:
    for fault in FAULTS:
        asyncio.run(asyncio.wait_for(check(handler, fault), 60))
for fault in FAULTS:  # without the recipe's decorator
    asyncio.run(asyncio.wait_for(check(guide["transfer"].__wrapped__, fault, False), 60))
