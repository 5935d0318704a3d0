# bbolt behind the server in bench/libraries/boltserver, which must be on the PATH.
cluster: bbolt
version: 1
nodes: 1
settings:
  NO_SYNC: ['false', 'true']
start: exec boltserver -listen "$PINYON_IP:6379" -no-sync="$NO_SYNC"
url: redis://$PINYON_IP:6379
