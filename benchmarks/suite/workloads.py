"""Redis's own benchmark suite, beside Redis and Valkey: the server's CPU time per operation.

Needs PyYAML, a checkout of github.com/redis/redis-benchmarks-specification (--spec), and a memtier_benchmark of 2026 or
later (--memtier). workloads.txt has the published selection, which takes about 25 minutes.

The servers stay up for all workloads, as a server in use does. They get the data and the settings of a workload, and then
take turns to run it. Before that, Mini-Redis runs it until its JIT compiler is nearly idle, ten times at most. The other
servers run it once if it writes, so that their data has changed too. The CPU time is that of the whole process, with
garbage collection, but without the threads of the JIT compiler. If Mini-Redis and Redis differ by a factor of more than
1.3, in either direction, they get two further rounds, and the median counts.

A workload is not measured on a server that answers any of its commands with an error, hangs or exits; the last two are
restarted. The results name each such workload. Each result is saved at once, so --resume can complete a run that was
interrupted. It also repeats what has failed on Mini-Redis or Redis, and what was measured on a busy machine.

An operation is one command, or one script. The selection omits variants that differ only in size or pipeline depth. Valkey
is left out where it rejects Redis's dump format, or where a third copy of the data would not fit in memory.
"""
import concurrent.futures, contextlib, functools, json, os, pathlib, re, shutil, statistics, time

from harness import BEFORE, OURS, REDIS, RESULTS, VALKEY, Failure, conditions, memtier
from harness.builds import output, programs, valkey
from harness.charts import RatioChart
from harness.figures import number, table
from harness.servers import Server, until

OPTIONS = {
    "only": ("", "sismember-is-a-member|decrby", "a regular expression that selects names: 'zset', or 'pfadd|pfmerge'"),
    "names": ("", "", "a file with the names to select from, instead of workloads.txt"),
    "seconds": (0.5, 0.3, "the length of a round"),
    "rounds": (1, 1, "rounds for every workload"),
    "resume": ("", "", "the file of results of an earlier run, which is completed"),
}
OUTLIER_FACTOR, OUTLIER_ROUNDS = 1.3, 3
MAX_WARM_UPS, IDLE_COMPILER = 10, 0.15  # the latter is a share of the server's CPU time
REPEATS_AFTER_CRASH = 2  # of the load generator
USABLE_MEMORY = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") * 2 // 3
UNIT = ", ns"
CHART = RatioChart("CPU time per operation, Redis = 1 (less is better)", "workloads, sorted for each server",
                   lambda figures: {server: ratios(figures, server).values() for server in (OURS, VALKEY)})


def prepare(options):
    valkey(options)
    if not shutil.which(options.memtier):
        raise Failure(f"{options.memtier} is missing: install memtier_benchmark, or name it with --memtier")
    if not options.spec:
        raise Failure("name a checkout of redis/redis-benchmarks-specification with --spec")
    memtier.workload_files(options.spec)


def select(options):
    """The chosen workloads. Those with the same data follow each other."""
    files = memtier.workload_files(options.spec)
    listed = pathlib.Path(options.names or pathlib.Path(__file__).with_suffix(".txt")).read_text().split()
    names = [name for name in listed if re.search(options.only, name)]
    if not names:
        raise Failure(f"no workload matches '{options.only}'")
    if unknown := set(names) - set(files):
        raise Failure(f"{options.spec} lacks {', '.join(sorted(unknown))}")
    return sorted((memtier.read_workload(name, files[name]) for name in names), key=lambda workload: workload.data)


def measure(options, figures):
    prepare(options)
    workloads = select(options)
    conditions.ran(" ".join(output([options.memtier, "--version"])[0][:3]), f"Redis's suite at {conditions.commit(pathlib.Path(options.spec))}")
    commands = programs(options) | {VALKEY: valkey(options)}
    results = Results(options, commands)
    print(f"The results are saved as they arrive. To complete an interrupted run, add --resume {results.file}\n", flush=True)
    with contextlib.ExitStack() as stack:
        bench = Bench(options, [stack.enter_context(Server(*server)) for server in commands.items()])
        for count, workload in enumerate(workloads, 1):
            if not results.is_measured(workload.name):
                begin, load = time.monotonic(), conditions.OtherLoad()
                row = bench.measure(workload)
                if load.share() > conditions.MAX_LOAD and not options.quick:  # the mean of the whole run would hide it
                    row |= {"ns": {}, "errors": {OURS: "other programs were busy meanwhile"}}
                results.add(row)
                print(f"{count}/{len(workloads)}, {time.monotonic() - begin:.0f} s: {results.describe(workload.name)}", flush=True)
    for workload in workloads:
        row = results.rows[workload.name]
        if results.is_measured(workload.name):
            figures.samples[workload.name + UNIT] = row["ns"]
        else:
            figures.failures[workload.name] = results.errors(workload.name)
    if not figures.samples:
        raise Failure("no workload could be measured")


