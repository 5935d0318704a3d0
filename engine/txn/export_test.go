package txn

// AlwaysStronger lets a test try stronger levels first on a small history.
func AlwaysStronger() (restore func()) {
	transactions, sessions := fewTransactions, manySessions
	fewTransactions, manySessions = 0, 0
	return func() { fewTransactions, manySessions = transactions, sessions }
}
