"""Records values that JSON lacks, for TestValuesAndTimesOfTheRecorders."""

import asyncio
from contextlib import suppress
from datetime import datetime
from decimal import Decimal

from recorder import Recorder

client = Recorder("history.jsonl", "kv").client("c")
instant = datetime.fromisoformat("2023-11-14T23:13:20.123+01:00")
client({"f": "get", "request": "r"}, lambda: [Decimal("0.10000000000000000001"), instant, {b"k": b"a\xff"}])

not_awaited = asyncio.sleep(0)
for i, value in enumerate([not_awaited, {1}, float("nan"), Decimal("NaN"), datetime(2023, 1, 1)]):
    with suppress(TypeError, ValueError):
        Recorder(f"bad{i}.jsonl", "kv").client("c")({"f": "get"}, lambda: value)
        raise AssertionError(f"{value} was recorded")
not_awaited.close()
