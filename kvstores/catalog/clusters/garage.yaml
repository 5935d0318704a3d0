# Garage, from conda-forge's garage: an S3 server that keeps each object on three nodes, and reads and writes at two.
cluster: garage
version: 1
url: s3://pinyon
endpoint: http://$PINYON_IP:3900
level: regular-weak # the manual promises read-after-write consistency, which is less than linearizability
options: {conditions: "off"} # Garage has no conditional writes
timeout: 3s
failover: 2s
converges: true
survives: [slow-write, slow-fsync] # not power: even with metadata_fsync, the last transaction is not synced
actions: {snapshot: ./garage meta snapshot, sync-tables: ./garage repair --yes tables}
settings: {DB_ENGINE: [lmdb, sqlite]}
env: {AWS_ACCESS_KEY_ID: GK0123456789abcdef01234567, AWS_REGION: garage, GARAGE_CONFIG_FILE: garage.toml,
  AWS_SECRET_ACCESS_KEY: 5ec5ec5ec5ec5ec5ec5ec5ec5ec5ec5ec5ec5ec5ec5ec5ec5ec5ec5ec5ec5ec5,
  GARAGE_RPC_SECRET: 0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef}
setup: |
  ln -s "$(command -v "${PINYON_SERVER:-garage}" || echo garage-is-not-installed)" garage && ./garage --version || exit
  printf '%s\n' 'replication_factor = 3' 'metadata_dir = "meta"' 'data_dir = "data"' 'metadata_fsync = true' \
    "rpc_bind_addr = '$PINYON_IP:3901'" "rpc_public_addr = '$PINYON_IP:3901'" 'rpc_timeout_msec = 700' \
    "s3_api = {api_bind_addr = '$PINYON_IP:3900', s3_region = 'garage'}" "db_engine = '$DB_ENGINE'" >garage.toml
start: exec ./garage server
bootstrap: | # A peer is named by KEY@ADDRESS, which only its own directory has. That is next to this node's.
  for peer in $(for n in $(echo "$PINYON_NODES" | tr , ' '); do cd "../data-$n" && ./garage node id -q; done); do
    ./garage node connect "$peer" && ./garage layout assign --zone z --capacity 1G "${peer%@*}" || exit
  done
  ./garage layout apply --version 1 && until ./garage key allow --create-bucket "$AWS_ACCESS_KEY_ID"; do
    ./garage key import --yes "$AWS_ACCESS_KEY_ID" "$AWS_SECRET_ACCESS_KEY" || sleep 0.2; done
recover: | # By itself, a node would wait half a minute before it dials a lost peer again.
  for n in $(echo "$PINYON_NODES" | tr , ' '); do ./garage node connect $(cd "../data-$n" && ./garage node id -q) || exit; done
