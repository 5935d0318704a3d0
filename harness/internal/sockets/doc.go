// Package sockets asks the Linux kernel about sockets: which connections and listeners exist, and which process has
// each. A socket is identified by its inode. The package also reserves loopback ports for nodes.
//
// Connections is the place to start.
package sockets
