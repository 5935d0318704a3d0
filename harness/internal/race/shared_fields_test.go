package race

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/dbproxy"
)

// starring is a correct service that shows with each user how many of all existing rounds have a star. A round has an owner,
// and after the write assign also an assignee. The service takes one call at a time.
type starring struct {
	*programmed
	calls map[int][]string // by round
	// isIdle, if set, says whether a write has ceased to have an effect. status, if set, gives one more field of the assignee.
	isIdle func(write string) bool
	status func(round int) any
}

// newStarring gives each write but star so many gaps. A pair with star has none, so all its rounds fit into one batch.
func newStarring(gaps int, writes ...string) *starring {
	programs := map[string][]instruction{}
	for _, write := range writes {
		programs[write] = []instruction{{"UPDATE", "stars"}}
		if write != "star" {
			programs[write] = slices.Repeat([]instruction{{"UPDATE", "issues"}}, gaps+1)
		}
	}
	s := &starring{programmed: newProgrammed(1, programs), calls: map[int][]string{}}
	s.processes = 1
	return s
}

func (s *starring) Play(ctx context.Context, p Plan) ([]Reply, error) {
	replies, err := s.programmed.Play(ctx, p)
	for _, call := range p.Calls {
		if s.isIdle == nil || !s.isIdle(call.Write) {
			s.calls[p.Round] = append(s.calls[p.Round], call.Write)
		}
	}
	if len(p.Calls) == 1 && p.Calls[0].Write == "assign" {
		replies[0].LaterStatements = []dbproxy.Statement{sql(2, "SELECT watchers"), sql(2, "INSERT notifications")}
	}
	return replies, err
}

func (s *starring) Read(_ context.Context, round int) ([]Reply, error) {
	stars := 0
	for _, calls := range s.calls {
		if slices.Contains(calls, "star") {
			stars++
		}
	}
	value := map[string]any{"owner": map[string]any{"stars": stars}, "assignee": nil}
	for _, write := range s.calls[round] {
		if write != "all" {
			value[write] = true
		}
	}
	if slices.Contains(s.calls[round], "assign") {
		assignee := map[string]any{"stars": stars}
		if s.status != nil {
			assignee["status"] = s.status(round)
		}
		value["assignee"] = assignee
	}
	return []Reply{{Status: 200, Value: value}}, nil
}

func (s *starring) Remove(_ context.Context, round int) (Removal, error) {
	delete(s.calls, round)
	return Removal{}, nil
}

// warnings returns the briefs of the warnings of a search, in which each pair must pass.
func (s *starring) warnings(t *testing.T) []string {
	t.Helper()
	result, err := Find(t.Context(), s, Options{Rounds: DefaultRounds, Proxy: 1})
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range result.Pairs {
		if p.Verdict != spec.Consistent {
			t.Error(p.Headline())
		}
	}
	return algo.Map(result.Warnings(), func(w spec.Remark) string { return w.Brief })
}

const warningOfStar = "star changes what was ignored as noise (all.owner.stars)"

// The number of gaps decides which pairs share a batch.
func TestOnlyTheWriteThatChangesASharedFieldIsBlamed(t *testing.T) {
	for _, gaps := range []int{1, 3, 10, 13, 25} {
		t.Run(fmt.Sprint(gaps, " gaps"), func(t *testing.T) {
			s := newStarring(gaps, "add", "archive", "assign", "star", "tag")
			// A job whose worker the other writes keep busy would look the same, so that doubt may stay.
			got := algo.Minus(s.warnings(t), []string{"the job of assign may race with it (all.assignee.stars)"})
			if !slices.Equal(got, []string{warningOfStar}) {
				t.Errorf("got %q", got)
			}
		})
	}
}

func TestASharedFieldHidesNoWriteThatHasCeasedToWork(t *testing.T) {
	s := newStarring(1, "label", "star")
	labels := 0
	s.isIdle = func(write string) bool {
		labels += algo.OneIf(write == "label")
		return write == "label" && labels > 2
	}
	result, err := Find(t.Context(), s, Options{Rounds: DefaultRounds, Proxy: 1})
	if err != nil || !strings.Contains(strings.Join(result.WarningLines(), ""), "label had no effect at the end") {
		t.Errorf("got %+v, %v", result, err)
	}
}

func TestASharedFieldHidesNoFieldThatAJobDecides(t *testing.T) {
	s := newStarring(1, "assign", "star")
	s.status = func(round int) any { return fmt.Sprint("state ", round%7%2) }
	want := []string{"the job of assign may race with it (all.assignee.stars and all.assignee.status)", warningOfStar}
	if got := s.warnings(t); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
