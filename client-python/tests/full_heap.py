"""A program of test_bad_handlers.py: fills the heap in a handler's thread, in many ways."""

import asyncio
import resource
import weakref

from mini_redis._threads import Threads


class Rows:
    last = None


def fills_the_heap(size, references):
    rows = Rows()
    references.append(weakref.ref(rows))
    while True:
        rows.last = (rows.last, bytes(size))


async def main():
    threads, references = Threads(), []
    resource.setrlimit(resource.RLIMIT_DATA, (64 << 20, 64 << 20))
    for size in range(0, 400, 40):
        call = threads.run(fills_the_heap, size, references)
        await asyncio.wait([call], timeout=20)
        assert call.done(), "the thread has died"
        assert isinstance(call.exception(), MemoryError | SystemError)  # 3.11 can lose the error
        assert references.pop()() is None, f"the error keeps rows of {size} bytes alive"


asyncio.run(main())
