"""A Pinyon adapter for one Redis server. Needs Python 3.11 and redis-server."""

import asyncio
import json
import sys
from typing import Any
from urllib.parse import unquote, urlsplit

Message = dict[str, Any]

CLAIM: Message = {
    "name": "my-redis", "nodes": 1, "leaderless": True, "attaches": True,
    "workloads": ["register", "set", "queue",
                  {"name": "jobs", "model": "priority-queue", "ops": ["insert", "pop"],
                   "read": "pop", "generates": ["insert"]}],
}


class Connection:
    """One connection, which carries one command at a time and never retries."""

    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.reader, self.writer = reader, writer

    async def send(self, *words: str) -> Any:
        parts = [b"$%d\r\n%b\r\n" % (len(w), w) for w in map(str.encode, words)]
        self.writer.write(b"*%d\r\n" % len(parts) + b"".join(parts))
        return await self.receive()

    async def receive(self) -> Any:
        line = (await self.reader.readuntil(b"\r\n")).decode().rstrip()
        kind, rest = line[0], line[1:]
        if kind == "-":
            raise RuntimeError(rest)
        if kind == "*":
            return [await self.receive() for _ in range(int(rest))]
        if kind == "$" and rest != "-1":
            return (await self.reader.readexactly(int(rest) + 2))[:-2].decode()
        return None if kind == "$" else rest


async def dial(address: str) -> Connection:
    """Connects to HOST:PORT, or to redis[s]://[:PASSWORD@]HOST:PORT."""
    url = urlsplit(address if "://" in address else "//" + address)
    tls = url.scheme == "rediss"
    conn = Connection(*await asyncio.open_connection(url.hostname, url.port or 6379, ssl=tls))
    try:
        await (conn.send("AUTH", unquote(url.password)) if url.password else conn.send("PING"))
    except BaseException:
        conn.writer.close()
        raise
    return conn


async def perform(conn: Connection, f: str, key: str, value: str) -> Any:
    """Returns an operation's output. Values are stored as JSON."""
    match f:
        case "put": await conn.send("SET", key, value)
        case "get": return json.loads(await conn.send("GET", key) or "null")
        case "add": await conn.send("SADD", key, value)
        case "read": return [json.loads(e) for e in await conn.send("SMEMBERS", key)]
        case "enqueue": await conn.send("RPUSH", key, value)
        case "dequeue": return json.loads(await conn.send("LPOP", key) or "null")
        case "insert": await conn.send("ZADD", key, value, value)
        case "pop": return json.loads((await conn.send("ZPOPMAX", key) or ["null"])[0])
        case _: raise ValueError(f"unknown operation {f}")
    return None


clients: dict[str, Connection] = {}
attached: Message = {}  # the attach request, if there was one
used: set[str] = set()


def own(key: str) -> str:
    """Returns the name of a key in the store, and remembers to remove it."""
    used.add(name := f"{attached.get('name', 'pinyon')}:{key}")
    return name


async def remove() -> None:
    if attached and used:
        conn = await dial(attached["url"])
        await conn.send("DEL", *used)
        conn.writer.close()
        used.clear()


async def answer(q: Message) -> Message:
    match q["call"]:
        case "claim":
            return CLAIM
        case "command":
            host, _, port = q["listen"].rpartition(":")
            return {"path": "redis-server", "args": ["--bind", host, "--port", port, "--dir", q["dir"],
                    "--save", "", "--appendonly", "yes", "--appendfsync", "always"]}
        case "ping":
            (await dial(q["address"])).writer.close()
        case "connect":
            clients[q["client"]] = await dial(q["address"])
        case "close":
            clients.pop(q["client"]).writer.close()
        case "generate":  # a unique job with one of ten priorities
            draft = q["draft"]
            return {"key": draft["key"], "in": draft["random"] % 10 * 10**9 + draft["value"]}
        case "do":
            out = await perform(clients[q["client"]], q["f"], own(q["key"]), json.dumps(q.get("in")))
            return {"outcome": "ok", "out": out}
        case "attach":
            for url in q["addresses"].values():
                (await dial(url)).writer.close()
            attached.update(q)
            return {"touches": f"keys that begin with {q['name']}:", "removal": "delete those keys"}
        case "create":
            conn = await dial(attached["url"])
            for f in "put", "get":
                await perform(conn, f, own("trial"), "0")
            conn.writer.close()
            await remove()
        case "detach":
            await remove()
    return {}  # bootstrap and leader have nothing to do


async def serve(q: Message) -> None:
    try:
        reply = await asyncio.wait_for(answer(q), q["timeout_ms"] / 1000)
    except Exception as error:  # the operation may have taken effect, so it is not "fail"
        reply = {"outcome": "info", "error": repr(error)}
    print(json.dumps({"id": q["id"], **reply}), flush=True)


async def main() -> None:
    async with asyncio.TaskGroup() as requests:  # no request waits for another
        while line := await asyncio.to_thread(sys.stdin.readline):
            requests.create_task(serve(json.loads(line)))
    await remove()  # in case Pinyon has died


if __name__ == "__main__":
    asyncio.run(main())
