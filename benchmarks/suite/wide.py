"""Every family of commands, through every way to call it, on small and large keys: CPU time beside Redis.

wide.txt has the rows. One client sends a row's commands in pipelines of about a millisecond. The servers stay up for all
rows, as a server in use does, and take turns. The CPU time includes the kernel and garbage collection, but not JIT
compilation. A row above 1.3 is measured again, for longer.

What Redis lacks without its modules runs on a tenth of the large size and on all of it, beside the nearest plain commands
on Redis. All rows take about 15 minutes.
"""
import argparse
import contextlib
import itertools
import pathlib
import random
import re
import socket
import statistics
import threading
import time
from collections.abc import Iterator, Mapping

from harness import OURS, REDIS, Failure
from harness.figures import Figures, number, table
from harness.operations import Command, Keys, Row, read_rows
from harness.resp import Connection, command
from harness.servers import Server, running

OPTIONS = {
    "only": ("", "BITOP NOT|Q.LEN", "a regular expression for the rows, which begin with their size and way: 'large lua'"),
    "small": (20, 20, "the elements of a small key"),
    "large": (20_000, 400, "the elements of a large key"),
    "width": (12, 12, "the bytes of an element"),
    "rounds": (3, 1, "rounds"),
    "seconds": (0.1, 0.005, "the length of a round"),
}
OPERATIONS, BATCH_SECONDS, BATCH_BYTES = 64, 0.001, 1_000_000
WARM_UP_ROUNDS, LOSS, LONGER = 6, 1.3, 4
BESIDE, WORST = " beside ", 12

# For each way to call: what the client sends first, and what each further client sends.
WAYS: dict[str, tuple[list[Command], list[Command]]] = {
    "resp3": ([["HELLO", 3]], []),
    "acl": ([["ACL", "SETUSER", "app", "reset", "on", ">pw", "+@all", "-@admin", *(f"~other{i}:*" for i in range(10)), "~?*"],
             ["AUTH", "app", "pw"]], []),
    "tracked": ([["HELLO", 3], ["CLIENT", "TRACKING", "ON"]], []),
    "notified": ([["CONFIG", "SET", "notify-keyspace-events", "KEA"]], [["PSUBSCRIBE", "__keyevent@*"]]),
    "monitored": ([], [["MONITOR"]]),
    "subscribed": ([], [["SUBSCRIBE", "news"]] * 10),
    "patterns": ([], [["PSUBSCRIBE", "n*", *(f"other{i}:*" for i in range(200))]]),
}


def encode(way: str, commands: list[Command]) -> bytes:
    if way == "multi":
        commands = [["MULTI"], *commands, ["EXEC"]]
    elif way == "lua":
        commands = [["EVAL", "return redis.call(unpack(ARGV))", 0, *words] for words in commands]
    return b"".join(command(*words) for words in commands)


def run_checked(client: Connection, request: bytes) -> None:
    if error := re.search(rb"(?:^|\r\n)-([A-Z]{3,} [^\r]{0,120})", client.exchange(request)):
        raise Failure(error[1].decode(errors="replace"))


def drain(client: Connection) -> None:
    with contextlib.suppress(OSError):
        while client.socket.recv(1 << 20):
            pass


@contextlib.contextmanager
def connected(server: Server, way: str) -> Iterator[Connection]:
    """Yields a client that is set up for a way to call, while the further clients drop what they get."""
    first, others = WAYS.get(way, ([], []))
    with contextlib.ExitStack() as stack:
        stack.callback(server.client.call, "CONFIG", "SET", "notify-keyspace-events", "")
        for words in others:
            other = stack.enter_context(Connection(server.port))
            stack.callback(other.socket.shutdown, socket.SHUT_RDWR)
            other.socket.sendall(command(*words))
            threading.Thread(target=drain, args=[other], daemon=True).start()
        client = stack.enter_context(Connection(server.port))
        run_checked(client, encode("plain", first))
        yield client


class Load:
    """The operations of one row on one server."""

    def __init__(self, server: Server, client: Connection, operations: list[bytes]) -> None:
        self.server, self.client, self.operations = server, client, operations
        run_checked(client, b"".join(operations[:2]))

    def microseconds(self, pipeline: int, seconds: float) -> float:
        """The CPU time of an operation."""
        batches = [b"".join(self.operations[i:i + pipeline]) for i in range(0, OPERATIONS + 1 - pipeline, pipeline)]
        cpu, end, count = self.server.warm_cpu(), time.monotonic() + seconds, 0
        while time.monotonic() < end or count < 2:
            self.client.ask(batches[count % len(batches)])
            count += 1
        return float(self.server.warm_cpu() - cpu) * 1e6 / count / pipeline