class Results:
    """A file with a line of JSON for each workload. Its first line has the options, which a resumed run must share."""

    def __init__(self, options, commands):
        setup = {"commit": conditions.commit(options.build), "seconds": options.seconds, "rounds": options.rounds,
                 "servers": {name: " ".join(map(str, command)) for name, command in commands.items()}}
        self.file = pathlib.Path(options.resume or RESULTS / f"workloads-{time.strftime('%Y%m%d-%H%M%S')}.jsonl")
        if not options.resume:
            RESULTS.mkdir(parents=True, exist_ok=True)
            self.file.write_text(json.dumps(setup) + "\n")
        try:
            first, *rows = map(json.loads, self.file.read_text().splitlines())
        except (OSError, ValueError) as error:
            raise Failure(f"cannot resume from {self.file}: {error}") from error
        if first != setup:
            raise Failure(f"{self.file} was measured with {first}, but this run has {setup}")
        self.rows = {row["name"]: row for row in rows}

    def add(self, row):
        self.rows[row["name"]] = row
        with self.file.open("a") as file:
            print(json.dumps(row), file=file)

    def is_measured(self, name):
        return name in self.rows and {OURS, REDIS} <= set(self.rows[name]["ns"])

    def errors(self, name):
        return "; ".join(f"{server}: {error}" for server, error in self.rows[name]["errors"].items())

    def describe(self, name):
        if not self.is_measured(name):
            return f"{name} is not measured. {self.errors(name)}"
        times = self.rows[name]["ns"]
        ratios = [f"{server} {median_ratio(times, server):.2f}" for server in times if server != REDIS]
        return f"{name}: {', '.join(ratios)}. {self.errors(name)}"


class Bench:
    """The running servers, with the data that they have."""

    def __init__(self, options, servers):
        self.options, self.servers = options, servers
        self.loaded = {}  # for each server, the data that no command has changed since its load
        self.defaults = {server.name: {} for server in servers}  # of the settings that its last workload has changed
        self.errors = {}  # of the current workload, by the name of the server

    def measure(self, workload):
        """Returns the row of a workload. A server that fails has an error in it, and no figures."""
        row = {"name": workload.name, "ns": {}, "p99 ms": {}, "errors": {}}
        self.errors = row["errors"]
        if workload.data.preload and workload.memory * len(self.servers) > USABLE_MEMORY:
            self.errors[VALKEY] = "left out, because this machine lacks the memory for another copy of the data"
        self.on_each(self.servers, functools.partial(self.load, workload.data))
        for server in self.servers:
            if server.name in (OURS, BEFORE):
                self.on_each([server], functools.partial(self.warm_up, workload))
        if OURS not in self.loaded:  # the workload writes
            self.on_each([s for s in self.servers if s.name in (REDIS, VALKEY)], functools.partial(self.run, workload))
        self.take_turns(workload, row, self.servers, self.options.rounds)
        if self.is_outlier(row):
            rivals = [server for server in self.servers if server.name != VALKEY]
            self.take_turns(workload, row, rivals, OUTLIER_ROUNDS - self.options.rounds)
        for server in self.servers:
            if server.name in self.errors:
                row["ns"].pop(server.name, None)
                row["p99 ms"].pop(server.name, None)
                self.recover(server)
        return row

    def on_each(self, servers, step):
        """Runs a step at the same time on those servers that have not failed, and records failures."""
        def attempt(server):
            try:
                for _ in range(REPEATS_AFTER_CRASH):
                    with contextlib.suppress(memtier.Crash):
                        return step(server)
                step(server)
            except (Failure, OSError) as error:
                self.errors[server.name] = str(error)
                self.loaded.pop(server.name, None)

        pool = concurrent.futures.ThreadPoolExecutor(len(servers))
        try:
            list(pool.map(attempt, [server for server in servers if server.name not in self.errors]))
        finally:
            pool.shutdown(wait=False)  # after an interrupt, the steps end with the servers

    def recover(self, server):
        """Restarts a server that has exited or hangs."""
        try:
            if server.client.call("PING") == "PONG":  # not the late reply to an earlier command
                return
        except (Failure, OSError):
            pass
        print(f"{server.name} is restarted. Its log ends with:\n{server.log.read_text()[-2000:]}", flush=True)
        server.restart()

    def load(self, data, server):
        defaults = self.defaults[server.name]
        while defaults:
            server.client.call("CONFIG", "SET", *defaults.popitem())
        for name, value in data.settings:
            previous = server.client.call("CONFIG", "GET", name)
            server.client.call("CONFIG", "SET", name, value)
            defaults[name] = previous[1]
        if self.loaded.get(server.name) != data:
            memtier.load(self.options.memtier, server, data)
            self.loaded[server.name] = data

    def run(self, workload, server):
        """Returns the replies that the clients have read, the commands that the server has run, and the p99."""
        polls = []  # each is a command too

        def info():
            polls.append(dict(re.findall(r"(\w+):(\d+)", server.client.call("INFO", "clients", "persistence", "stats"))))
            return polls[-1]

        before = info()
        replies, p99 = memtier.run(self.options.memtier, server, workload.arguments, self.options.seconds)
        until("the server to finish the last commands", lambda: info()["connected_clients"] == "1")
        after = polls.pop()
        if after["rdb_changes_since_last_save"] != before["rdb_changes_since_last_save"]:
            self.loaded.pop(server.name, None)
        return replies, int(after["total_commands_processed"]) - int(before["total_commands_processed"]) - len(polls), p99

    def warm_up(self, workload, server):
        for _ in range(MAX_WARM_UPS):
            compiler, total = server.compiler_cpu(), server.cpu()
            self.run(workload, server)
            if server.compiler_cpu() - compiler < IDLE_COMPILER * (server.cpu() - total):
                return

    def take_turns(self, workload, row, servers, rounds):
        def timed(server):
            begin = server.cpu() - server.compiler_cpu()
            replies, commands, p99 = self.run(workload, server)
            seconds = server.cpu() - server.compiler_cpu() - begin
            # The client's count omits the end of each last pipeline, which may be most of a slow workload.
            # The server's count includes the commands that scripts call.
            operations = replies if workload.runs_scripts else commands
            if operations <= 0:
                raise Failure("no operation was completed")
            row["ns"].setdefault(server.name, []).append(seconds * 1e9 / operations)
            row["p99 ms"].setdefault(server.name, []).append(p99)

        for _ in range(rounds):
            for server in servers:
                self.on_each([server], timed)

    def is_outlier(self, row):
        if OURS in self.errors or REDIS in self.errors:
            return False
        return not 1 / OUTLIER_FACTOR <= median_ratio(row["ns"], OURS) <= OUTLIER_FACTOR


