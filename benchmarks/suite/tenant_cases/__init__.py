"""The cases of `benchmarks/run tenants`, whose docstring describes them. Each has `measure` and the `ROWS` of its table."""
import argparse

from harness import OURS, REDIS
from harness.builds import programs
from harness.servers import Server


def start(options: argparse.Namespace, heap: str, *settings: object, name: str = OURS, kind: type[Server] = Server) -> Server:
    return kind(name, ["env", f"MINI_REDIS_JAVA_OPTS=-Xmx{heap}", *programs(options, without=(REDIS,))[name]], *settings)
