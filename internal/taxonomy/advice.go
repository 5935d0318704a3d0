package taxonomy

// These phrases are parts of explanations that an experiment can make obsolete. The stress tester finds them by these
// names, since an anomaly's advice is a list of plain strings.
const (
	TrySingleClient = "run the test with a single client"
	TryMoreReads    = "read the state more often, and in full"
	ModelMayBeWrong = "the model may be wrong"
)
