package harness

import (
	"slices"
	"testing"
)

func TestSiteOfARunningClusterHasTheURLOfEachNode(t *testing.T) {
	needPrivateNetwork(t)
	dir := t.TempDir()
	target, err := udpCluster(t.Context(), dir, commandKey("start", serveCorrectly))
	must(t, err)
	running, err := StartCluster(t.Context(), target, 2, dir)
	must(t, err)
	urls, _, _ := running.target.site.Public()
	_, err = running.Close()
	must(t, err)
	want := []string{"udp://10.0.0.1:" + udpClientPort, "udp://10.0.0.2:" + udpClientPort}
	if !slices.Equal(urls, want) {
		t.Errorf("got %q, want %q", urls, want)
	}
}
