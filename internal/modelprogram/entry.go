package modelprogram

// This file makes a models.Entry of a program, which is the form that built-in models have. Its Bind turns each
// recorded operation into a call. It interprets no value, since only the program knows what they mean.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"pinyon/engine/history"
	"pinyon/engine/history/suggest"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
	"pinyon/models"
)

// Entry returns the program's model.
func (p *Program) Entry() models.Entry {
	return models.Entry{
		Name:    p.Name(),
		Doc:     "The model of the program " + p.command + ".",
		Initial: p.describeInitial(),
		Traits:  traits.Of{Settle: p.Settle, StartOver: p.startOver, AcceptsEditedStates: p.acceptsEditedStates},
		Bind:    p.bind,
	}
}

// describeInitial says how the state starts, for the list of models.
func (p *Program) describeInitial() string {
	if p.keys == keysOnDemand {
		return "The keys start as " + excerpt(p.initial) + ". To change that, give --init an object of keys and values."
	}
	return "The state starts as " + excerpt(p.initial) + ". To change that, give --init any value."
}

// initialState returns the first state for a check of h.
func (p *Program) initialState(h *history.Raw, o models.Options) (string, error) {
	given := cmp.Or(o.Initial, h.Header.Initial)
	if given == history.Absent {
		return p.initial, nil
	}
	if p.keys == keysOnDemand && !isObject(given) {
		msg := fmt.Sprintf(`initial value for model %s: with keys on demand, it must be an object with a field for each `+
			`key, as in {"ann": 100}, but it is %s`, p.Name(), phrase.Printable(excerpt(given.Text())))
		return "", &history.Error{Path: h.Path, Initial: true, Msg: msg}
	}
	return p.normalizeInitial(unwrapFields(given.Text()))
}

// remote returns the functions with which the engine asks for steps. They add the size of each whole state to
// stateBytes, even if the answer is remembered, so that the sum does not depend on earlier checks.
func (p *Program) remote(stateBytes *atomic.Int64) (remote spec.Remote) {
	if p.keys == keysOnDemand {
		remote.OnDemand = p.stepOnDemand
	} else {
		remote.Step = func(ctx context.Context, step spec.RemoteStep) ([]string, string, error) {
			stateBytes.Add(int64(len(step.State)))
			return p.step(ctx, step)
		}
	}
	if p.applies && p.keys != keysOnDemand {
		remote.Apply = func(ctx context.Context, step spec.RemoteStep) (string, history.Value, error) {
			stateBytes.Add(int64(len(step.State)))
			return p.apply(ctx, step)
		}
	}
	if p.applies {
		remote.Input = inputOf
		remote.Output = func(in any) history.Value { return in.(*call).expected }
	}
	if p.takesBatches {
		remote.Prefetch = p.prefetch
	}
	return remote
}

// model returns the specification without its steps, which the program answers. A state is its JSON text.
func (p *Program) model(initial string) spec.Model[string, call, completion] {
	m := spec.Model[string, call, completion]{
		Name:     p.Name(),
		Init:     func() string { return initial },
		Text:     text,
		Effect:   p.effect,
		Describe: func(state string) string { return state },
	}
	if p.reads != nil {
		m.ReadOnly = func(c call, done *completion) bool { return p.isRead(c.F, c.result(done != nil)) }
	}
	return m
}

// bind is the Bind of the program's Entry.
func (p *Program) bind(h *history.Raw, o models.Options) (*spec.Subject, error) {
	if h.Header.InitialUnknown && o.Initial == history.Absent {
		return nil, fmt.Errorf("model %s %w", p.Name(), models.ErrNeedsInitial)
	}
	if p.needsTimes && h.Untimed {
		return nil, &history.Error{Path: h.Path, Msg: "model " + p.Name() + " needs times, but some events have none"}
	}
	v := history.NewView(h)
	v.In, v.Out = h.Recorded(v)
	notices, err := p.settleKeys(h, v)
	if err != nil {
		return nil, err
	}
	calls := p.callsOf(h, v, cmp.Or(o.NilRead, h.Header.NilRead) == "unknown")
	initial, err := p.initialState(h, o)
	if err != nil {
		return nil, err
	}
	var stateBytes atomic.Int64
	s, err := spec.EraseRemote(&h.About, v, calls, p.model(initial), p.remote(&stateBytes))
	if err != nil {
		return nil, err
	}
	s.Traits = p.Entry().Traits
	if p.keys == sharedKeys {
		s.Traits.SharedStateWork = stateBytes.Load // a byte takes about one unit on its way there and back
	}
	if p.takesBatches {
		s.Traits.KeysAtOnce = keysAtOnce
	}
	s.ReadsTimes = p.needsTimes
	s.Notices = append(notices, p.noteMisspelledReads(v)...)
	s.Warnings = append(p.warnOfMissingResults(h, v, calls.In), p.warnOfDroppedNulls(h, v, calls.In)...)
	// A growing history is pruned key by key, which would tear one object of several keys apart.
	s.Separable = !p.isOneObject()
	return s, nil
}

