"""A consumer for a job queue of Mini-Redis, with redis-py.

    pip install -r requirements.txt
    python consumer.py redis://localhost emails

It runs one job at a time; start several for more. SIGTERM or Ctrl-C lets the running job finish.
"""

import signal
import sys
import threading
import time

import redis

URL, QUEUE = sys.argv[1:3]
LEASE = int(sys.argv[3]) if len(sys.argv) > 3 else 30_000  # milliseconds

client = redis.Redis.from_url(URL, socket_timeout=5, socket_connect_timeout=5)
stopping = threading.Event()


def handle(payload: bytes, cancelled: threading.Event) -> None:
    """Does the work: here the payload is a number of seconds to wait."""
    if cancelled.wait(float(payload)):
        raise RuntimeError("cancelled")


def is_lost(problem: redis.RedisError) -> bool:
    """Whether an error means that the job was cancelled, or delivered to another consumer."""
    return str(problem).startswith(("NOTLEASED", "NOQUEUE"))


def pause(problem: redis.RedisError) -> None:
    print(f"retrying: {problem}", flush=True)
    client.connection_pool.disconnect(inuse_connections=False)  # the master may be another
    time.sleep(1)


def renew(job: bytes, delivery: int, ended: threading.Event, cancelled: threading.Event) -> None:
    """Extends the lease until the job has ended."""
    while not ended.wait(LEASE / 3000):
        try:
            client.execute_command("Q.EXTEND", QUEUE, job, LEASE, "DELIVERY", delivery)
        except redis.RedisError as problem:
            if is_lost(problem):
                print(f"job {job.decode(errors='replace')}: {problem}", flush=True)
                cancelled.set()
                return
            print(f"cannot renew the lease: {problem}", flush=True)  # the next renewal may succeed


def run(job: bytes, payload: bytes, delivery: int) -> None:
    """Runs the handler, then acknowledges the job or reports its failure."""
    ended, cancelled = threading.Event(), threading.Event()
    threading.Thread(target=renew, args=(job, delivery, ended, cancelled), daemon=True).start()
    try:
        handle(payload, cancelled)
        outcome = ["Q.DONE", QUEUE, job, "DELIVERY", delivery, "REPEATABLE"]
    except Exception as failure:
        outcome = ["Q.FAIL", QUEUE, job, "DELIVERY", delivery, "ERROR", repr(failure)]
    finally:
        ended.set()
    report(job, outcome)


def report(job: bytes, outcome: list) -> None:
    """Repeats the outcome until the server has answered; otherwise the job would run again."""
    while True:
        try:
            client.execute_command(*outcome)
            print(f"{outcome[0]} {job.decode(errors='replace')}", flush=True)
            return
        except redis.RedisError as problem:
            if is_lost(problem):
                print(f"job {job.decode(errors='replace')}: {problem}", flush=True)
                return
            pause(problem)


def consume() -> None:
    while not stopping.is_set():
        try:
            # Shorter than the client's socket timeout, and soon enough for a signal.
            jobs = client.execute_command("Q.GET", QUEUE, "LEASE", LEASE, "TIMEOUT", 1000)
            for _queue, job, payload, _deliveries, delivery in jobs or []:
                run(job, payload, delivery)
        except redis.RedisError as problem:
            pause(problem)


for name in (signal.SIGTERM, signal.SIGINT):
    signal.signal(name, lambda *_: stopping.set())
consume()
