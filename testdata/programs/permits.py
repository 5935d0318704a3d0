import json, sys

for line in sys.stdin:
    q = json.loads(line)
    if q["call"] == "describe":
        a = {"name": "permits", "initial": [], "accepts_edited_states": True}
    elif q["f"] == "acquire":
        holders, granted = q["state"], len(q["state"]) < 2
        after = sorted(holders + [q["in"]]) if granted else holders
        a = {"next": [after] if q.get("out", granted) == granted else []}
    else:
        a = {"next": [[h for h in q["state"] if h != q["in"]]]}
    print(json.dumps(a), flush=True)
