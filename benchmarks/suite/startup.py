"""How long a server is away: its start, a restart with data, a replica's full sync, a search index, a group's restart.

Times run from the start of the process, and CPU time includes JIT compilation, except in the rows called warm.
- Restart: Redis writes the snapshot, and every server loads that same file. Redis has no jobs, so each build saves its own.
- Full sync: a new server becomes the replica of the restarted one. The time runs from REPLICAOF until the link is up.
- Warm: SAVE and DEBUG RELOAD NOSAVE of long strings, after three ignored repetitions. Long strings have 100 KB to 1 MB, and
  are JSON unless they are called random.
- Search: a restart until the index is complete. A document is a hash with 66 words of the project's guides, of which every
  twentieth is replaced by a rare one. The peer is a JVM in which plain Lucene indexes the same words and their stems.
- Group: one client writes to 10,000 keys, so that each write is an entry of the Raft log. The default is the longest such log
  before a snapshot. Then all members are killed and started, until the first acknowledged write. The CPU time is that of
  the busiest member. The peer is a single Redis that replays the same writes from its append-only file.
"""
import itertools, json, pathlib, random, re, string, tempfile, time

from harness import OURS, REDIS, ROOT, Failure, conditions
from harness.builds import benchmarks_jar, java, output, programs
from harness.clients import closed_loop, connected
from harness.figures import table
from harness.groups import ReplicationGroup, call
from harness.load import strings
from harness.resp import command
from harness.servers import Server, until

PARTS = "empty,snapshots,warm,search,group"
OPTIONS = {
    "size": (1.0, 0.005, "the factor for the size of each data set"),
    "writes": (65_000, 100, "writes to the group"),
    "rounds": (3, 1, "rounds; the empty server has five times as many"),
    "parts": (PARTS, PARTS, "the rows to measure"),
}
USES_DISK = True
EMPTY, LUCENE = "without data", "Lucene"
ELAPSED, CPU, SYNC, SYNC_CPU = "restart, s", "restart, s of CPU", "full sync, s", "full sync, s of the replica's CPU"
WARM_UP, DOCUMENT_WORDS, GROUP_KEYS = 3, 66, 10_000
SYNC_AT_ONCE = "--repl-diskless-sync-delay", 0


def prepare(_):
    benchmarks_jar()


def hashes(count):
    return (command("HSET", f"user:{key}", *(word for field in range(5) for word in (f"field{field}", f"value:{key}:{field}")))
            for key in range(count))


def sorted_sets(members):
    dice = random.Random(1)
    return (command("ZADD", f"ranking:{first % 1000}", *(word for member in range(first, first + 100) for word in (dice.random(), f"player:{member}")))
            for first in range(0, members, 100))


def products(dice):
    return json.dumps([{"id": dice.randrange(10 ** 9), "name": random_word(dice), "price": dice.randrange(10_000) / 100,
                        "tags": dice.sample(("new", "sale", "gift", "local", "large"), 2)} for _ in range(30_000)])


def long_strings(megabytes, content=products):
    """The content has at least 2 MB, of which each string is a part."""
    dice, left = random.Random(1), megabytes * 1_000_000
    text = content(dice)
    while left > 0:
        start, length = dice.randrange(1_000_000), dice.randint(100_000, 1_000_000)
        yield command("SET", f"page:{left}", text[start:start + length])
        left -= length


def jobs(count):
    return (command("Q.PUT", "jobs", "%0100d" % job) for job in range(count))


def random_word(dice):
    return "".join(dice.choices(string.ascii_lowercase, k=dice.randint(4, 10)))


def prose(count):
    """Passages of the guides, without their code."""
    pages = "".join(page.read_text() for page in sorted(ROOT.glob("docs/guides/*.md")))
    words, dice = re.findall(r"[A-Za-z]+", re.sub(r"```.*?```|`.*?`|\]\(.*?\)", "", pages, flags=re.S)), random.Random(1)
    for _ in range(count):
        start = dice.randrange(len(words) - DOCUMENT_WORDS)
        yield " ".join(random_word(dice) if dice.random() < 1 / 20 else word for word in words[start:start + DOCUMENT_WORDS])


