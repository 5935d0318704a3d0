package harness

import (
	"strings"
	"testing"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/internal/testkit/effort"
)

// panicsOnRestart is a store whose nodes log a panic when they restart, and then carry on.
type panicsOnRestart struct{ Target }

func (p panicsOnRestart) Command(node NodeSpec) (Command, error) {
	command, err := p.Target.Command(node)
	if node.Restart {
		command.Args = append([]string{"-c", `echo "panic: in a thread"; exec "$0" "$@"`, command.Path}, command.Args...)
		command.Path = "sh"
	}
	return command, err
}

// A store of one node is killed for a second. Then its log gets a panic that no crash explains.
func TestRunHasStatistics(t *testing.T) {
	effort.Slow(t)
	plan, err := faultnet.Plan("none", 1, Topology(1, 2), 2*time.Second)
	must(t, err)
	kill := faultnet.Step{At: 300 * time.Millisecond, For: time.Second, Kind: faultnet.Kill, Nodes: []string{"n1"}}
	plan.Steps = []faultnet.Step{kill}
	dir := t.TempDir()
	sum, err := Record(t.Context(), Config{
		Target:   panicsOnRestart{fixtureOf(t, "kvsingle", "")},
		Dir:      dir,
		Nodes:    1,
		Rate:     200,
		Schedule: &plan,
		Duration: plan.Duration,
	})
	must(t, err)
	run, err := ReadRun(dir)
	must(t, err)
	stats := run.Statistics
	var ok int64
	for _, op := range stats.Operations {
		ok += op.OK
	}
	if ok != sum.OK {
		t.Errorf("the statistics count %d operations that succeeded, and the summary %d", ok, sum.OK)
	}
	if len(stats.Faults) != 1 || len(stats.LogErrors) != 1 || stats.LogErrors[0].First < stats.Faults[0].From {
		t.Fatalf("the faults are %+v, and the errors in the log %+v", stats.Faults, stats.LogErrors)
	}
	var out strings.Builder
	sum.Print(&out)
	for _, want := range []string{"\nworst fault \"kill n1\", from ", "that fault left the whole store without writes for ", "\nerrors  ", "\nnode log    n1 at ", "in a thread"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the summary lacks %q:\n%s", want, &out)
		}
	}
}

// The leader of kvforward is fixed, so isolating it tests no failover.
func TestASavedRunSaysThatNoFailoverWasTested(t *testing.T) {
	effort.Slow(t)
	// On a loaded machine, a short run may end before any node has named the leader.
	for _, duration := range []time.Duration{time.Second, 4 * time.Second, 16 * time.Second} {
		plan, err := faultnet.Plan("isolate-leader", 1, Topology(2, 4), duration)
		must(t, err)
		dir := t.TempDir()
		_, err = Record(t.Context(), Config{
			Target:   fixtureOf(t, "kvforward", ""),
			Dir:      dir,
			Nodes:    2,
			Rate:     100,
			Schedule: &plan,
			Duration: plan.Duration,
		})
		must(t, err)
		run, err := ReadRun(dir)
		must(t, err)
		if run.Statistics.Leadership == nil {
			continue
		}
		run.Require = []string{"complete"}
		if _, why := run.Verdict(&spec.Verdict{Kind: spec.Consistent}); !strings.Contains(why, "failover-untested") {
			t.Errorf("the caveat is %q, and the leaders were %+v", run.Caveat(), run.Statistics.Leadership)
		}
		return
	}
	t.Error("no run says who led")
}

// The observer has no answer in either case: it got none, or the store cannot name a leader.
func TestStandInsGetNoCaveatAboutFailover(t *testing.T) {
	for _, watched := range []bool{true, false} {
		sum := Summary{
			Evidence:      []Evidence{{Applied: true, Leader: "n1", LeaderAssumed: true}},
			Statistics:    &report.Statistics{},
			leaderWatched: watched,
		}
		if caveat := sum.toRun(nil).Caveat(); strings.Contains(caveat, report.NoFailover) != watched {
			t.Errorf("with leaderWatched %v, the caveat is %q", watched, caveat)
		}
	}
}
