"""Compares the kit's keys with a dict, and its numbers with what is written, for TestKitActsLikePython."""

import copy
import itertools
from decimal import Decimal
from typing import Any

import service

# The actions add only keys that come last, so that the order of a dict is the sorted order.
ACTIONS = """db["z"]; db.get("z"); db.get("z", 5); "z" in db; "z" in db.keys(); ("z", 0) in db.items()
    db.__setitem__("z", 0); db.__delitem__("z"); db.__delitem__("a"); db["a"].append(1)
    db.pop("z"); db.pop("z", 5); db.popitem(); db.setdefault("z", []).append(1); db.update(z=False); db.clear()
    len(db); bool(db); list(db); list(reversed(db)); list(db.values()); list(db.items()); db.keys() & {"a"}
    db == {}; {"z": 0} != db; dict(db); db.copy(); db.copy().clear(); copy.copy(db).clear()
    db | {"z": 1}; {"z": 1} | db; db.__ior__({"z": 1}) is db""".replace("\n", ";").split(";")


def perform(db: Any, call: service.Call) -> list[str]:
    """Returns the result or the error of each action."""
    results = []
    for action in call["in"]:
        try:
            results.append(repr(eval(action, {"db": db, "copy": copy})))
        except (KeyError, AttributeError) as error:
            results.append(repr(error))
    return results


def on_demand(state: dict[str, Any], call: service.Call) -> tuple[object, object]:
    """Sends the kit the keys that it asks for, as Pinyon does. Returns the result and the next state."""
    request: dict[str, Any] = {"call": "apply", "state": {}, **call}
    while True:
        reply: Any = service._step(perform, dict(request))
        if "need" not in reply:
            return reply["out"], {key: value for key, value in (state | reply["state"]).items() if value is not None}
        if reply["need"] == "all":
            request.update(state=state, all=True)
        else:
            request["state"] |= {key: state.get(key) for key in reply["need"]}


STATES: list[dict[str, Any]] = [{}, {"z": 0}, {"a": [Decimal("0.1")], "z": []}]
for start, *actions in itertools.product(STATES, ACTIONS, ACTIONS):
    real = copy.deepcopy(start)
    want = perform(real, {"in": actions}), real
    got = on_demand(start, {"in": actions})
    assert got == want, (start, actions, got, want)

cent = service._copy(service._DECODER.decode("0.01"))
assert cent == 0.01 and cent >= 0.01 and not 0.01 > cent and cent in {Decimal("0.01")}
assert 0.1 + round(-cent * 20.0, 2) == -0.1
assert service._json({cent * 10: (cent * 100, None)}) == '{"0.1": [1.0, null]}'
