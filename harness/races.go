package harness

// This file searches an HTTP API for races. Package internal/race does the work, and reaches the service through the
// adapter, which can stand inside a private network, and which removes the test data even if Pinyon is killed.

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"time"

	"pinyon/consistency/report"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/race"
)

// RaceWorkload is the Workload of the adapter.Config for FindRaces.
const RaceWorkload = race.Workload

// DefaultRaceRounds is the default of RaceOptions.Rounds.
const DefaultRaceRounds = race.DefaultRounds

// ErrNoSuchPair is in the error about a name in RaceOptions.Only.
var ErrNoSuchPair = race.ErrNoSuchPair

// RaceOptions say how FindRaces searches.
type RaceOptions struct {
	race.Options
	// Request, if set, is called with a line for each request that was sent.
	Request func(text string)
}

// FindRaces makes each pair of a service's writes at once, and compares what they leave with what they leave one after
// the other. The adapter must be httpadapter.RaceStore, and Create must have been called. If ctx ends, or the service
// stops answering, the result has what was found until then. See docs/reference/races.md.
//
// A mistake in the file can destroy any data in the service, so give it only a service whose data may be lost.
func FindRaces(ctx context.Context, service *Attached, o RaceOptions) (*report.Races, error) {
	for _, client := range []string{race.Workload, race.Monitor} {
		if err := service.program.Call(ctx, adapter.Request{Call: "connect", Client: client}, nil); err != nil {
			return nil, err
		}
	}
	a := &raceAdapter{program: service.program, options: o}
	o.Rounds = cmp.Or(o.Rounds, DefaultRaceRounds)
	o.Progress = a.showProgress
	return race.Find(ctx, a, o.Options)
}

// raceAdapter is the race.Service in an adapter's process.
type raceAdapter struct {
	*program
	options  RaceOptions
	progress string // the latest line of the search
}

func (a *raceAdapter) showProgress(text string) {
	a.progress = text
	if a.options.Progress != nil {
		a.options.Progress(text)
	}
}

// showActivity passes on the requests that the adapter has sent, and says if it is waiting for a rate limit.
func (a *raceAdapter) showActivity(ctx context.Context) {
	activity, _ := askRaceAdapter[race.Activity](ctx, a, race.Monitor, "Activity", nil) // the other call reports any error
	for _, line := range activity.Requests {
		a.options.Request(line)
	}
	if activity.Wait > 0 && a.options.Progress != nil {
		a.options.Progress(race.WithWait(a.progress, activity.Wait))
	}
}

// callRaceAdapter calls a method of the race.Service, and shows its activity meanwhile.
func callRaceAdapter[Out any](ctx context.Context, a *raceAdapter, method string, in any) (out Out, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		out, err = askRaceAdapter[Out](ctx, a, race.Workload, method, in)
	}()
	for {
		select {
		case <-time.After(500 * time.Millisecond):
			a.showActivity(ctx)
		case <-done:
			if a.options.Request != nil {
				a.showActivity(ctx)
			}
			return out, err
		}
	}
}

func askRaceAdapter[Out any](ctx context.Context, a *raceAdapter, client, method string, in any) (out Out, _ error) {
	request := adapter.Request{Call: "do", Client: client, F: method}
	request.In, _ = json.Marshal(in) // it has only numbers and texts
	var reply struct{ Out json.RawMessage }
	if err := a.Call(ctx, request, &reply); err != nil {
		return out, err
	}
	decoder := json.NewDecoder(bytes.NewReader(reply.Out))
	decoder.UseNumber()
	err := decoder.Decode(&out)
	return out, err
}

func (a *raceAdapter) Describe(ctx context.Context, s race.Settings) (race.API, error) {
	s.ListsRequests = a.options.Request != nil
	return callRaceAdapter[race.API](ctx, a, "Describe", s)
}

func (a *raceAdapter) Play(ctx context.Context, p race.Plan) ([]race.Reply, error) {
	played, err := callRaceAdapter[race.Played](ctx, a, "Play", p)
	if played.SetupError != "" {
		return nil, played.SetupError
	}
	return played.Replies, err
}

func (a *raceAdapter) Read(ctx context.Context, round int) ([]race.Reply, error) {
	return callRaceAdapter[[]race.Reply](ctx, a, "Read", round)
}

func (a *raceAdapter) Remove(ctx context.Context, round int) (race.Removal, error) {
	return callRaceAdapter[race.Removal](ctx, a, "Remove", round)
}

func (a *raceAdapter) Release(ctx context.Context, round int) error {
	_, err := callRaceAdapter[any](ctx, a, "Release", round)
	return err
}
