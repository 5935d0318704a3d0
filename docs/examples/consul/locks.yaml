# Consul's sessions and locks. It needs consul, curl and python3.
#
# The sessions have no health checks and no TTL, which Consul's manual describes as giving up liveness for safety.
# Reads use the mode "consistent", so expect a pass, unless a run hits the lost destroy in docs/reference/bugs-found.md.
# With --option reads=stale, expect a violation.
cluster: consul-locks
version: 1
start: |
  set -- $(echo "$PINYON_IPS" | sed -E 's/([^,]+),?/-retry-join=\1 /g')
  exec "${PINYON_SERVER:-consul}" agent -server -node "$PINYON_NODE" -data-dir data \
    -bind "$PINYON_IP" -client "$PINYON_IP" -bootstrap-expect $# "$@" -retry-interval 1s \
    -hcl 'disable_update_check = true' -hcl 'performance { raft_multiplier = 1 }' \
    -hcl 'primary_datacenter = "dc1"' -hcl "acl { enabled = $ACLS, default_policy = \"allow\" }" \
    -hcl 'autopilot { cleanup_dead_servers = false }' -hcl "raft_trailing_logs = $TRAILING_LOGS"
leader: curl -sSf --max-time 1 "http://$PINYON_IP:8500/v1/status/leader"
url: http://$PINYON_IP:8500/v1
model_command: python3 locks.py
moving_clients: one-session
failover: 3s
rate: 100
http:
  options: {reads: [consistent, stale]}
  workload: # For each key, a client remembers its own session, and the holder that it saw last.
    create:
      weight: 0 # only when another operation needs a session
      remember: .own[$key] = $out
    acquire:
      weight: 4
      when: .own[$key]
      else: create
      in: '{session: .own[$key], value: $value}'
      remember: if $out == "invalid session" then del(.own[$key]) else . end
    read:
      weight: 4
      remember: .seen[$key] = $out.holder
    destroy: # A client ends its own session, or breaks the lock, as an operator would if its holder had failed.
      weight: 2
      when: .own[$key] or .seen[$key]
      else: read
      in: '[.own[$key], .seen[$key] | values] | .[$random % length]'
      remember: del(.seen[$key])
    release:
      weight: 3
      when: .own[$key]
      else: create
      in: '{session: .own[$key], value: $value}'
  setup: # A session ends if its node leaves the catalog, as a server may. So the sessions get a node of their own.
    request: PUT /catalog/register
    json: '{Node: $prefix, Address: "127.0.0.1"}'
    responses: {200: ok}
  create: # With a lock delay, Consul could refuse a lock that is free.
    request: PUT /session/create
    json: '{Node: $prefix, Checks: [], NodeChecks: [], LockDelay: "0s"}'
    responses: {200: {out: .ID}}
  acquire:
    request: PUT /kv/{key}?acquire={$in.session}
    body: $in.value
    responses:
      200: {out: .}
      500: {when: '$body | contains("invalid session")', out: '"invalid session"'}
  read:
    request: GET /kv/{key}?{reads}
    responses:
      200: {out: '.[0] | {holder: .Session, grants: .LockIndex, value: (.Value | @base64d | tonumber)}'}
      404: {out: '{holder: null, grants: 0, value: null}'}
  destroy:
    request: PUT /session/destroy/{in}
    responses: {200: {out: .}}
  release:
    request: PUT /kv/{key}?release={$in.session}
    body: $in.value
    responses: {200: {out: .}}
actions:
  snapshot: | # With "stale", this server takes a Raft snapshot of its own, and then trims its log.
    curl -sSf --output /dev/null "http://$PINYON_IP:8500/v1/snapshot?stale" \
      --write-out 'saved a snapshot of %{size_download} bytes\n'
settings:
  TRAILING_LOGS: [10000, 10] # With few, a server that lags needs a snapshot.
  ACLS: [true] # as in production; the policy "allow" spares the clients a token
moments: ['entering leader state']
survives: [power, torn-power, reordered-power, slow-write, slow-fsync, clock]
files: [raft.db, state.bin]
