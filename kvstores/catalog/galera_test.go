package catalog

// This file tests the recovery step of clusters/galera.yaml against a mock of MariaDB's client. If that step forces a
// primary component at the wrong node, acknowledged writes are lost, and Pinyon would blame the store.

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// mockClient defines mariadb as a shell function. It answers from the variables n1, n2 and n3, each of which is
// "STATE STATUS SIZE LAST_COMMIT", or the number of an error. A node's name serves as its IP address too.
const mockClient = `mariadb() {
	statement=$5
	eval "set -- \$$3"
	[ $# = 1 ] && { echo "ERROR $1 (HY000): no answer" >&2; return 1; }
	case $statement in
	*local_state_comment*) printf 'name\t%s\n' "$1" ;;
	*cluster_status*) printf 'name\t%s\n' "$2" ;;
	*cluster_size*) printf 'name\t%s\n' "$3" ;;
	*last_committed*) printf 'name\t%s\n' "$4" ;;
	*pc.bootstrap*) echo BOOTSTRAPPED ;;
	esac
}
`

func TestGaleraIsBootstrappedOnlyWhereThatIsSafe(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("the recovery step needs sh")
	}
	file, _ := ClusterFile("galera")
	_, recovery, _ := strings.Cut(string(file), "\nrecover: |") // the file's last key
	const (
		waiting   = "Initialized non-Primary 3 " // in touch with all nodes; its last commit follows
		restarted = "2002"                       // the connection is refused
	)
	for name, c := range map[string]struct {
		n1, n2, n3  string // the step runs on n1
		recoveredN3 string // the position that n3 found on its disk when it last restarted
		want        string
	}{
		"all is well":                {"Synced Primary 3 9", "", "", "", "done"},
		"the most advanced node":     {waiting + "10", waiting + "9", waiting + "10", "", "bootstrap"},
		"a node that is behind":      {waiting + "9", waiting + "10", waiting + "9", "", "wait"},
		"ahead of a restarted node":  {waiting + "10", waiting + "9", restarted, "uuid:9", "bootstrap"},
		"behind a restarted node":    {waiting + "9", waiting + "9", restarted, "uuid:10", "wait"},
		"an unknown position":        {waiting + "9", waiting + "9", restarted, "", "wait"},
		"a running node's old file":  {waiting + "9", waiting + "9", "2013", "uuid:1", "wait"},
		"a node is out of touch":     {"Initialized non-Primary 2 9", waiting + "9", waiting + "9", "", "wait"},
		"a primary component exists": {"Donor/Desynced Primary 3 9", waiting + "9", waiting + "9", "", "wait"},
		"this node has restarted":    {restarted, waiting + "9", waiting + "9", "", "wait"},
	} {
		dir := t.TempDir()
		for node, position := range map[string]string{"n1": "", "n3": c.recoveredN3} {
			if err := os.Mkdir(filepath.Join(dir, node), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(dir, node, "position"), []byte(position), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		step := exec.Command("sh", "-c", mockClient+recovery)
		step.Env = append(os.Environ(), "PINYON_IP=n1", "PINYON_NODES=n1,n2,n3", "TMPDIR="+filepath.Join(dir, "n1"),
			"n1="+c.n1, "n2="+c.n2, "n3="+c.n3)
		output, err := step.CombinedOutput()
		got := "wait"
		if strings.Contains(string(output), "BOOTSTRAPPED") {
			got = "bootstrap"
		} else if err == nil {
			got = "done"
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s; output: %s", name, got, c.want, output)
		}
	}
}
