"""Turns a URL into redis-py's settings. No error repeats a part of it, which may be a password."""

import re
from typing import Any
from urllib.parse import urlsplit

_INVALID = (
    "the URL is invalid, and not shown because it may contain a password. Write"
    " redis://user:password@host:port/db, rediss://... or unix:///path, with options that redis-py"
    " knows, and percent-encode special characters of a password, as urllib.parse.quote(password,"
    " safe='') does"
)


def connection_pool(pool_class: Any, url: str) -> Any:
    """A pool of redis-py, blocking or for asyncio, that has not connected yet."""
    try:
        return _connection_pool(pool_class, url)
    except Exception:  # urllib and redis-py quote what they cannot use
        pass
    raise ValueError(_INVALID)  # outside of the handler, so that it has no __context__


def _connection_pool(pool_class: Any, url: str) -> Any:
    parts = urlsplit(url)
    # An unescaped /, ? or # in a password ends the authority. Its start would pass for a host or
    # port, and its rest for a path, which errors of connections name.
    if url.count("@") > parts.netloc.count("@") and (parts.netloc or parts.scheme != "unix"):
        raise ValueError
    # The same for a password in another notation, such as host,password=secret.
    if parts.scheme == "unix":
        if not url.lower().startswith("unix://") or "password=" in parts.path.lower():
            raise ValueError
    elif not re.fullmatch(r"[\w.:%-]*", parts.hostname or ""):
        raise ValueError
    pool = pool_class.from_url(url)
    settings = pool.connection_kwargs
    settings["decode_responses"] = False
    if parts.scheme == "rediss":  # redis-py checks the host name by default only since 6.0
        settings.setdefault("ssl_check_hostname", settings.get("ssl_cert_reqs") != "none")
    # Whatever cannot work fails here, and not with a later error that quotes it.
    encoder = pool.connection_class(**settings).encoder
    encoder.encode(settings.get("password") or "")
    return pool
