package views

// SetPatience lets a test try proofs before searches.
func SetPatience(n int) (restore func()) {
	old := patience
	patience = n
	return func() { patience = old }
}

// SetFewSessions lets a test share slots, and serve processes together, in a small history.
func SetFewSessions(n int) (restore func()) {
	old := fewSessions
	fewSessions = n
	return func() { fewSessions = old }
}
