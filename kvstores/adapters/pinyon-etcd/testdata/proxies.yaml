# Three caching proxies before one etcd member. .ci/stores checks that none of them is called stuck.
cluster: proxies
version: 1
services:
  backend: {cluster: etcd, nodes: 1}
start: exec etcd grpc-proxy start --endpoints "$PINYON_BACKEND_IPS:2379" --listen-addr "$PINYON_IP:2379"
url: etcd://$PINYON_IP:2379
recover_within: 10s
