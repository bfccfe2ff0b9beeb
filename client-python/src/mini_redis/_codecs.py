"""The encodings of payloads and results. They match those of the Java client."""

import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

T = TypeVar("T")


@dataclass(frozen=True)
class Codec(Generic[T]):
    """Converts values to the bytes that the server stores, and back."""

    encode: Callable[[T], bytes]
    decode: Callable[[bytes], T]


def _to_json(value: Any) -> bytes:
    return json.dumps(value, allow_nan=False, separators=(",", ":")).encode()


JSON: Codec[Any] = Codec(_to_json, json.loads)
TEXT: Codec[str] = Codec(str.encode, bytes.decode)
BYTES: Codec[bytes] = Codec(lambda value: memoryview(value).tobytes(), bytes)
