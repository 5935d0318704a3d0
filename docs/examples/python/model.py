"""A model program for a stock of items. The state is the number of items."""

import json
import sys
from typing import Any


def answer(request: dict[str, Any]) -> dict[str, object]:
    if request["call"] == "describe":
        reads = ["count", {"f": "take", "out": False}]
        return {"name": "stock", "initial": 0, "keys": "separate", "reads": reads, "batches": True,
                "accepts_edited_states": True}
    if request["call"] == "batch":
        return {"replies": [answer(step) for step in request["steps"]]}
    items = request["state"]
    if request["f"] == "add":
        after, result = items + request["in"], None
    elif request["f"] == "take":
        after, result = (items - request["in"], True) if request["in"] <= items else (items, False)
    elif request["f"] == "count":
        after, result = items, items
    else:
        return {"error": "unknown operation"}
    # A pending operation has no "out". Results are compared as JSON, because Python takes 1 for True.
    if "out" in request and json.dumps(request["out"]) != json.dumps(result):
        return {"next": [], "why": f"the stock is {items}"}
    return {"next": [after]}


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
