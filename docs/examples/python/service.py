"""Turns a function of a service's keys into a model program for Pinyon. library.py is an example.

The function stops at each key that Pinyon has not sent yet, and runs again from the start once that key has arrived.
So it must change nothing but the keys.
"""

from __future__ import annotations

import copy
import decimal
import json
import marshal
import sys
import traceback
from collections.abc import Callable, Iterator, Mapping, MutableMapping
from decimal import Decimal
from typing import Any, NoReturn

Call = dict[str, Any]  # It has "f", "in" and "key". Without "applies", it also has "out" if a result was recorded.


class _Interrupt(BaseException):
    """Stops the model at a key that has not arrived."""


class Keys(MutableMapping[str, Any]):
    """The keys as one call sees them, like a dict in sorted order.

    Changing a list or a dict in place changes its key. Assigning None deletes a key without reading it.
    """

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
        if key not in self:
            raise KeyError(key)
        self[key] = None

    def __iter__(self) -> Iterator[str]:
        """Lists all keys. The call then depends on every call that overlaps it, which makes the check slower."""
        if not self._has_all:
            self._ask("all")
        return iter(sorted(key for key, value in self._values.items() if value is not None))

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def __reversed__(self) -> Iterator[str]:
        return reversed(list(self))

    def __or__(self, other: Mapping[str, Any]) -> dict[str, Any]:
        return {**self, **other}

    def __ror__(self, other: Mapping[str, Any]) -> dict[str, Any]:
        return {**other, **self}

    def __ior__(self, other: Mapping[str, Any]) -> Keys:
        self.update(other)
        return self

    def copy(self) -> dict[str, Any]:
        return dict(self)

    __copy__ = copy  # Otherwise a change to copy.copy(db) would change db.

    def popitem(self) -> tuple[str, Any]:
        key, value = self.copy().popitem()
        del self[key]
        return key, value

    def clear(self) -> None:
        for key in self:
            del self[key]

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
    try:
        return marshal.loads(marshal.dumps(value))  # This is many times faster than deepcopy, but refuses a Decimal.
    except ValueError:
        return copy.deepcopy(value)


class _Number(Decimal):
    """A Decimal that takes a float operand as it is written. A plain Decimal("0.01") is less than the float 0.01."""


def _accepting_floats(method: Callable[..., object]) -> Callable[..., object]:
    """Turns a method of Decimal into one of _Number."""
    def wrapper(*operands: object, **options: object) -> object:
        result = method(*[Decimal(str(x)) if isinstance(x, float) else x for x in operands], **options)
        return _Number(result) if isinstance(result, Decimal) else result
    return wrapper


for _method in """__eq__ __ne__ __lt__ __le__ __gt__ __ge__ __pos__ __neg__ __abs__ __round__ quantize
        __add__ __sub__ __mul__ __truediv__ __floordiv__ __mod__ __divmod__ __pow__
        __radd__ __rsub__ __rmul__ __rtruediv__ __rfloordiv__ __rmod__ __rdivmod__ __rpow__""".split():
    setattr(_Number, _method, _accepting_floats(getattr(Decimal, _method)))

decimal.getcontext().prec = 1000  # By default, Python rounds even a sum to 28 digits.
_UNROUNDED = decimal.Context(prec=decimal.MAX_PREC, Emin=decimal.MIN_EMIN, Emax=decimal.MAX_EMAX)


def _decimal_json(number: Decimal) -> str:
    """Writes equal decimals alike, and with a point or an exponent, so that they come back as decimals."""
    if number.is_zero():
        return "0.0"
    if abs(number.adjusted()) >= 60:  # Pinyon too writes such a number with an exponent.
        return f"{number.normalize(_UNROUNDED):e}"
    text = f"{number.normalize(_UNROUNDED):f}"
    return text if "." in text else text + ".0"


def _folded(digits: str) -> int | Decimal:
    """Reads a decimal, but a whole number such as 1.0 as an integer."""
    text = _decimal_json(Decimal(digits))
    return int(text.removesuffix(".0")) if text.endswith(".0") else Decimal(text)


_DECODER = json.JSONDecoder(parse_float=_Number)
_FOLDING_DECODER = json.JSONDecoder(parse_float=_folded, object_pairs_hook=lambda fields: dict(sorted(fields)))
_ENCODER = json.JSONEncoder(ensure_ascii=False)


def _json(value: object) -> str:
    if isinstance(value, Decimal):
        return _decimal_json(value)
    try:
        return _ENCODER.encode(value)
    except TypeError:  # The encoder refuses a value that has a Decimal somewhere inside.
        if isinstance(value, (list, tuple)):
            return "[" + ", ".join(map(_json, value)) + "]"
        if isinstance(value, dict):
            return "{" + ", ".join(f"{_field(key)}: {_json(item)}" for key, item in value.items()) + "}"
        raise


def _field(key: object) -> str:
    if isinstance(key, tuple):
        raise TypeError(f"the key {key!r} is not a string")
    return _json(key if isinstance(key, str) else _json(key))


def _text(value: object) -> str:
    """Returns the same JSON for results that Pinyon counts as equal, such as 1 and 1.0."""
    return _json(_FOLDING_DECODER.decode(_json(value)))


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
        request = _DECODER.decode(line.decode())
        if request["call"] == "describe":
            reply = {"initial": {}, "keys": "on-demand", "batches": True, **description}
        elif request["call"] == "batch":
            reply = {"replies": [_step(model, step) for step in request["steps"]]}
        else:
            reply = _step(model, request)
        # Half of a surrogate pair has no UTF-8, so it is written as an escape.
        sys.stdout.buffer.write(_json(reply).encode(errors="backslashreplace") + b"\n")
        sys.stdout.flush()
