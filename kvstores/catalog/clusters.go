package catalog

// This file holds the cluster files that come with Pinyon, which --cluster selects by name. Each is a file
// clusters/NAME.yaml, in the format that docs/reference/cluster-files.md describes.

import (
	"embed"
	"slices"
	"strings"
)

//go:embed clusters/*.yaml
var clusterFiles embed.FS

// ClusterNames lists the cluster files that come with Pinyon, in alphabetical order.
func ClusterNames() []string {
	entries, _ := clusterFiles.ReadDir("clusters") // the directory is compiled in
	var names []string
	for _, entry := range entries {
		names = append(names, strings.TrimSuffix(entry.Name(), ".yaml"))
	}
	slices.Sort(names) // the extension would put etcd-http before etcd
	return names
}

// ClusterFile returns the text of a cluster file that comes with Pinyon, and false if none has that name.
func ClusterFile(name string) ([]byte, bool) {
	text, err := clusterFiles.ReadFile("clusters/" + name + ".yaml")
	return text, err == nil
}
