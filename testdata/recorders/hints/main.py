"""Ends calls in each way that asyncio can. TestHintsOfTheRecorders has the operations that must result."""

import asyncio
import faulthandler
from contextlib import suppress

from recorder import NoEffect, Recorder

faulthandler.dump_traceback_later(60, exit=True)  # in case of a deadlock
history = Recorder("history.jsonl", "kv")
client = history.client("c")
other = history.client("other")


async def hang(f: str, started: asyncio.Event) -> None:
    with client.operation({"f": f}) as call:
        call.hints["index"] = 1
        started.set()
        await asyncio.Event().wait()


async def main() -> None:
    started = asyncio.Event()
    task = asyncio.create_task(hang("canceled", started))
    await started.wait()
    task.cancel()
    with suppress(asyncio.CancelledError):
        await task
    assert task.cancelled()

    with suppress(asyncio.TimeoutError), client.operation({"f": "timed-out"}) as earlier:
        earlier.hints["index"] = 2
        await asyncio.wait_for(asyncio.Event().wait(), timeout=0.001)
    with suppress(NoEffect), client.operation({"f": "refused"}):
        raise NoEffect("connection refused")
    with client.operation({"f": "next"}) as call:
        earlier.hints["late"] = 3
        call.hints["index"] = 2**53 + 1

    # The garbage collector may close an abandoned coroutine at any moment, even while an event is being written.
    abandoned = hang("abandoned", asyncio.Event())
    abandoned.send(None)

    class Collects(dict):  # type: ignore[type-arg]
        def items(self):  # type: ignore[no-untyped-def]
            abandoned.close()
            return super().items()

    other({"f": "collects", "in": Collects(a=1)}, lambda: None)


asyncio.run(main())
