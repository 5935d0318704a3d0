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
	// Only names the pairs to try, such as "close+remove". If it is empty, all are tried.
	Only []string
	// Rounds is how often the calls of a pair are made at once, unless they interfere or race.
	Rounds int
	// Settle is the least time between the calls of a round and its reads.
	Settle time.Duration
	// Timeout limits the wait for a reply. The default is the file's, or else ten seconds.
	Timeout time.Duration
	// Proxy is a port of a running "pinyon proxy", through which the service reaches its databases, or 0. With it, each
	// call is also paused between its statements, while the other call is made.
	Proxy int
	// Progress, if set, is called before each round, with a line for the user.
	Progress func(text string)
	// Warn, if set, is called before the first pair with each warning that the search may harm the service, leave data
	// in it, or be unable to pause a write. The result has those warnings too.
	Warn func(text string)

	_ struct{}
}

// FindRaces makes each pair of a service's writes at once, and compares what they leave with what they leave one after
// the other. The adapter must be httpadapter.RaceStore, and Create must have been called. If ctx ends, or the service
// stops answering, the result has what was found until then. See docs/reference/races.md.
func FindRaces(ctx context.Context, service *Attached, o RaceOptions) (*report.Races, error) {
	if err := service.program.Call(ctx, adapter.Request{Call: "connect", Client: race.Workload}, nil); err != nil {
		return nil, err
	}
	return race.Find(ctx, raceAdapter{service.program}, race.Options{
		Only: o.Only, Rounds: cmp.Or(o.Rounds, DefaultRaceRounds), Settle: o.Settle, Timeout: o.Timeout,
		Proxy: o.Proxy, Progress: o.Progress, Warn: o.Warn,
	})
}

// raceAdapter is the race.Service in an adapter's process.
type raceAdapter struct{ *program }

func callRaceAdapter[Out any](ctx context.Context, a raceAdapter, method string, in any) (out Out, _ error) {
	request := adapter.Request{Call: "do", Client: race.Workload, F: method}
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

func (a raceAdapter) Describe(ctx context.Context, s race.Settings) (race.API, error) {
	return callRaceAdapter[race.API](ctx, a, "Describe", s)
}

func (a raceAdapter) Play(ctx context.Context, p race.Plan) ([]race.Reply, error) {
	return callRaceAdapter[[]race.Reply](ctx, a, "Play", p)
}

func (a raceAdapter) Read(ctx context.Context, round int) ([]race.Reply, error) {
	return callRaceAdapter[[]race.Reply](ctx, a, "Read", round)
}

func (a raceAdapter) Remove(ctx context.Context, round int) (race.Removal, error) {
	return callRaceAdapter[race.Removal](ctx, a, "Remove", round)
}

func (a raceAdapter) Release(ctx context.Context, round int) error {
	_, err := callRaceAdapter[any](ctx, a, "Release", round)
	return err
}
