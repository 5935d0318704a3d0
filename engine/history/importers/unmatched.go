package importers

// This file reports the parts of a mapping that match nothing in a file. They may be misspelled, but are no error,
// since a short log need not have every operation.

import (
	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// warnUnmatched is warnEitherWay for a part of the mapping that matches nothing.
func (r *Report) warnUnmatched(format string, args ...any) {
	r.warnEitherWay(format, args...)
	r.markUnmatched()
}

// markUnmatched lists the latest warning in Unmatched.
func (r *Report) markUnmatched() { r.Unmatched = append(r.Unmatched, r.Warnings[len(r.Warnings)-1]) }

// renamed returns the name that ops, the assignments op.NAME, give to the operation f, or "". It notes the match.
func (s *source) renamed(ops map[string]string, f string) string {
	name := opName(f)
	to := ops[name]
	if to != "" {
		if s.matchedOps == nil {
			s.matchedOps = map[string]bool{}
		}
		s.matchedOps[name] = true
	}
	return to
}

// reportUnmatched reports op.NAME and request= of m, if h has no use for them.
func (s *source) reportUnmatched(h *history.Raw, m *Mapping, r *Report) {
	if h.Len() == 0 {
		return
	}
	for _, name := range algo.SortedKeys(m.ops) {
		if !s.matchedOps[name] {
			r.warn("no operation is named %q, so op.%[1]s= in the mapping had no effect", name)
			r.markUnmatched()
		}
	}
	if m.request != nil && !h.HasRequests() {
		r.warnUnmatched("no operation has the id that request= names in the mapping, so no retries were joined")
	}
}
