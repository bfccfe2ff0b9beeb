"""The benchmarks: one for each module of suite/."""
import argparse, ast, importlib, pathlib, re, shlex, time

from . import ROOT, Failure, conditions
from .builds import jdk_tool
from .figures import Figures


class Benchmark:
    """A module of suite/. It is imported at its first use, since some need further libraries."""

    def __init__(self, file):
        self.file, self.name = file, file.stem.replace("_", "-")
        self.description = ast.get_docstring(ast.parse(file.read_text()))
        self.summary = self.description.splitlines()[0]

    @property
    def module(self):
        try:
            return importlib.import_module(f"suite.{self.file.stem}")
        except ModuleNotFoundError as error:
            raise Failure(f"{self.name} needs the Python library {error.name}") from error

    def parse(self, arguments):
        parser = new_parser(self.name, self.description)
        parser.add_argument("--settings", type=shlex.split, default=[], help="for Mini-Redis: --settings='--io-threads 1'")
        for name, (default, _, meaning) in self.module.OPTIONS.items():
            parser.add_argument(f"--{name}", type=type(default), default=default, help=f"{meaning} (default: {default})")
        if parser.parse_args(arguments).quick:
            parser.set_defaults(**{name.replace("-", "_"): quick for name, (_, quick, _) in self.module.OPTIONS.items()})
        return parser.parse_args(arguments)

    def measure(self, options):
        conditions.take_programs()  # those of an earlier benchmark
        disk = f" Disk: {conditions.disk()}." if getattr(self.module, "USES_DISK", False) else ""
        figures, load = Figures(commit=conditions.first_commit(options.build)), conditions.OtherLoad()
        self.module.measure(options, figures)
        figures.load = load.share()
        figures.commit += " and later changes" * (conditions.commit(options.build) != figures.commit)
        jdk = re.search(r'JAVA_VERSION="(.*)"', (jdk_tool("java").parents[1] / "release").read_text())[1]
        figures.conditions = (f"Measured on {time.strftime('%Y-%m-%d')} with {figures.commit}, on {conditions.processors()}, "
                              f"of which other programs took {figures.load:.1%} and the hypervisor {load.stolen_share():.1%}.{disk} "
                              f"Versions: {', '.join([f'JDK {jdk}', *conditions.take_programs()])}.")
        return figures

    def tables(self, figures):
        return self.module.tables(figures) if hasattr(self.module, "tables") else figures.table()

    def show(self, figures):
        for part in self.tables(figures), figures.comparison(), figures.conditions:
            if part:
                print(part, end="\n\n", flush=True)


def benchmarks():
    return [Benchmark(file) for file in sorted(ROOT.glob("benchmarks/suite/*.py"))]


def find(name):
    for benchmark in benchmarks():
        if benchmark.name == name:
            return benchmark
    raise Failure(f"there is no benchmark '{name}': see benchmarks/run --list")


def chosen(option, text, known):
    """The names in the text of an option, which are separated by commas."""
    if not set(text.split(",")) <= set(known):
        raise Failure(f"--{option} takes some of {','.join(known)}, not {text}")
    return text.split(",")


def new_parser(name, description):
    """A parser with the options that every benchmark has."""
    def folder(text):
        return pathlib.Path(text).absolute()

    parser = argparse.ArgumentParser(f"benchmarks/run {name}", description=description, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--redis", default="redis-server", help="the program to compare with (default: %(default)s)")
    parser.add_argument("--valkey", default="valkey-server", help="the further peer of applications and workloads (default: %(default)s)")
    parser.add_argument("--etcd", default="etcd", help="the further peer of the group benchmarks (default: %(default)s)")
    parser.add_argument("--spec", default="", help="for workloads: a checkout of redis/redis-benchmarks-specification")
    parser.add_argument("--memtier", default="memtier_benchmark", help="the load generator of workloads (default: %(default)s)")
    parser.add_argument("--build", type=folder, default=ROOT, help="a clone or an installation to measure instead of this one")
    parser.add_argument("--before", type=folder, help="another clone or installation, which is measured in the same run")
    parser.add_argument("--before-settings", type=shlex.split, default=[], metavar="SETTINGS",
                        help="compares with this build, or that of --before, under other settings: '--transport nio'")
    parser.add_argument("--quick", action="store_true", help="tiny sizes, which only show that the benchmark works")
    return parser
