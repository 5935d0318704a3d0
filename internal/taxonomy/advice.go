package taxonomy

// AdviceKind marks the advice of an explanation that an experiment can make obsolete. Other advice has the zero value.
type AdviceKind uint8

const (
	// TrySingleClient suggests a test without concurrency, to rule out a race.
	TrySingleClient AdviceKind = iota + 1
	// TryMoreReads suggests a test that reads more, to settle the cause.
	TryMoreReads
	// MissingWrite asks whether the recording lacks a write.
	MissingWrite
)

// Advice is a sentence with its kind.
type Advice struct {
	Kind AdviceKind
	Text string
}
