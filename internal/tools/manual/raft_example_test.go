package manual_test

import (
	"strings"
	"testing"
)

func TestRaftExampleShowsItsClusterFile(t *testing.T) {
	_, file, _ := strings.Cut(readFile(t, "kvstores/hashiraft/cluster.yaml"), "\n") // the first line names the page
	if !strings.Contains(readFile(t, "docs/guides/testing-your-store.md"), file) {
		t.Error("docs/guides/testing-your-store.md differs from kvstores/hashiraft/cluster.yaml")
	}
}
