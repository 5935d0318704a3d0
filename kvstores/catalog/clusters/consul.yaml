# Consul's key-value store, from conda-forge's consul or HashiCorp's own package. Some commands need curl.
#
# Reads use the mode "consistent", which the manual calls strongly consistent without caveats, so expect a pass.
# With --option reads=stale, any server answers from its own copy, so expect a violation.
cluster: consul
version: 1
start: |
  set -- $(echo "$PINYON_IPS" | sed -E 's/([^,]+),?/-retry-join=\1 /g')
  exec "${PINYON_SERVER:-consul}" agent -server -node "$PINYON_NODE" -data-dir data \
    -bind "$PINYON_IP" -client "$PINYON_IP" -bootstrap-expect $# "$@" -retry-interval 1s \
    -hcl 'disable_update_check = true' -hcl 'performance { raft_multiplier = 1 }' \
    -hcl 'autopilot { cleanup_dead_servers = false }' \
    -hcl "raft_snapshot_threshold = $SNAPSHOT_THRESHOLD" -hcl 'raft_snapshot_interval = "5s"' \
    -hcl "raft_trailing_logs = $TRAILING_LOGS"
leader: curl --silent --show-error --fail --noproxy '*' --max-time 1 "http://$PINYON_IP:8500/v1/status/leader"
state: |
  curl --silent --show-error --fail --noproxy '*' "http://$PINYON_IP:8500/v1/agent/self" |
    grep -oP '"applied_index": *"\K[0-9]+'
url: consul://$PINYON_IP:8500
env: {CHECKPOINT_DISABLE: 1} # no update checks
failover: 3s
actions:
  snapshot: | # With "stale", this server takes a Raft snapshot of its own, and then trims its log.
    curl --silent --show-error --fail --noproxy '*' --output /dev/null "http://$PINYON_IP:8500/v1/snapshot?stale" \
      --write-out 'saved a snapshot of %{size_download} bytes\n'
settings: # The first values are the defaults. With few trailing logs, a server that lags needs a snapshot.
  SNAPSHOT_THRESHOLD: [16384, 50, 50]
  TRAILING_LOGS: [10000, 10, 10]
moments: ['starting snapshot up to', 'copied to local snapshot', 'entering leader state']
survives: [power, torn-power, reordered-power, slow-write, slow-fsync, clock]
files: [raft.db, state.bin]
