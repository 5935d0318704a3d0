package story

import (
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/internal/taxonomy"
)

// NameSetback makes s the story of a broken session, whose culprit saw an older state than an earlier operation of its
// client did. The title names the guarantee and the nodes.
func (s *Story) NameSetback(earlier int32) {
	v := s.Explorer.View
	from := wording.Clip(v.NodeName[v.Node[earlier]], wording.MaxQuoted)
	to := wording.Clip(v.NodeName[v.Node[s.Culprit]], wording.MaxQuoted)
	s.Name = taxonomy.SessionBroken
	s.Detail = "a client missed its own write"
	if v.Read[earlier] {
		s.Detail = "a client's reads went backward"
	}
	switch {
	case to == "":
	case v.Read[earlier] && from != "" && from != to:
		s.Detail += " when it moved from " + from + " to " + to
	default:
		s.Detail += " at " + to
	}
}
