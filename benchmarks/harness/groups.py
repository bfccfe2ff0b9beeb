"""Three members on this machine that acknowledge a write when two have fsynced it: of Mini-Redis, etcd or Redis."""
import concurrent.futures, contextlib, itertools, pathlib, shutil, tempfile, time, uuid

from . import ETCD, REDIS, Failure
from .builds import output, programs
from .clients import RespClient, StepClient, with_value
from .delay import delaying
from .etcd import EtcdClient, EtcdMember
from .resp import Connection, ErrorReply, command
from .servers import Server, free_port, metric, node_ports, until


class Group:
    """`with` starts the members, and waits for a leader. A key() or value() returns the next one, as bytes."""

    nudge = None  # see closed_loop
    is_distant = False  # whether the members talk through proxies, which add `round_trip_ms`

    def __init__(self, name, program):
        self.name, self.program = name, program

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            self.members = self.create([stack.enter_context(tempfile.TemporaryDirectory()) for _ in range(3)])
            if self.is_distant:
                self.round_trip_ms = stack.enter_context(delaying(dict(map(self.move_peer_port, self.members))))
            stack.callback(self.kill)
            self.start()
            self.cleanup = stack.pop_all()
        return self

    def __exit__(self, *_):
        self.cleanup.close()

    def start(self):
        with concurrent.futures.ThreadPoolExecutor() as threads:
            list(threads.map(Server.__enter__, self.members))
        self.leader()

    def kill(self):
        for member in self.members:
            member.__exit__()

    def leader(self):
        def leads(member):
            with contextlib.suppress(OSError, ErrorReply):
                return self.leads(member)

        try:
            return until(f"a leader of {self.name}", lambda: next(filter(leads, self.members), None))
        except Failure as failure:
            raise Failure("\n".join([str(failure), *(each.log.read_text()[-1500:] for each in self.members)])) from None

    def cpu(self):
        """The seconds of all members, without JIT compilation."""
        return sum(member.warm_cpu() for member in self.members)

    def settle(self):
        """Waits for the work that a load has left, such as a snapshot, so that its CPU time counts."""
        def is_quiet():
            cpu = self.cpu()
            time.sleep(0.05)
            return self.cpu() - cpu < 0.01

        until(f"{self.name} to be idle", is_quiet)

    def follower(self):
        leader = self.leader()
        return next(member for member in self.members if member is not leader)


def wipe(member):
    member.__exit__()
    shutil.rmtree(member.folder)
    pathlib.Path(member.folder).mkdir()


def call(member, *words):
    with Connection(member.port) as client:
        return client.call(*words)


def info(member, field):
    with Connection(member.port) as client:
        return client.info(field)


class ReplicationGroup(Group):
    def create(self, folders):
        ports = list(itertools.islice(node_ports(), len(folders)))
        nodes = ",".join(f"127.0.0.1:{port}" for port in ports)
        return [Server(self.name, self.program, "--cluster-nodes", nodes, port=port, folder=folder)
                for port, folder in zip(ports, folders)]

    def leads(self, member):
        return call(member, "SET", "leader", "found") and int(info(member, "tcp_port")) == member.port  # others relay

    def move_peer_port(self, member):
        """Returns the port that the others connect to, and the one that the member listens on instead."""
        port, member.metrics_port = free_port(), free_port()
        member.program += ["--cluster-port", port, "--metrics-port", member.metrics_port]
        return member.port + 10_000, port

    def fsyncs(self, member):
        return metric(member.metrics_port, "cluster_fsync_duration_seconds_count")

    def writer(self, port, key, value):
        return RespClient(port, lambda: with_value(value(), b"SET", key()))

    def reader(self, port, key):
        return RespClient(port, lambda: [command("GET", key())], lines=2)

    def worker(self, port, payload):
        def steps(number):
            job = f"job:{number}"
            return [command("Q.PUT", queue, payload, "ID", job), command("Q.GET", queue), command("Q.DONE", queue, job)]

        queue = uuid.uuid4().hex
        with Connection(port) as client:
            return StepClient(port, steps, [client.exchange(step).count(b"\n") for step in steps(0)])

    def postpone_snapshots(self):
        call(self.leader(), "CONFIG", "SET", "cluster-snapshot-log-size", "1000gb")

    def snapshot(self):
        """No command starts one, so it must have been postponed, and be due."""
        def saved():
            return leader.log.read_text().count("Saved a snapshot")

        leader = self.leader()
        before = saved()
        call(leader, "CONFIG", "SET", "cluster-snapshot-log-size", "64mb")
        until("the snapshot", lambda: saved() > before)

    def replace(self, member):
        leader = self.leader()
        wipe(member)
        member.__enter__()
        until("the member", lambda: call(leader, "WAIT", 2, 1000) == 2)


