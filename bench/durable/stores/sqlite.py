"""Serves an SQLite database in the current directory, with the commands GET and SET of Redis's protocol.

Usage: sqlite.py HOST JOURNAL_MODE SYNCHRONOUS
"""

import socketserver
import sqlite3
import sys
from threading import Lock

# Each value is stored this many times over, so that a row spans several sectors and a torn row is noticed.
COPIES = 300


class Database:
    """One connection, which runs one statement at a time. Each statement is a transaction."""

    def __init__(self, journal_mode: str, synchronous: str) -> None:
        self.lock = Lock()
        self.connection = sqlite3.connect("db", isolation_level=None, check_same_thread=False)
        # A short log makes checkpoints frequent. Without a cache, reads show what is in the files.
        self.connection.executescript(f"""
            PRAGMA synchronous = {synchronous};
            PRAGMA journal_mode = {journal_mode};
            PRAGMA wal_autocheckpoint = 20;
            PRAGMA cache_size = 0;
            CREATE TABLE IF NOT EXISTS kv (key BLOB PRIMARY KEY, value BLOB);
        """)
        problems = self.connection.execute("PRAGMA integrity_check").fetchall()
        if problems != [("ok",)]:
            sys.exit(f"the database is corrupt: {problems}")

    def get(self, key: bytes) -> bytes | None:
        with self.lock:
            rows = self.connection.execute("SELECT value FROM kv WHERE key = ?", (key,)).fetchall()
        if not rows:
            return None
        stored: bytes = rows[0][0]
        value = stored[: len(stored) // COPIES]
        # No client writes this value, so the check reports it.
        return value if stored == value * COPIES else b'"torn"'

    def put(self, key: bytes, value: bytes) -> None:
        with self.lock:
            self.connection.execute("REPLACE INTO kv VALUES (?, ?)", (key, value * COPIES))


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = 64
    database: Database


class Session(socketserver.StreamRequestHandler):
    server: Server

    def handle(self) -> None:
        while header := self.rfile.readline():
            command = [self.read_word() for _ in range(int(header[1:]))]
            try:
                reply = self.perform(command)
            except sqlite3.OperationalError as error:  # an I/O error, which is not corruption
                reply = f"-ERR {error}".encode()
            except sqlite3.DatabaseError as error:
                print(f"the database is corrupt: {error}", file=sys.stderr)
                reply = b'$9\r\n"corrupt"' if command[0].upper() == b"GET" else b"-ERR corrupt"
            self.wfile.write(reply + b"\r\n")

    def read_word(self) -> bytes:
        length = int(self.rfile.readline()[1:])
        return self.rfile.read(length + 2)[:length]

    def perform(self, command: list[bytes]) -> bytes:
        match [command[0].upper(), *command[1:]]:
            case [b"GET", key]:
                value = self.server.database.get(key)
                return b"$-1" if value is None else b"$%d\r\n%s" % (len(value), value)
            case [b"SET", key, new_value]:
                self.server.database.put(key, new_value)
                return b"+OK"
        return b"-ERR unknown command"


def main() -> None:
    host, journal_mode, synchronous = sys.argv[1:]
    database = Database(journal_mode, synchronous)
    with Server((host, 6379), Session) as server:
        server.database = database
        server.serve_forever()


if __name__ == "__main__":
    main()
