"""Records positions in the types of drivers, for TestPositionsOfTheRecorders."""

from dataclasses import dataclass
from datetime import datetime, timezone
from decimal import Decimal

from recorder import Recorder


@dataclass
class Timestamp:
    """Stands for the class of PyMongo."""

    __module__ = "bson.timestamp"
    time: int
    inc: int


class Int64(int):
    """Stands for the class of PyMongo."""

    def __repr__(self) -> str:
        return f"Int64({int(self)})"


class DatetimeWithNanoseconds(datetime):
    """Stands for the class of Spanner's driver."""

    nanosecond = 0


def precise(nanosecond: int) -> datetime:
    value = DatetimeWithNanoseconds(2026, 1, 1, microsecond=nanosecond // 1000, tzinfo=timezone.utc)
    value.nanosecond = nanosecond
    return value


def record(name: str, hint: str, *positions: object) -> None:
    client = Recorder(f"{name}.jsonl", "kv").client("c")
    for value, position in enumerate(positions):
        with client.operation({"f": "put", "key": "x", "in": value}) as call:
            call.hints[hint] = position


def instant(microsecond: int) -> datetime:
    return datetime(2026, 1, 1, microsecond=microsecond, tzinfo=timezone.utc)


record("history", "cluster_time", Timestamp(1700000001, 1), Timestamp(1700000000, 2), None)
record("clock", "commit_ts", Decimal("1700000000123456789.0000000010"), Decimal("1700000000123456789.0000000009"))
record("epoch", "commit_ts", Decimal("1700000000.900000"), Decimal("1700000000.123456"), None)
record("instant", "commit_ts", instant(2), instant(1))
record("integer", "commit_ts", Int64(2**53 + 1), Int64(2**53))
record("precise", "commit_ts", precise(5002), precise(5001))
record("mixed", "commit_ts", instant(6), precise(5999))
