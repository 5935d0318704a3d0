package clusterfile

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestServiceFromAShippedFile(t *testing.T) {
	file, err := Parse("mine.yaml", []byte(shortestClusterFile+`env: {ETCD_SNAPSHOT_COUNT: 7}
services:
  etcd: {cluster: etcd, nodes: 1, ready: mine, env: {OWN: x}, faults: false}
  sql: {cluster: galera}
`), parseFirstURL)
	if err != nil {
		t.Fatal(err)
	}
	etcd, sql := file.Services[0], file.Services[1]
	if !strings.Contains(etcd.Start, "--initial-cluster") || etcd.port != "2379" || etcd.Ready != "mine" ||
		etcd.Nodes != 1 || !etcd.Spared {
		t.Errorf("etcd is %+v", etcd)
	}
	if want := []string{"ETCD_SNAPSHOT_COUNT=100000", "ETCD_SNAPSHOT_COUNT=7", "OWN=x"}; !slices.Equal(etcd.Env, want) {
		t.Errorf("etcd has the variables %q, want %q", etcd.Env, want)
	}
	if sql.Nodes != 3 || sql.Spared || !sql.Unprivileged || !sql.OneByOne || !file.Recovers() {
		t.Errorf("galera is %+v", sql)
	}
	if file.Claim.Startup != 3*time.Minute || file.Claim.Unprivileged {
		t.Errorf("the store claims %+v", file.Claim)
	}
}
