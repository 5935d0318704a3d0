package positions

// This file has one small history for each rule.

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/histgen"
)

// The keys.
const x, y = 0, 1

func put(process, key, value, position int) operation {
	return operation{process: process, key: key, value: value, position: position, isPending: position == noHint}
}

func get(process, key, value, position int) operation {
	return operation{process: process, key: key, value: value, position: position, isRead: true}
}

var (
	oneLog, byKey, timestamps, idleLog = stores[0], stores[1], stores[2], stores[3]

	missesOwnWrite = []operation{put(0, x, 1, 1), put(0, x, 2, 2), put(0, x, 1, 3), get(0, x, 1, 1)}
	goesBack       = []operation{put(0, x, 1, 1), put(0, x, 2, 2), put(0, x, 1, 3), get(1, x, 1, 3), get(1, x, 1, 1)}
	// Only another key changes between the two positions.
	goesBackUnharmed = []operation{put(0, x, 1, 1), put(0, y, 2, 2), get(1, x, 1, 2), get(1, x, 1, 1)}
	splitsPosition   = []operation{put(0, x, 1, 5), put(1, x, 2, noHint), get(2, x, 1, 10), get(2, x, 2, 10)}
	missesCommit     = []operation{put(0, x, 1, 5), put(0, x, 2, 10), get(1, x, 1, 12)}
	missesPost       = []operation{put(0, x, 1, 1), put(0, x, 1, 2), put(0, y, 1, 1), get(1, y, 1, 1), get(1, x, 1, 1)}
)

func TestCases(t *testing.T) {
	for _, c := range []struct {
		store
		level, model string
		ops          []operation
		says         string // "" for a pass
	}{
		{byKey, "read-your-writes", "kv", missesOwnWrite, `at version 3, and then "get = 1" at version 1`},
		{byKey, "read-your-writes", customModel, missesOwnWrite, "before its client's own write"},
		{byKey, "monotonic-reads", "kv", missesOwnWrite, ""},
		{oneLog, "monotonic-reads", "kv", goesBack, "at index 3, which its client had already seen"},
		{idleLog, "monotonic-reads", customModel, goesBack, "(applied 3), and then"},
		{oneLog, "session", "kv", goesBackUnharmed, ""},
		{timestamps, "linearizable", "kv", splitsPosition, "two reads at commit_ts 10 returned different values"},
		{timestamps, "max-staleness:3", customModel, splitsPosition, "(commit_ts 10) did not see the same state"},
		{timestamps, "snapshot-isolation", transactions, splitsPosition, "(commit_ts 10) did not see the same state"},
		{timestamps, "snapshot-isolation", transactions, missesCommit, "commit_ts 10 < 12"},
		{timestamps, "read-committed", transactions, missesCommit, ""},
		{store{oracle: "key-version:idle-writes=unseen", writeHint: "version", readHint: "version"},
			"linearizable", "kv", append(splitsPosition, put(0, x, 2, 11)), "both have version 10"},
		{byKey, "causal", "kv", []operation{put(0, x, 1, 1), put(0, x, 2, 2), get(1, x, 1, noHint)}, ""},
		{byKey, "session", "kv", missesPost, ""},
		{byKey, "causal", "kv", missesPost, "version 2"},
		{byKey, "causal-memory", "kv", missesPost, "version 2"},
		{byKey, "causal-convergence", "kv", missesPost, "version 2"},
	} {
		q := newRequest(t, t.TempDir(), c.text(c.ops, c.model), c.model, c.level, c.oracle)
		result := q.check(t, 0)
		text := pipeline.Explain(&result.Report)
		passes := result.Report.Verdict.Kind == spec.Consistent
		if passes != (c.says == "") || !strings.Contains(text, c.says) {
			t.Errorf("%v: want %q, got\n%s", q, c.says, text)
		}
		if answer := q.verify(t, result, unchanged); answer.Answer != verify.Accepted {
			t.Errorf("%v: the proof is %v: %s", q, answer.Answer, answer.Reason)
		}
	}
}

