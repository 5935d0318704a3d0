"""python3 client.py DRIVER [PORT] does what ../doc.go describes. Without a port, it only loads the driver."""

import asyncio
import importlib
import io
import sys
import threading

SECRET = "hunter"
LARGE_SIZE = 100_000_000
driver = importlib.import_module(sys.argv[1])


def use_psycopg(port: int) -> None:
    db = driver.connect(f"postgres://app:{SECRET}@127.0.0.1:{port}/postgres", autocommit=True)
    with db.cursor().copy("COPY extras FROM STDIN") as copy:
        copy.write_row([SECRET])
    assert len(db.execute("SELECT repeat('x', %s)", [LARGE_SIZE]).fetchone()[0]) == LARGE_SIZE
    canceler = threading.Timer(0.3, db.cancel)
    canceler.start()
    try:
        db.execute("SELECT pg_sleep(30)")
        sys.exit("the cancel had no effect")
    except driver.errors.QueryCanceled:
        canceler.join()  # Until the server has finished with the request, it may cancel the next statement too.

    with db.pipeline():
        db.execute("SELECT stock FROM items WHERE name <> %s", [SECRET], prepare=True)
        db.execute("UPDATE items SET stock = stock + 1 WHERE name <> %s", [SECRET])
    with db.transaction():
        db.execute("INSERT INTO notes VALUES (%s)", [SECRET])


async def use_asyncpg(port: int) -> None:
    db = await driver.connect(f"postgres://app:{SECRET}@127.0.0.1:{port}/postgres")
    await db.copy_to_table("extras", source=io.BytesIO(SECRET.encode()))
    await db.executemany("INSERT INTO extras VALUES ($1)", [[SECRET]] * 3)
    async with db.transaction():
        async for _ in db.cursor("SELECT generate_series(1, 10)", prefetch=3):
            pass

    await db.fetch("SELECT stock FROM items WHERE name <> $1", SECRET)
    await db.execute("UPDATE items SET stock = stock + 1 WHERE name <> $1", SECRET)
    async with db.transaction():
        await db.execute("INSERT INTO notes VALUES ($1)", SECRET)
    await db.close()


def use_pymysql(port: int) -> None:
    db = driver.connect(host="127.0.0.1", port=port, user="app", password=SECRET, database="shop", autocommit=True)
    cursor = db.cursor()
    cursor.execute("SELECT repeat('x', %s)", [LARGE_SIZE])
    assert len(cursor.fetchone()[0]) == LARGE_SIZE
    db.ping()
    cursor.execute("SET sql_mode = 'NO_BACKSLASH_ESCAPES'")

    cursor.execute("SELECT stock FROM items WHERE name NOT IN (%s, %s, %s)", ["\\", SECRET, "\\"])
    cursor.execute("UPDATE items SET stock = stock + 1 WHERE name <> %s", [SECRET])
    db.begin()
    cursor.execute("REPLACE INTO notes VALUES (%s)", [SECRET])
    db.commit()


def use_redis(port: int) -> None:
    db = driver.Redis(host="127.0.0.1", port=port, password=SECRET)
    assert len(db.get("extras")) == LARGE_SIZE

    db.pipeline(transaction=False).get("items").incr("items").execute()
    db.pipeline().set("notes", SECRET).execute()


if len(sys.argv) > 2:
    result = globals()["use_" + sys.argv[1]](int(sys.argv[2]))
    if result:
        asyncio.run(result)
