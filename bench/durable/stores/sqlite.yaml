# SQLite behind a small server. The first value of SYNCHRONOUS is durable in both journal modes.
cluster: sqlite
version: 1
nodes: 1
settings:
  JOURNAL_MODE: [WAL, DELETE]
  SYNCHRONOUS: [EXTRA, FULL, 'OFF']
start: exec python3 -S "$PINYON_FILE_DIR/sqlite.py" "$PINYON_IP" "$JOURNAL_MODE" "$SYNCHRONOUS"
url: redis://$PINYON_IP:6379
