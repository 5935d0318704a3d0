"""A model program for a library, whose server chooses the id of each loan."""

from typing import Any

from service import Call, Keys, serve


def borrow(db: Keys, member: str, book: str, loan_id: Any) -> object:
    if f"loan/{book}" in db:
        return "taken"
    account = db[f"member/{member}"]
    if len(account["books"]) >= account["limit"]:
        return "over limit"
    if loan_id is not None:  # After a timeout, nobody has seen the id.
        if not isinstance(loan_id, int) or f"id/{loan_id}" in db:
            return "a new id"
        db[f"id/{loan_id}"] = True
    db[f"loan/{book}"] = {"member": member, "id": loan_id}
    account["books"] = sorted(account["books"] + [book])
    return loan_id


def give_back(db: Keys, book: str, loan_id: int) -> bool:
    loan = db.get(f"loan/{book}")
    if loan is None or not has_id(db, loan, loan_id):
        return False
    db[f"id/{loan_id}"] = True
    del db[f"loan/{book}"]
    db[f"member/{loan['member']}"]["books"].remove(book)
    return True


def has_id(db: Keys, loan: dict[str, Any], loan_id: int) -> bool:
    """A loan whose id nobody has seen may have any id that is not in use."""
    return loan["id"] == loan_id or loan["id"] is None and f"id/{loan_id}" not in db


def loans(db: Keys, member: str, recorded: dict[str, int]) -> dict[str, object]:
    books = db[f"member/{member}"]["books"]
    db.prefetch(*(f"loan/{book}" for book in books))
    ids = {book: db[f"loan/{book}"]["id"] for book in books}
    return {book: recorded.get(book) if known is None else known for book, known in ids.items()}


def library(db: Keys, call: Call) -> object:
    match call["f"]:
        case "borrow":
            return borrow(db, call["in"]["member"], call["in"]["book"], call.get("out"))
        case "return":
            return give_back(db, call["in"]["book"], call["in"]["id"])
        case "loans":
            return loans(db, call["in"]["member"], call.get("out", {}))
        case "count":
            return sum(key.startswith("loan/") for key in db)
    raise ValueError("unknown operation")


serve(library, {"name": "library", "accepts_edited_states": True, "reads": [
    "loans", "count",
    {"f": "borrow", "out": "taken"}, {"f": "borrow", "out": "over limit"}, {"f": "return", "out": False},
]})
