package main

// This file tells the state of a member: its revision, and a digest of its keys at that revision.
//
// The digest is not etcd's own HashKV. That also covers old revisions, so it differs between correct members of which
// only one has compacted, and a compaction does not change the revision. Each key's version and revisions are in the
// digest, so it still shows a write that one member has missed or applied twice.

import (
	"context"
	"crypto/sha256"
	"fmt"
	"math"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	etcd "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// state reads all keys from a member's own copy. One range request gets them and their revision atomically.
func (s *store) state(ctx context.Context, address string) (_ string, err error) {
	var c *etcd.Client
	if kept, found := s.stateClients.LoadAndDelete(address); found {
		c = kept.(*etcd.Client)
	} else if s.prefix != "" {
		c, err = s.openAttached(ctx, address)
	} else {
		c, _, err = dialStarted(ctx, address)
	}
	if err != nil {
		return "", err
	}
	// Unlike c.Get, this fails at once if the member is down. A range from "\x00" to "\x00" has all keys.
	request := &pb.RangeRequest{Key: []byte{0}, RangeEnd: []byte{0}, Serializable: true}
	// "etcd grpc-proxy" answers a repeated request from its cache, and would look like a member that is stuck. So each
	// request gets another limit, which it never reaches. A transaction would pass the cache too, but etcd 3.5.4
	// panics if one is canceled.
	request.Limit = 1<<30 + s.stateRequests.Add(1)
	if s.prefix != "" {
		request.Key = []byte(s.prefix)
		request.RangeEnd = []byte(etcd.GetPrefixRangeEnd(s.prefix))
	}
	reply, err := pb.NewKVClient(c.ActiveConnection()).Range(ctx, request, grpc.MaxCallRecvMsgSize(math.MaxInt32))
	if err != nil {
		c.Close() // the next call connects anew, since gRPC would wait a second or more
		return "", err
	}
	if _, hasOther := s.stateClients.LoadOrStore(address, c); hasOther {
		c.Close()
	}
	digest := sha256.New()
	for _, kv := range reply.Kvs {
		fmt.Fprintln(digest, len(kv.Key), len(kv.Value), kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease)
		digest.Write(kv.Key)
		digest.Write(kv.Value)
	}
	return fmt.Sprintf("%d %.8x", reply.Header.Revision, digest.Sum(nil)), nil
}
