// Package route holds one client's connections to the nodes of a store that has one primary. It serves Pinyon's
// adapters for such stores.
//
// The test harness assigns each client to one node, and records its operations under that node's name. An
// adapter.Session names this node, and has the addresses of all nodes. The client must still send its writes to the
// primary, so it may need a connection to any node. Pause also serves adapters that have no use for Conns.
package route
