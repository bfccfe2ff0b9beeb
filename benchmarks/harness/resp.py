"""A RESP client that adds little time of its own."""
import io, re, socket

from . import Failure

TIMEOUT_SECONDS = 60
END_OF_BATCH = b"$17\r\nend-of-the-batch!\r\n"
HEAD_BYTES = 200
PIPELINE_BYTES = 1 << 18


class ErrorReply(Failure):
    """An error that a server has replied."""


def command(*words):
    """Encodes one command. Words other than bytes are sent as their text."""
    parts = [b"*%d\r\n" % len(words)]
    for word in words:
        word = word if isinstance(word, bytes) else str(word).encode()
        parts.append(b"$%d\r\n%s\r\n" % (len(word), word))
    return b"".join(parts)


class Connection:
    """A connection to a port, by default of the loopback address."""
    buffer = bytearray(1 << 20)  # shared: of several threads, only one may use other methods than call, fields, pipeline and exchange

    def __init__(self, port, timeout=TIMEOUT_SECONDS, tls=None, host="127.0.0.1"):
        """`timeout` is in seconds, and `tls` an SSLContext."""
        self.socket = socket.create_connection((host, port), timeout=timeout)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_hostname=host)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.socket.close()

    def call(self, *words):
        """Runs one command, and returns its RESP2 reply as str, int, None or list."""
        self.socket.sendall(command(*words))
        with self.socket.makefile("rb") as stream:
            return read_reply(stream)

    def fields(self, *words):
        """Runs one command whose reply is a map, and returns that as a dict, which is empty for nil."""
        reply = self.call(*words) or []
        return dict(zip(reply[::2], reply[1::2]))

    def pipeline(self, commands):
        """Sends a list of encoded commands at once, and returns their replies as `call` does."""
        replies = io.BytesIO(self.exchange(b"".join(commands)))
        return [read_reply(replies) for _ in commands]

    def info(self, field):
        """A field of INFO, as text."""
        return re.search(rf"^{field}:(\S*)", self.call("INFO"), re.M)[1]

    def exchange(self, request):
        """Sends encoded or inline commands, and returns all their replies unparsed, including errors."""
        self.socket.sendall(request + b"*2\r\n$4\r\nECHO\r\n" + END_OF_BATCH)
        replies = bytearray()
        while not replies.endswith(END_OF_BATCH):
            part = self.socket.recv(1 << 20)
            if not part:
                raise ConnectionError("the server has closed the connection")
            replies += part
        return replies[:-len(END_OF_BATCH)]

    def ask(self, request):
        """Sends encoded commands, and awaits their replies without parsing them.

        Returns the length of the replies, and their first bytes. Fails if the first reply is an error.
        """
        self.socket.sendall(request + b"*2\r\n$4\r\nECHO\r\n" + END_OF_BATCH)
        length, head, tail, end = 0, b"", b"", len(END_OF_BATCH)
        while tail != END_OF_BATCH:
            count = self.read(len(self.buffer))
            head = head or bytes(self.buffer[:min(count, HEAD_BYTES)])
            tail = (tail + self.buffer[max(0, count - end):count])[-end:]
            length += count
        if head.startswith(b"-"):
            raise ErrorReply(head.splitlines()[0][1:].decode(errors="replace"))
        return length - end, head

    def load(self, commands):
        """Sends any number of encoded commands, in pipelines."""
        pipeline = bytearray()
        for encoded in commands:
            pipeline += encoded
            if len(pipeline) > PIPELINE_BYTES:
                self.ask(pipeline)
                pipeline.clear()
        self.ask(pipeline)

    def skip(self, length):
        """Awaits this many bytes of replies."""
        while length:
            length -= self.read(min(length, len(self.buffer)))

    def skip_lines(self, lines):
        """Awaits this many replies of one line each, such as OK or a count. Fails on an error."""
        while lines > 0:
            replies = self.buffer[:self.read(len(self.buffer))]
            if b"-" in replies:
                raise ErrorReply(replies[replies.index(b"-") + 1:].splitlines()[0].decode(errors="replace"))
            lines -= replies.count(b"\n")

    def read(self, limit=4096):
        """Awaits any bytes, puts them into `buffer`, and returns their number."""
        count = self.socket.recv_into(self.buffer, limit)
        if not count:
            raise ConnectionError("the server has closed the connection")
        return count


def read_reply(stream):
    line = stream.readline()
    if not line:
        raise ConnectionError("the server has closed the connection")
    kind, text = line[:1], line[1:-2].decode(errors="replace")
    if kind == b"-":
        raise ErrorReply(text)
    if kind == b"+":
        return text
    number = int(text)
    if kind == b":":
        return number
    if number < 0:
        return None
    if kind == b"$":
        return stream.read(number + 2)[:-2].decode(errors="replace")
    return [read_reply(stream) for _ in range(number)]
