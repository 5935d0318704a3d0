package race

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/dbproxy"
)

// scripted is a Service whose rounds a function plays.
type scripted struct {
	writes []string
	play   func(p Plan, replies []Reply) (state any, log Log)
	states map[int]any
}

func (s *scripted) Describe(context.Context, Settings) (api API, _ error) {
	s.states = map[int]any{}
	return API{Writes: algo.Map(s.writes, func(name string) Write { return Write{Name: name} }), Reads: []string{"all"}}, nil
}

func (s *scripted) Play(_ context.Context, p Plan) ([]Reply, error) {
	replies := slices.Repeat([]Reply{{Status: 200, End: 1}}, len(p.Calls))
	if len(p.Calls) == 0 || p.Calls[0].Write == "all" {
		s.states[p.Round] = "new"
		return replies, nil
	}
	if p.Pause != nil {
		replies[p.Pause.Client].PauseOutcome = Ended
	}
	state, log := s.play(p, replies)
	s.states[p.Round] = state
	replies[0].Log = &log
	return replies, nil
}

func (s *scripted) Read(_ context.Context, round int) ([]Reply, error) {
	return []Reply{{Status: 200, Value: map[string]any{"status": s.states[round]}}}, nil
}

func (s *scripted) Remove(context.Context, int) (Removal, error) { return Removal{}, nil }
func (s *scripted) Release(context.Context, int) error           { return nil }

func (s *scripted) find(t *testing.T, o Options) (*report.Races, string) {
	t.Helper()
	o.Rounds = DefaultRounds
	o.Proxy = 1
	result, err := Find(t.Context(), s, o)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	_ = result.WriteText(&text, report.Options{Verbose: true})
	return result, text.String() + strings.Join(result.WarningLines(), "\n")
}

func sql(connection int, text string) dbproxy.Statement {
	words := strings.Fields(text)
	s := dbproxy.Statement{Text: text, Shape: text, Names: words[1:2], Connection: connection}
	if words[0] != "SELECT" {
		s.Changes = s.Names
		s.AddsUp = words[0] == "INSERT"
	}
	return s
}

// mailing is a service that sends a mail unless it has done so, which no read shows. change may alter the second mail.
func mailing(change func(Plan, *dbproxy.Statement)) *scripted {
	check, send := sql(1, "SELECT mails"), sql(1, "INSERT mails")
	return &scripted{writes: []string{"a"}, play: func(p Plan, replies []Reply) (any, Log) {
		if p.Pause == nil || p.Pause.IsAlone {
			replies[0].Statements = []dbproxy.Statement{check, send}
			return "sent", Log{Statements: []dbproxy.Statement{check, send, check}}
		}
		second := send
		change(p, &second)
		log := []dbproxy.Statement{check, sql(2, check.Text), sql(2, send.Text), second}
		return "sent", Log{Statements: log, HeldAt: 1, ReleasedAt: 3}
	}}
}

func TestAChangeThatIsCommittedTwiceIsARace(t *testing.T) {
	result, shown := mailing(func(Plan, *dbproxy.Statement) {}).find(t, Options{})
	for _, want := range []string{
		"== Changes that are made twice", "a+a: violation: a change was committed more often", "committed INSERT mails   2 times   1 time",
		"add --ignore-table mails", "after  A's SELECT mails  (statement 1)", "before A's INSERT mails  (statement 2)",
	} {
		if !strings.Contains(shown, want) {
			t.Fatalf("%q is missing in\n%s", want, shown)
		}
	}
	steps := algo.Map(result.Pairs[0].Window.Round, func(s report.RaceStep) string { return fmt.Sprintf("%c%d %s", 'A'+s.Call, s.Number, s.Phase) })
	if want := []string{"A1 before", "B1 during", "B2 during", "A2 after"}; !slices.Equal(steps, want) {
		t.Errorf("the round is drawn as %q, want %q", steps, want)
	}
}

