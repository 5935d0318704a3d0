package cmd

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/testkit/dataset"
)

// readings are recorded histories whose verdict depends on an option, or that
// are decided by another model than their manifest's flags name.
var readings = []struct {
	file, flags string
	want        int
}{
	{"issues/k8-float-vs-int.edn", "--model cas-register --init 42", cli.ExitViolation},
	{"issues/k8-float-vs-int.edn", "--model cas-register --init 42 --numeric equal", cli.ExitVacuous}, // a single read
	{"issues/k8-float-vs-int.edn", "--model cas-register --init 42 --numeric equal --allow nothing-changed", cli.ExitConsistent},
	{"issues/mutex-foreign-release.edn", "--model mutex", cli.ExitConsistent},
	{"issues/mutex-foreign-release.edn", "--model owner-mutex", cli.ExitViolation},
	{"issues/nil-ok-read.edn", "--model cas-register --init null --nil-read unknown", cli.ExitVacuous},
	{"issues/nil-ok-read.edn", "--model cas-register --init null --nil-read absent", cli.ExitViolation},
	{"issues/out-of-order-lines.edn", "--model cas-register --init 0 --order time", cli.ExitConsistent},
	{"issues/out-of-order-lines.edn", "--model cas-register --init 0 --order file", cli.ExitViolation},
	{"issues/proc-reuse-after-info.edn", "--model cas-register --init null", cli.ExitConsistent},
	{"issues/proc-reuse-after-info.edn", "--model cas-register --init null --strict", cli.ExitMalformed},
	{"issues/tie-timestamps.edn", "--model cas-register --init 0 --order time --ties concurrent", cli.ExitConsistent},
	{"issues/tie-timestamps.edn", "--model cas-register --init 0 --order time --ties precede", cli.ExitViolation},
	{"issues/drain-crashed.edn", "--model total-queue", cli.ExitUnknown},
	{"jepsen-checker-tests/counter-ignore-failed.edn", "--model counter-bounds", cli.ExitVacuous},
	{"jepsen-checker-tests/counter-ignore-failed.edn", "--model counter-bounds --allow nothing-changed", cli.ExitConsistent},
	{"jepsen-checker-tests/counter-incomplete.edn", "--model counter-bounds", cli.ExitConsistent},
	{"jepsen-checker-tests/counter-initial-invalid.edn", "--model counter-bounds", cli.ExitViolation},
	{"jepsen-checker-tests/counter-initial-read.edn", "--model counter-bounds", cli.ExitVacuous},
	{"jepsen-checker-tests/counter-initial-read.edn", "--model counter-bounds --allow nothing-changed", cli.ExitConsistent},
	{"jepsen-checker-tests/counter-interleaved.edn", "--model counter-bounds", cli.ExitViolation},
	{"jepsen-checker-tests/counter-rolling.edn", "--model counter-bounds", cli.ExitViolation},
	{"jepsen-checker-tests/queue-concurrent.edn", "--model total-queue", cli.ExitConsistent},
	{"jepsen-checker-tests/queue-dequeue-from-nowhere.edn", "--model total-queue", cli.ExitViolation},
	{"jepsen-checker-tests/queue-possible-enqueue.edn", "--model total-queue", cli.ExitVacuous}, // valid there; no operation has an answer
	{"jepsen-checker-tests/total-queue-pathological.edn", "--model total-queue", cli.ExitViolation},
	{"jepsen-checker-tests/total-queue-sane.edn", "--model total-queue", cli.ExitConsistent},
	{"jepsen-checker-tests/set-lost-unexpected.edn", "--model set-final", cli.ExitViolation},
	{"jepsen-checker-tests/unique-ids-dups.edn", "--model unique-ids", cli.ExitViolation},
	{"elle-cli/jepsen/set_full.json", "--model set-full --keyed no", cli.ExitViolation},
	{"elle-cli/jepsen/long-fork.edn", "--model long-fork", cli.ExitViolation},
	{"elle-cli/jepsen/bank.edn", "--model bank", cli.ExitConsistent},
	{"elle-cli/jepsen/bank-tidb.edn", "--model bank", cli.ExitViolation},
	{"elle-cli/jepsen/bank-neg.edn", "--model bank", cli.ExitVacuous},
	{"elle/paper-example.edn", "--model list-append", cli.ExitViolation},
	{"elle/si-without-g-single.edn", "--model list-append", cli.ExitViolation}, // its second transaction misses what the first appended before
	{"elle-cli/elle/paper-example.edn", "--model list-append", cli.ExitViolation},
	{"elle-cli/elle/rw-register.json", "--model rw-register", cli.ExitViolation},
	{"fast-jepsen/20180612T165047.000Z/independent/node1/history.edn", "--model register --init null", cli.ExitConsistent},
	{"fast-jepsen/20180612T165047.000Z/independent/node2/history.edn", "--model register --init null", cli.ExitConsistent},
	{"jepsen-rs/ex_history.edn", "--model rw-register", cli.ExitVacuous},
}

func TestReadings(t *testing.T) {
	dir := dataset.Dir(t, dataset.Histories)
	for _, r := range readings {
		var out, errs bytes.Buffer
		if got := execute(append([]string{"check", filepath.Join(dir, r.file)}, strings.Fields(r.flags)...), nil, &out, &errs); got != r.want {
			t.Errorf("%s %s: exit %d, want %d\n%s%s", r.file, r.flags, got, r.want, out.String(), errs.String())
		}
	}
}

// TestUntimedFiles: what an importer read without times reaches the level, and
// a bound in time is refused; options that do not go together are wrong usage.
func TestUntimedFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.txt")
	text := "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t0\n"
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	for flags, want := range map[string]int{
		"--level bounded-staleness:t=1s":     cli.ExitMalformed,
		"--level bounded-staleness:k=2,t=1s": cli.ExitMalformed,
		"--level bounded-staleness:k=2":      cli.ExitVacuous, // no read can be two writes behind
		"--level linearizable":               cli.ExitViolation,
		"--level causal --engine brute":      cli.ExitUsage,
	} {
		var out, errs bytes.Buffer
		args := append([]string{"check", path, "--model", "register", "--init", "0"}, strings.Fields(flags)...)
		if got := execute(args, nil, &out, &errs); got != want {
			t.Errorf("%s: exit %d, want %d\n%s%s", flags, got, want, out.String(), errs.String())
		}
	}
}