def measure_row(options: argparse.Namespace, loads: Mapping[str, Load]) -> dict[str, list[float]]:
    of_redis = loads[REDIS].microseconds(2, options.seconds / 10)
    pipeline = int(max(1, min(OPERATIONS, BATCH_SECONDS * 1e6 / of_redis, BATCH_BYTES / len(loads[OURS].operations[0]))))
    for name in loads.keys() - {REDIS}:
        loads[name].microseconds(pipeline, WARM_UP_ROUNDS * options.seconds)
    for seconds in options.seconds, LONGER * options.seconds:
        samples: dict[str, list[float]] = {name: [] for name in loads}
        for _, name in itertools.product(range(options.rounds), loads):
            samples[name].append(loads[name].microseconds(pipeline, seconds))
        if statistics.median(samples[OURS]) < LOSS * statistics.median(samples[REDIS]):
            break
    return samples


def fill(servers: list[Server], keys: Keys, with_features: bool) -> dict[str, object]:
    """Replaces the data, and returns the values of the placeholders that depend on it."""
    constants: dict[str, object] = {"{document}": keys.document()}
    for server in servers:
        server.client.call("FLUSHALL", "SYNC")
        server.client.load(command(*words) for words in keys.of_redis())
        if server.name == REDIS:
            for key in "hlazxs":
                constants[f"{{dump-{key}}}"] = bytes(server.client.exchange(command("DUMP", key)).split(b"\r\n", 1)[1][:-2])
        elif with_features:
            server.client.call("EVAL", "return redis.pcall('FT.DROPINDEX', 'docs') and 1", 0)
            server.client.load(command(*words) for words in keys.of_features())
    return constants


def title(size: str, row: Row) -> str:
    return f"{size} {row.way} {row.commands}" + (BESIDE + row.plain if row.plain else "")


def measure(options: argparse.Namespace, figures: Figures) -> None:
    rows = read_rows(pathlib.Path(__file__).with_suffix(".txt"))
    passes = [("small", options.small, False), ("large", options.large, False),
              ("medium", options.large // 10, True), ("large", options.large, True)]
    with running(options) as servers:
        for size, elements, of_features in passes:
            keys = Keys(elements, options.width)
            chosen = [row for row in rows
                      if size[0] in row.sizes and bool(row.plain) == of_features and re.search(options.only, title(size, row))]
            constants = fill(servers, keys, of_features) if chosen else {}
            for row in chosen:
                name = title(size, row)
                try:
                    with contextlib.ExitStack() as stack:
                        loads = {}
                        for server in servers:
                            text, noise = row.plain if server.name == REDIS and row.plain else row.commands, random.Random(2)
                            operations = [encode(row.way, keys.operation(text, noise, constants)) for _ in range(OPERATIONS)]
                            loads[server.name] = Load(server, stack.enter_context(connected(server, row.way)), operations)
                        figures.samples[name] = measure_row(options, loads)
                except Failure as failure:
                    figures.failures[name] = str(failure)
                    print(f"not measured: {name[:80]}: {failure}", flush=True)
                else:
                    print(f"{figures.multiple(name, OURS, REDIS):6.2f} {figures.cell(name, OURS):>8} µs  {name[:120]}", flush=True)


def multiples(figures: Figures, of_features: bool) -> dict[str, float]:
    return {row: figures.multiple(row, OURS, REDIS) for row in figures.samples if (BESIDE in row) == of_features}


def worst_rows(figures: Figures, ratios: Mapping[str, float], head: str) -> str:
    def label(row: str) -> str:
        size, way, commands = row.split(" ", 2)
        parts = [f"`{part[:70]}{'…' * (len(part) > 70)}`" for part in commands.replace("`", "'").split(BESIDE)]
        return f"{size}{'' if way == 'plain' else f', {way}'}: {BESIDE.join(parts)}"

    worst = sorted(ratios, key=ratios.__getitem__, reverse=True)[:WORST]
    return str(table([head, f"{REDIS}, µs", f"{OURS} / {REDIS}"],
                     [[label(row), number(figures.median(row, REDIS)), f"{ratios[row]:.2f}"] for row in worst]))


def tables(figures: Figures) -> str:
    parts = []
    for of_features, head in (False, "The same commands"), (True, "Beside plain commands"):
        if ratios := multiples(figures, of_features):
            parts += [(f"{head}: the geometric mean of {len(ratios)} rows is **{statistics.geometric_mean(ratios.values()):.2f}**; "
                       f"{sum(ratio > 1.5 for ratio in ratios.values())} are above 1.5."),
                      worst_rows(figures, ratios, "The worst rows")]
    return "\n\n".join(parts)


def phrases(figures: Figures) -> dict[str, str]:
    """For the conclusions: the mean and the highest of the multiples for the same commands."""
    ratios = multiples(figures, of_features=False).values()
    return {"mean": f"{statistics.geometric_mean(ratios):.2f}", "worst": f"{max(ratios):.1f}"} if ratios else {}