def save(name, program, folder, commands):
    """Returns the number of keys."""
    with Server(name, program, folder=folder) as writer:
        writer.client.socket.settimeout(None)
        writer.client.load(commands)
        writer.client.call("SAVE")
        return writer.client.call("DBSIZE")


def require_keys(server, keys):
    if (loaded := server.client.call("DBSIZE")) != keys:
        raise Failure(f"{server.name} has loaded {loaded} of {keys} keys")


def add(figures, row, name, seconds, cpu, columns=(ELAPSED, CPU)):
    for column, figure in zip(columns, (seconds, cpu)):
        figures.add(f"{row}: {column}", name, figure)


def measure_empty(options, figures):
    for _ in range(5 * options.rounds):
        for name, program in programs(options).items():
            with Server(name, program) as server:
                add(figures, EMPTY, name, server.start_seconds, server.cpu())


def restart_and_sync(row, name, program, folder, keys, figures):
    with Server(name, program, *SYNC_AT_ONCE, folder=folder) as master:
        add(figures, row, name, master.start_seconds, master.cpu())
        require_keys(master, keys)
        with Server(name, program) as replica:
            begin, cpu = time.perf_counter(), replica.cpu()
            replica.client.call("REPLICAOF", "127.0.0.1", master.port)
            until("the replica", lambda: replica.info("master_link_status") == "up", pause=0.02)
            add(figures, row, name, time.perf_counter() - begin, replica.cpu() - cpu, (SYNC, SYNC_CPU))
            require_keys(replica, keys)


def measure_snapshots(options, figures):
    shapes = (("{:,} strings of 32 bytes", 1_000_000, strings), ("{:,} hashes of 5 fields", 500_000, hashes),
              ("{:,} members of 10 sorted sets", 1_000_000, sorted_sets), ("{:,} MB of long strings", 200, long_strings),
              ("{:,} jobs of 100 bytes", 500_000, jobs))
    for title, full_size, commands in shapes:
        size, has_peer = max(1, int(full_size * options.size)), commands is not jobs
        servers = programs(options, without=() if has_peer else [REDIS])
        writers = {name: REDIS if has_peer else name for name in servers}
        with tempfile.TemporaryDirectory() as root:
            folders = {writer: tempfile.mkdtemp(dir=root) for writer in set(writers.values())}
            keys = {writer: save(writer, servers[writer], folder, commands(size)) for writer, folder in folders.items()}
            for _, (name, writer) in itertools.product(range(options.rounds), writers.items()):
                restart_and_sync(title.format(size), name, servers[name], folders[writer], keys[writer], figures)


def measure_warm(options, figures):
    megabytes, contents = max(1, int(200 * options.size)), {"long": products, "long, random": lambda dice: dice.randbytes(2_000_000)}
    for (kind, content), (name, program) in itertools.product(contents.items(), programs(options).items()):
        with Server(name, program, "--enable-debug-command", "yes") as server:
            server.client.load(long_strings(megabytes, content))
            for number in range(-WARM_UP, 2 * options.rounds - 1):
                for row, words in ("save", ["SAVE"]), ("load", ["DEBUG", "RELOAD", "NOSAVE"]):
                    cpu = server.warm_cpu()
                    server.client.call(*words)
                    if number >= 0:
                        figures.add(f"a warm {row} of {megabytes} MB of {kind} strings, s of CPU", name, server.warm_cpu() - cpu)


def is_indexed(server, documents):
    info = server.client.call("FT.INFO", "documents")
    return (info[info.index("indexing") + 1], int(info[info.index("num_docs") + 1])) == (0, documents)


