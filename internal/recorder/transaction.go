package recorder

// This file records transactions. A transaction is one operation, "txn", whose input lists its steps as [verb key
// value], and whose output repeats them with the values that were read. For example, the input [["r" 1 null] ["w"
// 2 5]] may have the output [["r" 1 4] ["w" 2 5]]. As in Jepsen, a step of a transaction is called a
// micro-operation.
//
// An OpenTxn collects the steps of an interactive transaction, and Atomic records a single call that makes several
// steps, such as a batch of writes.

import (
	"errors"

	"pinyon/engine/history"
)

// A MicroOp is one step of a transaction, as a history has it.
type MicroOp struct {
	// Verb is "r" (read), "w" (write), "delete", "scan", "append", or "list" for a read of a list.
	Verb string
	// Key is the key, or for a scan its range; see RangeOf.
	Key history.Value
	// Value is what the step writes, or else null.
	Value history.Value
}

func (m MicroOp) writes() bool { return m.Verb == "w" || m.Verb == "delete" || m.Verb == "append" }

// recorded returns the step as [verb key value]. For a read, the value is the argument read.
func (m MicroOp) recorded(read history.Value) history.Value {
	if m.writes() {
		read = m.Value
	} else if m.Verb == "list" {
		m.Verb = "r"
	}
	return history.Array(history.String(m.Verb), m.Key, read)
}

// transactionOp returns the input of a transaction with these steps. A transaction on lists needs the model
// "list-append".
func transactionOp(steps []MicroOp) Op {
	op := Op{F: "txn"}
	asked := make([]history.Value, len(steps))
	for i, m := range steps {
		asked[i] = m.recorded(history.Null)
		if m.Verb == "append" || m.Verb == "list" {
			op.Model = "list-append"
			op.lists = true
		}
	}
	op.In = history.Array(asked...)
	return op
}

// transactionOutput returns the output of a transaction in which steps[i] read the value read[i].
func transactionOutput(steps []MicroOp, read []history.Value) history.Value {
	done := make([]history.Value, len(steps))
	for i, m := range steps {
		done[i] = m.recorded(read[i])
	}
	return history.Array(done...)
}

// RangeOf returns the range of a scan. Absent bounds and zero values are left out.
func RangeOf(from, to history.Value, prefix string, limit int, reverse bool) history.Value {
	var fields []history.Member
	field := func(name string, v history.Value, set bool) {
		if set {
			fields = append(fields, history.Member{Key: history.String(name), Value: v})
		}
	}
	field("from", from, from != history.Absent)
	field("to", to, to != history.Absent)
	field("prefix", history.String(prefix), prefix != "")
	field("limit", history.Int(int64(limit)), limit != 0)
	field("reverse", history.True, reverse)
	r, _ := history.Object(fields...) // it fails only for duplicate names
	return r
}

// Rows collects what a scan or a listing yields.
type Rows struct {
	Limit int // 0: none
	rows  []history.Value
}

// Add adds a row, and reports whether more are wanted.
func (r *Rows) Add(key, value history.Value) bool {
	r.rows = append(r.rows, history.Array(key, value))
	return r.Limit == 0 || len(r.rows) < r.Limit
}

// Value returns the rows as they came.
func (r *Rows) Value() history.Value { return history.Array(r.rows...) }

// An OpenTxn is a transaction that an EncodingClient has begun. That is a client of a built-in model which
// converts keys and values to history.Values at once (Encode), and records its calls in the Client log.
type OpenTxn struct {
	*EncodingClient
	// op is the input in the log. It is filled in at the end, when all steps are known.
	op *Op
	// entry is the running operation in the log. It is nil after the end, or after a misuse.
	entry *entry[*Op, result]
	ended bool
	steps []MicroOp
	// read has the result of each of steps.
	read []history.Value
	// pendingWriteErr is the error of a write that may or may not have had an effect. A history cannot express
	// that, so the transaction must not commit.
	pendingWriteErr error
}

// Begin starts to record a transaction, whose first call is begin. If that fails, so has the transaction.
func (c *EncodingClient) Begin(begin func() error) (*OpenTxn, error) {
	if c == nil {
		panic(zeroClientMessage)
	}
	tx := &OpenTxn{EncodingClient: c, op: &Op{F: "txn"}}
	tx.entry = c.log.begin("", tx.op, FuncSite(begin))
	if err := begin(); err != nil {
		tx.end(NoEffect(err))
		return tx, unmarked(err)
	}
	return tx, nil
}

// Step records the step m, given the result and the error of its call, and returns that error. A read with an
// error is left out, as is a write that certainly had no effect.
func (tx *OpenTxn) Step(m MicroOp, read history.Value, err error) error {
	switch outcome := outcomeOf(err); {
	case tx.ended:
		tx.log.recording.misused("%v used a transaction that has ended", tx.log)
	case outcome == history.Info && m.writes():
		tx.pendingWriteErr = err
		fallthrough
	case outcome == history.OK:
		tx.steps = append(tx.steps, m)
		tx.read = append(tx.read, read)
	}
	// The user gets the error without the mark of NoEffect.
	return unmarked(err)
}

// Commit ends the transaction with the outcome of call.
func (tx *OpenTxn) Commit(call func() error) error {
	err := call()
	if tx.ended {
		tx.log.recording.misused("%v committed a transaction that has ended", tx.log)
	} else if tx.pendingWriteErr != nil && outcomeOf(err) != history.Fail {
		tx.log.recording.misused("%v committed a transaction in which a write had returned the error %q; abort it, "+
			"or mark the error with Failed", tx.log, tx.pendingWriteErr)
	}
	tx.end(err)
	return unmarked(err)
}

// errAborted is the error of a transaction that the test itself gave up.
var errAborted = errors.New("aborted by the test")

// Abort ends the transaction without effect, unless it has ended.
func (tx *OpenTxn) Abort() { tx.end(NoEffect(errAborted)) }

// end logs the return of the transaction with the outcome of err, unless that has been done.
func (tx *OpenTxn) end(err error) {
	tx.ended = true
	if tx.entry == nil {
		return
	}
	op := transactionOp(tx.steps)
	tx.log.mu.Lock()
	*tx.op = op
	tx.log.mu.Unlock()
	tx.log.end(tx.entry, result{value: transactionOutput(tx.steps, tx.read)}, err)
	tx.entry = nil
}

// Atomic records a call that makes all of the steps at once. These are either one read, whose result call returns,
// or only writes.
func (c *EncodingClient) Atomic(steps []MicroOp, at Site, call func() (history.Value, error)) error {
	return c.Do(transactionOp(steps), at, atomically(steps, call))
}

// atomically wraps the call of Atomic, so that it returns the output of the transaction. Writes need no output.
func atomically(steps []MicroOp, call func() (history.Value, error)) func() (history.Value, error) {
	return func() (history.Value, error) {
		v, err := call()
		if err != nil || len(steps) == 0 || steps[0].writes() {
			return history.Absent, err
		}
		return transactionOutput(steps, []history.Value{v}), nil
	}
}

// SortKey is Encode for a key of an ordered store. It reports a misuse if the encoded key would not sort as the
// store's keys do.
func (c *EncodingClient) SortKey(p any) history.Value {
	key := c.Encode(p)
	if key.Kind() == history.KindObject {
		c.log.recording.misused("%v: the key %s is not text or a number, and would not keep its order; "+
			"record all keys as numbers, or in hexadecimal", c.log, key.Label())
	}
	return key
}
