package probe

// This file lists the anomalies that the SQL suite looks for, each with the interleavings of transactions that
// provoke it. sql_interleave.go plays them.

// anomalyColumn is one column of the table of anomalies: an anomaly, with the scenarios that show it if the server
// lets it happen.
type anomalyColumn struct {
	code string // its short name in the literature, such as "G1a"
	name string // the checker's name for it
	// level is a level that forbids the anomaly, and allows everything else that its scenarios can show. So a
	// violation of this level means that the anomaly happened.
	level     string
	scenarios []scenario
}

// scenario is a fixed interleaving of the transactions A, B and C, which provokes one anomaly. Before it starts, the
// key x holds 10, and y holds 20.
type scenario struct {
	// moves are the statements in the order in which they are sent, each after the letter of its transaction. "r x"
	// reads x, "w x 11" writes 11 to x, "append x 11" adds 11 to the list x, "scan" reads all rows, and "scan 3"
	// reads the rows whose values are multiples of 3. "insert", "delete", "commit" and "rollback" are as in SQL.
	moves            string
	readOnlyObserver bool // the transaction that would see the anomaly does not write
}

// anomalyColumns are the anomalies of Kleppmann's Hermitage (github.com/ept/hermitage), whose definitions are from
// Adya (1999) and Bailis et al. (2014). A writer often reads first, since otherwise the checker could order it
// before the creation of the rows. Some scenarios use lists, because a list shows which version a write replaced.
var anomalyColumns = []anomalyColumn{
	{"G0", "write cycle", "read-uncommitted", []scenario{
		{moves: "A append x 11; B append x 12; B append y 22; A append y 21; A commit; B commit; " +
			"C r x; C r y; C commit"}}},
	{"G1a", "aborted read", "read-committed", []scenario{
		{moves: "A w x 11; B r x; A rollback; B commit"}}},
	{"G1b", "intermediate read", "read-committed", []scenario{
		{moves: "A w x 11; B r x; A w x 12; A commit; B commit"}}},
	{"G1c", "circular information flow", "read-committed", []scenario{
		{moves: "A w x 11; B w y 22; A r y; B r x; A commit; B commit"}}},
	{"OTV", "non-monotonic read", "monotonic-atomic-view", []scenario{
		{moves: "A r x; A w x 11; B r x; B r y; A w y 21; A commit; B r x; B r y; B commit", readOnlyObserver: true},
		{moves: "A r y; B append x 12; B append y 22; B commit; A append x 11; A r x; A r y; A commit"}}},
	{"PMP", "predicate-many-preceders", "snapshot-isolation", []scenario{
		{moves: "A scan 3; B insert z 30; B commit; A scan 3; A commit", readOnlyObserver: true},
		{moves: "A scan; B delete y; B commit; A delete y; A scan; A commit"}}},
	{"P4", "lost update", "snapshot-isolation", []scenario{
		{moves: "A r x; B r x; A w x 11; B w x 12; A commit; B commit"}}},
	{"G-single", "read skew", "snapshot-isolation", []scenario{
		{moves: "A r x; B r x; B w x 12; B w y 22; B commit; A r y; A commit", readOnlyObserver: true},
		{moves: "A r x; B append x 12; B append y 22; B commit; A append y 21; A r y; A commit"}}},
	{"G2-item", "write skew", "serializable", []scenario{
		{moves: "A r x; A r y; B r x; B r y; A w x 11; B w y 22; A commit; B commit"},
		// Fekete, O'Neil and O'Neil, "A Read-Only Transaction Anomaly Under Snapshot Isolation", 2004
		{moves: "A r x; A r y; B r y; B w y 22; B commit; C r x; C r y; C commit; A w x 11; A commit"}}},
	{"G2", "write skew through a phantom", "serializable", []scenario{
		{moves: "A scan 3; B scan 3; A insert u 30; B insert z 33; A commit; B commit"}}},
}
