"""Measures the published benchmarks, and rewrites their tables and charts in docs/.

All of them take about 105 minutes on 2 idle cores, once everything is built. Each is saved to
benchmarks/target/results and published as soon as it has ended; one that fails does not stop the others.
Nothing is published from a busy machine, or from a clone with uncommitted changes of its code.
The build of --before runs in cpu-per-op, embedded-startup and startup, and a server with --before-settings in all
benchmarks that have a server process. Their figures are printed, but never published.
"""
import importlib.util, json, os, re, shlex, signal, time, traceback

from . import RESULTS, ROOT, Failure, builds, catalogue, charts, conditions
from .figures import Figures

# The most important ones come first, in case the time runs out.
PUBLISHED = ("workloads", "applications", "cpu-per-op", "first-try", "durable", "embedded-startup", "memory", "steady-state", "growth", "queue", "queue-durable", "tenants",
             "outbox", "outbox-outage", "latency", "startup", "group", "group-distance", "large-values", "wide")
BESIDE_BEFORE = ("cpu-per-op", "embedded-startup", "startup")
IDLE_SECONDS = 3
PAGES, CHARTS = ("README.md", "docs/*/*.md"), ROOT / "docs/images/charts"
MARKED = re.compile(r"(<!-- measured: ([\w -]+) -->).*?(<!-- end -->)", re.S)


class TimeIsUp(BaseException):
    """Raised in the running benchmark when --limit has passed."""


def main(arguments):
    parser = catalogue.new_parser("page", __doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"default: {' '.join(PUBLISHED)}")
    parser.add_argument("--prepare", action="store_true", help="only builds and installs the programs that are needed")
    parser.add_argument("--saved", action="store_true", help="publishes the saved results instead of measuring")
    parser.add_argument("--limit", type=int, default=0, metavar="SECONDS", help="stops measuring after this time")
    parser.add_argument("--resume", default="", metavar="FILE", help="completes an interrupted run of workloads")
    options = parser.parse_intermixed_args(arguments)
    if unknown := set(options.names) - set(PUBLISHED):
        parser.error(f"not on a page: {', '.join(unknown)}")
    if options.build != ROOT:
        parser.error("the pages show this clone: leave out --build")
    if not importlib.util.find_spec("matplotlib"):
        raise Failure("the charts need matplotlib (Debian: python3-matplotlib)")
    chosen = [catalogue.find(name) for name in options.names or PUBLISHED]
    if options.saved:
        publish_saved(chosen)
        return
    prepare(chosen, options)
    if not (options.prepare or options.quick):  # each result is checked too, but only after its benchmark has run
        load = conditions.OtherLoad()
        time.sleep(IDLE_SECONDS)
        require_publishable(conditions.first_commit(options.build), load.share())
    if not options.prepare and (missing := measure(chosen, options)):
        raise Failure(f"not measured, or only in part: {' '.join(missing)}")


def own_options(benchmark, options):
    before = ["--before", str(options.before)] if options.before and benchmark.name in BESIDE_BEFORE else []
    if benchmark.name not in ("embedded-startup", "first-try"):
        before.append(f"--before-settings={shlex.join(options.before_settings)}")
    resume = ["--resume", options.resume] if "resume" in benchmark.module.OPTIONS else []
    shared = [f"--{name}={getattr(options, name)}" for name in ("redis", "valkey", "etcd", "spec", "memtier", "build")]
    return benchmark.parse([*shared, *before, *resume, *["--quick"] * options.quick])


def prepare(benchmarks, options):
    for name in os.environ:
        if name.startswith("MINI_REDIS_") or name in ("JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS"):
            raise Failure(f"the pages show the shipped defaults: unset {name}")
    for benchmark in benchmarks:
        if hasattr(benchmark.module, "prepare"):
            benchmark.module.prepare(own_options(benchmark, options))
    for benchmark in benchmarks:
        builds.programs(own_options(benchmark, options))


def require_publishable(commit, load):
    if not conditions.is_committed(commit):
        raise Failure(f"the pages name the commit that was measured, but this is {commit or 'unknown'}: commit, and measure again")
    conditions.require_idle(load)


def measure(benchmarks, options):
    """Returns the names of the benchmarks that have failed, or for which no time was left."""
    def time_is_up(*_):
        raise TimeIsUp

    missing, begin = [benchmark.name for benchmark in benchmarks], time.monotonic()
    signal.signal(signal.SIGALRM, time_is_up)
    signal.alarm(options.limit)
    try:
        for benchmark in benchmarks:
            print(f"## {benchmark.name}, at {time.monotonic() - begin:.0f} s\n", flush=True)
            try:
                figures = benchmark.measure(own_options(benchmark, options))
                try:
                    if options.quick:
                        require_markers(texts(benchmark, figures))
                    else:
                        save(benchmark, figures)
                        publish(benchmark, figures)
                finally:
                    benchmark.show(figures)
                if not figures.failures:
                    missing.remove(benchmark.name)
            except Failure as failure:  # the other benchmarks can still run
                print(f"{benchmark.name}: {failure}\n", flush=True)
            except Exception:
                traceback.print_exc()
    except TimeIsUp:
        print("The time is up.")
    signal.alarm(0)
    print(f"Ended at {time.monotonic() - begin:.0f} s.")
    return missing


def save(benchmark, figures):
    require_publishable(figures.commit, figures.load)
    RESULTS.mkdir(parents=True, exist_ok=True)
    (RESULTS / f"{benchmark.name}.json").write_text(json.dumps(vars(figures), indent=1))


def publish_saved(benchmarks):
    for benchmark in benchmarks:
        if (file := RESULTS / f"{benchmark.name}.json").exists():
            figures = Figures(**json.loads(file.read_text()))
            publish(benchmark, figures)
            print(f"## {benchmark.name}\n")
            benchmark.show(figures)
        else:
            print(f"{benchmark.name} has no saved result.")


def texts(benchmark, figures):
    """The benchmark's tables and phrases, by the name of their marker."""
    phrases = benchmark.module.phrases(figures) if hasattr(benchmark.module, "phrases") else {}
    return {benchmark.name: f"\n\n{benchmark.tables(figures)}\n\n{figures.conditions}\n\n"} | {
        f"{benchmark.name} {name}": text for name, text in phrases.items()}


def publish(benchmark, figures):
    """Draws the benchmark's chart, and replaces the text between its markers."""
    require_publishable(figures.commit, figures.load)
    marked = texts(benchmark, figures) | {"charts": gallery()}
    require_markers(marked)
    if hasattr(benchmark.module, "CHART"):
        charts.draw(benchmark.module.CHART, figures, CHARTS / f"{benchmark.name}.svg")
    for page in pages():
        old = page.read_text()
        new = MARKED.sub(lambda match: match[1] + marked[match[2]] + match[3] if match[2] in marked else match[0], old)
        if new != old:
            page.write_text(new)


def pages():
    return [page for pattern in PAGES for page in ROOT.glob(pattern)]


def gallery():
    """The bar charts. Those of workloads, steady-state and growth stand in their own sections."""
    drawn = [name for name in PUBLISHED if isinstance(getattr(catalogue.find(name).module, "CHART", None), charts.Chart)]
    images = [f"![{catalogue.find(name).module.CHART.title}](../images/charts/{name}.svg)" for name in drawn]
    return "\n\n" + "\n".join(images) + "\n\n"


def require_markers(names):
    if unplaced := set(names) - {match[2] for page in pages() for match in MARKED.finditer(page.read_text())}:
        raise Failure(f"no page has a marker for {', '.join(unplaced)}")
