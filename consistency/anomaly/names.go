package anomaly

// Name is the usual name of an anomaly. Analyses and transactions add names of
// their own.
type Name string

// The anomalies; docs/GLOSSARY.md defines each.
const (
	StaleRead        Name = "stale read"
	Inversion        Name = "new-old inversion"
	Disagreement     Name = "reads disagree"
	LostUpdate       Name = "lost update"
	LostWrite        Name = "lost write"
	AppliedTwice     Name = "update applied twice"
	NeverWritten     Name = "value nobody wrote"
	FailedWrite      Name = "read of a failed write"
	FutureRead       Name = "read from the future"
	WrongRefusal     Name = "compare-and-set wrongly refused"
	SessionBroken    Name = "session broken"
	CausalityBroken  Name = "causality broken"
	OrderCycle       Name = "cycle of dependencies"
	DuplicateElement Name = "duplicate element"
	LostElement      Name = "lost element"
	FalseEmpty       Name = "wrongly empty"
	OutOfOrder       Name = "element out of order"
	TwoHolders       Name = "two lock holders"
	TooManyHolders   Name = "more holders than permits"
	NotHolder        Name = "release without the lock"
	HintsConflict    Name = "hints contradict each other"
	HintsAgainstTime Name = "hints contradict real time"
	HintsAgainstOwn  Name = "hints contradict session order"
	// Impossible is a violation that fits none of the patterns above.
	Impossible Name = "impossible result"
)

// Titled writes a name with its code, if any: "write skew (G2-item)".
func Titled(name Name, code string) string {
	if code == "" {
		return string(name)
	}
	return string(name) + " (" + code + ")"
}
