"""Reads the workloads of redis/redis-benchmarks-specification, and runs memtier_benchmark."""
import csv, json, math, os, pathlib, re, shlex, signal, subprocess, tempfile, time, typing

import yaml

from . import Failure
from .resp import Connection

LOAD_SECONDS, OVERTIME_SECONDS = 300, 30  # timeouts
LENGTH_OPTIONS = ("--test-time", "-n", "--requests", "--run-count", "-x")
PRELOAD_PIPELINE = ("--pipeline", "50")  # most workloads have it; it gives the others the same data sooner
COMPLAINT = re.compile(r"(error response: |Connection error|connection dropped)[ -~]{0,100}")


class Crash(Failure):
    """memtier_benchmark has crashed. That is rare: at an interrupt, it ends the statistics of threads that still run."""


class Data(typing.NamedTuple):
    """What a workload expects on the server. Equal values describe the same data."""
    settings: tuple  # pairs of a name and a value
    preload: tuple  # arguments of memtier_benchmark
    commands: tuple  # which follow the preload


class Workload(typing.NamedTuple):
    name: str
    data: Data
    arguments: tuple  # of memtier_benchmark, without those for the length of the run
    memory: int  # the bytes that the suite asks for its server

    @property
    def runs_scripts(self):
        return any(re.match(r"(--command=)?\s*(EVAL|FCALL)", word, re.I) for word in self.arguments)


def workload_files(checkout):
    """The files of the suite, by the name of their workload."""
    files = sorted(pathlib.Path(checkout).glob("*/test-suites/memtier_benchmark-*.yml"))
    if not files:
        raise Failure(f"{checkout} has no workloads: --spec must name a checkout of redis/redis-benchmarks-specification")
    return {file.stem.removeprefix("memtier_benchmark-"): file for file in files}


def read_workload(name, file):
    spec = yaml.load(file.read_text(), getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    client, server = spec.get("clientconfig", {}), spec["dbconfig"]
    if client.get("tool") != "memtier_benchmark" or "oss-standalone" not in spec["redis-topologies"] or "dataset" in server:
        raise Failure(f"{name} needs a cluster, replicas, downloaded data, or other clients than one memtier_benchmark")
    lines = server.get("init_commands") or []
    commands = [line if isinstance(line, list) else next(csv.reader([line.strip()], delimiter=" ", skipinitialspace=True))
                for line in ([lines] if isinstance(lines, str) else lines)]
    if "init_lua" in server:
        commands.append(["EVAL", server["init_lua"], 0])
    settings = [(key, str(value)) for key, value in server["configuration-parameters"].items() if key != "save"]
    preload = (*split(server["preload_tool"]["arguments"]), *PRELOAD_PIPELINE) if "preload_tool" in server else ()
    words = split(client["arguments"])
    arguments = [word for previous, word in zip(("", *words), words)
                 if word.split("=")[0] not in LENGTH_OPTIONS and previous not in LENGTH_OPTIONS]
    data = Data(tuple(settings), preload, tuple(tuple(map(str, words)) for words in commands))
    amount, unit = re.match(r"([\d.]+)([mg])", server["resources"]["requests"]["memory"].lower()).groups()
    return Workload(name, data, tuple(arguments), int(float(amount) * (1 << {"m": 20, "g": 30}[unit])))


def split(arguments):
    return tuple(shlex.split(arguments.replace("\\\n", " ")))


def load(program, server, data):
    """Replaces the keys of a server. The settings are left to the caller."""
    with Connection(server.port, LOAD_SECONDS) as client:
        client.call("FLUSHALL", "SYNC")
        if data.preload:
            run(program, server, data.preload)
        for words in data.commands:
            client.call(*words)


def run(program, server, arguments, seconds=0):
    """Runs for some seconds, or else to the end. Returns the number of replies, and their p99 in milliseconds.

    Fails if any command has failed. The server may still have commands to run, whose replies nobody reads.
    """
    with tempfile.TemporaryDirectory() as folder:
        log, report = pathlib.Path(folder, "log"), pathlib.Path(folder, "report")
        words = [program, "-s", "127.0.0.1", "-p", server.port, "--json-out-file", report, *arguments,
                 *(["--test-time", math.ceil(seconds)] if seconds else [])]
        with log.open("w") as out, subprocess.Popen([*map(str, words)], stdout=subprocess.DEVNULL, stderr=out) as process:
            try:
                await_end(process, seconds)
            finally:
                process.kill()
        messages = log.read_text(errors="replace")
        if complaint := COMPLAINT.search(messages):
            raise Failure(complaint[0].strip())
        if process.returncode:
            kind = Crash if process.returncode < 0 else Failure
            raise kind(f"memtier_benchmark has exited with {process.returncode}: {messages[:200].strip()}")
        # The report repeats the commands without escaping them, so only its totals are valid JSON.
        totals = report.read_text(errors="replace").partition('"ALL STATS"')[2].partition('"Totals":')[2].lstrip()
        totals = json.JSONDecoder().raw_decode(re.sub(r"-?\b(nan|inf)\b", "0", totals))[0]
    return totals["Count"], totals.get("Percentile Latencies", {}).get("p99.00")


def await_end(process, seconds):
    """memtier_benchmark knows only whole seconds, and sleeps as long after its threads. SIGINT makes it report at once."""
    deadline = time.monotonic() + (seconds + OVERTIME_SECONDS if seconds else LOAD_SECONDS)

    def wait_while(condition):
        while process.poll() is None and condition():
            if time.monotonic() > deadline:
                raise Failure("memtier_benchmark has not ended in time")
            time.sleep(0.01)

    def is_working():
        return len(os.listdir(f"/proc/{process.pid}/task")) > 1

    wait_while(lambda: not is_working())
    end = time.monotonic() + seconds if seconds else math.inf
    wait_while(lambda: is_working() and time.monotonic() < end)
    process.send_signal(signal.SIGINT)
    wait_while(lambda: True)
