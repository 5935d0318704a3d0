package spec

import (
	"errors"
	"fmt"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// ReadJudge reports whether the read op is legal, given the model's own values of some states, the newest last.
type ReadJudge func(states []any, op int32) bool

// JudgedReads returns the validity under which writes follow the model, and a function judges each read by the last k
// versions of its object. Versions are counted as for KStale. newJudge returns that function for the operations of a
// View, and is given the initial state as a sample.
func JudgedReads(name string, k int, newJudge func(v *history.View, sample any) (ReadJudge, error)) Validity {
	over := func(m Machine, v *history.View) (Machine, error) {
		switch {
		case k < 1:
			return nil, fmt.Errorf("the validity %s must be given at least 1 state, not %d", name, k)
		case v.Read == nil:
			return nil, ErrCannotTell
		case baseMachine(m) == nil:
			return nil, errors.New("the validity " + name + " needs the states of a single model")
		case v.N == 0:
			return m, nil
		}
		judge, err := newJudge(v, StateValue(m, m.Init(v.Key[0])))
		if err != nil {
			return nil, err
		}
		judged := &judgedReads{versions: &kStale{base: m, view: v, k: k}, judge: judge}
		if steps := CapabilitiesOf(m).Nondeterministic; steps != nil {
			return &judgedReadSets{judgedReads: judged, versionSets: &kStaleSets{judged.versions, steps}}, nil
		}
		return judged, nil
	}
	return Validity{Name: name, Over: over, EagerReads: true, OldStates: true, Versions: k}
}

// judgedReads keeps the versions in a kStale. It does not embed that, because it has none of its capabilities.
type judgedReads struct {
	versions *kStale
	judge    ReadJudge
}

func (j *judgedReads) Init(key int32) int32        { return j.versions.Init(key) }
func (j *judgedReads) Bytes() int64                { return j.versions.Bytes() }
func (j *judgedReads) Describe(state int32) string { return j.versions.Describe(state) }

func (j *judgedReads) Step(state, op int32) (int32, bool) {
	if !j.versions.view.Read[op] {
		return j.versions.Step(state, op)
	}
	states := algo.Map(j.versions.lists[state], func(number int32) any { return StateValue(j.versions.base, number) })
	return state, j.judge(states, op)
}

// judgedReadSets is judgedReads over a nondeterministic model.
type judgedReadSets struct {
	*judgedReads
	versionSets *kStaleSets
}

// Steps implements Nondeterministic.
func (j *judgedReadSets) Steps(state, op int32) []int32 {
	if !j.versions.view.Read[op] {
		return j.versionSets.Steps(state, op)
	}
	if _, ok := j.Step(state, op); ok {
		return []int32{state}
	}
	return nil
}
