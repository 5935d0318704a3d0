package ingest

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
)

// OpName is the spelling under which op.NAME looks an operation up.
func OpName(f string) string { return strings.ToLower(strings.TrimPrefix(strings.TrimSpace(f), ":")) }

// renameEvents applies op.NAME before events are paired, because what a Jepsen
// :value means depends on the operation's name.
func (s *Source) renameEvents(events *EventList) {
	for i := int32(0); len(s.Ops) > 0 && i < events.N; i++ {
		ev := events.At(i)
		ev.F = cmp.Or(s.Renamed(s.Ops, ev.F), ev.F)
	}
}

// RenameOps applies op.NAME where the format's reader has not.
func (s *Source) RenameOps(h *history.Raw) {
	for i := 0; len(s.Ops) > 0 && i < h.Len(); i++ {
		if to := s.Renamed(s.Ops, h.F(i)); to != "" {
			op := h.Op(i)
			op.F = to
			h.Set(i, &op)
			h.Origins[i].Refused = op.Outcome == history.Fail && op.Error == "" && history.IsConditional(to)
		}
	}
}

// Renamed returns the name that ops, the assignments op.NAME, give to the operation f, or "". It notes the match.
func (s *Source) Renamed(ops map[string]string, f string) string {
	name := OpName(f)
	to := ops[name]
	if to != "" {
		s.MatchedOps[name] = true
	}
	return to
}
