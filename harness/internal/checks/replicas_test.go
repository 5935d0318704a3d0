package checks

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/internal/workload"
)

// Rounds are a second apart, and the time limit is 10 s. A position of -1 stands for no answer.
func TestCatchUp(t *testing.T) {
	stays := func(position int) func(int) int { return func(int) int { return position } }
	jumps := func(from, at, to int) func(int) int {
		return func(second int) int { return map[bool]int{true: from, false: to}[second < at] }
	}
	for name, test := range map[string]struct {
		n1, n2 func(second int) int
		want   standing // of n2
		after  int
	}{
		"level":               {stays(100), stays(100), caughtUp, 0},
		"stuck":               {stays(100), stays(99), stuckReplica, 12},
		"just in time":        {stays(100), jumps(7, 12, 100), caughtUp, 12},
		"slow":                {stays(100), func(s int) int { return s / 8 }, slowReplica, 16},
		"stuck later":         {stays(100), jumps(7, 5, 8), stuckReplica, 17},
		"starts over":         {stays(100), func(s int) int { return jumps(90, 2, s)(s) }, slowReplica, 10},
		"goes in circles":     {stays(100), func(s int) int { return s % 2 }, stuckReplica, 13},
		"always a bit behind": {func(s int) int { return s + 2 }, func(s int) int { return s }, caughtUp, 2},
		"n1 rolls back":       {jumps(100, 4, 90), stays(90), caughtUp, 4},
		"n1 falls silent":     {jumps(100, 1, -1), stays(90), caughtUp, 4},
		"n1 answers late":     {jumps(-1, 8, 100), stays(90), stuckReplica, 19},
		"n2 answers late":     {stays(100), jumps(-1, 10, 90), stuckReplica, 22},
		"silent":              {stays(100), stays(-1), silentReplica, 10},
		"falls silent":        {stays(100), jumps(7, 3, -1), silentReplica, 12},
		"answers at times":    {stays(100), func(s int) int { return -(s % 2) }, stuckReplica, 14},
	} {
		wait := newCatchUp([]string{"n1", "n2"}, 0, 10*time.Second)
		second := -1
		for len(wait.nodesThatAre(stillAwaited)) > 0 && second < 100 {
			second++
			positions := map[string]uint64{}
			for node, position := range map[string]int{"n1": test.n1(second), "n2": test.n2(second)} {
				if position >= 0 {
					positions[node] = uint64(position)
				}
			}
			wait.addRound(int64(second)*1e9, positions)
		}
		if got := wait.nodes["n2"].standing; got != test.want || second != test.after {
			t.Errorf("%s: standing %d after %d s, want %d after %d s", name, got, second, test.want, test.after)
		}
	}
}

func TestDigestsOfAllTimesAreCompared(t *testing.T) {
	for answers, want := range map[string]string{
		"n1 5 a, n2 6 b, n3 5 a, n2 0 z, n2 5 a, n1 6": "<nil>",
		"n1 5 a, n1 6 b, n2 5 x":                       "position 5 had the digest a on n1, but x on n2",
		"n1 5 a, n2 5 x, n3 5 a":                       "x on n2, but a on n1 and n3 (a difference was first seen at 1.0 s)",
		"n1 5 a, n1 0 z, n1 5 x":                       "a on n1, but x on n1",
		"n1 5 a, n2 5 x, n1 9 b, n2 9 y, n3 9 b":       "position 9 had the digest y on n2, but b on n1 and n3",
	} {
		log := newStateLog(threeNodes)
		for i, answer := range strings.Split(answers, ", ") {
			state, err := parseState(answer[2:])
			must(t, err)
			log.add(answer[:2], int64(i)*1e9, state)
		}
		if got := fmt.Sprint(log.diverged); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", answers, got, want)
		}
	}
}

