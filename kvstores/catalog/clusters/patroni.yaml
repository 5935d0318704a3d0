# PostgreSQL under Patroni, from Debian's patroni, python3-etcd, etcd-server, postgresql and curl.
cluster: patroni
version: 1
url: postgres://postgres@$PINYON_IP:5432/postgres
workload: list-append
services:
  etcd: {cluster: etcd, nodes: 1, faults: false}
settings: {REPLICATION: [sync, async]} # with async, a failover can lose commits
env: {no_proxy: '*', LC_ALL: C.UTF-8}
unprivileged: true
start_timeout: 2m
failover: 15s
setup: |
  ln -s "$(dirname "${PINYON_SERVER:-$(ls /usr/lib/postgresql/*/bin/postgres | sort -V | tail -n 1)}")" bin
  case $REPLICATION in sync) wait_for_standby=true ;; *) wait_for_standby=false ;; esac
  cat >config.yaml <<EOF
  name: $PINYON_NODE
  scope: test
  etcd3: {hosts: "$(echo "$PINYON_ETCD_IPS" | sed -E 's/[^,]+/&:2379/g')"}
  restapi: {listen: "0.0.0.0:8008", connect_address: "$PINYON_IP:8008"}
  postgresql:
    bin_dir: $PINYON_DIR/bin
    data_dir: $PINYON_DIR/data
    pgpass: $TMPDIR/pgpass
    listen: $PINYON_IP:5432
    connect_address: $PINYON_IP:5432
    pg_hba: ["host all,replication all all trust"] # only this run can reach its private network
    authentication: {superuser: {username: postgres}, replication: {username: standby}}
    parameters: {shared_buffers: 16MB, dynamic_shared_memory_type: mmap, unix_socket_directories: $TMPDIR}
    use_pg_rewind: true # lets a deposed primary rejoin
    basebackup: [{checkpoint: fast}]
  bootstrap:
    initdb: [data-checksums]
    dcs:
      ttl: 6 # seconds of the leader's lease; with the default of 30, every fault would have to last that long
      retry_timeout: 2
      loop_wait: 1
      synchronous_mode: $wait_for_standby
      synchronous_mode_strict: $wait_for_standby # without a standby, commits wait
  watchdog: {mode: "off"}
  EOF
start: | # A killed PostgreSQL leaves shared memory behind, unless that is in a namespace of its own.
  if unshare --map-current-user --ipc true; then set -- unshare --map-current-user --ipc; fi
  exec "$@" patroni config.yaml
bootstrap: | # Patroni promotes only a standby that it has recorded as synchronous.
  [ "$REPLICATION" = async ] ||
    until curl --silent --max-time 2 "http://$PINYON_IP:8008/cluster" | grep -q sync_standby; do sleep 0.5; done
leader: | # Ask PostgreSQL, since it may still take writes after Patroni has lost the lease.
  bin/psql -X -h "$PINYON_IP" -U postgres -Atc "SELECT '$PINYON_NODE' WHERE NOT pg_is_in_recovery()"
