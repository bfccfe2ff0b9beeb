"""The time from the start of the process until it answers, without data and with a snapshot.

Redis writes the snapshot, and every server loads that same file. It holds keys of 10 bytes with strings of 32.
"""
import tempfile

from harness import OURS, REDIS, Failure
from harness.builds import programs
from harness.load import strings
from harness.servers import Server

OPTIONS = {
    "keys": (1_000_000, 5000, "keys of the snapshot"),
    "rounds": (5, 1, "rounds"),
}
USES_DISK = True
EMPTY = "without data, ms"


def measure(options, figures):
    with tempfile.TemporaryDirectory() as folder:
        with Server(REDIS, programs(options)[REDIS], folder=folder) as writer:
            writer.client.load(strings(options.keys))
            writer.client.call("SAVE")
        cases = (EMPTY, None, 0), (f"with a snapshot of {options.keys:,} strings, ms", folder, options.keys)
        for _ in range(options.rounds):
            for row, data, keys in cases:
                for name, program in programs(options).items():
                    with Server(name, program, folder=data) as server:
                        if (loaded := server.client.call("DBSIZE")) != keys:
                            raise Failure(f"{name} has loaded {loaded} of {keys} keys")
                        figures.add(row, name, server.start_seconds * 1000)


def phrases(figures):
    """For the conclusions of the page."""
    return {server: f"{figures.cell(EMPTY, server)} ms" for server in (OURS, REDIS)}
