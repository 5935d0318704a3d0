package clusterfile

// This file has what is special about a url that names a directory, at which each node mounts a file system.
//
// All processes of a run share one mount namespace, that of the private network. So the clients see the nodes' mounts,
// the machine does not, and the kernel removes them with the run's last process.

import (
	"io/fs"
	"net/url"
	"strings"
)

// mountPrefix begins the url of a directory. It is within the node's temporary directory, because nothing is removed
// from the store of a cluster file, so any other place might be left with test data.
const mountPrefix = "file://$TMPDIR/"

// Mounts reports whether the group's url names a directory.
func (g *Group) Mounts() bool { return strings.HasPrefix(strings.ToLower(g.URL), "file:") }

// checkMountURL validates the keys of a group that mounts.
func (r *reader) checkMountURL(group *Group) {
	name, hasPrefix := strings.CutPrefix(group.URL, mountPrefix)
	switch {
	case !hasPrefix || !fs.ValidPath(name) || strings.ContainsAny(name, "$%?#@"):
		r.reject("url", "the url of a directory must be a plain path within $TMPDIR, such as %smount", mountPrefix)
	case group.Endpoint != "":
		r.reject("endpoint", "endpoint does not apply to a directory")
	case group.Ready == "":
		r.reject("url", "the url of a directory needs the key ready, with a command that succeeds once the file "+
			`system is mounted, such as mountpoint -q "$TMPDIR/%s"`, name)
	}
	group.port = ""
}

// Mounts reports whether a node mounts a file system for the clients.
func (d *Nodes) Mounts(node string) bool { return d.groupOf(node).Mounts() }

// PlaceOf returns what sets a node's URL apart from the others: its temporary directory if it mounts, and else its own
// IP address.
func (d *Nodes) PlaceOf(node string) string {
	if !d.Mounts(node) {
		return d.IPOf(node)
	}
	escaped := (&url.URL{Path: d.network.TempDir(node)}).EscapedPath()
	return strings.ReplaceAll(escaped, "@", "%40")
}
