"""Records a library on PostgreSQL in history.jsonl. library.py is its model. It needs psycopg2.

    python3 library_postgres.py 'dbname=test' CLIENTS CALLS_OF_EACH [--no-lock]

Its tables are in the schema pinyon_library, which it replaces.
"""

import random
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any

import psycopg2

from recorder import Recorder

DATABASE, CLIENTS, CALLS = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
LOCK = "" if "--no-lock" in sys.argv else "for update"
MEMBERS = [f"m{i}" for i in range(2 * CLIENTS)]
BOOKS = [f"b{i}" for i in range(10 * CLIENTS)]
LIMIT = 2


def connect() -> Any:
    return psycopg2.connect(DATABASE, options="-c search_path=pinyon_library")


def perform(sql: Any, f: str, given: Any) -> Any:
    """Is the system under test. Each call is one transaction, at the isolation level read committed."""
    if f == "borrow":
        sql.execute(f"select from members where name = %(member)s {LOCK}", given)
        sql.execute("""select exists(select from loans where book = %(book)s), count(*)
                       from loans where member = %(member)s""", given)
        is_taken, count = sql.fetchone()
        if is_taken or count >= LIMIT:
            return "taken" if is_taken else "over limit"
        sql.execute("""insert into loans (member, book) values (%(member)s, %(book)s)
                       on conflict do nothing returning id""", given)
        return sql.fetchone()[0] if sql.rowcount else "taken"
    if f == "return":
        sql.execute("delete from loans where id = %(id)s", given)
        return sql.rowcount == 1
    if f == "loans":
        sql.execute("select book, id from loans where member = %(member)s", given)
        return dict(sql.fetchall())
    sql.execute("select count(*) from loans")
    return sql.fetchone()[0]


def work(history: Recorder, name: str) -> None:
    client = history.client(name)
    connection = connect()

    def request(f: str, given: object) -> Any:
        # Catch errors outside the operation, so that the recorder sees them.
        with suppress(TimeoutError, psycopg2.OperationalError), client.operation({"f": f, "in": given}) as call:
            with connection, connection.cursor() as sql:  # The commit must be inside the operation.
                call.out = perform(sql, f, given)
            if random.random() < 0.01:
                raise TimeoutError("the reply is lost on purpose")
            return call.out

    seen: list[tuple[str, int]] = []
    for _ in range(CALLS):
        if seen:
            book, loan_id = seen.pop()
            request("return", {"book": book, "id": loan_id})
        elif random.random() < 0.7:
            request("borrow", {"member": random.choice(MEMBERS), "book": random.choice(BOOKS)})
        else:
            seen = list((request("loans", {"member": random.choice(MEMBERS)}) or {}).items())


def main() -> None:
    with connect() as connection, connection.cursor() as sql:
        sql.execute("""drop schema if exists pinyon_library cascade; create schema pinyon_library;
                       create table members (name text primary key);
                       create table loans (id serial primary key, member text, book text unique)""")
        sql.execute("insert into members select unnest(%s)", [MEMBERS])
    initial = {f"member/{name}": {"limit": LIMIT, "books": []} for name in MEMBERS}
    history = Recorder("history.jsonl", "program:library", initial)
    with ThreadPoolExecutor(CLIENTS) as pool:
        list(pool.map(lambda i: work(history, f"c{i}"), range(CLIENTS)))
    with connect() as connection, connection.cursor() as sql:
        history.client("last")({"f": "count"}, lambda: perform(sql, "count", None))


main()
