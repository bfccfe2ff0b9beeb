"""Runs servers on the loopback address, with their default settings but without automatic snapshots."""
import contextlib, os, pathlib, re, resource, socket, subprocess, tempfile, time, urllib.request

from . import Failure, conditions
from .builds import jdk_tool, output, programs
from .resp import Connection, ErrorReply

START_SECONDS = 120
WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Process:
    """The CPU time of the program in `self.process`."""

    def cpu(self):
        """The user and system time of all threads in seconds, from the clock of clock_getcpuclockid(3)."""
        return time.clock_gettime(~self.process.pid << 3 | 2)

    def warm_cpu(self):
        """As `cpu`, without JIT compilation, and with the child processes that have ended, such as a rewrite's."""
        fields = pathlib.Path(f"/proc/{self.process.pid}/stat").read_text().rpartition(")")[2].split()
        return self.cpu() - self.compiler_cpu() + (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")

    def compiler_cpu(self):
        """The seconds of `cpu` that the current threads of a JVM's JIT compiler have taken."""
        nanoseconds = 0
        for thread in pathlib.Path(f"/proc/{self.process.pid}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the thread has just ended
                if re.match(r"C[12] Compiler", (thread / "comm").read_text()):
                    nanoseconds += int((thread / "schedstat").read_text().split()[0])
        return nanoseconds / 1e9


class Server(Process):
    """A server process. `with` starts it, waits until it has loaded its data, and kills it at the end."""

    def __init__(self, name, program, *settings, port=None, folder=None, patience=START_SECONDS):
        self.name, self.port = name, port or free_port()
        self.program, self.folder = [*program, *settings], folder
        self.cleanup, self.patience = contextlib.ExitStack(), patience

    def __enter__(self):
        with self.cleanup:
            scratch = pathlib.Path(self.cleanup.enter_context(tempfile.TemporaryDirectory()))
            self.log = scratch / "log"
            place = self.place(self.folder or scratch)
            begin = time.perf_counter()
            with open(self.log, "w") as log:
                self.process = subprocess.Popen([*map(str, self.program + place)], stdout=log, stderr=log)
            self.cleanup.callback(self.process.wait)
            self.cleanup.callback(self.process.kill)
            self.client = self.await_ready(begin + self.patience)
            self.start_seconds = time.perf_counter() - begin
            conditions.ran(*self.peer_versions())
            self.cleanup = self.cleanup.pop_all()
        return self

    def __exit__(self, *_):
        self.cleanup.close()

    def place(self, folder):
        """The arguments with its address and its files."""
        return ["--port", self.port, "--bind", "127.0.0.1", "--dir", folder, "--save", ""]

    def peer_versions(self):
        """What the process says that it is; nothing for Mini-Redis, which its commit identifies."""
        if any(str(word).endswith("bin/mini-redis") for word in self.program):
            return []
        fields = dict(re.findall(r"^(\w+):(\S*)", self.client.call("INFO", "server", "memory"), re.M))
        name = "Valkey" if "valkey_version" in fields else "Redis"
        return [f"{name} {fields[name.lower() + '_version']} with {fields['mem_allocator'].replace('-', ' ')}"]

    def restart(self):
        self.__exit__()
        self.__enter__()

    def await_ready(self, deadline):
        client = None
        while self.process.poll() is None and time.perf_counter() < deadline:
            try:
                client = client or self.connect()
                client.call("DBSIZE")
                return client
            except ConnectionError:
                client = None
            except ErrorReply as error:
                if not str(error).startswith("LOADING"):  # a node may still lack its cluster
                    return client
            time.sleep(0.002)
        raise Failure(f"{self.name} does not start:\n{self.log.read_text()}")

    def connect(self):
        """Opens a further connection, which is closed with the server."""
        return self.cleanup.enter_context(Connection(self.port))

    def info(self, field):
        """A field of INFO, as text."""
        return self.client.info(field)

    def resident(self, field="VmRSS"):
        """The resident memory in bytes; its peak for "VmHWM"."""
        status = pathlib.Path(f"/proc/{self.process.pid}/status").read_text()
        return int(re.search(field + r":\s+(\d+)", status)[1]) * 1024

    def live_heap(self):
        """The bytes of a JVM's heap after a full collection."""
        histogram = output([jdk_tool("jcmd"), str(self.process.pid), "GC.class_histogram"])
        return next(int(words[2]) for words in histogram if words[:1] == ["Total"])


@contextlib.contextmanager
def running(options, *settings, without=()):
    """Runs Mini-Redis, the build of --before if there is one, and Redis. Yields them in this order."""
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(Server(name, program, *settings))
               for name, program in programs(options, without).items()]


@contextlib.contextmanager
def limited(mib, cpus):
    """Yields the words that run a program in a new control group, with these limits unless they are 0. Needs root."""
    own = {name: path for _, names, path in (line.split(":") for line in pathlib.Path("/proc/self/cgroup").read_text().split())
           for name in names.split(",")}
    memory, quota = mib << 20, int(cpus * 100_000)
    if "memory" in own:  # version 1
        limits = [(f"memory{own['memory']}", "memory.limit_in_bytes", memory), (f"cpu{own['cpu']}", "cpu.cfs_quota_us", quota)]
    else:
        limits = [("", "memory.max", memory), ("", "cpu.max", quota)]
    with contextlib.ExitStack() as stack:
        groups = {}
        try:
            for parent, file, value in limits:
                if value and parent not in groups:
                    groups[parent] = tempfile.mkdtemp(dir=f"/sys/fs/cgroup/{parent}", prefix="mini-redis-")
                    stack.callback(os.rmdir, groups[parent])
                if value:
                    pathlib.Path(groups[parent], file).write_text(str(value))
        except OSError as error:
            raise Failure(f"cannot limit a server, which needs root: {error}") from error
        yield ["sh", "-ec", "".join(f"echo $$ >{group}/cgroup.procs; " for group in groups.values()) + 'exec "$@"', "sh"]


def metric(port, suffix):
    """The value of the Prometheus metric whose name has this suffix."""
    with WITHOUT_PROXY.open(f"http://127.0.0.1:{port}/metrics", timeout=10) as response:
        return float(re.search(rf"^\w*{suffix} (\S+)", response.read().decode(), re.M)[1])


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def node_ports():
    """Ports whose bus port is free as well, below the ephemeral range."""
    for port in range(20_000, 22_000):
        with contextlib.suppress(OSError):
            for candidate in port, port + 10_000:
                socket.create_server(("127.0.0.1", candidate)).close()
            yield port


def allow_connections(count):
    """Raises the limit of open files, for this process and the servers that it starts."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if hard != resource.RLIM_INFINITY and hard < count + 1000:
        raise Failure(f"{count + 1000} open files are needed, but the limit is {hard}")
    resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, count + 1000), hard))


def until(description, condition, seconds=START_SECONDS, pause=0.05):
    """Waits until the condition returns a true value, and returns that. An error reply counts as false."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        with contextlib.suppress(ErrorReply):
            if result := condition():
                return result
        time.sleep(pause)
    raise Failure(f"timed out waiting for {description}")
