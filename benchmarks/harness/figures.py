"""The samples of a benchmark, and their tables."""
import math, statistics

from . import BEFORE, OURS


class Figures:
    """Samples by row and by server, one for each round. A row's name ends with its unit: "first start, ms"."""

    def __init__(self, samples=None, conditions="", failures=None, commit="", load=0.0):
        self.samples, self.conditions = samples or {}, conditions
        self.commit, self.load = commit, load  # as in the conditions; the load is the share of the cores that other programs took
        self.failures = failures or {}  # why something has no row, by its name

    def add(self, row, server, sample):
        self.samples.setdefault(row, {}).setdefault(server, []).append(sample)

    def add_percentiles(self, row, server, times, unit="ms", ranks=(50, 99)):
        for rank in ranks:
            self.add(f"{row}: p{rank}, {unit}", server, percentile(times, rank))

    def median(self, row, server):
        return statistics.median(self.samples[row][server])

    def servers(self, *rows):
        """The servers that have samples in these rows, without the build of --before."""
        return list(dict.fromkeys(server for row in rows for server in self.samples[row] if server != BEFORE))

    def cell(self, row, server):
        return number(self.median(row, server)) if server in self.samples[row] else ""

    def spread(self, row, server):
        """The median, and the range if there are several rounds: "12.0 (11.5 to 14.2)"."""
        return with_range(self.samples[row][server]) if server in self.samples[row] else ""

    def ratios(self, row, server, base):
        """The ratio of each round. The servers of a round ran one after the other, under the same conditions."""
        return [value / other for value, other in zip(self.samples[row][server], self.samples[row][base])]

    def multiple(self, row, server, base):
        """The ratio of two servers' medians."""
        return self.median(row, server) / self.median(row, base)

    def table(self, rows=None, cell=None):
        """A column for each server, with the medians or with cell(row, server)."""
        rows, cell = rows or list(self.samples), cell or self.cell
        servers = self.servers(*rows)
        return table(["", *servers], [[row, *(cell(row, server) for server in servers)] for row in rows])

    def percentile_table(self, ranks=(50, 99), unit="ms"):
        """The rows of add_percentiles, with a column for each rank and server."""
        suffixes = {f"p{rank}": f": p{rank}, {unit}" for rank in ranks}
        last = suffixes[f"p{ranks[-1]}"]
        names = [row.removesuffix(last) for row in self.samples if row.endswith(last)]
        columns = [(rank, server) for rank in suffixes for server in self.servers(names[0] + last)]
        return table([unit, *(f"{rank}, {server}" for rank, server in columns)],
                     [[name, *(self.cell(name + suffixes[rank], server) for rank, server in columns)] for name in names])

    def comparison(self):
        """This build beside that of --before, with the range of the rounds as a measure of noise; or nothing."""
        rows = [[row, self.spread(row, OURS), self.spread(row, BEFORE),
                 ratio(self.median(row, OURS), self.median(row, BEFORE))]
                for row, servers in self.samples.items() if BEFORE in servers]
        return table(["median (range)", "this build", "before", "ratio"], rows) if rows else ""


def percentile(times, rank):
    return sorted(times)[int(len(times) * rank / 100)]


def number(value):
    """Three significant digits, without an exponent."""
    if value == 0:
        return "0"
    decimals = 2 - math.floor(math.log10(abs(value)))
    return f"{round(value, decimals):,.{max(decimals, 0)}f}"


def with_range(samples, text=number):
    median = text(statistics.median(samples))
    return f"{median} ({text(min(samples))} to {text(max(samples))})" if len(samples) > 1 else median


def span(multiples):
    """The lowest and the highest of some ratios, for a sentence: "0.9 to 1.3"."""
    multiples = sorted(multiples)
    return " to ".join(dict.fromkeys(f"{each:.{0 if each >= 10 else 1}f}" for each in (multiples[0], multiples[-1])))


def ratio(value, base):
    return f"{value / base:.2f}" if base else ""


def table(head, rows):
    """A Markdown table with names in its first column, and figures in the others."""
    lines = ["| " + " | ".join(row) + " |" for row in (head, *rows)]
    return "\n".join([lines[0], "|---|" + "---:|" * (len(head) - 1), *lines[1:]])
