"""The keys and the operations of the benchmark wide. suite/wide.txt explains its rows."""
import hashlib
import json
import pathlib
import random
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

Command = Sequence[object]
VECTORS = 2000  # at most: adding them takes long
FUNCTION = "#!lua name=wide\nredis.register_function('get', function(k) return redis.call('GET', k[1]) end)"


class Row(NamedTuple):
    sizes: str
    way: str
    commands: str
    plain: str  # what Redis runs instead; empty if it has the same commands


def read_rows(file: pathlib.Path) -> list[Row]:
    lines = [line.split(None, 2) for line in file.read_text().splitlines() if line and not line.startswith("#")]
    return [Row(sizes, way, *text.partition(" <> ")[::2]) for sizes, way, text in lines]


class Keys:
    """The keys that the rows name, each with this many elements of this width."""

    def __init__(self, elements: int, width: int) -> None:
        self.elements, self.width = elements, width

    def member(self, index: int) -> str:
        return hashlib.shake_128(b"%d" % index).hexdigest(self.width)[:self.width]

    def of_redis(self) -> Iterator[Command]:
        """The commands that create the keys of Redis's own types."""
        n, noise = self.elements, random.Random(1)
        yield ["FUNCTION", "LOAD", "REPLACE", FUNCTION]
        for key in "s", "s2":
            yield ["SET", key, "".join(noise.choices("abcdefghij ", k=n * self.width))]
        yield ["SET", "json", self.document()]
        yield ["SET", "zeros", bytes(n * self.width) + b"\1"]
        for i in range(n):
            own, other = self.member(i), self.member(i + n // 2)
            yield from (
                ["HSET", "h", own, other], ["HSET", "ht", own, other], ["HEXPIRE", "ht", 90000 + i, "FIELDS", 1, own],
                ["RPUSH", "l", own], ["RPUSH", "numbers", noise.randrange(10**6)],
                ["SADD", "a", own], ["SADD", "b", other], ["SADD", "i", i], ["SADD", "i2", i + n // 2],
                ["ZADD", "z", i + 0.25, own], ["ZADD", "z2", noise.random() * n, other], ["ZADD", "lex", 0, own],
                ["PFADD", "p", own], ["PFADD", "p2", other], ["SET", f"key:{own}", i],
                ["GEOADD", "g", 13 + noise.random(), 52 + noise.random(), own])
            yield from (["XADD", key, f"{i + 1}-0", "user", own, "amount", i] for key in ("x", "xp", "xw"))
            if i < VECTORS:
                vector = [round(noise.gauss(0, 1), 3) for _ in range(64)]
                yield ["VADD", "v", "VALUES", 64, *vector, own, "SETATTR", f'{{"year":{1990 + i % 30}}}']
        yield ["XGROUP", "CREATE", "xp", "g", 0]
        yield ["XREADGROUP", "GROUP", "g", "c", "STREAMS", "xp", ">"]
        yield ["XGROUP", "CREATE", "xw", "g", "$"]

    def of_features(self) -> Iterator[Command]:
        """Likewise for the features that Redis lacks without its modules."""
        n = self.elements
        yield from (
            ["JSON.SET", "j", "$", self.document()], ["TS.CREATE", "ts", "DUPLICATE_POLICY", "LAST", "LABELS", "kind", "price"],
            ["TS.CREATE", "tsw", "DUPLICATE_POLICY", "LAST", "RETENTION", 1000], ["BF.RESERVE", "bf", 0.01, 2 * n],
            ["CF.RESERVE", "cf", 4 * n], ["CMS.INITBYDIM", "cms", n, 5], ["TOPK.RESERVE", "topk", 50], ["TDIGEST.CREATE", "td"],
            ["FT.CREATE", "docs", "PREFIX", 1, "doc:", "SCHEMA", "title", "TEXT", "kind", "TAG", "price", "NUMERIC", "SORTABLE"])
        for i in range(n):
            own = self.member(i)
            yield from (
                ["TS.ADD", "ts", i + 1, i + 0.25], ["BF.ADD", "bf", own], ["CF.ADD", "cf", own], ["CMS.INCRBY", "cms", own, 1],
                ["TOPK.ADD", "topk", own], ["TDIGEST.ADD", "td", i], ["FT.SUGADD", "sug", own, 1],
                ["HSET", f"doc:{own}", "title", f"w{own} common", "kind", f"k{i % 10}", "price", i],
                ["Q.PUT", "q", own, "ID", f"j{own}"], ["Q.PUT", "qg", own, "GROUP", own], ["Q.PUT", "held", own, "ID", f"j{own}"])
        yield from (["Q.GET", "held", "LEASE", 10**8, "NOWAIT"] for _ in range(n))

    def document(self) -> str:
        products = [{"id": i, "name": self.member(i), "price": i + 0.25} for i in range(self.elements // 10)]
        return json.dumps(products, separators=(",", ":"))

    def operation(self, text: str, noise: random.Random, constants: Mapping[str, object]) -> list[Command]:
        """The commands of a row, with random values for their placeholders."""
        n = self.elements
        i = noise.randrange(n)
        own = self.member(i)
        some = [self.member(noise.randrange(n)) for _ in range(max(4, n // 40))]
        values = {"i": i, "j": i + 9, "id": f"{i + 1}-0", "m": own, "new": self.member(3 * n + i), "value": own * n,
                  "vec": self.member(i % VECTORS), "n": n, "half": n // 2, "item": i // 10 % max(1, n // 10)}
        words: dict[str, Command] = {
            "{ms}": some, "{count}": [len(some)], "{keys}": [f"key:{m}" for m in some],
            "{pairs}": [word for m in some for word in (m, own)],
            "{counted}": [word for m in some for word in (m, 1)],
            "{keypairs}": [word for m in some for word in (f"key:{m}", i)],
            "{scored}": [word for m in some for word in (noise.random() * n, m)],
            "{samples}": [word for _ in some for word in ("ts", 1 + noise.randrange(n), i)],
            **{name: [value] for name, value in constants.items()}}

        def expand(word: str) -> Command:
            return words.get(word) or [re.sub(r"\{(\w+)\}", lambda name: str(values.get(name[1], name[0])), word)]

        return [[part for word in shlex.split(command) for part in expand(word)] for command in text.split(" ; ")]
