"""What one tenant's outage does to the others in a queue, and what a million job groups cost.

On a heap of 256 MB, 20 tenants each have a group with `GROUPDEAD HOLD`. One client puts a job of 2 KB for each, fetches them and ends them,
in pipelines. Then the jobs of one tenant fail, while a second client keeps putting for it as fast as the server accepts. After the outage,
its jobs are retried, and their order is checked. The second table runs on 1 GB, with one small job in each group.
"""
import argparse

from harness.figures import Figures
from suite.tenant_cases import groups, outage

OPTIONS = {
    "seconds": (3.0, 0.2, "the length of a round"),
    "rounds": (3, 1, "rounds before and during the outage"),
    "limit": (10_000, 100, "GROUPSIZE"),
    "groups": (1_000_000, 2000, "the larger number of groups"),
}
CASES = outage, groups


def measure(options: argparse.Namespace, figures: Figures) -> None:
    for case in CASES:
        case.measure(options, figures)


def tables(figures: Figures) -> str:
    return "\n\n".join(figures.table(case.ROWS) for case in CASES)
