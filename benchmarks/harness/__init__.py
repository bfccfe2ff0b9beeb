"""The parts that all benchmarks share. benchmarks/README.md describes them."""
import pathlib

ROOT = pathlib.Path(__file__).resolve().parents[2]
RESULTS = ROOT / "benchmarks/target/results"

# The names of the servers, which are the columns of the tables.
OURS, BEFORE, REDIS, VALKEY, ETCD = "Mini-Redis", "before", "Redis", "Valkey", "etcd"


class Failure(Exception):
    """Ends a benchmark with a message instead of a stack trace."""
