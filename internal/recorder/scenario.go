package recorder

// This file generates the stress tester's random scripts, and edits them for shrinking. It also writes a script as
// a short token, which a failure prints so that the user can run that script again. Steps are closures and cannot
// be saved. So a token has the seed that generates the script again, and the names of the steps that shrinking
// kept.

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// script is a scenario together with the arguments of generate that produced its steps.
type script struct {
	seed  uint64
	scale int
	// lanes has the steps before, those of each goroutine, and those after.
	lanes [][]namedStep
	// turns, if set, makes the goroutines take turns. It lists their steps, counted through all lanes, in the order in
	// which they run. Only the control of an experiment has it.
	turns []Site
}

// namedStep is a step with a name for tokens.
type namedStep struct {
	Step
	// name is the step's number in the generated script. Each time that shrinking replaces the step by one of its
	// Smaller variants, "s" and the index of the variant are appended, as in "5s1".
	name string
	// method is the name of its StepKind.
	method string
}

// goroutines returns the concurrent lanes.
func (s script) goroutines() [][]namedStep { return s.lanes[1 : len(s.lanes)-1] }

// size returns the number of steps in all lanes.
func (s script) size() (n int) {
	for _, lane := range s.lanes {
		n += len(lane)
	}
	return n
}

// skewedIntIn returns a number from least to most, probably a small one.
func skewedIntIn(r *rand.Rand, least, most int) int {
	return least + r.IntN(1+r.IntN(max(least, most)-least+1))
}

// sizeClasses is the number of size classes of scripts. The seed modulo sizeClasses chooses one, and 0 is the
// largest.
const sizeClasses = 8

// generate makes the script of a seed. Most scripts are tiny, since most races need only two or three calls, and
// those meet more often in a short round. In a tiny script, each goroutine has at most scale steps.
func (st *stressTester) generate(seed uint64, scale int) script {
	r := rand.New(rand.NewPCG(seed, 0))
	o := st.options
	g := &Generator{
		Rand:        r,
		Goroutines:  skewedIntIn(r, 2, min(3, o.Goroutines)),
		keys:        skewedIntIn(r, 1, min(2, o.Keys)),
		maxKeys:     o.Keys,
		valuesByKey: map[int][]int{},
		typedValues: map[typedNumber]any{},
	}
	// calls is the most steps of a goroutine in this script, and longest the most in any. The Generator has this
	// script's number of keys, and the options have the upper limits.
	longest := cmp.Or(o.Calls, min(4*scale, maxScale))
	calls := min(scale, longest)
	switch seed % sizeClasses {
	case 0: // as large as the options allow
		g.Goroutines = o.Goroutines
		g.keys = o.Keys
		calls = longest
	case 1: // of any size
		g.Goroutines = skewedIntIn(r, 2, o.Goroutines)
		g.keys = skewedIntIn(r, 1, o.Keys)
		calls = skewedIntIn(r, calls, longest)
	case 2, 3, 4: // shorter still
		calls -= calls / 3
	case 5: // tiny, but with more keys
		g.keys = min(o.Keys, 3+r.IntN(2))
	}
	kinds := swarmOf(st.kinds, r)
	observers := algo.Filter(st.kinds, func(k StepKind) bool { return k.HasResult })
	changers := algo.Filter(st.kinds, func(k StepKind) bool { return !k.HasResult })
	s := script{seed: seed, scale: scale, lanes: make([][]namedStep, g.Goroutines+2)}
	made := 0
	// add appends a step of one of the kinds in from to a lane.
	add := func(lane int, from []StepKind) {
		// This is 0 for both the first and the last lane.
		g.Goroutine = lane % (g.Goroutines + 1)
		kind := from[r.IntN(len(from))]
		s.lanes[lane] = append(s.lanes[lane],
			namedStep{Step: kind.Generate(g), name: strconv.Itoa(made), method: kind.Name})
		made++
	}
	// The first lane prepares the object. It favors changers, since most calls on an empty object end at once.
	for range r.IntN(calls + 1) {
		if changers != nil && r.IntN(2) == 0 {
			add(0, changers)
		} else {
			add(0, [][]StepKind{kinds, st.kinds}[r.IntN(2)])
		}
	}
	for i := range calls {
		for lane := 1; lane <= g.Goroutines; lane++ {
			if i == 0 || r.IntN(4) > 0 {
				add(lane, kinds)
			}
		}
	}
	// The last lane looks at what the concurrent steps have left.
	for i := 1 + r.IntN(g.keys+1); i > 0 && observers != nil; i-- {
		add(g.Goroutines+1, observers)
	}
	return s
}

