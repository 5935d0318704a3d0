"""Turns a function of a service's keys into a model program for Pinyon. library.py is an example.

The function stops at each key that Pinyon has not sent yet, and runs again from the start once that key has arrived.
So it must change nothing but the keys.
"""

from __future__ import annotations

import json
import marshal
import sys
import traceback
from collections.abc import Callable, Iterator, MutableMapping
from typing import Any, NoReturn

Call = dict[str, Any]  # It has "f", "in" and "key". Without "applies", it also has "out" if a result was recorded.


class _Interrupt(BaseException):
    """Stops the model at a key that has not arrived."""


class Keys(MutableMapping[str, Any]):
    """The keys as one call sees them. Changing a list or a dict in place changes its key, and None deletes a key."""

    def __init__(self, state: dict[str, Any], has_all: bool, choices: list[int]) -> None:
        self._state = state
        self._has_all = has_all
        self._values = _copy(state)
        self._written: set[str] = set()
        self._need: list[str] | str | None = None
        self._choices = choices  # what choose must return at first
        self._chosen: list[int] = []
        self._other_choices: list[list[int]] = []

    def _ask(self, need: list[str] | str) -> NoReturn:
        self._need = self._need or need  # The reply is made from this, even if the model catches the exception.
        raise _Interrupt

    def prefetch(self, *keys: str) -> None:
        """Asks for several keys at once, which is faster than one at a time."""
        missing = [key for key in dict.fromkeys(keys) if _name(key) not in self._values]
        if missing and not self._has_all:
            self._ask(missing)

    def choose(self, n: int) -> int:
        """Returns a number below n. The model runs once for each. A model with "applies" cannot choose."""
        if n < 1:
            raise ValueError("choose needs at least one choice")
        if len(self._chosen) < len(self._choices):
            self._chosen.append(self._choices[len(self._chosen)])
        else:
            self._other_choices += [self._chosen + [other] for other in range(1, n)]
            self._chosen.append(0)
        return self._chosen[-1]

    def __getitem__(self, key: str) -> Any:
        if key not in self._values:
            self.prefetch(key)
        if self._values.get(key) is None:
            raise KeyError(key)
        return self._values[key]

    def __setitem__(self, key: str, value: Any) -> None:
        self._values[_name(key)] = value
        self._written.add(key)

    def __delitem__(self, key: str) -> None:
        self[key] = None

    def __iter__(self) -> Iterator[str]:
        """Lists all keys. The call then depends on every call that overlaps it, which makes the check slower."""
        if not self._has_all:
            self._ask("all")
        return iter(sorted(key for key, value in self._values.items() if value is not None))

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def _changes(self) -> dict[str, Any]:
        # Only a value that was changed in place differs from the state. Unlike ==, repr tells True from 1.
        return {key: value for key, value in self._values.items()
                if key in self._written or repr(value) != repr(self._state[key])}


Model = Callable[[Keys, Call], Any]


def _name(key: object) -> str:
    if not isinstance(key, str):
        raise TypeError(f"the key {key!r} is not a string")
    return key


def _copy(value: Any) -> Any:
    return marshal.loads(marshal.dumps(value))  # This is many times faster than copy.deepcopy.


def _number(digits: str) -> float:
    return int(float(digits)) if float(digits).is_integer() else float(digits)


_DECODER = json.JSONDecoder(parse_float=_number)
_ENCODER = json.JSONEncoder(sort_keys=True, ensure_ascii=False)


def _text(value: object) -> str:
    """Returns the same JSON for results that Pinyon counts as equal, such as 1 and 1.0."""
    return _ENCODER.encode(_DECODER.decode(json.dumps(value)))


def _step(model: Model, request: dict[str, Any]) -> dict[str, object]:
    state = request.pop("state")
    next_states = []
    untried: list[list[int]] = [[]]
    while untried:
        db = Keys(state, request.get("all", False), untried.pop())
        try:
            out = model(db, _copy(request))
        except (_Interrupt, Exception) as error:
            if not db._need:
                return {"error": f"{error!r} in {traceback.format_tb(error.__traceback__)[-1].strip().splitlines()[0]}"}
        if db._need:
            return {"need": db._need}
        if request["call"] == "apply":
            if db._chosen:
                return {"error": 'a model that chooses must leave out "applies"'}
            return {"state": db._changes(), "out": out}
        if "out" not in request or repr(out) == repr(request["out"]) or _text(out) == _text(request["out"]):
            next_states.append(db._changes())
        untried += db._other_choices
    if next_states or db._chosen:
        return {"next": next_states}
    return {"next": [], "why": f"the model returns {_text(out)}"}


def serve(model: Model, description: dict[str, object]) -> None:
    """Answers Pinyon's requests. The model reads and changes the keys, and returns the result of the call."""
    for line in sys.stdin.buffer:
        request = json.loads(line)
        if request["call"] == "describe":
            reply = {"initial": {}, "keys": "on-demand", "batches": True, **description}
        elif request["call"] == "batch":
            reply = {"replies": [_step(model, step) for step in request["steps"]]}
        else:
            reply = _step(model, request)
        print(json.dumps(reply), flush=True)
