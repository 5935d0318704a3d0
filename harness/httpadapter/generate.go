package httpadapter

// This file makes the operations of a custom workload from their recipes.
//
// Each client has a memory, which is the input of the recipes' expressions. It is fed by the results that the harness
// passes back, and not by the replies themselves. A reply may come just after the harness has recorded the operation
// as pending, and the client would then use an id that the history has never shown to the model.

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"pinyon/harness/adapter"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// generator makes the operations of the load, or of one attempt of the trial.
type generator struct {
	store *store

	mutex    sync.Mutex
	memories map[string]any  // by client
	made     map[string]bool // for each operation that was asked for, whether it was ever made
}

func (s *store) newGenerator() *generator {
	return &generator{store: s, memories: map[string]any{}, made: map[string]bool{}}
}

// generate implements adapter.Store.Generate.
func (g *generator) generate(ctx context.Context, d adapter.Draft) (adapter.Op, error) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if err := g.remember(ctx, d.Client, d.Previous); err != nil {
		return adapter.Op{}, err
	}
	values := append([]any{d.Key, d.Client, int(d.Value), int(d.Random)}, g.store.optionValues...)
	s := scope{ctx: ctx, input: g.memories[d.Client], values: values}
	f, err := g.choose(d.F, s)
	if err != nil {
		return adapter.Op{}, err
	}
	op := adapter.Op{F: f, Key: d.Key}
	if in := g.store.operations[f].in; in != nil {
		value, err := in.evaluate(s)
		if err != nil {
			return adapter.Op{}, err
		}
		op.In = encodeJSON(mapLeaves(value, asInteger))
	}
	return op, nil
}

// remember updates a client's memory after an operation, which may be nil.
func (g *generator) remember(ctx context.Context, client string, done *adapter.Completed) (err error) {
	if done == nil || g.store.operations[done.F].remember == nil {
		return nil
	}
	in, _ := decodeJSON(done.In) // what is absent becomes null
	out, _ := decodeJSON(done.Out)
	values := append([]any{done.Key, client, in, out}, g.store.optionValues...)
	s := scope{ctx: ctx, input: g.memories[client], values: values}
	g.memories[client], err = g.store.operations[done.F].remember.evaluate(s)
	return err
}

// choose returns f if its condition holds, and otherwise the operation that takes its place.
func (g *generator) choose(f string, s scope) (string, error) {
	var tried []string
	for !slices.Contains(tried, f) {
		op := g.store.operations[f]
		holds, err := op.when.holds(s)
		g.made[f] = g.made[f] || holds
		if holds || err != nil {
			return f, err
		}
		tried = append(tried, f)
		f = op.instead
	}
	return "", fmt.Errorf("a client can make no operation, since when holds for none of %s, and else leads back to %s",
		strings.Join(tried, ", "), f)
}

// caveat implements adapter.Attachment.Caveat. Without it, a mistake in a condition would leave an operation untested,
// and nobody would notice.
func (g *generator) caveat() string {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	never := slices.DeleteFunc(algo.SortedKeys(g.made), func(f string) bool { return g.made[f] })
	if len(never) == 0 {
		return ""
	}
	return "the load lacked " + phrase.And(never) + `, whose "when" never held`
}