func TestAnOracleFileSaysWhatItsPositionsMean(t *testing.T) {
	const file = "oracle: mine\nversion: 1\nfields: {version: int}\norder_by: version\nties: write_before_read\n"
	seesLaterWrite := []operation{put(0, x, 1, 1), put(0, x, 2, 2), get(1, x, 2, 1)}
	for _, c := range []struct {
		line, level string
		ops         []operation
		want        spec.Kind
	}{
		{"", "read-your-writes", missesOwnWrite, spec.Violation},
		{"", "linearizable", splitsPosition, spec.Consistent},
		{"", "timeline", seesLaterWrite, spec.Violation},
		{"reads: exact", "read-your-writes", missesOwnWrite, spec.Violation},
		{"reads: exact", "linearizable", splitsPosition, spec.Violation},
		{"reads: at-least", "linearizable", seesLaterWrite, spec.Consistent},
		{"reads: at-least", "timeline", missesCommit, spec.Violation},
	} {
		dir := t.TempDir()
		oracle := filepath.Join(dir, "mine.yaml")
		if err := os.WriteFile(oracle, []byte(file+c.line), 0o600); err != nil {
			t.Fatal(err)
		}
		q := newRequest(t, dir, byKey.text(c.ops, "kv"), "kv", c.level, oracle)
		if got := q.check(t, 0).Report.Verdict.Kind; got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestFalseProofsAreRefused(t *testing.T) {
	claimsExact := func(f *verify.File) {
		f.ExactPositions = true
		f.Oracles[0].Settings = ""
	}
	claimsLevel := func(level string) func(*verify.File) { return func(f *verify.File) { f.Level = level } }
	blamesAll := func(f *verify.File) {
		f.Verdict = spec.Violation.String()
		f.Parts = []verify.FilePart{{Verdict: f.Verdict, Hints: []int64{1, 2, 3}}}
	}
	for _, c := range []struct {
		store
		setting, level, model string
		ops                   []operation
		forge                 func(*verify.File)
	}{
		{timestamps, ",reads=ordered", "linearizable", customModel, splitsPosition, claimsExact},
		{timestamps, ",reads=ordered", "snapshot-isolation", transactions, missesCommit, claimsExact},
		{byKey, "", "read-your-writes", "kv", missesOwnWrite, claimsLevel("monotonic-reads")},
		{byKey, "", "monotonic-reads", "kv", missesOwnWrite, claimsLevel("read-your-writes")},
		{oneLog, "", "session", "kv", goesBackUnharmed, blamesAll},
	} {
		q := newRequest(t, t.TempDir(), c.text(c.ops, c.model), c.model, c.level, c.oracle+c.setting)
		if answer := q.verify(t, q.check(t, 0), c.forge); answer.Answer != verify.Refused {
			t.Errorf("%v: the forged proof is %v", q, answer.Answer)
		}
	}
}

func TestAWriteThatMayHaveNoPositionGetsAWarning(t *testing.T) {
	ops := []operation{put(0, x, 1, 1), put(1, x, 0, noHint), get(2, x, 1, 1), get(2, x, 0, 1)}
	v := newRequest(t, t.TempDir(), byKey.text(ops, "kv"), "kv", "session", byKey.oracle).check(t, 0).Report.Verdict
	if v.Kind != spec.Consistent || !v.LeavesUnchecked(spec.ClausePositions) {
		t.Errorf("got %v, with the warnings %v", v.Kind, v.Warnings())
	}
}

func TestASettingDoesNotHideAWrongRefusal(t *testing.T) {
	const (
		wrong = "0 put 1 index~1; 0 cas [1,2] =false applied~1; 0 get =1 applied~1"
		right = "0 put 1 index~1; 0 put 2 index~2; 1 cas [2,3] =false applied~1; 1 get =1 applied~1"
	)
	for _, c := range []struct {
		ops, level, setting string
		want                spec.Kind
		warning             string
	}{
		{wrong, "session", "", spec.Violation, ""},
		{wrong, "causal", "", spec.Violation, ""},
		{wrong, "session", ":positions=shared", spec.Violation, ""},
		{wrong, "causal", ":positions=shared", spec.Consistent, "refusals"},
		{wrong, "causal-memory", "", spec.Violation, ""},
		{wrong, "causal-convergence", "", spec.Violation, ""},
		{wrong, "causal-memory", ":positions=shared", spec.Consistent, "refusals"},
		{wrong, "causal-convergence", ":positions=shared", spec.Violation, ""},
		{"0 put 1 index~1; 0 delete index~2; 0 replace 2 =true index~3; 0 get =2 applied~3", "session", "", spec.Violation, ""},
		{right, "causal", "", spec.Consistent, ""},
		{right + `; 2 put 5 ="ok" index~3; 3 get =5 applied~2`, "session", "", spec.Violation, "reads=at-least"},
	} {
		text := `{"pinyon":"history","version":1,"answers":"*:*=value"}` + "\n"
		for n, op := range strings.Split(c.ops, ";") {
			text += histgen.Shorthand(n, op)
		}
		v := newRequest(t, t.TempDir(), text, "kv", c.level, "applied-index"+c.setting).check(t, 0).Report.Verdict
		warnings := ""
		for _, w := range v.Warnings() {
			warnings += w.Text
		}
		if v.Kind != c.want || (warnings == "") != (c.warning == "") || !strings.Contains(warnings, c.warning) {
			t.Errorf("%+v: got %v, with the warnings %q", c, v.Kind, warnings)
		}
	}
}
