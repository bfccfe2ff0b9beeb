"""The console on a full server: the time until each view has data, and the latency of another client meanwhile.

The server has a million keys and a queue of 100,000 jobs: two fifths are ready, two fifths delayed, and one fifth dead.
The benchmark makes the HTTP requests of the page, without a browser. After a round that warms the server, it opens each
view again and again for two seconds, and reports the slowest time. Another process sends a GET every millisecond, and times
the replies. The benchmark fails if a view has no data within a second, or if that client's p99 reaches 10 ms.
"""
import http.client, json, multiprocessing, time

from harness import OURS, Failure
from harness.builds import programs
from harness.figures import percentile
from harness.resp import Connection, command
from harness.servers import Server, free_port

OPTIONS = {
    "keys": (1_000_000, 2_000, "keys"),
    "jobs": (100_000, 500, "jobs"),
    "seconds": (2.0, 0.1, "the time for each view"),
}

MAX_FIRST_DATA_MILLIS = 1000
MAX_P99_MILLIS = 10
PAGE = 25
PAUSE_SECONDS = 0.05


def in_any_case(text):
    """The pattern that the page makes of a search."""
    return "*" + "".join(f"[{char}{char.upper()}]" if char.isalpha() else char for char in text) + "*"


def request(name, **parameters):
    """A view of one request. It yields at each event that has something to show."""
    return lambda post: (None for event in post(name, parameters) if "rows" not in event or event["rows"] or "complete" in event)


def commands(*words):
    return request("run", commands=words)


def job_list(**filters):
    """A list that is made by a scan. The page reads the jobs of each report, and shows them."""
    def view(post):
        for found in post("jobs", {"key": "emails", "size": PAGE, **filters}):
            if found["ids"]:
                yield from post("run", {"commands": [["Q.JOB", "emails", id] for id in found["ids"]]})
    return view


def views(options):
    last_page = max(0, options.jobs * 2 // 5 - PAGE)
    return {
        "overview": request("overview"),
        "clients": request("clients"),
        "slow log": request("slow-log"),
        "banners": request("health"),
        "databases": request("databases"),
        "tree, top level": request("keys"),
        "tree, a level with very many branches": request("keys", prefix="user:"),
        "largest keys": request("keys", flat=True, bySize=True),
        "search for keys": request("keys", flat=True, pattern=in_any_case("user:77")),
        "a key": commands(["TYPE", "cart:1"], ["PTTL", "cart:1"], ["MEMORY", "USAGE", "cart:1"], ["GETRANGE", "cart:1", 0, 1 << 20]),
        "queues": request("queues"),
        "ready jobs": commands(["Q.INFO", "emails"], ["Q.PEEK", "emails", "STATE", "ready", 0, PAGE]),
        "ready jobs, last page": commands(["Q.INFO", "emails"], ["Q.PEEK", "emails", "STATE", "ready", last_page, PAGE]),
        "delayed jobs": job_list(state="delayed"),
        "delayed jobs, last page": job_list(state="delayed", fromEnd=True),
        "dead jobs, grouped by error": job_list(state="dead"),
        "search for jobs": job_list(state="dead", pattern=in_any_case("mailbox")),
        "indexes": request("indexes"),
    }


def events(port, token, name, parameters):
    """Yields the JSON values of a response as they arrive."""
    connection = http.client.HTTPConnection("127.0.0.1", port)
    connection.request("POST", f"/api/{name}", json.dumps(parameters), {"Content-Type": "application/json", "X-Console-Token": token})
    for line in filter(bytes.strip, connection.getresponse()):
        if b'"refusal"' in line or b'"$error"' in line:
            raise Failure(line.decode())
        yield json.loads(line)
    connection.close()


def other_client(port, pipe):
    """Sends the times of its replies, in milliseconds, whenever it is asked."""
    with Connection(port) as client:
        times = []
        while True:
            begin = time.perf_counter()
            client.call("GET", "cart:1")
            times.append((time.perf_counter() - begin) * 1000)
            if pipe.poll(0.001):
                pipe.recv()
                pipe.send(sorted(times))
                times = []


def fill(client, options):
    names = "user:{}:name", "cart:{}", "session:{:x}", "cache:page:{}"
    client.load(command("SET", names[i % 4].format(i), "x" * (20 + i % 90)) for i in range(options.keys))
    dead = options.jobs // 5
    delays = (3_600_000 + i if i >= dead and i % 2 else 0 for i in range(options.jobs))
    client.load(command("Q.PUT", "emails", f'{{"to":"user{i}@example.org"}}', "DELAY", delay) for i, delay in enumerate(delays))
    client.load(command("Q.GET", "emails", "LEASE", 600_000, "NOWAIT") for _ in range(dead))
    errors = "Mailbox {} is full", "java.net.SocketTimeoutException: Read timed out", "Order {} is locked"
    trace = "\n\tat shop.mail.Mailer.send(Mailer.java:41)" * 10
    client.load(command("Q.FAIL", "emails", i + 1, "DEAD", "ERROR", errors[i % 3].format(10_000 + i) + trace) for i in range(dead))


def arrivals(view, post):
    """The milliseconds until a view has its first data, and until it is complete."""
    begin = time.perf_counter()
    times = [(time.perf_counter() - begin) * 1000 for _ in view(post)]
    return times[0], times[-1]


def measure(options, figures):
    port = free_port()
    with Server(OURS, programs(options)[OURS], "--console-port", str(port)) as server:
        fill(server.client, options)
        (session,) = events(port, "", "sign-in", {})
        pipe, other_end = multiprocessing.Pipe()
        other = multiprocessing.get_context("fork").Process(target=other_client, args=(server.port, other_end), daemon=True)
        other.start()

        def reply_times():
            pipe.send(None)
            return pipe.recv()

        def post(name, parameters):
            return events(port, session["token"], name, parameters)

        missed = []
        try:
            for view in views(options).values():
                arrivals(view, post)
            for name, view in views(options).items():
                reply_times()
                end, samples = time.perf_counter() + options.seconds, []
                while time.perf_counter() < end:
                    samples.append(arrivals(view, post))
                    time.sleep(PAUSE_SECONDS)
                first, complete = map(max, zip(*samples))
                p99 = percentile(reply_times(), 99)
                figures.add(name, "first data, ms", first)
                figures.add(name, "complete, ms", complete)
                figures.add(name, "other client's p99, ms", p99)
                if first > MAX_FIRST_DATA_MILLIS or p99 >= MAX_P99_MILLIS:
                    missed.append(name)
        finally:
            other.kill()
    if missed:
        raise Failure(f"too slow: {'; '.join(missed)}\n\n{figures.table()}")
