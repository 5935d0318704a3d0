// Package fsadapter is the client for a shared file system. It is an adapter (see package adapter) whose nodes are
// mounts of one directory, with URLs such as file:///mnt/a. [Store] returns it, and the pinyon command carries it.
//
// The adapter's own process never touches a mount, because a system call on a dead mount may never return, and may
// even keep a killed process from exiting. Each client is a worker: a further process, which makes the calls and is
// abandoned if one takes too long. Separate processes are also what fcntl locks need, since those belong to a process.
// A worker is the importing program executed again, which this package's init takes over before main starts.
//
// All files are in one new subdirectory, the test directory. A worker reaches them one name at a time, from a
// descriptor of that directory, and never follows a symbolic link.
package fsadapter

// Read adapter.go first, and then calls.go, which lists what a worker can do.
