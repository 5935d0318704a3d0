package httpadapter

// This file has the part of the trial that differs for a custom workload, whose operations have no known roles.

import (
	"context"
	"fmt"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/workload"
)

// performCustom has two clients perform each operation, in the order of the file. They do that twice, since an
// operation may need one that comes later in the file.
func (t *trial) performCustom(ctx context.Context) error {
	t.useRecipes(ctx)
	clients := []*workload.Generator{t.work.Generator(0, "c1"), t.work.Generator(1, "c2")}
	if err := t.awaitWrites(ctx); err != nil {
		return err
	}
	for range 2 {
		for _, f := range t.workload.Ops {
			for _, g := range clients {
				if err := t.workUpTo(ctx, g, f); err != nil {
					return err
				}
			}
			// Any operation may be the only one whose effect a read shows.
			if !t.disposable {
				if err := t.checkOneStore(ctx); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// useRecipes makes the trial's workload generate its operations as the load does, but with memories of its own.
func (t *trial) useRecipes(ctx context.Context) {
	own := t.newGenerator()
	t.work.Claim.Generates = t.workload.Generates
	t.work.Claim.Generate = func(d adapter.Draft) (workload.Operation, error) {
		made, err := own.generate(ctx, d)
		op := workload.Operation{F: made.F, Key: history.String(made.Key)}
		if made.In != nil {
			op.In, err = history.ParseValue(string(made.In))
		}
		if err != nil {
			return op, &trouble{kind: mistake, error: fmt.Errorf("%s: %w", t.source.Path, err)}
		}
		return op, nil
	}
}

// workUpTo has a client perform f, after the operations that have to come first. It is no error if those do not lead
// to f, since the other client may have taken what f needs.
func (t *trial) workUpTo(ctx context.Context, g *workload.Generator, f string) error {
	for range t.workload.Ops {
		op, err := g.Make(f)
		if err == nil {
			err = t.insist(ctx, g, op)
		}
		if err == nil {
			err = t.awaitWrites(ctx)
		}
		if err != nil || op.F == f {
			return err
		}
	}
	return nil
}

// caller says who performed an operation and when, which a custom model may ask.
type caller struct {
	process          int
	client           history.Value
	called, returned int64 // in nanoseconds since the attempt began
}

// doAs performs an operation for the client of g. The caller is nil unless the workload is custom.
func (t *trial) doAs(ctx context.Context, g *workload.Generator, op adapter.Op) (adapter.Result, *caller) {
	if !t.isCustom {
		return t.Do(ctx, op), nil
	}
	name, number := g.Client()
	t.name = fmt.Sprintf("%s.%d", name, number)
	by := &caller{process: number, client: history.String(name), called: int64(time.Since(t.began))}
	result := t.Do(ctx, op)
	by.returned = int64(time.Since(t.began))
	return result, by
}
