package race

// This file keeps the replies of all rounds, and compares them without their noise.

import (
	"crypto/sha256"
	"encoding/json"
	"strings"
	"time"

	"pinyon/internal/algo"
)

// observation is a reply, with the noise of all replies that have its operation and its status.
type observation struct {
	Reply  // of its Value, use the method value
	source source
	noise  *noise
	// packed is the JSON of a large Value, which is then nil. As a tree, it would take about 25 times the memory.
	packed string
	played time.Time

	text        string // see evidence.textOf
	textVersion int
}

// source names the replies that share their noise.
type source struct {
	operation string
	status    int
	succeeded bool
}

// noiseOf returns the noise of a source, which it creates if necessary.
func (e *evidence) noiseOf(from source) *noise {
	if e.noise[from] == nil {
		e.noise[from] = &noise{}
	}
	return e.noise[from]
}

// observe keeps a reply of a round that was played at the given time.
func (e *evidence) observe(operation string, r Reply, played time.Time) *observation {
	from := source{operation: operation, status: r.Status, succeeded: r.succeeded()}
	o := &observation{Reply: r, source: from, noise: e.noiseOf(from), played: played}
	o.noise.isText = r.IsText
	const mostUnpackedLeaves = 2000
	if countLeaves(r.Value) > mostUnpackedLeaves {
		o.packed = encode(r.Value)
		o.Value = nil
	} else {
		o.Value = withMoments(r.Value, played)
	}
	return o
}

// value returns the Value of the reply, with a moment for each time.
func (o *observation) value() (value any) {
	if o.packed == "" {
		return o.Value
	}
	decoder := json.NewDecoder(strings.NewReader(o.packed))
	decoder.UseNumber()
	_ = decoder.Decode(&value) // encode has made it
	return withMoments(value, o.played)
}

// textOf returns the value of o without its noise, or the digest of that if it is long.
func (e *evidence) textOf(o *observation) string {
	if o.text == "" || o.textVersion != e.noiseVersion {
		var repetitions []string
		for _, one := range repetitionsIn(o) {
			repetitions = append(repetitions, one.path+string(one.text))
		}
		o.text = encode(o.noise.without(o.value())) + strings.Join(algo.Sorted(repetitions), "")
		if len(o.text) > sha256.Size {
			digest := sha256.Sum256([]byte(o.text))
			o.text = string(digest[:])
		}
		o.textVersion = e.noiseVersion
	}
	return o.text
}

// haveSameSource reports whether two replies have the same operation and status, and both or neither succeeded.
func haveSameSource(a, b *observation) bool { return a.source == b.source }

func (e *evidence) areSame(a, b *observation) bool {
	return haveSameSource(a, b) && e.textOf(a) == e.textOf(b)
}

// learnNoise takes all that differs between two lists of replies for noise.
func (e *evidence) learnNoise(xs, ys []*observation) (hasLearned bool) {
	for i, x := range xs {
		if !haveSameSource(x, ys[i]) || e.areSame(x, ys[i]) {
			continue
		}
		x.noise.learn([]any{x.value()}, []any{ys[i].value()})
		learnRepetitions(repetitionsIn(x), repetitionsIn(ys[i]))
		e.noiseVersion++
		hasLearned = true
	}
	return hasLearned
}
