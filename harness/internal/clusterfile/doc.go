// Package clusterfile reads a cluster file, and runs its commands. A cluster file is a short YAML document that says
// how to start each node of a store, and at which URL a client reaches it. docs/reference/cluster-files.md describes
// the format.
//
// Start with Parse, which returns a File. File.On binds it to the nodes of a cluster on a private network. The result,
// Nodes, supplies what that cluster asks of a store: the command of each node, whether a node is up, who leads, and so
// on. If the nodes do not come up, it explains what the startup was waiting for.
//
// A file has one Group of commands for the store's nodes, and one for each Service. Nodes runs each node with the
// commands of its group.
//
// The clients are no part of this package. They come from an adapter, which attaches to the started nodes just as it
// would to a store that was already running.
//
// To add a key, describe it in keys.go, give it a field in File, and read it in one of the reader's methods.
//
// Values reach the commands only through the environment. The directory that the nodes share is on a tmpfs in the
// network's mount namespace, so the kernel discards it however the run ends.
package clusterfile
