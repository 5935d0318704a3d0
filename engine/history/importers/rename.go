package importers

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
)

// opName is the spelling under which op.NAME looks an operation up.
func opName(f string) string { return strings.ToLower(strings.TrimPrefix(strings.TrimSpace(f), ":")) }

// renameEvents applies op.NAME before events are paired, because what a Jepsen
// :value means depends on the operation's name.
func (s *source) renameEvents(events *eventList) {
	for i := int32(0); len(s.ops) > 0 && i < events.n; i++ {
		ev := events.at(i)
		ev.f = cmp.Or(s.renamed(s.ops, ev.f), ev.f)
	}
}

// renameOps applies op.NAME where the format's reader has not.
func (s *source) renameOps(h *history.Raw) {
	for i := 0; len(s.ops) > 0 && i < h.Len(); i++ {
		if to := s.renamed(s.ops, h.F(i)); to != "" {
			op := h.Op(i)
			op.F = to
			h.Set(i, &op)
			h.Origins[i].Refused = op.Outcome == history.Fail && op.Error == "" && history.IsConditional(to)
		}
	}
}

// renamed returns the name that ops, the assignments op.NAME, give to the operation f, or "". It notes the match.
func (s *source) renamed(ops map[string]string, f string) string {
	name := opName(f)
	to := ops[name]
	if to != "" {
		s.matchedOps[name] = true
	}
	return to
}
