"""Draws charts with matplotlib. The background is transparent, and the colours suit light and dark pages."""
import math, typing

from . import OURS, REDIS

TEXT, OUR_BAR, OTHER_BAR = "#767d86", "#2f81f7", "#9aa1a9"
STYLE = {"svg.fonttype": "none", "svg.hashsalt": "mini-redis", "font.size": 10, "text.color": TEXT,
         "font.sans-serif": ["Helvetica", "Arial", "DejaVu Sans"]}


class Chart(typing.NamedTuple):
    """Groups of bars: `groups` maps a heading to a row of the figures. Each group has its own scale."""
    title: str
    groups: dict

    def plot(self, figure, figures):
        servers = figures.servers(*self.groups.values())
        lines = max(3, len(servers) + 1)  # of a group, with its heading
        figure.set_size_inches(4.4, 0.4 + 0.25 * lines * len(self.groups))
        figure.subplots_adjust(left=max(0.26, 0.03 + 0.016 * max(map(len, servers))), right=0.98, top=1 - 0.62 / figure.get_figheight(),
                               bottom=0.03, hspace=2.25 / lines)
        for axes, (heading, row) in zip(figure.subplots(len(self.groups), squeeze=False)[:, 0], self.groups.items()):
            draw_group(axes, heading, figures, row)


class RatioChart(typing.NamedTuple):
    """Many ratios as sorted dots, on a logarithmic scale: `series` returns them for each server from the figures."""
    title: str
    label: str
    series: typing.Callable

    def plot(self, figure, figures):
        figure.set_size_inches(8.8, 3.6)
        figure.subplots_adjust(left=0.06, right=0.98, top=0.88, bottom=0.09)
        axes = figure.subplots()
        series = {server: sorted(ratios) for server, ratios in self.series(figures).items() if ratios}
        for server, ratios in series.items():
            axes.plot([(rank + 0.5) / len(ratios) for rank in range(len(ratios))], ratios, "o", markersize=3, label=server,
                      color=OUR_BAR if server == OURS else OTHER_BAR, zorder=4 if server == OURS else 3)
        axes.axhline(1, color=TEXT, linewidth=1, label=REDIS)
        powers = [math.log2(ratio) for ratios in series.values() for ratio in (*ratios, 0.5, 2)]
        ticks = [2.0 ** power for power in range(math.floor(min(powers)), math.ceil(max(powers)) + 1)]
        axes.set_yscale("log")
        axes.minorticks_off()
        axes.set_yticks(ticks, [f"1/{1 / tick:g}" if tick < 1 else f"{tick:g}" for tick in ticks])
        axes.set(xlim=(0, 1), xticks=[], frame_on=False)
        axes.set_xlabel(self.label, color=TEXT)
        axes.grid(axis="y", color=OTHER_BAR, alpha=0.3)
        axes.tick_params(length=0, labelcolor=TEXT)
        axes.legend(loc="lower right", bbox_to_anchor=(1, 1), ncol=3, frameon=False)


class LineChart(typing.NamedTuple):
    """Small plots on one scale: `groups` maps a heading to a row whose samples were taken at even steps."""
    title: str
    label: str
    groups: dict

    def plot(self, figure, figures):
        figure.set_size_inches(8.8, 4.6)
        figure.subplots_adjust(left=0.06, right=0.98, top=0.85, bottom=0.08, hspace=0.3)
        figure.supxlabel(self.label, fontsize=10)
        grid = figure.subplots(2, math.ceil(len(self.groups) / 2), sharey=True).flatten()
        for axes, (heading, row) in zip(grid, self.groups.items()):
            for server in figures.servers(row):
                axes.plot(figures.samples[row][server], label=server, color=OUR_BAR if server == OURS else OTHER_BAR)
            axes.set_title(heading, loc="left", fontsize=10)
            axes.set(xticks=[], frame_on=False)
            axes.grid(axis="y", color=OTHER_BAR, alpha=0.3)
            axes.tick_params(length=0, labelcolor=TEXT)
        grid[0].set_ylim(bottom=0)
        figure.legend(*grid[0].get_legend_handles_labels(), loc="upper right", ncol=2, frameon=False)


class TrendChart(typing.NamedTuple):
    """Small plots, each on its own scale: `groups` returns, from the figures, the row of each tick for each heading."""
    title: str
    groups: typing.Callable

    def plot(self, figure, figures):
        groups = self.groups(figures)
        figure.set_size_inches(8.8, 4.6)
        figure.subplots_adjust(left=0.06, right=0.97, top=0.85, bottom=0.08, hspace=0.45, wspace=0.4)
        grid = figure.subplots(2, math.ceil(len(groups) / 2)).flatten()
        for axes, (heading, rows) in zip(grid, groups.items()):
            for server in figures.servers(*rows.values()):
                axes.plot(list(rows), [figures.median(row, server) for row in rows.values()], "o-", markersize=3, label=server,
                          color=OUR_BAR if server == OURS else OTHER_BAR)
            axes.set_title(heading, loc="left", fontsize=10)
            axes.set(ylim=(0, axes.get_ylim()[1] * 1.1), frame_on=False)
            axes.grid(axis="y", color=OTHER_BAR, alpha=0.3)
            axes.tick_params(length=0, labelcolor=TEXT)
        figure.legend(*grid[0].get_legend_handles_labels(), loc="upper right", ncol=2, frameon=False)


def draw(chart, figures, path):
    import matplotlib
    from matplotlib.figure import Figure

    with matplotlib.rc_context(STYLE):
        figure = Figure()
        figure.suptitle(chart.title, x=0.02, ha="left", fontsize=11, fontweight="bold")
        chart.plot(figure, figures)
        figure.savefig(path, transparent=True, metadata={"Date": None, "Creator": None})


def draw_group(axes, heading, figures, row):
    servers = figures.servers(row)
    values = [figures.median(row, server) for server in servers]
    bars = axes.barh(servers, values, height=0.8, color=[OUR_BAR if server == OURS else OTHER_BAR for server in servers])
    axes.bar_label(bars, [figures.cell(row, server) for server in servers], padding=4, fontweight="bold")
    axes.set_title(heading, loc="left", fontsize=10, pad=3)
    axes.set(xlim=(0, max(values) * 1.35), xticks=[], frame_on=False)
    axes.tick_params(length=0, labelcolor=TEXT)
    axes.invert_yaxis()
