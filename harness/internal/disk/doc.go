// Package disk simulates the faults of a disk: power failures, slow and failing system calls, and damaged files.
//
// A Disk is a FUSE file system, mounted over a directory, that passes every change through to that directory and
// remembers how to undo it. The test harness gives each node of a store such a disk. It requires Linux.
//
// # What survives a power failure
//
// A change is durable once a power failure would keep it. By default the rules are those that ext4 documents for its
// default options, so that a store is never blamed for a state that ext4 cannot leave. docs/reference/disk-faults.md
// gives the sources.
//
//  1. The data written to a file is durable once that file is synced.
//  2. All other changes go into one journal: names, truncations, allocations, modes, owners and extended attributes.
//     Each fsync, of any file or directory, commits the whole journal. Times are not rolled back.
//  3. Some data is flushed without an fsync, and is durable at the next commit: that of a file which is renamed over
//     another, that of a file which was truncated to nothing and is now closed, and that of an O_DIRECT write.
//
// A strict disk promises only what POSIX does. The names in a directory are durable once that directory is synced, and
// everything else about a file once that file is synced. A rename between two directories stays atomic, so a sync of
// either makes it durable, with all changes in the journal before it.
//
// PowerOff undoes everything that is not durable, and Tear keeps a part of the unsynced data. Both return what was
// lost, and by which rule (loss.go). Intercept lets the caller see, hold and fail writes, fsyncs and renames
// (calls.go), and the allocation of blocks (space_linux.go). FlipBit, Truncate, Delete and BackUp work on the directory
// of a stopped node, with or without a Disk (damage.go and rollback.go).
//
// # How it works
//
// The mount exists only in the mount namespace of a child process, and disappears with it (mount_linux.go). The parent
// serves the mount but never sees it, so it cannot deadlock on its own file system, and unsynced writes stay unsynced
// from one child to the next.
//
// The underlying directory always has the latest state, as the page cache of a real file system does. Files in it are
// reached through descriptors and never through paths, which a concurrent rename could change (inode_linux.go).
// contents_linux.go and journal_linux.go keep the means to undo changes, and drop them as the changes become durable.
//
// Read disk_linux.go first.
package disk
