//go:build unix

// Command order measures what Model.Order gains for the model of etcd's robustness tests. It checks generated histories
// with Porcupine, with Pinyon's drop-in for Porcupine, and with the drop-in and an Order from etcd's revisions.
//
//	go run ./order [-timeout 20s] [-seed 1]
//
// The histories come from etcd's deterministic model, so they are linearizable, except where one read is made stale.
// The command fails if a checker gives the wrong verdict. It has a module of its own, because it imports much of etcd.
package main
