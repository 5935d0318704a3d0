"""Records two clients of a stock of items in history.jsonl. With --faulty, the store hands out too many."""

import asyncio
import sys
from contextlib import suppress

from recorder import Client, Recorder


class Store:
    """Stands in for the system under test."""

    def __init__(self, faulty: bool) -> None:
        self.faulty = faulty
        self.items = 0
        self.version = 0

    async def send(self, f: str, amount: int) -> tuple[object, int]:
        """Returns the result of an operation, and the number of changes so far."""
        await asyncio.sleep(0)  # Let the other client run.
        if f == "count":
            return self.items, self.version
        if f == "take" and self.items < (1 if self.faulty else amount):
            return False, self.version
        self.items += amount if f == "add" else -amount
        self.version += 1
        return (None if f == "add" else True), self.version


async def request(client: Client, store: Store, f: str, amount: int = 0, times_out: bool = False) -> None:
    with client.operation({"f": f, "in": amount}) as call:
        call.out, call.hints["version"] = await store.send(f, amount)
        if times_out:  # The store has named a version, but its confirmation never arrives.
            await asyncio.wait_for(asyncio.Event().wait(), timeout=0.001)


async def work(client: Client, store: Store) -> None:
    for turn in range(10):
        with suppress(asyncio.TimeoutError):  # Catch errors outside the operation, so that the recorder sees them.
            await request(client, store, "add", 2, times_out=turn == 7)
        await request(client, store, "take", 5)
        await request(client, store, "count")


async def main() -> None:
    history = Recorder("history.jsonl", "program:stock")
    store = Store(faulty="--faulty" in sys.argv)
    await asyncio.gather(work(history.client("ann"), store), work(history.client("bob"), store))


asyncio.run(main())
