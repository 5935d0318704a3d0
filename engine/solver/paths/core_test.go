package paths_test

import (
	"strings"

	"pinyon/engine/brute"
	"pinyon/engine/plan"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
	"pinyon/internal/witness"
)

// all are the paths, the late one last.
var all = []*paths.Path{paths.Queue, paths.Stack, paths.PriorityQueue, paths.Log, paths.OrderedLog, paths.Register,
	paths.Mutex, paths.Members, paths.Counter, paths.ManyKeys, paths.Stale}

func engineFor(noPaths bool) plan.Engine {
	if noPaths {
		return plan.Search
	}
	return plan.Auto
}

// broken is the kind of an answer whose witness does not hold. It equals no right answer.
const broken = spec.Vacuous

// checked checks the witness of an answer, as the plan does.
func checked(p *paths.Problem, a paths.Answer) paths.Answer {
	if a.Kind == spec.Consistent {
		if err := witness.Check(p.Budget, p.Rules, p.Machine, a.Witness); err != nil {
			return paths.Answer{Kind: broken, Reason: err.Error()}
		}
	}
	return a
}

// ask returns the first answer of some paths, or else their reasons.
func ask(p *paths.Problem, list []*paths.Path) (a paths.Answer, name string) {
	var reasons []string
	for _, path := range list {
		ok, reason := path.Applies(p)
		if ok {
			a = checked(p, path.Decide(p))
			if reason = a.Reason; a.Kind != spec.Unknown {
				return a, path.Name
			}
		}
		if reason != "" {
			reasons = append(reasons, path.Name+": "+reason)
		}
	}
	return paths.Answer{Kind: spec.Unknown, Reason: strings.Join(reasons, "; ")}, ""
}

// coreAt re-checks a core at a level by its name.
func coreAt(s *spec.Subject, level string, ops []int32) error {
	d, err := leveldef.Define(level)
	if err != nil {
		return err
	}
	return brute.Core(s, d, nil, ops)
}
