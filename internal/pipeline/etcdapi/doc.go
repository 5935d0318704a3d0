// Package etcdapi tests the models etcd and watch with the requests that clients of etcd record. It holds only tests,
// which go from a file to its verdict.
//
// requests_test.go has examples of each kind of request, and jepsen_test.go has Jepsen's workload watch. real_test.go
// sends random requests to a real etcd, which it starts on loopback. It runs only if PINYON_ETCD names the program:
//
//	PINYON_ETCD=etcd go test ./internal/pipeline/etcdapi -run RealEtcd -etcd.n 50 -v
package etcdapi