func TestOnlyLastingChangesCount(t *testing.T) {
	for name, change := range map[string]func(Plan, *dbproxy.Statement){
		"failed":      func(_ Plan, s *dbproxy.Statement) { s.HasFailed = true },
		"rolled back": func(_ Plan, s *dbproxy.Statement) { s.IsUndone = true },
		"no row":      func(_ Plan, s *dbproxy.Statement) { s.Rows = new(0) },
		"of a job":    func(_ Plan, s *dbproxy.Statement) { *s = sql(3, "INSERT events") },
	} {
		if result, shown := mailing(change).find(t, Options{}); result.Verdict() != spec.Consistent {
			t.Errorf("%s: %s", name, shown)
		}
	}
	result, shown := mailing(func(Plan, *dbproxy.Statement) {}).find(t, Options{IgnoredTables: []string{"Mails"}})
	if result.Verdict() != spec.Consistent {
		t.Errorf("with the table ignored: %s", shown)
	}
}

func TestACountThatVariesIsNeitherRaceNorPass(t *testing.T) {
	s := mailing(func(Plan, *dbproxy.Statement) {})
	play := s.play
	serial := 0
	s.play = func(p Plan, replies []Reply) (any, Log) {
		state, log := play(p, replies)
		if !p.IsConcurrent && len(p.Calls) == 2 {
			serial++
			log.Statements = log.Statements[:1+serial%2]
		}
		return state, log
	}
	result, shown := s.find(t, Options{})
	if result.Verdict() != spec.Consistent || !strings.Contains(shown, "the changes of a in mails could not be counted") {
		t.Error(shown)
	}
}

// queueing is a service whose write a starts a job, which usually ends before b can cancel it.
func queueing(duringPause string) *scripted {
	return &scripted{writes: []string{"a", "b"}, play: func(p Plan, replies []Reply) (any, Log) {
		for i, call := range p.Calls {
			replies[i].Statements = []dbproxy.Statement{sql(1, "UPDATE runs "+call.Write), sql(1, "UPDATE queue "+call.Write)}
			if call.Write == "a" { // the job has overtaken the reply
				replies[i].Statements = append(replies[i].Statements, sql(2, "UPDATE runs job"))
			}
		}
		switch {
		case p.Job != nil && p.Job.Point.Shape == "UPDATE runs job":
			return "cancelled", Log{}
		case p.Pause != nil && !p.Pause.IsAlone:
			return duringPause, Log{}
		}
		return "done", Log{}
	}}
}

func TestTheOtherCallMayComeBeforeAJob(t *testing.T) {
	for duringPause, want := range map[string]spec.Kind{"cancelled": spec.Consistent, "lost": spec.Violation} {
		result, shown := queueing(duringPause).find(t, Options{Only: []string{"a+b"}})
		says := map[string]string{"cancelled": "[late-job]\n" + `  all.status is "cancelled" at once, and "done" in`, "lost": "A, then B, then A's job"}
		if result.Verdict() != want || !strings.Contains(shown, says[duringPause]) {
			t.Errorf("if a pause leaves %q: %s", duringPause, shown)
		}
	}
}

func TestAFieldThatAJobDecidesIsNoPass(t *testing.T) {
	s := queueing("done")
	play := s.play
	s.play = func(p Plan, replies []Reply) (any, Log) {
		_, log := play(p, replies)
		return []string{"done", "dropped"}[p.Round/2%2], log
	}
	if _, shown := s.find(t, Options{Only: []string{"a+a"}}); !strings.Contains(shown, "the job of a may race with it (all.status)") {
		t.Error(shown)
	}
}