func TestStatesTakeBoundedMemory(t *testing.T) {
	log := newStateLog(threeNodes)
	const last = 3 * maxRememberedPositions
	for i := range int64(last + 1) {
		log.add("n1", i*1e8, replicaState{position: uint64(i), digest: "a"})
	}
	samples := log.trackOf("n1").samples
	middle := samples[len(samples)/2].Position
	if len(log.digests) > maxRememberedPositions || len(samples) > maxTrackSamples ||
		middle < last/3 || middle > last*3/4 || samples[len(samples)-1].Position != last {
		t.Errorf("%d digests, and the samples %v", len(log.digests), samples)
	}
}

func TestSecretsDoNotSpoilStates(t *testing.T) {
	scrub := strings.NewReplacer("1234", "***", "5678", "***").Replace
	one := StateWithoutSecrets("1234 5678", scrub)
	if !strings.HasPrefix(one, "1234 ") || strings.Contains(one, "5678") ||
		one == StateWithoutSecrets("1234 1234", scrub) || StateWithoutSecrets("denied 1234", scrub) != "denied ***" {
		t.Errorf("got %q", one)
	}
}

func TestVerdictsOnReplicas(t *testing.T) {
	for name, test := range map[string]struct {
		others, n2    string // their answers
		prepare       func(*ending)
		verdict, text string
	}{
		"equal":    {"9 a", "9 a", nil, "consistent", "9 on n1, n2 and n3; digests agreed at 1 position"},
		"diverged": {"9 a", "9 b", nil, "violation", "b on n2, but a on n1 and n3"},
		"stuck":    {"9", "4", nil, "unavailable", "node n2 is stuck at position 4, while n1 is at 9"},
		"allowed": {"9", "4", func(e *ending) { e.Promises.AllowUnavailable = true },
			"consistent", "notice      node n2"},
		"removed": {"9", "4", func(e *ending) { e.excuses["n2"] = "its removal" }, "consistent", "4 on n2"},
		"damaged": {"9 a", "9 b", func(e *ending) { e.excuses["n2"] = "damage" }, "consistent", "agreed"},
		"down": {"9", "4", func(e *ending) { e.Cluster = outage{down: []string{"n2"}, crashed: true, mayCrash: true} },
			"consistent", "4 on n2"},
		"no digest": {"9 a", "9 ", nil, "vacuous", "the final data of n2 was not compared, for lack of a digest"},
		"no digest, and another node is out": {"9 a", "9 ", func(e *ending) { e.excuses["n3"] = "damage" },
			"vacuous", "the final data of n2 was not compared"},
		"no answer, and one node is out": {"", "", func(e *ending) { e.excuses["n3"] = "damage" },
			"vacuous", "--allow replicas-uncompared"},

		"binary":     {"9 \xf1\xfe", "9 \xf2\xfe", nil, "violation", hashOf("\xf2\xfe") + " on n2"},
		"lost bytes": {"9 \uFFFD", "9 \uFFFD", nil, "vacuous", "the digest has lost bytes"},
		"no answer":  {"", "", nil, "vacuous", "--allow replicas-uncompared"},
		"one silent": {"9", "", nil, "consistent", "the final state of n2 was not compared (n2: refused)"},
		"no number":  {"nine", "-9", nil, "vacuous", `the answer was "nine"; expected a position`},
		"null":       {"9 null", "9 a b", nil, "vacuous", "replicas were not compared"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			store := &register{values: map[string]history.Value{}}
			e := afterLoad(t, setup{Promises: Promises{RecoverWithin: time.Millisecond}},
				func(_ context.Context, _ string, op workload.Operation, _ bool) workload.Result {
					return store.do(op)
				})
			e.State = func(_ context.Context, node string) (string, error) {
				if answer := map[bool]string{true: test.n2, false: test.others}[node == "n2"]; answer != "" {
					return answer, nil
				}
				return "", errors.New("refused")
			}
			if test.prepare != nil {
				test.prepare(e)
			}
			e.replicas = e.startReplicaCheck(t.Context())
			e.finish(t.Context())
			verdict, text := e.check(t)
			if text += e.printed(); verdict != test.verdict || !strings.Contains(text, test.text) {
				t.Errorf("got %s, want %s and %q in\n%s", verdict, test.verdict, test.text, text)
			}
		})
	}
}