def median_ratio(times, server):
    """A server's CPU time as a multiple of that of Redis in the same round."""
    return statistics.median(own / redis for own, redis in zip(times[server], times[REDIS]))


def ratios(figures, server):
    """For each workload that a server has run, its CPU time as a multiple of that of Redis."""
    return {row: median_ratio(times, server) for row, times in figures.samples.items() if server in times}


def tables(figures):
    series = {server: values for server in (OURS, BEFORE, VALKEY) if (values := ratios(figures, server))}

    def line(title, cell):
        return [title, *(str(cell(list(values.values()))) for values in series.values())]

    overview = table(["CPU time as a multiple of Redis", *series], [
        line("**geometric mean**", lambda values: f"**{statistics.geometric_mean(values):.2f}**"),
        line("workloads", len),
        line("of these, below 0.9", lambda values: sum(value < 0.9 for value in values)),
        line("of these, above 1.1", lambda values: sum(value > 1.1 for value in values)),
        line("of these, above 1.3", lambda values: sum(value > 1.3 for value in values)),
        line("highest", lambda values: f"{max(values):.2f}")])
    worst = sorted(series[OURS], key=series[OURS].get, reverse=True)[:5]
    worst = table(["The worst workloads of Mini-Redis", "Redis, µs per operation", *(f"{s} / Redis" for s in series)], [
        [f"`{row.removesuffix(UNIT)}`", number(figures.median(row, REDIS) / 1000),
         *(f"{values[row]:.2f}" if row in values else "" for values in series.values())] for row in worst])
    failed = [f"`{name}` could not be measured. {error}" for name, error in figures.failures.items()]
    return "\n\n".join([overview, worst, *failed])


def phrases(figures):
    mean = statistics.geometric_mean(ratios(figures, OURS).values())
    return {"summary": f"\n\nOn {len(figures.samples)} workloads, a warm Mini-Redis needs **{mean:.2f} times the CPU time of Redis**"
                       f" (geometric mean).\n\n![{CHART.title}](../images/charts/workloads.svg)\n\n"}
