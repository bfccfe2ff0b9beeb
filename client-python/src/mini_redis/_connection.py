"""Opens TCP and TLS connections without asyncio's default pool.

asyncio looks up host names in that pool. Handlers can fill it with asyncio.to_thread, and a renewal
that needs a new connection would then wait until its lease has expired.
"""

import asyncio
import concurrent.futures
import socket
import threading
from typing import Any


def without_default_pool(connection_class: Any) -> Any:
    """A subclass of redis-py's Connection or SSLConnection, which have no hook for the lookup."""
    return type(connection_class.__name__, (connection_class,), {"_connect": _connect})


async def _connect(connection: Any) -> None:
    tls = getattr(connection, "ssl_context", None)
    context = tls.get() if tls else None
    async with asyncio.timeout(connection.socket_connect_timeout):
        sock = await _open_socket(connection)
        connection._reader, connection._writer = await asyncio.open_connection(
            sock=sock, ssl=context, server_hostname=connection.host if context else None
        )


async def _open_socket(connection: Any) -> socket.socket:
    """Connects to the first address of the host that accepts."""
    failure = OSError(f"{connection.host} has no address")
    for family, kind, protocol, _, address in await _look_up(connection.host, connection.port):
        sock = None
        try:
            sock = socket.socket(family, kind, protocol)
            sock.setblocking(False)
            sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if connection.socket_keepalive:
                sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
                for option, value in connection.socket_keepalive_options.items():
                    sock.setsockopt(socket.IPPROTO_TCP, option, value)
            await asyncio.get_running_loop().sock_connect(sock, address)
            return sock
        except BaseException as error:
            if sock:
                sock.close()
            if not isinstance(error, OSError):
                raise
            failure = error
    raise failure


def _look_up(host: str, port: int) -> asyncio.Future[Any]:
    """Uses a new thread. One of the handlers' may hold a database connection for the next job."""
    addresses: concurrent.futures.Future[Any] = concurrent.futures.Future()
    addresses.set_running_or_notify_cancel()

    def run() -> None:
        try:
            addresses.set_result(socket.getaddrinfo(host, port, type=socket.SOCK_STREAM))
        except Exception as error:
            addresses.set_exception(error)

    try:
        threading.Thread(target=run, name="mini-redis-dns", daemon=True).start()
    except RuntimeError:  # the process has reached its limit of threads
        run()
    return asyncio.wrap_future(addresses)
