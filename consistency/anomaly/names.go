package anomaly

import (
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/engine/history"
	"pinyon/internal/taxonomy"
)

// Name is the usual name of an anomaly. Analyses and transactions add names of
// their own.
type Name string

// The anomalies of single operations; docs/reference/glossary.md defines each.
const (
	StaleRead         Name = taxonomy.StaleRead
	Inversion         Name = taxonomy.Inversion
	Disagreement      Name = taxonomy.Disagreement
	Divergence        Name = taxonomy.Divergence
	DivergedReplica   Name = taxonomy.DivergedReplica
	LostUpdate        Name = taxonomy.LostUpdate
	Race              Name = taxonomy.Race
	LostWrite         Name = taxonomy.LostWrite
	AppliedTwice      Name = taxonomy.AppliedTwice
	AppliedInPart     Name = taxonomy.AppliedInPart
	Rollback          Name = taxonomy.Rollback
	NeverWritten      Name = taxonomy.NeverWritten
	FailedWrite       Name = taxonomy.FailedWrite
	FutureRead        Name = taxonomy.FutureRead
	WrongRefusal      Name = taxonomy.WrongRefusal
	SessionBroken     Name = taxonomy.SessionBroken
	CausalityBroken   Name = taxonomy.CausalityBroken
	OrderCycle        Name = taxonomy.OrderCycle
	DuplicateElement  Name = taxonomy.DuplicateElement
	LostElement       Name = taxonomy.LostElement
	FalseEmpty        Name = taxonomy.FalseEmpty
	FalseFull         Name = taxonomy.FalseFull
	OverCapacity      Name = taxonomy.OverCapacity
	OutOfOrder        Name = taxonomy.OutOfOrder
	TwoHolders        Name = taxonomy.TwoHolders
	TooManyHolders    Name = taxonomy.TooManyHolders
	NotHolder         Name = taxonomy.NotHolder
	HintsConflict     Name = taxonomy.HintsConflict
	HintsAgainstTime  Name = taxonomy.HintsAgainstTime
	HintsAgainstOwn   Name = taxonomy.HintsAgainstOwn
	HintsAgainstValue Name = taxonomy.HintsAgainstValue
	// Impossible is a violation that fits none of the patterns above.
	Impossible Name = taxonomy.Impossible
)

// Titled writes a name with its code, if any: "write skew (G2-item)".
func Titled(name Name, code string) string {
	if code == "" {
		return string(name)
	}
	return string(name) + " (" + code + ")"
}

// TornBody is the title of a read from S3 whose body failed its checksum. No level allows it.
const TornBody = origins.TornBody

// HasBodies reports whether Pinyon's adapter for S3 or for file systems made a history. Those record a body that
// failed its checksum as "torn: N bytes".
func HasBodies(h *history.Header) bool { return origins.HasBodies(h) }
