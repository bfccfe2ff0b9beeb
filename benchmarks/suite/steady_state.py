"""Memory, CPU time and pauses of a server that replaces all of its data again and again.

It is filled in batches. Then each step deletes a batch, a random one where the type allows it, and writes a new one.
Redis gets the same batches, and runs only without --limit and --members. Waits are those of a second client that
reads a key every 2 ms. The collector's figures come from its log, and include the fill; the CPU time does not.

It fails after a full collection or an election, if resident memory exceeds twice the data plus 150 MiB, and with
--snapshots if a single server cannot load its data again. Times never fail it. The peak of the cache varies by a tenth
with the timing of the collector, so it runs five times, and its median counts.

Sessions have five values of 120 bytes, and the values of the cache shift between 200 bytes and 100 KB.
`--limit 256 --data 0 --snapshots 1` checks a row of the capacity table in docs/guides/memory.md.
"""
import concurrent.futures, contextlib, itertools, json, multiprocessing, os, pathlib, random, re, tempfile, time, typing

from harness import OURS, REDIS, Failure
from harness.builds import programs
from harness.charts import LineChart
from harness.figures import table
from harness.resp import Connection, ErrorReply, command
from harness.servers import Server, limited, node_ports, until

PUBLISHED = "small,pages,documents,images,sessions,cache,lists,sorted-set,jobs,json"
OPTIONS = {
    "workloads": (PUBLISHED, PUBLISHED, "also: large"),
    "data": (200, 4, "MiB of used_memory; 0 fills the server to its limit"),
    "turns": (10, 1, "replacements of all data; at most 3 of the sorted set, whose turns are slow"),
    "limit": (0, 0, "MiB of memory for each server, as in a container; needs root"),
    "cpus": (0.0, 0.0, "a CPU limit for each server, such as 0.5; needs root"),
    "members": (1, 1, "more than one form a replication group"),
    "snapshots": (0, 0, "of a single server, in each turn"),
}
MIB, SAMPLES, FULL = 1 << 20, 50, 0.98
DATA, PEAK, CPU, WAIT = "data, MiB", "peak resident, MiB", "CPU time, s", "longest wait, ms"
PAUSE, RESIDENT = "longest GC pause, ms", "resident, MiB"
CHART = LineChart("Resident memory in MiB (less is better)", "from the end of the fill to the end of the run",
                  {name: f"{name}: {RESIDENT}" for name in PUBLISHED.split(",")})
BATCH = "@@@@@@@@"  # stands for the number of a batch
NOISE = random.Random(1).randbytes(MIB).hex()


class Workload(typing.NamedTuple):
    """`write` and `delete` return the commands for an item of a batch, from its name and a source of random numbers."""
    items: int
    write: typing.Callable
    delete: typing.Callable = lambda name, _: command("DEL", name)
    runs_on_redis: bool = True
    variants: int = 61
    is_cache: bool = False
    most_turns: int = 1000
    rounds: int = 1

    def batches(self, commands):
        """Returns a function that encodes a batch. It only joins prepared pieces, so that the client is fast."""
        pieces = [b"".join(commands(f"k:{BATCH}:{item:03}", Variant(variant, item)) for item in range(self.items)).split(BATCH.encode())
                  for variant in range(self.variants)]
        return lambda number, variant: (b"%08d" % number).join(pieces[variant % self.variants])


class Variant(random.Random):
    def __new__(cls, *_):
        return super().__new__(cls)

    def __init__(self, number, item):
        super().__init__(number * 1000 + item)
        self.number, self.item = number, item

    def text(self, shortest, longest=0):
        start = self.randrange(1000)
        return NOISE[start:start + self.randint(shortest, longest or shortest)]


