"""Uses each feature of a kit's keys, for TestKeysOfTheKits."""

from service import Call, Keys, serve


def probe(db: Keys, call: Call) -> object:
    key = call["in"]
    match call["f"]:
        case "get":
            return db.get(key)
        case "has":
            return key in db
        case "set":
            db[key] = 1
        case "delete":
            db[key] = None
        case "append":
            db[key]["items"].append(1)
        case "list":
            db["new"] = 1
            db["old"] = None
            return list(db)
        case "prefetch":
            db.prefetch("a", "b", "b", "c")
        case "swallow":
            try:
                return db[key]
            except BaseException:
                return db.get("fallback")
            finally:
                return "swallowed"
        case "choose":
            db[key]["items"].append(db.choose(2))
            return db.choose(2)
        case _:
            raise ValueError("unknown operation")
    return None


serve(probe, {"name": "probe", "initial": {"a": 1}})
