package observer

// This file notices a kind of write that never took effect. The history then passes without having tested it.

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"pinyon/engine/spec"
	"pinyon/harness/internal/workload"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// writeTally counts the writes of the load by kind. It is safe for concurrent use, and its zero value is empty.
type writeTally struct {
	mutex   sync.Mutex
	counts  map[workload.WriteKind]writeCount
	effects int // the writes of any kind that took effect
}

type writeCount struct {
	attempts int
	// chances counts only the attempts before which another write had taken effect, since an outage makes all fail.
	chances    int
	effects    int  // that of the writeTally at the latest attempt
	tookEffect bool // at least once
}

func (t *writeTally) add(kinds []workload.WriteKind, tookEffect bool) {
	if len(kinds) == 0 {
		return
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.counts == nil {
		t.counts = map[workload.WriteKind]writeCount{}
	}
	for _, kind := range kinds {
		count := t.counts[kind]
		count.attempts++
		if count.effects < t.effects {
			count.chances++
		}
		count.effects = t.effects
		count.tookEffect = count.tookEffect || tookEffect
		t.counts[kind] = count
	}
	if tookEffect {
		t.effects++
	}
}

// enoughChances is how often a write must fail before that cannot be put down to chance.
const enoughChances = 30

// WriteWarnings names the kinds of write that the load has attempted and that never succeeded.
func (o *Observer) WriteWarnings() (warnings spec.Remarks) {
	if o == nil {
		return nil
	}
	o.writes.mutex.Lock()
	defer o.writes.mutex.Unlock()
	for kind, count := range o.writes.counts {
		if !count.tookEffect {
			clause := fmt.Sprintf("no %s of the load (%s) succeeded", kind.F, phrase.Count(count.attempts, "attempt"))
			remark.WriteUntested.ExcusedIf(count.chances < enoughChances).Warn(&warnings,
				phrase.JoinNonEmpty(" in ", clause, kind.Goal), "the history has the results and errors of these calls")
		}
	}
	slices.SortFunc(warnings, func(a, b spec.Remark) int { return strings.Compare(a.Brief, b.Brief) })
	return warnings
}