// callsOf returns the operations of v, the View of h. nilIsUnknown is the rule --nil-read unknown.
func (p *Program) callsOf(h *history.Raw, v *history.View, nilIsUnknown bool) *spec.Decoded[call, completion] {
	calls := &spec.Decoded[call, completion]{
		In:    make([]call, v.N),
		Out:   make([]completion, v.N),
		Known: make([]bool, v.N),
	}
	clock := v.Clock()
	for x, index := range v.Ops {
		i := int(index)
		c := call{F: h.F(i), in: h.In(i), out: h.Out(i)}
		mayBeRead := p.reads == nil || p.isRead(c.F, history.Absent)
		if nilIsUnknown && c.out == history.Null && mayBeRead {
			c.out = history.Absent
		}
		if p.applies {
			c.expected = foldNumbers(c.out)
		}
		if p.isOneObject() {
			c.key = cmp.Or(history.ParseLabel(h.Key(i)), history.Null)
		}
		if p.needsProcess {
			c.process = h.ClientOf(h.Process(i))
		}
		if p.needsTimes {
			earliestCall, latestReturn := clock.Interval(x)
			c.invoke = v.TimeOrigin + earliestCall
			if !v.Info[x] {
				c.ret = v.TimeOrigin + latestReturn
			}
		}
		calls.In[x] = c
		calls.Known[x] = !v.Info[x]
	}
	return calls
}

// settleKeys makes one object of all keys of v, the View of h, if the program asks for that. Otherwise it refuses a
// history in which only some operations have a key. It returns notices about what was assumed.
func (p *Program) settleKeys(h *history.Raw, v *history.View) (notices []string, err error) {
	hasSeveralKeys := len(v.KeyName) > 1
	if p.isOneObject() {
		v.Key = make([]int32, v.N)
		v.KeyName = make([]string, min(1, len(v.KeyName))) // an empty history has no key at all
		if hasSeveralKeys && len(v.Hints) > 0 {
			notices = append(notices, "model "+p.Name()+" makes one object of all keys, "+
				"so an oracle compares the hints of different keys too")
		}
		return notices, nil
	}
	keyless := slices.IndexFunc(v.Key, func(key int32) bool { return v.KeyName[key] == "" })
	if hasSeveralKeys && keyless >= 0 {
		i := int(v.Ops[keyless])
		return nil, h.Errorf(i, `%s has no key, but other operations do, and model %s checks each key as a separate `+
			`object. Record its key or, if it acts on several keys, add "keys": "on-demand" to the program's description`,
			h.F(i), p.Name())
	}
	if hasSeveralKeys && p.keys == "" {
		notices = append(notices, "each key was checked as a separate object; "+
			`to confirm or change that, add "keys": "separate" or "on-demand" to the program's description`)
	}
	return notices, nil
}

// warnOfMissingResults warns of completed operations that should have a result and have none: reads, and those of
// which others with the same name have one. The program cannot tell them from pending ones, and accepts any result.
func (p *Program) warnOfMissingResults(h *history.Raw, v *history.View, calls []call) []spec.Remark {
	hasResults := map[string]bool{}
	lacksResults := map[string]bool{}
	for x, c := range calls {
		switch recorded := h.Out(int(v.Ops[x])); {
		case v.Info[x]:
		case h.NoOut(int(v.Ops[x])) && strings.Contains(h.Header.Answers, "=ignored"): // as the user has stated
		case recorded == history.Absent:
			lacksResults[c.F] = true
		default:
			hasResults[c.F] = true
		}
	}
	names := slices.DeleteFunc(algo.SortedKeys(lacksResults), func(f string) bool {
		return !hasResults[f] && !p.isRead(f, history.Absent)
	})
	if len(names) == 0 {
		return nil
	}
	return []spec.Remark{remark.ResultsMissing.Warning(
		"some results were not recorded",
		"some calls of "+phrase.Printable(strings.Join(names, ", "))+" completed without a recorded "+
			`result, so any result was accepted. If a call returned nothing, record "out": null`)}
}

// noteMisspelledReads returns a notice for each read that does not occur in v, although a similar name does. Calls with
// that name count as writes, and so may not be stale.
func (p *Program) noteMisspelledReads(v *history.View) (notices []string) {
	writes := slices.DeleteFunc(slices.Clone(v.FName), p.reads.names)
	for _, read := range p.reads {
		if near := suggest.Closest(read.f, writes); near != "" && !slices.Contains(v.FName, read.f) {
			notices = append(notices, fmt.Sprintf(`model %s lists %q under "reads", but no call has that name. `+
				"If you meant %q, correct it, since those calls now count as writes", p.Name(), read.f, near))
		}
	}
	return slices.Compact(notices)
}

// warnOfDroppedNulls warns if --nil-read unknown has removed results of operations that are not known to be reads.
func (p *Program) warnOfDroppedNulls(h *history.Raw, v *history.View, calls []call) []spec.Remark {
	if p.reads != nil {
		return nil
	}
	dropped := map[string]bool{}
	for x, c := range calls {
		if !v.Info[x] && c.out == history.Absent && h.Out(int(v.Ops[x])) == history.Null {
			dropped[c.F] = true
		}
	}
	if len(dropped) == 0 {
		return nil
	}
	names := phrase.Printable(strings.Join(algo.SortedKeys(dropped), ", "))
	return []spec.Remark{remark.NullResults.Warning(
		"results of null were not checked",
		"under --nil-read unknown, any result was accepted for the calls of "+names+" that returned null, "+
			"because model "+p.Name()+` does not say which operations are reads. Add "reads" to the program's `+
			"description")}
}
