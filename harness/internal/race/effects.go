package race

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"pinyon/engine/spec"
	"pinyon/harness/internal/async"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// This file probes what each write does, by reading the data of one round before and after it.
//
// A field such as a balance may differ between rounds only because it starts at another value in each. If a write changes
// such a field, nothing has tested the races in it, and neither its name nor its form can tell it from an id. And a write
// may have ceased to work during the search, although it still seems to succeed.

// An effect is what is wrong with what a write does to the data of its round.
type effect struct {
	hidden    []field // it replaces their values, but they are noise
	isMissing bool
}

// A write is probed in several rounds, since it may change a field only if that has a certain value.
const probesPerWrite = 6

// probeWrites sets effects. It comes last, when all noise is known.
func (pl *player) probeWrites(ctx context.Context) (err error) {
	if pl.effects, err = pl.effectsOf(ctx, pl.writes()); err != nil {
		return err
	}
	// A suspect is probed again by itself, since another write of the batch may have changed a field that all rounds share.
	// And a field with the time of day may have moved on during the calls, which hardly happens twice.
	for _, write := range pl.writes() {
		mixed := pl.effects[write]
		if mixed.hidden == nil {
			continue
		}
		again, err := pl.effectsOf(ctx, []string{write})
		if err != nil {
			return err
		}
		alone := again[write]
		pl.effects[write] = effect{
			hidden:    commonFields(mixed.hidden, alone.hidden),
			isMissing: mixed.isMissing || alone.isMissing,
		}
	}
	return nil
}

// effectsOf probes each of the writes probesPerWrite times.
func (pl *player) effectsOf(ctx context.Context, writes []string) (map[string]effect, error) {
	effects := map[string]effect{}
	for some := range slices.Chunk(slices.Repeat(writes, probesPerWrite), pl.batchSize) {
		found, err := pl.probe(ctx, some)
		if err != nil {
			return nil, err
		}
		for i, write := range some {
			earlier, isKnown := effects[write]
			effects[write] = effect{
				hidden:    sortedFields(slices.Concat(earlier.hidden, found[i].hidden)),
				isMissing: found[i].isMissing && (earlier.isMissing || !isKnown),
			}
		}
	}
	return effects, nil
}

// probe plays a round for each of the writes. The rounds are not kept, since the first read may fill a cache, and so
// change what the calls do.
func (pl *player) probe(ctx context.Context, writes []string) (effects []effect, _ error) {
	defer pl.removeAll(ctx)
	rounds := algo.Map(writes, func(string) *round { return &round{} })
	for _, r := range rounds {
		if err := pl.play(ctx, r); err != nil {
			return nil, err
		}
	}
	before, err := pl.readAll(ctx, rounds, pl.Settle)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	for i, r := range rounds {
		plan := pl.scheduler().serialRound(nil, pl.orderToProbe(writes[i])).Plan
		r.Calls = plan.Calls
		r.Job = plan.Job
		if err := pl.playCalls(ctx, r); err != nil {
			return nil, err
		}
	}
	after, err := pl.readAll(ctx, rounds, pl.Settle)
	if err != nil {
		return nil, err
	}
	// A field that changes by itself, as a count of views or a random choice does, shows nothing about a write.
	// It is watched for as long as the calls have taken.
	const rereads = 10
	interval := time.Since(began) / rereads
	var moving []field
	for read := 0; ; read++ {
		effects = nil
		isSettled := true
		for i, r := range rounds {
			touched, replaced := ignoredChanges(before[i], after[i], moving)
			// The second of two calls may rightly undo the first.
			looksIdle := len(r.Calls) == 1 && slices.EqualFunc(before[i], after[i], pl.areSame)
			effects = append(effects, effect{hidden: replaced, isMissing: looksIdle && touched == nil})
			isSettled = isSettled && replaced == nil && (!looksIdle || touched == nil)
		}
		if isSettled || read == rereads {
			return effects, nil
		}
		later, err := pl.readAll(ctx, rounds, interval)
		if err != nil {
			return nil, err
		}
		for i := range rounds {
			moved, _ := ignoredChanges(after[i], later[i], moving)
			moving = append(moving, moved...)
		}
	}
}

// playCalls makes the calls of a round that has been played without them. It tries again after an error that may pass.
func (pl *player) playCalls(ctx context.Context, r *round) error {
	for try := 1; ctx.Err() == nil; try++ {
		replies, err := pl.service.Play(context.WithoutCancel(ctx), r.Plan)
		if err != nil {
			return err
		}
		last := replies[len(replies)-1]
		if try == tries || !last.mayBeTransient() {
			return nil
		}
		async.Sleep(ctx, min(time.Duration(try)*last.RetryAfter, LongestWait))
	}
	return ctx.Err()
}

// readAll waits, and then returns the state of each round.
func (pl *player) readAll(ctx context.Context, rounds []*round, wait time.Duration) (states [][]*observation, err error) {
	async.Sleep(ctx, wait)
	for _, r := range rounds {
		if r.state, err = pl.readState(ctx, r); err != nil {
			return nil, err
		}
		states = append(states, r.state)
	}
	return states, nil
}

