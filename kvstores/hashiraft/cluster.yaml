# A key-value store on hashicorp/raft. docs/guides/testing-your-store.md explains this file.
cluster: hashiraft
version: 1
nodes: 3
start: |
  exec "${PINYON_SERVER:-hashiraft}" --name "$PINYON_NODE" --nodes "$PINYON_NODES" --ip "$PINYON_IP" \
    --snapshot-after "$SNAPSHOT_AFTER" --keep-entries "$KEEP_ENTRIES"
url: http://$PINYON_IP:8080
env: {no_proxy: "*"}
leader: curl -sf "http://$PINYON_IP:8080/leader"

level: linearizable
oracles: [raft] # operations take effect in the order of their hints, term and index
durable: true
recover_within: 20s # a leader waits up to 10 s before it retries a follower that was down
rate: 100

http:
  defaults:
    responses: {503: fail}
  get:
    request: GET /kv/{key}
    responses: {200: {out: .value, hints: {term: .term, index: .index}}}
  put:
    request: PUT /kv/{key}
    json: '{value: $in}'
    responses: {200: {hints: {term: .term, index: .index}}}
  cas:
    request: POST /kv/{key}
    json: '{expect: $in[0], value: $in[1]}'
    responses: {200: {out: .wrote, hints: {term: .term, index: .index}}}
  state:
    request: GET /state
    responses: {200: {out: $body}}

settings: # the library's defaults are 8192 and 10240, which a short run never reaches
  SNAPSHOT_AFTER: [8192, 8192, 50] # with 8192, only the action below takes snapshots
  KEEP_ENTRIES: [0, 2]
actions:
  snapshot: curl -sf -X POST "http://$PINYON_IP:8080/snapshot"
  transfer: curl -sf -X POST "http://$PINYON_IP:8080/transfer/$PINYON_RANDOM"
moments: [entering leader state, starting snapshot, Installed remote snapshot]