class RedisGroup(Group):
    WAIT = command("WAITAOF", 1, 1, 0)

    def create(self, folders):
        program = [*self.program, "--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", 0]
        master = Server(REDIS, program, folder=folders[0])
        return [master, *(Server(REDIS, program, "--replicaof", "127.0.0.1", master.port, folder=folder)
                          for folder in folders[1:])]

    def leads(self, member):
        return call(member, "INFO", "replication").count("state=online") == 2

    def writer(self, port, key, value):
        return RespClient(port, lambda: [*with_value(value(), b"SET", key()), self.WAIT], lines=4)

    def worker(self, port, payload):
        def steps(number):
            return [command("XADD", queue, number, "payload", payload) + self.WAIT,
                    command("XREADGROUP", "GROUP", "workers", "worker", "COUNT", 1, "STREAMS", queue, ">") + self.WAIT,
                    command("XACK", queue, "workers", number) + command("XDEL", queue, number) + self.WAIT]

        queue = uuid.uuid4().hex
        self.members[0].client.call("XGROUP", "CREATE", queue, "workers", 0, "MKSTREAM")
        return StepClient(port, steps, [5, 16, 5])

    def nudge(self):
        """A replica reports an fsync when the master next asks, or after a second. This makes the master ask."""
        self.members[0].client.exchange(command("SET", "nudge", "") + command("WAITAOF", 1, 1, 1))

    def settle(self):
        until("a rewrite", lambda: all(info(member, "aof_rewrite_in_progress") == "0" for member in self.members))
        super().settle()

    def snapshot(self):
        master = self.leader()
        until("a rewrite", lambda: call(master, "BGREWRITEAOF"))
        until("its end", lambda: info(master, "aof_rewrite_in_progress") == info(master, "aof_rewrite_scheduled") == "0")

    def replace(self, member):
        wipe(member)
        member.__enter__()
        until("the replica", lambda: info(member, "master_link_status") == "up")
        until("its append-only file", lambda: info(member, "aof_rewrite_in_progress") == "0")


class EtcdGroup(Group):
    def create(self, folders):
        members = [EtcdMember(self.program, folder) for folder in folders]
        for member in members:
            member.members = members
        return members

    def leads(self, member):
        status = member.status()
        return status.get("leader") == status["header"]["member_id"]

    def move_peer_port(self, member):
        announced, member.peer_port = member.peer_port, free_port()
        return announced, member.peer_port

    def fsyncs(self, member):
        return metric(member.port, "etcd_disk_wal_fsync_duration_seconds_count")

    def writer(self, port, key, value):
        return EtcdClient(port, "Put", lambda: (key(), value()))

    def reader(self, port, key):
        return EtcdClient(port, "Range", lambda: (key(),))

    def snapshot(self):
        with tempfile.TemporaryDirectory() as folder:
            etcdctl = pathlib.Path(shutil.which(self.program)).with_name("etcdctl")
            output([etcdctl, "--endpoints", self.leader().url, "snapshot", "save", f"{folder}/snapshot"])

    def replace(self, member):
        def attempt(at, path, **request):
            with contextlib.suppress(OSError):
                return at.post(path, **request)

        leader, number = self.leader(), member.status()["header"]["member_id"]
        wipe(member)
        until("the removal", lambda: attempt(leader, "cluster/member/remove", ID=number))
        until("the addition", lambda: attempt(leader, "cluster/member/add", peerURLs=[member.peer_url]))
        member.state = "existing"
        member.__enter__()
        until("a linearizable read", lambda: attempt(member, "kv/range", key="AA=="))


def groups(options):
    """The groups of all builds and peers, not started yet."""
    if not shutil.which(options.etcd):
        raise Failure("etcd is missing: install it, or name it with --etcd")
    return [*(ReplicationGroup(*build) for build in programs(options, without=[REDIS]).items()),
            EtcdGroup(ETCD, options.etcd), RedisGroup(REDIS, programs(options)[REDIS])]
