package statement

// A Statement describes an SQL statement or a Redis command, and holds none of its values.
// Statements are shared between connections, so they must not be changed.
type Statement struct {
	// Text is one short line for people, with a ? for each value.
	Text string `json:"text"`
	// Shape is equal for the statements that one line of code makes in different rounds and processes.
	Shape string `json:"shape"`
	// Names are the tables that it mentions, in lower case and without a schema, or hashes of its keys after "redis:".
	// They include Changes.
	Names []string `json:"names,omitempty"`
	// Changes are the tables or keys that it may change.
	Changes []string `json:"changes,omitempty"`
	// IsCommit is true of COMMIT, END and EXEC, and of the statements of MySQL that may commit implicitly.
	IsCommit bool `json:"is_commit,omitempty"`
	IsRedis  bool `json:"is_redis,omitempty"`
	// AddsUp says that making it twice has another effect than making it once, as with an INSERT, SET n = n + 1 or INCR.
	AddsUp bool `json:"adds_up,omitempty"`
	// IsInsert and IsDelete are true only of SQL.
	IsInsert bool `json:"is_insert,omitempty"`
	IsDelete bool `json:"is_delete,omitempty"`
	// Parts has an element for each statement of a query. Only the proxy has them.
	Parts []Part `json:"-"`

	// The other fields describe one execution, as it stood when the log was read. Only the log's copies have them.

	// Connection numbers the proxy's clients, from 1.
	Connection int `json:"connection,omitempty"`
	// Transaction numbers the transactions of its connection. A statement outside any has a number of its own.
	Transaction int `json:"transaction,omitempty"`
	// IsAnswered says that the server had begun to reply, even if that reply is held.
	IsAnswered bool `json:"is_answered,omitempty"`
	// HasFailed says that the server answered with an error.
	HasFailed bool `json:"has_failed,omitempty"`
	// Rows is the number of rows that the server says it changed or returned, or nil if it does not say.
	Rows *int `json:"rows,omitempty"`
	// IsUndone says that it was rolled back, or that its transaction has not been committed yet.
	IsUndone bool `json:"is_undone,omitempty"`
}

// A Part is one of the statements of a query, to each of which the server sends a result.
type Part struct {
	Action    Action
	Savepoint string // a hash of its name
	// IsIncidental says that the query adds up, but not in this part, which therefore counts neither for Rows nor IsUndone.
	IsIncidental bool
}

// An Action is what a statement does to its transaction, as far as the server's status does not show it.
type Action uint8

// The actions.
const (
	NoAction Action = iota
	Commit
	CommitAndBegin // as BEGIN does in MySQL
	Rollback
	SetSavepoint
	ReleaseSavepoint
	RollbackToSavepoint
)

// Limits on the size of a Statement.
const (
	maxText  = 200 // bytes of Text
	maxName  = 100 // bytes of a table's name or of a key
	maxNames = 64
	maxParts = 1024
)

// Unknown stands for a statement whose text is not known, such as one that was never prepared.
var Unknown = &Statement{Text: "(an unknown statement)", Shape: "unknown"}
