"""A member of etcd, and as much of gRPC over HTTP/2 as its Put and Range need. Its JSON gateway would cost it more."""
import functools, json, struct

from . import Failure
from .builds import output
from .clients import Client
from .servers import WITHOUT_PROXY, Server, free_port

DATA, HEADERS, RESET, SETTINGS, PING, GO_AWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
END_STREAM, ACK, END_HEADERS = 1, 1, 4
INITIAL_WINDOW_SETTING, DEFAULT_WINDOW, MAX_WINDOW, MAX_FRAME = 4, 65_535, (1 << 31) - 1, 16_384
FIRST_DYNAMIC_HEADER = 62
OLDEST_SUPPORTED = (3, 5)


class EtcdMember(Server):
    """`with` only starts it, since no member is ready before a majority runs."""

    def __init__(self, program, folder):
        super().__init__("etcd", [program], folder=folder)
        self.peer_port = free_port()
        self.url, self.peer_url = f"http://127.0.0.1:{self.port}", f"http://127.0.0.1:{self.peer_port}"
        self.members, self.state = [], "new"

    def place(self, folder):
        return ["--name", self.port, "--data-dir", f"{folder}/data", "--quota-backend-bytes", 8 << 30,
                "--listen-client-urls", self.url, "--advertise-client-urls", self.url,
                "--listen-peer-urls", f"http://127.0.0.1:{self.peer_port}", "--initial-advertise-peer-urls", self.peer_url,
                "--initial-cluster", ",".join(f"{each.port}={each.peer_url}" for each in self.members),
                "--initial-cluster-state", self.state]

    def await_ready(self, deadline):
        return None

    def peer_versions(self):
        return [version(self.program[0])]

    def post(self, path, **request):
        """Calls the JSON gateway, for administration."""
        with WITHOUT_PROXY.open(f"{self.url}/v3/{path}", json.dumps(request).encode(), timeout=10) as response:
            return json.load(response)

    def status(self):
        return self.post("maintenance/status")


@functools.cache
def version(program):
    number = output([program, "--version"])[0][-1]
    is_old = tuple(map(int, number.split(".")[:2])) < OLDEST_SUPPORTED
    return f"etcd {number}" + " (an old release, which its makers no longer support)" * is_old


def frame(kind, flags, stream, payload=b""):
    return struct.pack(">IBI", len(payload) << 8 | kind, flags, stream) + payload


def field(number, value):
    """A field of bytes in Protocol Buffers."""
    head, length = bytearray([number << 3 | 2]), len(value)
    while length > 127:
        head.append(length & 127 | 128)
        length >>= 7
    return bytes(head) + bytes([length]) + value


class EtcdClient(Client):
    """Calls "Put" or "Range" with the fields that request() returns: a key, and for Put a value."""

    def __init__(self, port, method, request):
        super().__init__(port)
        headers = {":method": "POST", ":scheme": "http", ":path": f"/etcdserverpb.KV/{method}", ":authority": "etcd",
                   "content-type": "application/grpc", "te": "trailers"}
        self.headers = "".join(f"@{len(name):c}{name}{len(text):c}{text}" for name, text in headers.items()).encode()
        self.indexed_headers = bytes(128 + FIRST_DYNAMIC_HEADER + i for i in reversed(range(len(headers))))
        self.request, self.stream, self.received, self.body = request, -1, bytearray(), b""
        self.without_result = set()  # streams
        self.window = self.stream_window = self.initial_window = DEFAULT_WINDOW
        self.unsent += [b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", frame(SETTINGS, 0, 0),
                        frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", MAX_WINDOW - DEFAULT_WINDOW))]
        self.flush()

    def begin(self):
        if self.body:
            raise Failure("the requests on one connection exceed the window of HTTP/2")
        message = b"".join(field(number, value) for number, value in enumerate(self.request(), 1))
        self.body = memoryview(struct.pack(">BI", 0, len(message)) + message)
        self.stream, self.stream_window = self.stream + 2, self.initial_window
        self.without_result.add(self.stream)
        self.unsent.append(frame(HEADERS, END_HEADERS, self.stream, self.headers))
        self.headers = self.indexed_headers
        self.send_body()

    def send_body(self):
        while (length := min(len(self.body), self.window, self.stream_window, MAX_FRAME)) > 0:
            piece, self.body = self.body[:length], self.body[length:]
            self.unsent.append(frame(DATA, 0 if self.body else END_STREAM, self.stream, piece))
            self.window -= length
            self.stream_window -= length

    def take(self, data):
        self.received += data
        ended = 0
        while len(self.received) >= (end := 9 + int.from_bytes(self.received[:3], "big")):
            ended += self.take_frame(*struct.unpack_from(">BBI", self.received, 3), self.received[9:end])
            del self.received[:end]
        self.send_body()
        return ended

    def take_frame(self, kind, flags, stream, payload):
        """Returns whether it ends the reply."""
        ended = kind == HEADERS and bool(flags & END_STREAM)
        if kind == DATA:
            self.without_result.discard(stream)
        if kind == GO_AWAY or (ended or kind == RESET) and stream in self.without_result:
            raise Failure("etcd has refused a request")
        if kind == WINDOW_UPDATE and stream == 0:
            self.window += int.from_bytes(payload, "big")
        elif kind == WINDOW_UPDATE and stream == self.stream:
            self.stream_window += int.from_bytes(payload, "big")
        elif kind == PING and not flags & ACK:
            self.unsent.append(frame(PING, ACK, 0, payload))
        elif kind == SETTINGS and not flags & ACK:
            window = dict(struct.iter_unpack(">HI", payload)).get(INITIAL_WINDOW_SETTING, self.initial_window)
            self.stream_window += window - self.initial_window
            self.initial_window = window
            self.unsent.append(frame(SETTINGS, ACK, 0))
        return ended
