"""What tenants that share a queue do to each other: an outage, an import, weights and a quota; and what job groups cost.

  outage      On a heap of 256 MB, 20 tenants each have a group with `GROUPDEAD HOLD`. One client puts a job of 2 KB for each,
              fetches them and ends them, in pipelines. Then the jobs of one tenant fail, while a second client keeps putting for
              it as fast as the server accepts. After the outage, its jobs are retried, and their order is checked.
  groups      Puts into a queue with one small job in each group, on 1 GB.
  flows       On the heap of a container of 256 MiB and with the shipped defaults, one tenant imports --flows flows of four
              children. The worker begins them faster than it finishes them, and no option limits that. All the while,
              further tenants put one flow each, 50 ms after the previous one has finished.
  shares      Eight workers serve three tenants with the weights 1, 2 and 4, which all have a backlog. In a second queue,
              jobs have random costs, and those of the smallest tenant are four times as high as those of the largest.
  quota       Sixteen workers call a mock API that allows 200 requests and 100,000 tokens in each sliding second. The queue has
              these limits as `RATE` and `COSTRATE`, with a window of 1,050 ms. Small calls have up to 200 tokens, so the
              limit on requests applies; large ones have up to 4,000.
  deliveries  Pipelined fetches of single jobs with `LEASE 0`, on 1 GB. "Many" is --weighted groups. With --before, the
              queues without weights also run on that build.
"""
import argparse

from harness.catalogue import chosen
from harness.figures import Figures
from suite.tenant_cases import deliveries, flows, groups, outage, quota, shares

CASES = {"outage": outage, "groups": groups, "flows": flows, "shares": shares, "quota": quota, "deliveries": deliveries}
OPTIONS = {
    "cases": (",".join(CASES), ",".join(CASES), "the cases to measure"),
    "seconds": (3.0, 0.2, "the length of a round"),
    "rounds": (3, 1, "rounds of outage, groups and deliveries"),
    "limit": (10_000, 100, "GROUPSIZE"),
    "groups": (1_000_000, 2000, "the larger number of groups"),
    "flows": (200_000, 2000, "the flows of the import"),
    "windows": (20, 2, "the seconds for which the API is called"),
    "weighted": (100_000, 1000, "the larger number of weighted groups"),
}


def measure(options: argparse.Namespace, figures: Figures) -> None:
    for name in chosen("cases", options.cases, CASES):
        CASES[name].measure(options, figures)


def tables(figures: Figures) -> str:
    return "\n\n".join(figures.table(case.ROWS) for case in CASES.values() if case.ROWS[0] in figures.samples)
