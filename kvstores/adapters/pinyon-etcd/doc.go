// Pinyon-etcd is the adapter behind pinyon run --store etcd, and behind etcd:// URLs.
//
// Package adapter says what an adapter does. This one starts a cluster, or attaches to one that is running. The hints
// are etcd's revisions. etcd calls a node a member.
//
// Read main.go first, and then client.go.
package main
