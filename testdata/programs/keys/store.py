"""Stores and adds values, for TestValuesOfTheKits. Its argument is its description."""

import json
import sys

from service import Call, Keys, serve


def store(db: Keys, call: Call) -> object:
    if call["f"] == "put":
        db[call["key"]] = call["in"]
    elif call["f"] == "add":
        db[call["key"]] += call["in"]
    elif call["f"] == "time":
        db[call["key"]] = call["invoke"]
    return db.get(call["key"])


serve(store, json.loads(sys.argv[1]))