def measure_search(options, figures):
    documents, servers = list(prose(int(100_000 * options.size))), programs(options, without=[REDIS])
    row, index = f"a search index of {len(documents):,} documents", command("FT.CREATE", "documents", "SCHEMA", "text", "TEXT")
    with tempfile.TemporaryDirectory() as root:
        folders, text = {name: tempfile.mkdtemp(dir=root) for name in servers}, pathlib.Path(root, "documents")
        text.write_text("\n".join(documents))
        for name, program in servers.items():
            writes = (command("HSET", f"document:{number}", "text", words) for number, words in enumerate(documents))
            save(name, program, folders[name], itertools.chain(writes, [index]))
        for _ in range(options.rounds):
            for name, program in servers.items():
                begin = time.perf_counter()
                with Server(name, program, folder=folders[name]) as server:
                    until("the index", lambda: is_indexed(server, len(documents)), seconds=600, pause=0.1)
                    add(figures, row, name, time.perf_counter() - begin, server.cpu())
            lucene, begin = java("PlainLucene", text), time.perf_counter()
            [[version, indexed, cpu]] = output(lucene)
            if int(indexed) != len(documents):
                raise Failure(f"Lucene has indexed {indexed} of {len(documents)} documents")
            add(figures, row, LUCENE, time.perf_counter() - begin, float(cpu))
            conditions.ran(f"Lucene {version}")


def measure_group(options, figures):
    def keys():
        return (b"key:%d" % (number % GROUP_KEYS) for number in itertools.count())

    row, value = f"a group after {options.writes:,} single writes", b"v" * 32
    for name, program in programs(options, without=[REDIS]).items():
        with ReplicationGroup(name, program) as group:
            key, port = keys(), group.leader().port
            with connected(1, lambda: group.writer(port, key.__next__, lambda: value)) as client:
                closed_loop(client, requests=options.writes)
            count = call(group.leader(), "DBSIZE")
            for _ in range(options.rounds):
                group.settle()
                group.kill()
                begin = time.perf_counter()
                group.start()
                seconds = time.perf_counter() - begin
                group.settle()
                add(figures, row, name, seconds, max(member.cpu() for member in group.members))
                if call(group.leader(), "DBSIZE") != count:
                    raise Failure(f"the group of {name} lacks keys after its restart")
    with tempfile.TemporaryDirectory() as folder, Server(REDIS, programs(options)[REDIS], "--appendonly", "yes", folder=folder) as redis:
        redis.client.load(command("SET", key, value) for key in itertools.islice(keys(), options.writes))
        for _ in range(options.rounds):
            redis.restart()
            add(figures, row, REDIS, redis.start_seconds, redis.cpu())
            require_keys(redis, min(options.writes, GROUP_KEYS))


def measure(options, figures):
    parts = dict(zip(PARTS.split(","), (measure_empty, measure_snapshots, measure_warm, measure_search, measure_group)))
    if unknown := set(options.parts.split(",")) - set(parts):
        raise Failure(f"there is no part '{unknown.pop()}': choose from {', '.join(parts)}")
    for part in options.parts.split(","):
        parts[part](options, figures)


def tables(figures):
    def cell(row):
        if row not in figures.samples:
            return ""
        peers = [server for server in figures.servers(row) if server != OURS]
        return figures.cell(row, OURS) + "".join(f" ({'Lucene: ' * (peer == LUCENE)}{figures.cell(row, peer)})" for peer in peers)

    columns = ELAPSED, CPU, SYNC, SYNC_CPU
    names = [row.removesuffix(f": {ELAPSED}") for row in figures.samples if row.endswith(f": {ELAPSED}")]
    warm = [[row, figures.cell(row, OURS), figures.cell(row, REDIS), f"{figures.multiple(row, OURS, REDIS):.2f}"]
            for row in figures.samples if row.startswith("a warm")]
    parts = ((["Mini-Redis (Redis)", *columns], [[name, *(cell(f"{name}: {column}") for column in columns)] for name in names]),
             (["", OURS, REDIS, f"{OURS} / {REDIS}"], warm))
    return "\n\n".join(table(head, rows) for head, rows in parts if rows)


def phrases(figures):
    """For the conclusions of the page."""
    return {server: f"{1000 * figures.median(f'{EMPTY}: {ELAPSED}', server):.0f} ms" for server in (OURS, REDIS)}
