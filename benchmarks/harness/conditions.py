"""The conditions of a measurement: our commit, the machine, its other load, its disk, and the programs that ran."""
import contextlib, ctypes, functools, os, pathlib, platform, re, statistics, subprocess, tempfile, time

from . import Failure

MAX_LOAD = 0.05  # the share of the cores that other programs may take on an idle machine
PR_SET_CHILD_SUBREAPER, PF_KTHREAD = 36, 0x200000  # of prctl(2) and proc(5)
FSYNCS = 200

_programs = {}  # an ordered set


def ran(*programs):
    """Records programs that take part in the current measurement, each with its version."""
    _programs.update(dict.fromkeys(programs))


def take_programs():
    """Returns the programs that have run since the last call."""
    programs = list(_programs)
    _programs.clear()
    return programs


def commit(build):
    """Names the commit of a clone. Changes of the documentation do not count, since `page` makes them."""
    def git(*words):
        return subprocess.run(["git", "-C", build, *words], capture_output=True, text=True, check=False).stdout.strip()

    if not (build / ".git").exists():
        return "an installation"
    changes = git("status", "--porcelain", "--", ":!docs", ":!*.md")
    return f"commit {git('rev-parse', '--short=9', 'HEAD')}" + " with uncommitted changes" * bool(changes)


@functools.cache
def first_commit(build):
    """As `commit`, at the first call. Jars are built only once, so a later commit may be measured only in part."""
    return commit(build)


def is_committed(description):
    """Whether a result of `commit` tells a reader which code was measured."""
    return bool(re.fullmatch(r"commit \w+", description))


def processors():
    model = re.search(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text())
    return f"{len(os.sched_getaffinity(0))} cores ({model[1] if model else platform.machine()})"


def disk():
    """The file system of the servers' folders, and the median time to append 4 KiB to a file there and fsync it."""
    times = []
    with tempfile.TemporaryFile(buffering=0) as file:
        for _ in range(FSYNCS):
            begin = time.perf_counter()
            file.write(bytes(4096))
            os.fdatasync(file.fileno())
            times.append(time.perf_counter() - begin)
    system = subprocess.check_output(["df", "--output=fstype", tempfile.gettempdir()], text=True).split()[-1]
    return f"{system}, {statistics.median(times) * 1000:.2f} ms for an fsync"


class OtherLoad:
    """Measures what others take of the cores from now on: processes that this one has not started, and a hypervisor."""

    def __init__(self):
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)  # a server's orphans remain our descendants
        self.begin, self.foreign, self.stolen = time.monotonic(), foreign_ticks(), stolen_ticks()

    def share(self):
        """The share of other processes. Those of other containers are not visible."""
        return self.cores(foreign_ticks() - self.foreign) / len(os.sched_getaffinity(0))

    def stolen_share(self):
        """The share of a hypervisor. It is reported but not limited, since nobody on this machine can stop it."""
        return self.cores(stolen_ticks() - self.stolen) / os.cpu_count()

    def cores(self, ticks):
        return max(0.0, ticks / os.sysconf("SC_CLK_TCK") / (time.monotonic() - self.begin))


def require_idle(share):
    if share > MAX_LOAD:
        raise Failure(f"other programs took {share:.0%} of the cores, and the pages show an idle machine (at most {MAX_LOAD:.0%}): "
                      "stop them, and measure again")


def foreign_ticks():
    """The CPU time of all processes but this one, its descendants and the kernel's. One that has ended counts for its parent."""
    def is_ours(pid):
        return pid == os.getpid() or pid in fields and is_ours(int(fields[pid][1]))

    fields = {}
    for file in pathlib.Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):  # the process has just ended
            fields[int(file.parent.name)] = file.read_text().rpartition(")")[2].split()
    return sum(sum(map(int, each[11:15])) for pid, each in fields.items() if not is_ours(pid) and not int(each[6]) & PF_KTHREAD)


def stolen_ticks():
    return int(pathlib.Path("/proc/stat").read_text().split()[8])
