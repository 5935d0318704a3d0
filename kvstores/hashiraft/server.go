package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/hashicorp/raft"
)

// server is the HTTP API of one node.
type server struct {
	raft    *raft.Raft
	machine *machine
	peers   []string // the other nodes
}

func (s *server) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /kv/{key}", s.operation("get"))
	mux.HandleFunc("PUT /kv/{key}", s.operation("put"))
	mux.HandleFunc("POST /kv/{key}", s.operation("cas"))
	mux.HandleFunc("POST /kv/{key}/add", s.operation("add"))
	mux.HandleFunc("GET /state", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, s.machine.state()) })
	mux.HandleFunc("GET /leader", s.leader)
	mux.HandleFunc("POST /snapshot", s.snapshot)
	mux.HandleFunc("POST /transfer/{peer}", s.transfer)
	return mux
}

// operation returns the handler of one kind of command. The statuses 307 and 503 promise that the command never
// entered the log. After a 500, it may still be committed.
func (s *server) operation(op string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var c command
		if op != "get" {
			if err := json.NewDecoder(r.Body).Decode(&c); err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}
		}
		c.Op = op
		c.Key = r.PathValue("key")
		entry, _ := json.Marshal(c) // strings and integers always encode
		applied := s.raft.Apply(entry, time.Second)
		err := applied.Error()
		_, leader := s.raft.LeaderWithID()
		switch {
		case err == nil:
			_ = json.NewEncoder(w).Encode(applied.Response()) // the client may be gone
		case errors.Is(err, raft.ErrNotLeader) && leader != "":
			location := "http://" + net.JoinHostPort(string(leader), httpPort) + r.URL.RequestURI()
			http.Redirect(w, r, location, http.StatusTemporaryRedirect)
		case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		default:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}
}

// leader names the leader, as far as this node knows.
func (s *server) leader(w http.ResponseWriter, _ *http.Request) {
	_, leader := s.raft.LeaderWithID()
	fmt.Fprint(w, leader)
}

// snapshot takes a snapshot, and compacts the log.
func (s *server) snapshot(w http.ResponseWriter, _ *http.Request) {
	if err := s.raft.Snapshot().Error(); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	fmt.Fprintln(w, "took a snapshot")
}

// transfer hands the leadership to a peer. The path has the peer's number, which wraps around.
func (s *server) transfer(w http.ResponseWriter, r *http.Request) {
	number, err := strconv.Atoi(r.PathValue("peer"))
	if err != nil || number < 0 || len(s.peers) == 0 {
		http.Error(w, "no such peer", http.StatusBadRequest)
		return
	}
	peer := s.peers[number%len(s.peers)]
	if err := s.raft.LeadershipTransferToServer(raft.ServerID(peer), raftAddress(peer)).Error(); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	fmt.Fprintln(w, "stepped down in favor of", peer)
}
