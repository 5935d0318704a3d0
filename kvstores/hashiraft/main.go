package main

import (
	"errors"
	"flag"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// Every node has a host of its own, so all use the same ports.
const (
	httpPort = "8080"
	raftPort = "7000"
)

func main() {
	config := raft.DefaultConfig()
	name := flag.String("name", "localhost", "the host name of this node")
	nodeList := flag.String("nodes", "localhost", "the host names of all nodes, separated by commas")
	ip := flag.String("ip", "127.0.0.1", "the address to listen on")
	dir := flag.String("data", ".", "the data directory")
	flag.Uint64Var(&config.SnapshotThreshold, "snapshot-after", config.SnapshotThreshold,
		"take a snapshot after this many entries")
	flag.Uint64Var(&config.TrailingLogs, "keep-entries", config.TrailingLogs,
		"keep this many entries of the log after a snapshot")
	flag.Parse()

	// The library's timeouts are shortened, so that a run of a few seconds has several elections and snapshots.
	config.HeartbeatTimeout = 200 * time.Millisecond
	config.ElectionTimeout = 200 * time.Millisecond
	config.LeaderLeaseTimeout = 200 * time.Millisecond
	config.SnapshotInterval = 200 * time.Millisecond
	config.LocalID = raft.ServerID(*name)

	nodes := strings.Split(*nodeList, ",")
	state := newMachine()
	node, err := startRaft(config, state, nodes, *ip, *dir)
	if err != nil {
		log.Fatal(err)
	}
	peers := slices.DeleteFunc(nodes, func(other string) bool { return other == *name })
	s := &server{raft: node, machine: state, peers: peers}
	log.Fatal(http.ListenAndServe(net.JoinHostPort(*ip, httpPort), s.routes()))
}

// startRaft starts a node on the data in dir. If there is none, the node forms a new cluster with the given nodes.
func startRaft(config *raft.Config, state raft.FSM, nodes []string, ip, dir string) (*raft.Raft, error) {
	const keptSnapshots, pooledConnections = 2, 3
	db, err := raftboltdb.NewBoltStore(filepath.Join(dir, "raft.db"))
	if err != nil {
		return nil, err
	}
	snapshots, err := raft.NewFileSnapshotStore(dir, keptSnapshots, os.Stderr)
	if err != nil {
		return nil, err
	}
	transport, err := raft.NewTCPTransport(net.JoinHostPort(ip, raftPort), nil, pooledConnections, 2*time.Second, os.Stderr)
	if err != nil {
		return nil, err
	}
	var members raft.Configuration
	for _, node := range nodes {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(node), Address: raftAddress(node)})
	}
	err = raft.BootstrapCluster(config, db, db, snapshots, transport, members)
	if err != nil && !errors.Is(err, raft.ErrCantBootstrap) { // that error says that the node has started before
		return nil, err
	}
	return raft.NewRaft(config, state, db, db, snapshots, transport)
}

func raftAddress(node string) raft.ServerAddress {
	return raft.ServerAddress(net.JoinHostPort(node, raftPort))
}
