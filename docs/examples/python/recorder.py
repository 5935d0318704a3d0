"""Records the calls of a test as a history for Pinyon, from threads or from asyncio tasks."""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from typing import TypeVar

T = TypeVar("T")


def _json(value: object) -> str:
    """Writes a decimal exactly, an instant as Unix nanoseconds, and bytes as a string with one character for each."""
    if isinstance(value, Decimal) and value.is_finite():
        return str(value)
    if isinstance(value, datetime):  # One without a time zone raises a TypeError.
        microseconds = (value - datetime.fromtimestamp(0, timezone.utc)) // timedelta(microseconds=1)
        # Spanner's subclass counts nanoseconds from the second, and that of pandas from the microsecond.
        return str(microseconds * 1000 + getattr(value, "nanosecond", 0) % 1000)
    if isinstance(value, (bytes, bytearray, memoryview)):
        return json.dumps(bytes(value).decode("latin-1"))
    if type(value).__module__ == "bson.timestamp":  # MongoDB's cluster time
        return _json({"$timestamp": {"t": getattr(value, "time"), "i": getattr(value, "inc")}})
    if isinstance(value, (list, tuple)):
        return "[" + ",".join(map(_json, value)) + "]"
    if isinstance(value, Mapping):
        return "{" + ",".join(f"{_name(key)}:{_json(item)}" for key, item in value.items()) + "}"
    return json.dumps(value, allow_nan=False)


def _name(key: object) -> str:
    text = _json(key)
    return text if text.startswith('"') else json.dumps(text)


def _hints(hints: Mapping[str, object]) -> dict[str, object]:
    """Turns decimals into strings. These keep their trailing zeros, by which an oracle tells 1.10 from a counter."""
    return {name: f"{hint:f}" if isinstance(hint, Decimal) else hint for name, hint in dict(hints).items()}


class Recorder:
    """Writes one history. All clients share it. `initial` takes the place of the model's initial state."""

    def __init__(self, path: str, model: str, initial: object = None) -> None:
        self.file = open(path, "w", encoding="utf-8")
        self.lock = threading.RLock()  # The garbage collector may end an abandoned task's call during another event.
        self.start = time.perf_counter_ns()
        self.last = 0
        # The Unix time of the start lets Pinyon merge this history with those of other programs.
        # Each sample is too small by the delay between its two readings, so the largest is the best.
        origin = self.start + max(time.time_ns() - time.perf_counter_ns() for _ in range(100_000))
        header = {"pinyon": "history", "version": 1, "model": model, "time_origin": origin}
        self._write(header if initial is None else {**header, "initial": initial})

    def client(self, name: str) -> Client:
        return Client(self, name)

    def _write(self, line: Mapping[str, object]) -> None:
        try:
            self.file.write(_json(line) + "\n")
        except (TypeError, ValueError) as error:
            # The test may take the error for a timeout. Pinyon refuses this line, so that it cannot pass by mistake.
            self.file.write(_json({f"cannot record a value: {error}": True}) + "\n")
            raise
        finally:
            self.file.flush()

    def _event(self, **fields: object) -> int:
        """Writes an event, and returns its time. Times are unique, so a call's time is also its id."""
        with self.lock:
            now = max(self.last + 1, time.perf_counter_ns() - self.start)
            self.last = now
            self._write({"id": now, "time": now, **fields})
            return now


class NoEffect(Exception):
    """Raise this in a call that certainly had no effect. Its outcome is then "fail"."""


@dataclass
class Call:
    """The result and the hints of one call, which the caller fills in."""

    out: object = None
    hints: dict[str, object] = field(default_factory=dict)


class Client:
    """Makes one call at a time."""

    def __init__(self, recorder: Recorder, name: str) -> None:
        self.recorder = recorder
        self.name = name
        self.errors = 0  # After a pending operation, the client continues as a new process.

    def __call__(self, op: Mapping[str, object], action: Callable[[], T]) -> T:
        """Records a call without hints. The action must block until it has the result."""
        with self.operation(op) as call:
            out = action()
            call.out = out
        return out

    @contextmanager
    def operation(self, op: Mapping[str, object]) -> Iterator[Call]:
        """Records the body of a `with` statement, which may await, as one call.

        If an exception other than NoEffect leaves the body, the operation is pending, and keeps its hints so far.
        """
        record = self.recorder._event
        call_id = record(event="invoke", client=self.name, process=f"{self.name}.{self.errors}", **op)
        call = Call()
        try:
            yield call
            record(event="complete", id=call_id, outcome="ok", out=call.out, hints=_hints(call.hints))
        except NoEffect as error:
            record(event="complete", id=call_id, outcome="fail", error=repr(error), hints=_hints(call.hints))
            raise
        except BaseException as error:  # asyncio.CancelledError is not an Exception.
            self.errors += 1
            record(event="complete", id=call_id, outcome="info", error=repr(error), hints=_hints(call.hints))
            raise
