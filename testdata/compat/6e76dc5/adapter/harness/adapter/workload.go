package adapter

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"
)

// This file has what an adapter needs for workloads other than plain registers: how to offer a workload, how to
// generate operations of its own, and helpers that decode the inputs of the built-in workloads bank, lock and lease.

// Workload is a workload that an adapter offers to --workload. It takes the place of the
// claim's fields of the same names. For one of Pinyon's own (docs/reference/runs.md lists
// them) the name is enough; any other needs Model and Ops too.
//
// The default workload inherits from the claim whatever it leaves out. If the claim has no Model, every other
// workload that is only a name inherits Level, Oracles, Keys and Mix, as far as they can apply to it.
type Workload struct {
	Name      string          `json:"name"`
	Model     string          `json:"model,omitempty"`
	Level     string          `json:"level,omitempty"` // "": the model's default, unless it is inherited
	Oracles   []string        `json:"oracles,omitempty"`
	Ops       []string        `json:"ops,omitempty"`
	Read      string          `json:"read,omitempty"`
	Initial   json.RawMessage `json:"initial,omitempty"`
	Keys      int             `json:"keys,omitempty"`
	Mix       string          `json:"mix,omitempty"`
	Generates []string        `json:"generates,omitempty"`
}

// UnmarshalJSON also accepts a name alone.
func (w *Workload) UnmarshalJSON(text []byte) error {
	// The new type has no UnmarshalJSON, so decoding it does not recurse.
	type fields Workload
	if json.Unmarshal(text, &w.Name) == nil {
		return nil
	}
	return json.Unmarshal(text, (*fields)(w))
}

// Offered returns the workload with a name, for Store.Configure to change, or nil.
func (c *Claim) Offered(name string) *Workload {
	i := slices.IndexFunc(c.Workloads, func(w Workload) bool { return w.Name == name })
	if i < 0 {
		return nil
	}
	c.Workloads = slices.Clone(c.Workloads) // copies of the claim keep theirs
	return &c.Workloads[i]
}

// Draft is the raw material from which Store.Generate makes an operation: Pinyon's random choices for it.
type Draft struct {
	Client string `json:"client"` // c1, c2, ...; admin.n1, ... for final reads
	F      string `json:"f"`      // drawn from the mix
	Key    string `json:"key"`    // drawn from k0, k1, ...
	// Value is a value to write. It is unique in the run, unless --values limits how many there are.
	Value  int64 `json:"value"`
	Random int64 `json:"random"` // from the seed, 0 to 2^31-1
	// Previous is the operation that was last generated for this client, if the history records it as ok.
	Previous *Completed `json:"previous,omitempty"`
}

// Completed is a generated operation with its result.
type Completed struct {
	Generated
	Out json.RawMessage `json:"out,omitempty"`
}

// Generated is the reply to a generate call.
type Generated struct {
	F   string          `json:"f,omitempty"`   // "": the draft's
	Key string          `json:"key,omitempty"` // "": the operation has none
	In  json.RawMessage `json:"in,omitempty"`
}

// generate handles the request "generate".
func (s *server) generate(ctx context.Context, d *Draft) (*Generated, error) {
	if s.Generate == nil || d == nil {
		return nil, errors.New("a generate call needs a draft and Store.Generate")
	}
	op, err := s.Generate(ctx, *d)
	return new(Generated(op)), err
}

// The accounts of the workload bank are numbered from 0, and all open with the same balance.
const (
	Accounts       = 8
	OpeningBalance = 1_000_000
)

// Transfer returns the input of a transfer in the workload bank: the numbers of two accounts, and the amount to
// move.
func (o Op) Transfer() (from, to int, amount int64) {
	var in struct {
		From, To int
		Amount   int64
	}
	_ = json.Unmarshal(o.In, &in)
	return in.From, in.To, in.Amount
}

// Owner returns the owner in an operation on a lock or lease, and a lease's time to live.
func (o Op) Owner() (owner string, ttl time.Duration) {
	var in struct{ Owner, TTL string }
	_ = json.Unmarshal(o.In, &in)
	ttl, _ = time.ParseDuration(in.TTL)
	return in.Owner, ttl
}
