// Package disk simulates the loss of unsynced writes in a power failure. It is a
// FUSE file system, mounted over a directory, that passes every change through to
// that directory and remembers how to undo it. It requires Linux.
//
// What survives is what a journaling file system guarantees:
//
//   - A file has the contents and size it had when it was last synced.
//   - Names (create, link, rename, remove) are as they were at the last sync of any
//     file or directory, because each sync commits the whole journal.
//   - Owners, modes and times are not rolled back.
//
// A strict disk promises only what fsync(2) does: the names in a directory are as they
// were at the last sync of that directory. A rename between two directories stays
// atomic, so a sync of either makes it durable, with all changes of names before it.
//
// The mount exists only in the mount namespace of a child process and disappears
// with it. The parent serves the mount but never sees it, so it cannot deadlock on
// its own file system, and unsynced writes stay unsynced from one child to the next.
package disk