func TestAHeldStatementIsDrawnWhereItReachedTheDatabase(t *testing.T) {
	r := &round{
		Plan:    Plan{Pause: &Pause{Point: dbproxy.Point{Shape: "UPDATE b"}}},
		replies: []*observation{{Reply: Reply{PauseOutcome: WaitedInDatabase}}},
		log: &Log{HeldAt: 2, ReleasedAt: 3, Statements: []dbproxy.Statement{
			sql(1, "UPDATE a"), sql(1, "UPDATE b"), sql(2, "UPDATE a"), sql(1, "UPDATE c"), sql(2, "UPDATE b"),
		}},
	}
	sendings, held, released := sendingsOf(r)
	got := algo.Map(sendings, func(s sending) string { return fmt.Sprintf("%c %s", 'A'+s.client, s.Names[0]) })
	if want := []string{"A a", "B a", "A b", "A c", "B b"}; !slices.Equal(got, want) || held != 1 || released != 2 {
		t.Errorf("got %q with the pause from %d to %d, want %q from 1 to 2", got, held, released, want)
	}
}

// Timing shows a race whose only window lies between two reads.
func TestATimedRaceIsSoughtBetweenReads(t *testing.T) {
	trace := []dbproxy.Statement{sql(1, "SELECT tags"), sql(1, "SELECT tags again"), sql(1, "UPDATE tags")}
	s := &scripted{writes: []string{"a"}, play: func(p Plan, replies []Reply) (any, Log) {
		replies[0].Statements = trace
		if p.IsConcurrent && (p.Pause == nil || !p.Pause.IsAlone && p.Pause.Point.Shape == trace[0].Shape) {
			return "wrong", Log{}
		}
		return "right", Log{}
	}}
	if result, shown := s.find(t, Options{}); result.Pairs[0].Window == nil || strings.Contains(shown, "in memory") {
		t.Error(shown)
	}
}

// damaged is a service whose setup fails for good after some races.
type damaged struct {
	*generated
	races int
}

func (s *damaged) Play(ctx context.Context, p Plan) ([]Reply, error) {
	if s.races >= 7 {
		return nil, SetupError("status 500")
	}
	replies, err := s.generated.Play(ctx, p)
	if p.IsConcurrent {
		s.data[p.Round][1] = 99
		s.races++
	}
	return replies, err
}

func TestARaceThatBreaksTheSetupStands(t *testing.T) {
	s := &damaged{generated: generate(1, "lock")}
	s.noise = [3][]noiseMaker{}
	result, err := Find(t.Context(), s, Options{Rounds: 4, Only: []string{"w0+w0"}})
	if err != nil || result.Verdict() != spec.Violation || result.Notices() != nil ||
		!strings.Contains(result.Stopped, "so the race in w0+w0 may have damaged the service: status 500") {
		t.Errorf("got %+v, %v", result, err)
	}
}

// idle is a service whose writes have no effect once the pairs have had their rounds.
type idle struct{ *generated }

func (s idle) Play(ctx context.Context, p Plan) ([]Reply, error) {
	isProbe := s.data[p.Round] != nil
	replies, err := s.generated.Play(ctx, p)
	if isProbe {
		*s.data[p.Round] = counters{}
	}
	return replies, err
}

func TestAWriteThatHasCeasedToWorkIsNoPass(t *testing.T) {
	result, err := Find(t.Context(), idle{generate(1, "lock")}, Options{Rounds: 8, Only: []string{"w0+w0"}})
	if err != nil || len(result.Warnings()) != 1 || result.Warnings()[0].Brief != "w0 had no effect at the end of the search" {
		t.Errorf("got %+v, %v", result, err)
	}
}

// ending is a service whose setup fails from some round on.
type ending struct {
	Service
	rounds int
}

func (s ending) Play(ctx context.Context, p Plan) ([]Reply, error) {
	if p.Round >= s.rounds {
		return nil, SetupError("status 500")
	}
	return s.Service.Play(ctx, p)
}

