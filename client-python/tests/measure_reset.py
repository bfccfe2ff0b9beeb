"""Prints how long a reset takes after a test that has moved the clock and added a fault.

python tests/measure_reset.py [TESTS]
"""

import sys
import time

from mini_redis.testing import MiniRedis

with MiniRedis() as server:
    times = []
    for _ in range(int(sys.argv[1]) if len(sys.argv) > 1 else 200):
        server.client().set("session", "anna", ex=1800)
        server.clock.advance(60)
        server.faults.on("GET").error("ERR broken")
        start = time.perf_counter()
        server.reset()
        times.append(1000 * (time.perf_counter() - start))

times.sort()
print(
    f"{len(times)} resets: median {times[len(times) // 2]:.1f} ms,"
    f" mean {sum(times) / len(times):.1f} ms, maximum {times[-1]:.1f} ms"
)
