# One Redis server, which rewrites its append-only file whenever that has doubled.
cluster: redis
version: 1
nodes: 1
settings:
  APPENDFSYNC: [always, 'no']
  REPAIR: ['no', 'yes']
start: |
  # Redis refuses to start if its file ends in zeros. Its manual says to cut them off with this tool.
  if [ "$REPAIR" = yes ] && [ -n "$PINYON_RESTART" ]; then
    echo y | redis-check-aof --fix appendonlydir/appendonly.aof.manifest
  fi
  exec redis-server --bind "$PINYON_IP" --protected-mode no --save '' \
    --appendonly yes --appendfsync "$APPENDFSYNC" --auto-aof-rewrite-min-size 4kb
url: redis://$PINYON_IP:6379
