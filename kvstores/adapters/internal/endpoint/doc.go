// Package endpoint has what all adapters for real stores need in order to work with a store's servers. An adapter is
// a program that connects Pinyon's test harness to one kind of store; see package adapter.
//
// An endpoint, or node, is one server, named n1, n2, ... An adapter.Cluster lists the nodes, and its method Addr
// gives a node's address. That is HOST:PORT if Pinyon started the server, and a URL if the server was already
// running, which is called attaching. An attached store belongs to the user, so a run must do it no harm: it writes
// only under a new prefix or table, which an adapter.Attachment creates and removes, and only at a primary.
// An adapter also attaches to the nodes of a cluster file. That store is disposable: Pinyon has started it, and
// nobody else uses it, so its nodes need not prove that they are one cluster.
//
// Read endpoint.go first, and then roles.go, which decides which nodes may be written to.
package endpoint