// orderToProbe returns the shortest order in which a write has had an effect, or else has at least succeeded.
func (e *evidence) orderToProbe(write string) []Call {
	orders := append([][]Call{{{Write: write}}}, e.ordersAfterOthers(write)...)
	firstWith := func(matches func(r *round) bool) int {
		return slices.IndexFunc(orders, func(order []Call) bool { return slices.ContainsFunc(e.serialRounds(order...), matches) })
	}
	if at := firstWith(func(r *round) bool { return e.endsWithEffectOf(r, write) }); at >= 0 {
		return orders[at]
	}
	return orders[max(0, firstWith(func(r *round) bool { return r.endsWithSuccessOf(write) }))]
}

// ignoredValues has the values of each ignored field, as JSON. A field in the items of a list has several.
type ignoredValues map[field][]string

func ignoredValuesOf(state []*observation) ignoredValues {
	values := ignoredValues{}
	for read, o := range state {
		values.add(field{read: read}, o.noise, o.value())
	}
	return values
}

// add takes the value at f, and the noise n of that field.
func (values ignoredValues) add(f field, n *noise, value any) {
	if time, isMoment := value.(moment); n == nil || value == nil || value == PresentTime || isMoment && time.relative == PresentTime {
		return
	}
	object, isObject := value.(map[string]any)
	items, isList := value.([]any)
	switch {
	case n.isDropped, n.isMasked && !isObject && !isList:
		values[f] = append(values[f], encode(value))
	case isObject:
		for key, item := range n.withIDsAsList(object) {
			values.add(field{read: f.read, path: f.path + selector(key)}, n.fields[key], item)
		}
	default:
		for _, item := range items {
			values.add(field{read: f.read, path: f.path + "[]"}, n.items, item)
		}
	}
}

// ignoredChanges returns the ignored fields, apart from those in except, that differ between two states of one round. In
// those that are replaced, a value has made way for another. That an item is added or removed counts even if its id is noise.
func ignoredChanges(earlier, later []*observation, except []field) (touched, replaced []field) {
	before := ignoredValuesOf(earlier)
	after := ignoredValuesOf(later)
	for _, f := range sortedFields(slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))) {
		surplus := map[string]int{}
		for _, value := range after[f] {
			surplus[value]++
		}
		for _, value := range before[f] {
			surplus[value]--
		}
		counts := slices.Collect(maps.Values(surplus))
		hasLost := slices.Min(counts) < 0
		hasGained := slices.Max(counts) > 0
		if slices.Contains(except, f) || !hasLost && !hasGained {
			continue
		}
		touched = append(touched, f)
		if hasLost && hasGained {
			replaced = append(replaced, f)
		}
	}
	return touched, replaced
}

// fieldsThatJobDecides returns the ignored fields that keep their value in the rounds without calls, and take one of
// a few values after a write that starts a job. Unlike an id, such a field may show whether the job came too early.
func (e *evidence) fieldsThatJobDecides(write string) (fields []field) {
	if _, hasJob := e.jobs[write]; !hasJob {
		return nil
	}
	without, with := ignoredValues{}, ignoredValues{}
	for _, rounds := range e.serial {
		for _, r := range rounds {
			for f, values := range ignoredValuesOf(r.state) {
				if len(r.Calls) == 0 {
					without[f] = append(without[f], values...)
				} else if algo.All(r.Calls, func(c Call) bool { return c.Write == write }) {
					with[f] = append(with[f], values...)
				}
			}
		}
	}
	distinct := func(values []string) int { return len(slices.Compact(algo.Sorted(values))) }
	for f, values := range with {
		if distinct(without[f]) <= 1 && distinct(values) > 1 && 2*distinct(values) <= len(values) {
			fields = append(fields, f)
		}
	}
	return sortedFields(fields)
}

// warningsOfEffects returns a warning for each write that has ceased to work, or whose races the noise hides.
func (rp reporter) warningsOfEffects() (warnings []spec.Remark) {
	warn := func(brief, rest string) {
		warnings = append(warnings, remark.FieldsIgnored.Warning(brief, brief+rest+". If it does not matter, leave it out with the read's out"))
	}
	names := func(fields []field) string { return phrase.And(algo.Map(fields, rp.api.nameOf)) }
	for _, write := range rp.writes() {
		if rp.effects[write].isMissing && rp.showsEffect(write) {
			brief := write + " had no effect at the end of the search"
			warnings = append(warnings, remark.EffectUnseen.Warning(brief, brief+", so its later rounds have tested nothing. "+
				"See whether a session has expired, or a quota has run out"))
		}
		if at := slices.IndexFunc(rp.additions[write], func(s statement) bool { return rp.countVaries(s.Shape) }); at >= 0 {
			s := rp.additions[write][at]
			brief := "the changes of " + write + " in " + tableOf(s) + " could not be counted"
			warnings = append(warnings, remark.FieldsIgnored.Warning(brief, fmt.Sprintf("%s, since even serial rounds commit %s "+
				"more or less often. If it does not matter, add --ignore-table %s", brief, s.Text, phrase.ShellWord(tableOf(s)))))
		}
		if fields := rp.fieldsThatJobDecides(write); fields != nil {
			warn("the job of "+write+" may race with it ("+names(fields)+")", ". That varies even between serial rounds, "+
				"and so was ignored. See whether the job can start before the write has committed")
		} else if fields := rp.effects[write].hidden; len(fields) > 0 {
			warn(write+" changes what was ignored as noise ("+names(fields)+")", ", so a race there would go unseen. That "+
				"differs even between serial rounds. Let the setup give it the same value in each")
		}
	}
	return warnings
}
