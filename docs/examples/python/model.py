"""A model program for a stock of items. The state is the number of items."""

import json
import sys
from typing import Any, NoReturn


def answer(request: dict[str, Any]) -> dict[str, object]:
    if request["call"] == "describe":
        reads = ["count", {"f": "take", "out": False}]
        return {"name": "stock", "initial": 0, "keys": "separate", "reads": reads, "applies": True, "batches": True,
                "accepts_edited_states": True}
    if request["call"] == "batch":
        return {"replies": [answer(step) for step in request["steps"]]}
    items = request["state"]
    if request["f"] == "add":
        return {"state": items + request["in"], "out": None}
    if request["f"] == "take":
        has_enough = request["in"] <= items
        return {"state": items - request["in"] if has_enough else items, "out": has_enough}
    if request["f"] == "count":
        return {"state": items, "out": items}
    return {"error": "unknown operation"}


def refuse_decimal(digits: str) -> NoReturn:
    raise ValueError(f"{digits} is not an integer, and a float would round it")


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line, parse_float=refuse_decimal))), flush=True)
