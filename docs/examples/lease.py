"""A model program for a lease, which belongs to the client that acquired it.

Its one argument is the time to live, in nanoseconds. A lease lasts at least that long, unless its holder releases it.
"""

import json
import math
import sys
from typing import Any

TTL = int(sys.argv[1])
DESCRIPTION = {
    "name": "lease",
    "initial": {"holder": None, "ends": 0, "now": 0},
    "needs": ["times", "process"],
    "reads": [{"f": "acquire", "out": False}],
}


def acquire(state: dict[str, Any], request: dict[str, Any]) -> list[dict[str, Any]]:
    if request.get("out") is False:
        return [state]  # a service may refuse at any time
    now = state["now"]
    ends = request["invoke"] + TTL
    if state["holder"] == request["process"]:
        ends = max(ends, state["ends"])
    elif state["holder"] is not None:
        now = max(now, state["ends"])  # the other client's lease must have expired
    return [{"holder": request["process"], "ends": ends, "now": now}]


def release(state: dict[str, Any], request: dict[str, Any]) -> list[dict[str, Any]]:
    """The result says whether the caller still held the lease."""
    result = request.get("out")  # None if it is not known
    if state["holder"] != request["process"]:
        return [] if result is True else [state]
    now = state["now"]
    if result is False:
        now = max(now, state["ends"])  # the caller's own lease must have expired
    return [{"holder": None, "ends": 0, "now": now}]


def step(state: dict[str, Any], request: dict[str, Any]) -> list[dict[str, Any]]:
    operation = acquire if request["f"] == "acquire" else release
    returned = request.get("return", math.inf)
    return [after for after in operation(state, request) if after["now"] <= returned]


def answer(request: dict[str, Any]) -> object:
    if request["call"] == "describe":
        return DESCRIPTION
    if request["f"] not in ("acquire", "release"):
        return {"error": "unknown operation"}
    return {"next": step(request["state"], request)}


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