func TestASearchThatStopsAtAnyRoundIsNoPass(t *testing.T) {
	// Each pause makes a call fail, so that several sites have one race each.
	failing := func() Service {
		trace := []dbproxy.Statement{sql(1, "UPDATE a"), sql(1, "UPDATE b"), sql(1, "UPDATE c"), sql(1, "UPDATE d"), sql(1, "UPDATE e")}
		return &scripted{writes: []string{"a"}, play: func(p Plan, replies []Reply) (any, Log) {
			replies[0].Statements = trace
			if p.IsConcurrent {
				replies[1] = Reply{Status: 500, Error: "deadlock", End: 1, PauseOutcome: replies[1].PauseOutcome}
			}
			return "done", Log{}
		}}
	}
	correct := func() Service { return mailing(func(_ Plan, s *dbproxy.Statement) { s.HasFailed = true }) }
	synctest.Test(t, func(t *testing.T) { // the waits between the tries of a setup take no real time
		for rounds := range 40 {
			for _, service := range []Service{correct(), failing()} {
				result, err := Find(t.Context(), ending{service, rounds}, Options{Rounds: DefaultRounds, Proxy: 1})
				if err == nil && result.Stopped != "" && (result.Verdict() == spec.Consistent || strings.HasSuffix(
					strings.Split(result.Summary(), " (")[0], "no race in 1 pair")) {
					t.Errorf("after %d rounds: %s", rounds, result.Summary())
				}
			}
		}
	})
}

func TestStraySerialErrorsExcuseNoDeadlock(t *testing.T) {
	for _, strayIn := range [][]int{{2}, {1, 2}} { // the first round with so many calls
		s := &scripted{writes: []string{"a"}, play: func(p Plan, replies []Reply) (any, Log) {
			if at := slices.Index(strayIn, len(p.Calls)); p.IsConcurrent || at >= 0 {
				replies[len(replies)-1] = Reply{Status: 500, Error: "deadlock", End: 1}
				if !p.IsConcurrent {
					strayIn = slices.Delete(strayIn, at, at+1)
				}
			}
			return "done", Log{}
		}}
		if result, shown := s.find(t, Options{}); result.Verdict() != spec.Violation {
			t.Error(shown)
		}
	}
}

// stocked is a service whose write lowers a stock that all rounds share.
type stocked struct {
	*scripted
	stock int
}

func (s *stocked) Read(_ context.Context, round int) ([]Reply, error) {
	return []Reply{{Status: 200, Value: map[string]any{"status": s.states[round], "stock": s.stock}}}, nil
}

func TestAFieldThatAllRoundsShareIsNoPass(t *testing.T) {
	s := &stocked{}
	s.scripted = &scripted{writes: []string{"a"}, play: func(Plan, []Reply) (any, Log) {
		s.stock--
		return "done", Log{}
	}}
	result, err := Find(t.Context(), s, Options{Rounds: DefaultRounds})
	if err != nil || !strings.Contains(strings.Join(result.WarningLines(), ""), "a changes what was ignored as noise (all.stock)") {
		t.Errorf("got %+v, %v", result, err)
	}
}

func TestAKeyThatOnlyTheRaceUsesIsNotShown(t *testing.T) {
	s := mailing(func(Plan, *dbproxy.Statement) {})
	play := s.play
	s.play = func(p Plan, replies []Reply) (any, Log) {
		state, log := play(p, replies)
		log.Statements = append(log.Statements, dbproxy.Statement{Text: "SET reset:abcdef", Shape: fmt.Sprint(p.Round), IsRedis: true})
		return state, log
	}
	result, shown := s.find(t, Options{})
	if steps := result.Pairs[0].Window.Round; steps[len(steps)-1].Text != "SET ?" {
		t.Errorf("the round is %+v in %s", steps, shown)
	}
}

func TestARowThatTheCallRemovesAgainIsNotCounted(t *testing.T) {
	lock, unlock := sql(1, "INSERT locks"), sql(1, "DELETE locks")
	lock.IsInsert = true
	unlock.IsDelete = true
	if counted := additionsIn([]statement{{Statement: lock}, {Statement: unlock}}, nil); counted != nil {
		t.Errorf("got %v", counted)
	}
	unlock.Rows = new(0)
	if counted := additionsIn([]statement{{Statement: lock}, {Statement: unlock}}, nil); len(counted) != 1 {
		t.Errorf("beside a delete of no row, got %v", counted)
	}
}