def cached(name, r):
    """Each variant has other sizes, from 200 bytes to 100 KB, and the same bytes in a batch."""
    size = (5000, 400, 70_000, 1500, 14_000)[r.number]
    return command("SETEX", name, 3600, r.text(size // 2, size * 3 // 2)) if r.item < 280_000 // size else b""


def document(r):
    return json.dumps({"name": r.text(20), "items": [{"id": i, "text": r.text(40, 120)} for i in range(8)]})


WORKLOADS = {
    "small": Workload(100, lambda name, r: command("SET", name, r.text(50, 950))),
    "pages": Workload(50, lambda name, r: command("SET", name, r.text(2500, 7500))),
    "documents": Workload(20, lambda name, r: command("SET", name, r.text(25_000, 75_000))),
    "images": Workload(4, lambda name, r: command("SET", name, r.text(100_000, 500_000))),
    "sessions": Workload(100, lambda name, r: command("HSET", name, *(word for i in range(5) for word in (f"field{i}", r.text(120))))),
    "cache": Workload(700, cached, lambda *_: b"", variants=5, is_cache=True, rounds=5),
    "lists": Workload(200, lambda _, r: command("RPUSH", f"list:{r.item}", r.text(100, 500)),
                      lambda _, r: command("LPOP", f"list:{r.item}")),
    "sorted-set": Workload(200, lambda name, r: command("ZADD", "ranking", r.random(), name + NOISE[:50]),
                           lambda name, _: command("ZREM", "ranking", name + NOISE[:50]), most_turns=3),
    "jobs": Workload(100, lambda name, r: command("Q.PUT", f"jobs:{r.item % 4}", r.text(200, 800), "ID", name),
                     lambda name, r: command("Q.GET", f"jobs:{r.item % 4}") + command("Q.DONE", f"jobs:{r.item % 4}", name), False),
    "json": Workload(50, lambda name, r: command("JSON.SET", name, "$", document(r)), runs_on_redis=False),
    "large": Workload(1, lambda name, r: command("SET", name, r.text(100_000, 1_500_000))),
}


def leads(server):
    with contextlib.suppress(OSError, ErrorReply):
        server.client = server.connect()  # an election closes connections, and followers relay
        return server.client.call("SET", "probe", 1) and int(server.info("tcp_port")) == server.port


@contextlib.contextmanager
def started(name, program, options, logs):
    """Yields the servers, with the leader first."""
    ports = list(itertools.islice(node_ports(), options.members))
    group = ["--cluster-nodes", ",".join(f"127.0.0.1:{port}" for port in ports)] * (options.members > 1)
    flags = f"MINI_REDIS_JAVA_OPTS={os.environ.get('MINI_REDIS_JAVA_OPTS', '')} -Xlog:gc:file={logs}/%p::filecount=0"
    with contextlib.ExitStack() as stack:
        servers = [Server(name, [*stack.enter_context(limited(options.limit, options.cpus)), "env", flags, *program], *group,
                          port=port if group else None, folder=stack.enter_context(tempfile.TemporaryDirectory())) for port in ports]
        with concurrent.futures.ThreadPoolExecutor() as threads:
            list(threads.map(stack.enter_context, servers))
        leader = until("a leader", lambda: next(filter(leads, servers), None))
        try:
            yield sorted(servers, key=lambda each: each is not leader)
        except (OSError, ErrorReply) as error:
            raise Failure("\n".join([str(error), *(f"exit status {each.process.poll()}: {each.log.read_text()[-800:]}" for each in servers)])) from error


def probe(port, longest):
    with Connection(port) as client, contextlib.suppress(OSError):  # the writer reports that
        while True:
            time.sleep(0.002)
            begin = time.perf_counter()
            client.exchange(b"GET probe\r\n")
            longest.value = max(longest.value, time.perf_counter() - begin)


def send(server, request, may_be_full=False):
    for error in re.findall(rb"\n-([^\r]*)", b"\n" + server.client.exchange(request)):
        if not (may_be_full and error.startswith(b"OOM")):
            raise ErrorReply(error.decode())


def field(server, section, name):
    return int(re.search(rf"^{name}:(\d+)", server.client.call("INFO", section), re.M)[1])


def room(server, mib):
    return (mib * MIB or field(server, "memory", "jvm_heap_limit") * FULL) - field(server, "memory", "used_memory")


def fill(server, write, mib):
    """Returns the number of batches that it took."""
    count, total = 0, room(server, mib)
    while (left := room(server, mib)) > 0:
        for _ in range(1 + int(count * left / total / 4)):
            count += 1
            try:
                send(server, write(count - 1))
            except ErrorReply as error:
                if mib or not str(error).startswith("OOM"):
                    raise
                return count
    return count


def sized(workload, options):
    """A group gets larger batches, since each waits for a commit."""
    return workload._replace(items=workload.items * 10, variants=5) if options.members > 1 else workload


def count_batches(workload, program, options):
    """The batches that make up --data. Polling INFO changes what the JIT compiler emits, so a spare server counts them."""
    write = workload.batches(workload.write)
    with tempfile.TemporaryDirectory() as logs, started(OURS, program, options, logs) as servers:
        return fill(servers[0], lambda number: write(number, number), options.data)


def replace(servers, name, options, count, add):
    """Fills the servers, with `count` batches if that is not 0, and replaces their data."""
    server, workload, choices = servers[0], sized(WORKLOADS[name], options), random.Random(1)
    write, delete = workload.batches(workload.write), workload.batches(workload.delete)
    if workload.is_cache:
        server.client.call("CONFIG", "SET", "maxmemory", options.data * MIB, "maxmemory-policy", "allkeys-lru")
        count = (options.data * MIB or field(server, "memory", "jvm_heap_limit")) // len(write(0, 0))
    for number in range(count):
        send(server, write(number, 0 if workload.is_cache else number))
    count = count or fill(server, lambda number: write(number, number), options.data)

    # A full server refuses writes when a table doubles, and so does Redis's cache when sizes shift.
    may_be_full = server.name == REDIS if workload.is_cache else not options.data

    def delete_one():
        return delete(live.pop(0 if name == "jobs" else choices.randrange(len(live))), 0)

    longest, live, steps = multiprocessing.RawValue("d"), list(range(count)), count * min(options.turns, workload.most_turns)
    prober = multiprocessing.Process(target=probe, args=(server.port, longest), daemon=True)
    prober.start()
    cpu = sum(each.cpu() for each in servers)
    for step in range(steps):
        number = count + step
        send(server, delete_one() + write(number, number // count if workload.is_cache else number), may_be_full)
        live.append(number)
        if not options.data and not workload.is_cache and step % (1 + count // 200) == 0:
            while room(server, 0) < 0:  # tables and the IDs of finished jobs still grow
                send(server, delete_one())
        if step * SAMPLES % steps < SAMPLES:
            add(RESIDENT, server.resident() / MIB)
        if step * options.snapshots % count < options.snapshots:
            server.client.exchange(command("BGSAVE"))  # the last one may still run
    prober.kill()
    add(CPU, sum(each.cpu() for each in servers) - cpu)
    add(WAIT, longest.value * 1000)
    add(DATA, field(server, "memory", "used_memory") / MIB)
    add(PEAK, max(each.resident("VmHWM") for each in servers) / MIB)


def reload(server):
    until("a snapshot", lambda: server.client.call("SAVE"))
    keys = server.client.call("DBSIZE")
    server.restart()
    if server.client.call("DBSIZE") < keys:
        raise Failure("keys are missing after a restart")


def run(name, server, program, options, count, figures):
    """Runs one round. Returns the number of full collections and of elections."""
    def add(row, sample):
        if row != RESIDENT or server not in figures.samples.get(f"{name}: {PEAK}", ()):  # the chart shows the first round
            figures.add(f"{name}: {row}", server, sample)

    def term():
        return options.members > 1 and field(servers[0], "everything", "cluster_raft_term")

    with tempfile.TemporaryDirectory() as logs, started(server, program, options, logs) as servers:
        first_term = term()
        replace(servers, name, options, count, add)
        elections = term() - first_term
        log = "".join(file.read_text() for file in pathlib.Path(logs).iterdir())
        if options.snapshots and options.members == 1:
            reload(servers[0])
    if server != REDIS:
        add(PAUSE, max(map(float, re.findall(r"Pause .* ([\d.]+)ms", log)), default=0))
    return log.count("Pause Full"), elections


def judge(name, outcomes, options, figures):
    data, peak = (figures.median(f"{name}: {row}", OURS) for row in (DATA, PEAK))
    full, elections = map(sum, zip(*outcomes))
    if full or elections or (not options.limit and peak > 2 * data + 150):
        figures.failures[name] = f"{full} full collections, {elections} elections, {peak:.0f} MiB resident for {data:.0f} MiB of data"


def measure(options, figures):
    for name in options.workloads.split(","):
        if name not in WORKLOADS:
            raise Failure(f"there is no workload '{name}': choose from {', '.join(WORKLOADS)}")
        compares = WORKLOADS[name].runs_on_redis and options.data and not options.limit and options.members == 1
        count = 0
        for server, program in programs(options, without=() if compares else (REDIS,)).items():
            try:
                if server == OURS and options.data and not WORKLOADS[name].is_cache:
                    count = count_batches(sized(WORKLOADS[name], options), program, options)
                outcomes = [run(name, server, program, options, count, figures) for _ in range(WORKLOADS[name].rounds)]
                if server == OURS:
                    judge(name, outcomes, options, figures)
            except Failure as failure:
                figures.failures[name] = f"{server}: {failure}"
                break


def tables(figures):
    def cell(row):
        theirs = figures.cell(row, REDIS)
        return figures.cell(row, OURS) + (f" ({theirs})" if theirs else "")

    names = [name for name in WORKLOADS if f"{name}: {PAUSE}" in figures.samples]
    columns = DATA, PEAK, CPU, WAIT, PAUSE
    rows = [[f"`{name}`", *(cell(f"{name}: {column}") for column in columns)] for name in names]
    peaks = (f"The peak of `{name}` is the median of {WORKLOADS[name].rounds} rounds: {figures.spread(f'{name}: {PEAK}', OURS)} MiB."
             for name in names if WORKLOADS[name].rounds > 1)
    return "\n\n".join([table(["Mini-Redis (Redis)", *columns], rows), *peaks, *(f"`{name}` failed: {why}" for name, why in figures.failures.items())])


def phrases(figures):
    """For the README and the page on latency."""
    def most(column, names, server=OURS):
        return max(figures.median(f"{name}: {column}", server) for name in names)

    common, others = ("small", "pages", "sessions"), ("documents", "images", "cache", "lists", "sorted-set", "jobs", "json")
    return {"common": f"{most(PEAK, common):.0f} MiB", "others": f"{most(PEAK, others):.0f} MiB", REDIS: f"{most(PEAK, common, REDIS):.0f} MiB",
            "common pause": f"{most(PAUSE, common):.0f} ms", "others pause": f"{most(PAUSE, others):.0f} ms"}
