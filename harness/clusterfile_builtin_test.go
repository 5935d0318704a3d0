package harness

import (
	"testing"

	"pinyon/kvstores/catalog"
)

// Most of the built-in files need a server that CI lacks, so nothing else reads them.
func TestBuiltInClusterFilesAreValid(t *testing.T) {
	for _, name := range catalog.ClusterNames() {
		text, _ := catalog.ClusterFile(name)
		if _, err := ParseClusterFile(name+".yaml", text); err != nil {
			t.Error(err)
		}
	}
}
