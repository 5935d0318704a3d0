# etcd through its JSON gateway, without an adapter. The gateway wants keys and values in base64.
# Expect a pass. With --option reads=serializable, a member answers from its own copy, so expect a violation.
cluster: etcd-http
version: 1
start: |
  members=$(echo "$PINYON_NODES" | sed -E 's|[^,]+|&=http://&:2380|g')
  exec "${PINYON_SERVER:-etcd}" --name "$PINYON_NODE" --data-dir data --initial-cluster "$members" \
    --listen-peer-urls "http://$PINYON_IP:2380" --initial-advertise-peer-urls "http://$PINYON_NODE:2380" \
    --listen-client-urls "http://$PINYON_IP:2379" --advertise-client-urls "http://$PINYON_IP:2379" \
    --heartbeat-interval 30 --election-timeout 300
url: http://$PINYON_IP:2379/v3/kv
level: linearizable
oracles: [etcd]
converges: true
durable: true
http:
  options: {reads: [linearizable, serializable]}
  get:
    request: POST /range
    json: '{key: ($key | @base64), serializable: ($reads == "serializable")}'
    responses:
      200:
        out: .kvs[0].value | if . then @base64d | fromjson else null end
        hints:
          revision: .header.revision | tonumber
          mod_revision: .kvs[0].mod_revision | if . then tonumber else null end
  put:
    request: POST /put
    json: '{key: ($key | @base64), value: ($in | @base64)}'
    responses:
      200: {hints: {revision: .header.revision | tonumber}}
  cas:
    request: POST /txn
    json: | # An absent key has the version 0.
      ($key | @base64) as $k
      | if $in[0] == null then {target: "VERSION", version: 0} else {target: "VALUE", value: ($in[0] | @base64)} end
      | {compare: [. + {key: $k}], success: [{request_put: {key: $k, value: ($in[1] | @base64)}}]}
    responses:
      200: {out: .succeeded == true, hints: {revision: .header.revision | tonumber}}
  delete:
    request: POST /deleterange
    json: '{key: ($key | @base64)}'
    responses:
      200: {hints: {revision: .header.revision | tonumber}}
  state: # The member's own copy of all keys, which Pinyon hashes. AA== is a zero byte.
    request: POST /range
    json: '{key: "AA==", range_end: "AA==", serializable: true}'
    responses:
      200: {out: '[.header.revision, .kvs // []]'}
survives: [power, torn-power, slow-fsync, clock]
