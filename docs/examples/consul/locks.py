"""A model program for one of Consul's locks, and the sessions that compete for it. locks.yaml uses it."""

import json
import sys
from typing import Any

Object = dict[str, Any]

DESCRIPTION: Object = {
    "name": "consul-locks",
    # "grants" is Consul's LockIndex, which counts how often the lock has been taken while it was free.
    "initial": {"sessions": [], "holder": None, "grants": 0, "value": None},
    "keys": "separate",
    "accepts_edited_states": True,
    "reads": [
        "read",
        {"f": "acquire", "out": False},
        {"f": "acquire", "out": "invalid session"},
        {"f": "release", "out": False},
    ],
    "batches": True,
}


def acquire(state: Object, call: Object) -> tuple[Object, object]:
    """Returns the next state and the result, as the next three functions do."""
    if call["session"] not in state["sessions"]:
        return state, "invalid session"
    if state["holder"] is None:
        return {**state, "holder": call["session"], "grants": state["grants"] + 1, "value": call["value"]}, True
    if state["holder"] == call["session"]:
        return {**state, "value": call["value"]}, True
    return state, False


def release(state: Object, call: Object) -> tuple[Object, object]:
    if state["holder"] != call["session"]:
        return state, False
    return {**state, "holder": None, "value": call["value"]}, True


def destroy(state: Object, session: str) -> tuple[Object, object]:
    holder = None if state["holder"] == session else state["holder"]
    return {**state, "holder": holder, "sessions": [s for s in state["sessions"] if s != session]}, True


def read(state: Object, _: None) -> tuple[Object, object]:
    return state, {name: state[name] for name in ("holder", "grants", "value")}


OPERATIONS: Object = {"acquire": acquire, "release": release, "destroy": destroy, "read": read}


def answer_create(request: Object) -> Object:
    """Consul chooses the id of a session, so the model takes it from the result."""
    state = request["state"]
    if "out" not in request:  # Nobody has learned the id, so nobody can use the session.
        return {"next": [state]}
    if request["out"] in state["sessions"]:
        return {"next": [], "why": "that session exists already"}
    return {"next": [{**state, "sessions": sorted(state["sessions"] + [request["out"]])}]}


def answer(request: Object) -> Object:
    if request["call"] == "describe":
        return DESCRIPTION
    if request["call"] == "batch":
        return {"replies": [answer(step) for step in request["steps"]]}
    if request["f"] == "create":
        return answer_create(request)
    if request["f"] not in OPERATIONS:
        return {"error": "unknown operation"}
    after, result = OPERATIONS[request["f"]](request["state"], request["in"])
    if request.get("out", result) != result:
        return {"next": [], "why": f"the result would be {json.dumps(result)}"}
    return {"next": [after]}


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
