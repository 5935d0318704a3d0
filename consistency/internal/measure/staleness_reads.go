package measure

import (
	"context"
	"fmt"
	"slices"

	"pinyon/consistency/internal/question"
	"pinyon/consistency/internal/strategy"
	"pinyon/engine/order"
	"pinyon/engine/solver/lag"
	"pinyon/engine/spec"
)

// Sight says whether the age of an operation was measured.
type Sight uint8

const (
	NoRead     Sight = iota // an update, or of a key that was not asked for
	Measured                // an answered read of something that had been written
	Unwritten               // it saw what nobody had begun to write when it returned
	Unsettled               // it may have seen an update that does not say what it leaves
	Unnamed                 // its answer was not recorded, or says only what it did not see
	Unanswered              // a read without an answer
)

// Age is how stale a read certainly was. Zero Versions: not stale at all.
type Age struct {
	Sight    Sight
	Versions int32 // writes that certainly came after what it saw and before it
	Time     int64 // ns since the first of them had certainly returned; 0 where the history is not timed
}

// ReadAges implements consistency.ReadAges.
func ReadAges(ctx context.Context, s *spec.Subject, o strategy.Options) (ages []Age, err error) {
	return readAges(ctx, s, o, func(*lag.Key) {})
}

// LinearizableAges implements consistency.LinearizableAges.
func LinearizableAges(ctx context.Context, s *spec.Subject, o strategy.Options) (ages []Age, certain bool, err error) {
	certain = true
	ages, err = readAges(ctx, s, o, func(k *lag.Key) {
		k.Sightings()
		mayHideLag := func(r lag.Read) bool { return r.Versions == 0 && r.Ambiguous || r.Sight == lag.Unsettled }
		certain = certain && !slices.ContainsFunc(k.Reads, mayHideLag)
	})
	return ages, certain && err == nil, err
}

// readAges does the work of ReadAges. It calls refine on the measurement of each key before using it.
func readAges(ctx context.Context, s *spec.Subject, o strategy.Options, refine func(*lag.Key)) (ages []Age, err error) {
	defer func() {
		if r := recover(); r != nil {
			ages, err = nil, question.PanicError(s, r)
		}
	}()
	v := s.View
	only := -1
	if o.HasOnlyKey {
		if only = slices.Index(v.KeyName, o.OnlyKey); only < 0 {
			return nil, fmt.Errorf("no operation has the key %q", o.OnlyKey)
		}
	}
	if v.Read == nil {
		return nil, spec.ErrCannotTell
	}
	if spec.CapabilitiesOf(s.Machine(ctx, v, false)).Tokens == nil {
		return nil, ErrNoSight
	}
	hinted := order.NewRules(v)
	for i := range o.Oracles {
		if err := o.Oracles[i].Apply(hinted); err != nil {
			return nil, err
		}
	}
	ages = make([]Age, v.N)
	for key, ops := range v.Keys() {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if only >= 0 && key != only {
			continue
		}
		part := v.Slice(ops)
		measured := lag.New(part, s.Machine(ctx, part, false), true)
		if len(hinted.Hard) > 0 {
			measured.SkipsFalsePlaces = true
			strategy.AddHints(measured, hinted.Slice(ops, part).Hard)
		}
		refine(measured)
		for i, r := range measured.ReadsOnly() {
			if r.Sight == lag.Measured && measured.Refused(int32(i)) { // hints place it, but it names no value
				r = lag.Read{Sight: lag.Unnamed}
			}
			ages[ops[i]] = ageOf(r, timed(v))
		}
	}
	return ages, nil
}

func ageOf(r lag.Read, timed bool) Age {
	if !timed {
		r.Time = 0
	}
	return Age{Sight: Sight(r.Sight), Versions: r.Versions, Time: r.Time}
}
