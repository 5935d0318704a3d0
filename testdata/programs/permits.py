import json, sys

for line in sys.stdin:
    q = json.loads(line)
    if q["call"] == "describe":
        a = {"name": "permits", "initial": [], "applies": True, "accepts_edited_states": True}
    elif q["f"] == "release":
        a = {"state": [h for h in q["state"] if h != q["in"]], "out": None}
    elif len(q["state"]) < 2:
        a = {"state": sorted(q["state"] + [q["in"]]), "out": True}
    else:
        a = {"state": q["state"], "out": False}
    print(json.dumps(a), flush=True)
