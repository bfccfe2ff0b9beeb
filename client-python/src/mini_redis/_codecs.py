"""The encodings of payloads and results. They match those of the Java client."""

import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

T = TypeVar("T")

_CONTAINERS = (dict, list, tuple)


@dataclass(frozen=True)
class Codec(Generic[T]):
    """Converts values to the bytes that the server stores, and back."""

    encode: Callable[[T], bytes]
    decode: Callable[[bytes], T]


def _require_str_keys(value: Any) -> None:
    """json.dumps would turn the key 1 into "1", and write {1: a, "1": b} with one name twice."""
    pending, seen = [value], set[int]()
    while pending:
        each = pending.pop()
        if not isinstance(each, _CONTAINERS) or id(each) in seen:  # json.dumps reports a cycle
            continue
        seen.add(id(each))
        if isinstance(each, dict):
            for key in each:
                if not isinstance(key, str):
                    raise TypeError(
                        f"the keys of a dict must be str in JSON, not {type(key).__name__}:"
                        " convert them, or use a list of pairs"
                    )
            pending += each.values()
        else:
            pending += each


def _to_json(value: Any) -> bytes:
    _require_str_keys(value)
    return json.dumps(value, allow_nan=False, separators=(",", ":")).encode()


JSON: Codec[Any] = Codec(_to_json, json.loads)
TEXT: Codec[str] = Codec(str.encode, bytes.decode)
BYTES: Codec[bytes] = Codec(lambda value: memoryview(value).tobytes(), bytes)


def describe_failure(codec: Codec[Any], error: Exception) -> str:
    """A codec's exception for a message, without the value that has caused it.

    The texts of our own codecs give only a position or a type. Any other may quote the value, and
    so does the repr of a UnicodeError. So do not make the exception a cause or a context either.
    """
    name = type(error).__name__
    return f"{name}: {error}" if codec in (JSON, TEXT, BYTES) else name


#: Stands for None in steps and sent values. A value that looks like it has a further zero byte.
_NULL = b"\0null"


def encode_value(codec: Codec[Any], value: Any) -> bytes:
    if value is None:
        return _NULL
    encoded = codec.encode(value)
    return encoded + b"\0" if encoded.rstrip(b"\0") == _NULL else encoded


def decode_value(codec: Codec[Any], stored: bytes) -> Any:
    if stored == _NULL or (codec is JSON and not stored):
        return None
    return codec.decode(stored[:-1] if stored.rstrip(b"\0") == _NULL else stored)
