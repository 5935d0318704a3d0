# CouchDB 3, from conda-forge's couchdb. The commands need curl.
# A cluster promises only eventual consistency, so expect a pass, and a violation with --level linearizable.
cluster: couchdb
version: 1
setup: |
  printf '%s\n' "-name couchdb@$PINYON_IP" '-setcookie pinyon' '-kernel prevent_overlapping_partitions false' \
    '-kernel net_ticktime 4' '+S 1 +SDio 4 +sbwt none +sbwtdcpu none +sbwtdio none +Bd -noinput' > vm.args
  printf '%s\n' '[couchdb]' 'uuid = pinyon' "database_dir = $PINYON_DIR/data" "view_index_dir = $PINYON_DIR/data" \
    '[chttpd]' "bind_address = $PINYON_IP" '[admins]' 'admin = pinyon-admin' '[log]' 'level = warning' > local.ini
start: |
  server=$(command -v "${PINYON_SERVER:-couchdb}") || { echo 'couchdb: not found'; exit 127; }
  export HOME="$PINYON_DIR" ERL_CRASH_DUMP_SECONDS=0 COUCHDB_ARGS_FILE="$PINYON_DIR/vm.args"
  export COUCHDB_INI_FILES="$(dirname "$(readlink -f "$server")")/../etc/default.ini $PINYON_DIR/local.ini"
  exec "$server"
bootstrap: |
  call() { path=$1; shift; curl -sSf --noproxy '*' -u admin:pinyon-admin "http://$PINYON_IP:5984/$path" "$@"; }
  set -- $(echo "$PINYON_IPS" | tr , ' ')
  for ip; do
    [ "$ip" = "$PINYON_IP" ] || call "_node/_local/_nodes/couchdb@$ip" -X PUT -d {} || exit
  done
  until [ "$(call _membership | grep -o couchdb@ | wc -l)" = $((2 * $#)) ]; do sleep 0.2; done
  call _users -X PUT
url: http://admin:pinyon-admin@$PINYON_IP:5984
level: eventual
converges: true
failover: 5s # until the nodes give up on one that is cut off
timeout: 3s
start_timeout: 3m
rate: 100
http:
  setup:
    request: PUT /{prefix}
    responses: {201: ok}
  cleanup:
    request: DELETE /{prefix}
    responses: {2xx: ok, 404: ok}
  get:
    request: GET /{prefix}/{key}
    responses:
      200: {out: .value}
      404: {when: .reason == "missing", out: null} # and not a missing database
  put: # A write must name the revision that it replaces.
    - request: GET /{prefix}/{key}
      responses:
        200: {next: ._rev}
        404: {when: .reason == "missing", next: null}
    - request: PUT /{prefix}/{key}
      query: {rev: '{previous}'}
      json: '{value: $in}'
      responses: {201: ok, 202: ok, 409: pending} # even after a conflict, one replica may have taken the write