// swarmOf chooses the kinds of step for one script. Each kind is listed zero to two times, which is its weight.
// Leaving some kinds out fills and drains containers, and makes rare pairs of calls common (Groce et al., "Swarm
// Testing", 2012). Few bugs need only one kind, so such a choice is mostly drawn again.
func swarmOf(all []StepKind, r *rand.Rand) []StepKind {
	for {
		var kinds []StepKind
		different := 0
		for _, k := range all {
			times := r.IntN(3)
			kinds = append(kinds, slices.Repeat([]StepKind{k}, times)...)
			different += min(times, 1)
		}
		if different > 1 || different == 1 && r.IntN(3) == 0 {
			return kinds
		}
	}
}

// legal reports whether ObjectSpec.Legal allows s to run.
func (st *stressTester) legal(s script) bool {
	if st.objectSpec.Legal == nil {
		return true
	}
	flowsOf := func(lane []namedStep) []Flow { return algo.Map(lane, func(step namedStep) Flow { return step.Flow }) }
	return st.objectSpec.Legal(algo.Map(s.lanes, flowsOf))
}

// token returns the text from which parseToken makes s again, such as 52c1e0-9f3a-1-0/2.3/5s1/7. It has the hash
// of st.id, which identifies this call of Stress in its test. Then follow the seed, the scale, and the names of the
// steps, with "/" between lanes and "." between steps.
func (st *stressTester) token(s script) string {
	nameOf := func(step namedStep) string { return step.name }
	lanes := phrase.Join(s.lanes, "/", func(lane []namedStep) string { return phrase.Join(lane, ".", nameOf) })
	return fmt.Sprintf("%x-%x-%d-%s", st.id.hash(), s.seed, s.scale, lanes)
}

// parseToken returns the script of a token. The script has no lanes if the token is for another test, or for
// another call of Stress.
func (st *stressTester) parseToken(token string) (s script, err error) {
	stale := fmt.Errorf("%s=%s does not match this test, which may have changed since; unset the variable",
		scenarioVariable, token)
	var hash uint32
	var lanes string
	if _, err := fmt.Sscanf(token, "%x-%x-%d-%s", &hash, &s.seed, &s.scale, &lanes); err != nil || s.scale < 1 ||
		s.scale > maxScale {
		return s, stale
	}
	if hash != st.id.hash() {
		return s, nil
	}
	all := slices.Concat(st.generate(s.seed, s.scale).lanes...)
	for lane := range strings.SplitSeq(lanes, "/") {
		var steps []namedStep
		for name := range strings.FieldsFuncSeq(lane, func(r rune) bool { return r == '.' }) {
			step, ok := findStep(all, name)
			if !ok {
				return s, stale
			}
			steps = append(steps, step)
		}
		s.lanes = append(s.lanes, steps)
	}
	if len(s.lanes) < 2 || s.size() == 0 || !st.legal(s) {
		return s, stale
	}
	return s, nil
}

// findStep returns the step with this name, which is one of among, or a smaller variant of one.
func findStep(among []namedStep, name string) (namedStep, bool) {
	for _, step := range among {
		if step.name == name {
			return step, true
		} else if strings.HasPrefix(name, step.name+"s") {
			return findStep(step.smaller(), name)
		}
	}
	return namedStep{}, false
}

// smaller returns the step's Smaller variants, with their names.
func (s namedStep) smaller() (steps []namedStep) {
	if s.Smaller != nil {
		for i, step := range s.Smaller() {
			steps = append(steps, namedStep{Step: step, name: s.name + "s" + strconv.Itoa(i), method: s.method})
		}
	}
	return steps
}

// edited returns a copy of s whose lanes edit has changed. Goroutines without steps are removed. If fewer than two
// remain, nothing is concurrent, and all steps go into the first lane.
func (s script) edited(edit func(lanes [][]namedStep)) script {
	lanes := algo.Map(s.lanes, slices.Clone)
	edit(lanes)
	last := len(lanes) - 1
	busy := algo.Filter(lanes[1:last], func(lane []namedStep) bool { return len(lane) > 0 })
	s.lanes = slices.Concat(lanes[:1], busy, lanes[last:])
	if len(busy) < 2 {
		return s.serial()
	}
	return s
}

// serial returns s with its lanes one after the other, on one goroutine.
func (s script) serial() script {
	s.lanes = [][]namedStep{slices.Concat(s.lanes...), nil}
	return s
}

// concurrentSteps counts the steps of the goroutines.
func (s script) concurrentSteps() int { return script{lanes: s.goroutines()}.size() }

// keepOnly returns s with only the steps at the ascending indexes keep, which count through all lanes.
func (s script) keepOnly(keep []int32) script {
	return s.edited(func(lanes [][]namedStep) {
		at := int32(-1)
		for i := range lanes {
			lanes[i] = slices.DeleteFunc(lanes[i], func(namedStep) bool {
				at++
				_, kept := slices.BinarySearch(keep, at)
				return !kept
			})
		}
	})
}
