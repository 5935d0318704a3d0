"""A counter that is one key of a model with keys on demand, for the table of combinations."""

import json
import sys
from typing import Any


def reply(request: dict[str, Any]) -> dict[str, Any]:
    if request["call"] == "describe":
        return {"name": "count", "initial": {"total": 0}, "keys": "on-demand", "reads": ["count"]}
    if "total" not in request["state"]:
        return {"need": ["total"]}
    total = request["state"]["total"]
    if request["f"] == "count":
        return {"next": [{}] if request.get("out", total) == total else []}
    return {"next": [{"total": total + request["in"]}]}


for line in sys.stdin:
    print(json.dumps(reply(json.loads(line))), flush=True)
