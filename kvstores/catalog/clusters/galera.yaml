# MariaDB Galera Cluster, from Debian's mariadb-server and galera-4. Clients write at every node.
cluster: galera
version: 1
url: mariadb://root@$PINYON_IP:3306/test
unprivileged: true
start_order: one-by-one
start_timeout: 3m
failover: 4s
setup: mariadb-install-db --no-defaults --datadir="$PINYON_DIR/data" --innodb-log-file-size=8M
start: |
  set -- "${PINYON_SERVER:-mariadbd}" --no-defaults --datadir="$PINYON_DIR/data" --socket="$TMPDIR/socket" \
    --skip-grant-tables --skip-name-resolve --innodb-log-file-size=8M --innodb-use-native-aio=0 --binlog-format=row \
    --wsrep-on --wsrep-provider=/usr/lib/galera/libgalera_smm.so --wsrep-node-address="$PINYON_IP" \
    --wsrep-cluster-address="gcomm://$PINYON_IPS" --wsrep-provider-options="gcache.size=32M;pc.wait_prim_timeout=PT1H;\
    evs.keepalive_period=PT0.5S;evs.suspect_timeout=PT2S;evs.install_timeout=PT2.5S;evs.inactive_timeout=PT3S"
  case $PINYON_RESTART$PINYON_NODE in "${PINYON_NODES%%,*}") exec "$@" --wsrep-new-cluster ;; [a-z]*) exec "$@" ;; esac # the first start
  "$@" --wsrep-recover --skip-networking 2>&1 | grep -oP 'Recovered position: \K[^,]+' >"$TMPDIR/position" # UUID:N
  exec "$@" --wsrep-start-position="$(cat "$TMPDIR/position")"
state: mariadb --no-defaults --host "$PINYON_IP" -Nse "SHOW STATUS LIKE 'wsrep_last_committed'" | cut -f2
recover: | # Force a primary component only if all nodes are in touch, none is primary, and none is ahead of this one.
  sql() { mariadb --no-defaults --host "${2:-$PINYON_IP}" -Nse "$1" 2>&1; }
  status() { sql "SHOW STATUS LIKE 'wsrep_$1'" "$2" | cut -f2; }
  [ "$(status local_state_comment)" = Synced ] && exit 0
  set -- $(echo "$PINYON_NODES" | tr , ' ')
  [ "$(status cluster_status) $(status cluster_size)" = "non-Primary $#" ] || exit 1
  for node; do
    last=$(status last_committed "$node") # A restarted node refuses connections (error 2002) until it has rejoined.
    case $last in "ERROR 2002"*) last=$(cut -d: -f2 "$TMPDIR/../$node/position") ;; esac
    [ "$(status last_committed)" -ge "$last" ] || { echo "$node may be ahead"; exit 1; }
  done
  sql "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=yes'"; echo "forced a primary component"; exit 1 # check again
