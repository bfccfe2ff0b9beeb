"""Sends the requests of the console's pages, as a browser does."""
import http.client
import json
import random
from collections.abc import Iterable, Iterator
from typing import Any

from . import Failure


class Console:
    """A signed-in user on one connection."""

    def __init__(self, port: int) -> None:
        self.connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
        self.token = ""
        self.token = self.result("sign-in")["token"]

    def close(self) -> None:
        self.connection.close()

    def post(self, name: str, **parameters: Any) -> bytes:
        """Returns the response unparsed."""
        headers = {"Content-Type": "application/json", "X-Console-Token": self.token, "X-Console-Request": str(random.getrandbits(63))}
        self.connection.request("POST", f"/api/{name}", json.dumps(parameters, separators=(",", ":")).encode(), headers)
        body = self.connection.getresponse().read()
        if b'"refusal":' in body[-1000:]:
            raise Failure(f"the console has refused {name}: {body[-1000:].decode(errors='replace')}")
        return body

    def result(self, name: str, **parameters: Any) -> Any:
        """Returns the reply, or the last event of a stream."""
        return json.loads(self.post(name, **parameters).splitlines()[-1])

    def change_all(self, name: str, field: str, targets: list[Any], **parameters: Any) -> None:
        """Sends the pages of a bulk action, in the size that the console's bulk-change.js chooses."""
        size = min(max(len(targets) // 100, 500), 5000)
        pages = (targets[start:start + size] for start in range(0, len(targets), size))
        changed = sum(self.result(name, **parameters, **{field: page})["changed"] for page in pages)
        if changed != len(targets):
            raise Failure(f"{name} has changed {changed} of {len(targets)}")


def found(stream: bytes, field: str) -> Iterator[Any]:
    """The keys or jobs in the events of a count."""
    events: Iterable[dict[str, Any]] = map(json.loads, filter(None, stream.splitlines()))
    return (each for event in events for each in event.get(field, []))
