# The store of cluster.yaml, tested with a custom model. docs/guides/testing-your-store.md explains this file.
cluster: hashiraft-checksum
version: 1
nodes: 3
start: |
  exec "${PINYON_SERVER:-hashiraft}" --name "$PINYON_NODE" --nodes "$PINYON_NODES" --ip "$PINYON_IP"
url: http://$PINYON_IP:8080
env: {no_proxy: "*"}
leader: curl -sf "http://$PINYON_IP:8080/leader"

level: linearizable
oracles: [raft]
recover_within: 20s
rate: 100

model: checksum-model.yaml
keys: 1
http:
  defaults:
    responses: {503: fail}
  get:
    request: GET /kv/{key}
    responses: {200: {out: .value // 0, hints: {term: .term, index: .index}}}
  add:
    request: POST /kv/{key}/add
    json: '{value: $in}'
    responses: {200: {out: .value // 0, hints: {term: .term, index: .index}}}
