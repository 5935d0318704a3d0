package pinyon

// This file lets a Go test check an ordered key-value store and its transactions. It has two halves.
// StressStore generates transactions and runs them on a Store, which is a struct of the user's
// functions. RecordStore and its clients record the transactions that a test makes by itself.
//
// Both produce a history for the built-in model "rw-register" (or "list-append", if lists are used).
// In it, one operation is a whole transaction: a list of micro-operations (recorder.MicroOp), each
// with a verb, a key and a value. The verbs are "r" (read), "w" (write), "delete", "scan", "append"
// and "list" (read a list). A call such as Get outside a transaction counts as a transaction of its own.
//
// For the stress test, g.MicroOp(verb) generates one micro-operation, and g.MicroOps(verbs) those of a
// transaction. Their arguments are numbers: First is the key or the start of a scan, End is the end of a
// scan, and ValueNumber is the value to write, or 0. recorder.AtomicStep makes a step of micro-operations
// that one call performs, and recorder.TransactionStep one that runs them in a transaction.
//
// For a recording, c.log.Atomic logs one call as a transaction. OpenTxn.Step adds a micro-operation to an
// open transaction, given what it read and its error, and returns that error.

import (
	"cmp"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/recorder"
)

// A Store is an ordered key-value store that starts empty, for [StressStore]. Each call is
// one transaction. Nil functions are not tested, and errors mean what they do for [Client.Do].
type Store[K, V any] struct {
	// Get reports a missing key with ok = false and a nil error, because a call that returns an
	// error has no result that could be checked.
	Get    func(key K) (value V, ok bool, err error)
	Put    func(key K, value V) error
	Delete func(key K) error
	// Batch makes all of the writes at once, in their order.
	Batch func(writes []Write[K, V]) error
	// Scan yields the keys that are at least from and less than to, in order, until yield returns false.
	Scan func(from, to K, yield func(K, V) bool) error

	// Update begins a transaction and calls body. It aborts if body returns an error, and
	// otherwise commits. It may retry. Mark the error of a conflict with [Failed].
	Update func(body func(Txn[K, V]) error) error
	// View is Update for a transaction that only reads.
	View func(body func(Txn[K, V]) error) error

	// Background is work without a visible effect, such as a compaction or a flush. It is called
	// before, between and during the other calls, and may overlap another call of Background.
	Background func() error

	Close func() error // called at the end of each round
}

// A Txn is an open transaction of a [Store]. Nil functions are not tested.
type Txn[K, V any] struct {
	Get    func(key K) (value V, ok bool, err error)
	Put    func(key K, value V) error
	Delete func(key K) error
	Scan   func(from, to K, yield func(K, V) bool) error

	// Append and List are for a store that has a list under each key. The other functions of
	// such a Txn must be nil.
	Append func(key K, value V) error
	List   func(key K) ([]V, error)
}

// A Write is a put or a delete in a batch.
type Write[K, V any] struct {
	Key    K
	Value  V
	Delete bool
}

// StressStore is [Stress] for an ordered store and its transactions. They must be strictly
// serializable, unless [StressOptions.Level] names another isolation level. K and V are as for
// [StressMap]. Transactions that scan also insert up to 64 keys beyond [StressOptions.Keys], to find
// phantoms: rows that appear in a range that another transaction has scanned.
func StressStore[K, V any](t TB, fresh func() Store[K, V], o ...StressOptions) {
	t.Helper()
	runStress(t, recorder.ObjectSpec{
		Model: "rw-register",
		New: func() (any, func() error) {
			s := fresh()
			return &s, s.Close
		},
		StepKinds: func(object any) []recorder.StepKind { return object.(*Store[K, V]).stepKinds() },
	}, o)
}

// stepKinds returns a step kind for each function of a store. The steps are given the store of the
// current round as object; the receiver only shows which functions the user has set.
func (s *Store[K, V]) stepKinds() []recorder.StepKind {
	type storeCall = func(object any) (history.Value, error)

	// singleKind returns the kind of step that runs one micro-operation outside any transaction.
	singleKind := func(name, verb string, implemented bool) recorder.StepKind {
		generate := func(g *recorder.Generator) recorder.Step {
			microOps := attachRunFuncs[K, V](g, g.MicroOp(verb))
			return recorder.AtomicStep(microOps, func([]recorder.GeneratedMicroOp) storeCall {
				return func(object any) (history.Value, error) {
					// Run expects a transaction, so the store's own functions are presented as one.
					s := object.(*Store[K, V])
					return microOps[0].Run(&Txn[K, V]{Get: s.Get, Put: s.Put, Delete: s.Delete, Scan: s.Scan})
				}
			})
		}
		reads := verb == "r" || verb == "scan"
		return recorder.StepKind{Name: name, Implemented: implemented, HasResult: reads, Generate: generate}
	}
	generateBatch := func(g *recorder.Generator) recorder.Step {
		all := g.MicroOps([]string{"w", "w", "w", "delete"}) // puts are three times as likely as deletes
		// The function is also called with subsets of all, when a failure is shrunk.
		return recorder.AtomicStep(all, func(microOps []recorder.GeneratedMicroOp) storeCall {
			writes := make([]Write[K, V], len(microOps))
			for i, m := range microOps {
				writes[i] = Write[K, V]{Key: recorder.FromNumber[K](g, m.First), Delete: m.ValueNumber == 0}
				if !writes[i].Delete {
					writes[i].Value = recorder.FromNumber[V](g, m.ValueNumber)
				}
			}
			return func(object any) (history.Value, error) {
				// The store gets a copy, because it may modify the slice and the step runs again.
				return history.Absent, object.(*Store[K, V]).Batch(append([]Write[K, V](nil), writes...))
			}
		})
	}
	return []recorder.StepKind{
		singleKind("Get", "r", s.Get != nil),
		singleKind("Put", "w", s.Put != nil),
		singleKind("Delete", "delete", s.Delete != nil),
		singleKind("Scan", "scan", s.Scan != nil),
		{Name: "Batch", Implemented: s.Batch != nil, Generate: generateBatch},
		s.transactionKind("Update", true),
		s.transactionKind("View", false),
		recorder.BackgroundKind(s.Background != nil, func(s any) error { return s.(*Store[K, V]).Background() }),
	}
}

// transactionKind returns the kind of step that runs a random transaction: by Store.Update if
// mayWrite is set, and otherwise by Store.View.
func (s *Store[K, V]) transactionKind(name string, mayWrite bool) recorder.StepKind {
	transact := func(object any, body func(tx any) error) error {
		run := object.(*Store[K, V]).View
		if mayWrite {
			run = object.(*Store[K, V]).Update
		}
		if run == nil {
			return nil
		}
		return run(func(tx Txn[K, V]) error { return body(&tx) })
	}

	// Only an open transaction shows which functions of Txn the user has set. Probe opens and aborts one.
	var verbs []string // those that transactions may use; nil if the store has no such transactions
	recorder.Probe(s, transact, func(openTxn any) {
		tx := openTxn.(*Txn[K, V])
		verbs = nil // the store may retry, and so call this function again
		offer := func(verb string, implemented bool) {
			if implemented {
				verbs = append(verbs, verb)
			}
		}
		offer("r", tx.Get != nil)
		offer("scan", tx.Scan != nil)
		offer("list", tx.List != nil)
		if mayWrite {
			offer("w", tx.Put != nil)
			offer("w", tx.Put != nil) // puts are twice as likely as the other writes
			offer("delete", tx.Delete != nil)
			offer("append", tx.Append != nil)
		}
	})
	generate := func(g *recorder.Generator) recorder.Step {
		microOps := attachRunFuncs[K, V](g, g.MicroOps(verbs)...)
		aborts := mayWrite && g.IntN(10) == 0 // tests that the writes of an aborted transaction stay invisible
		return recorder.TransactionStep(microOps, aborts, transact)
	}
	return recorder.StepKind{Name: name, Implemented: verbs != nil, HasResult: true, Generate: generate}
}

// attachRunFuncs sets the Run function of each generated micro-operation, and returns microOps. Run
// performs the micro-operation on a *Txn, and returns what it read, or history.Absent for a write.
//
// Keys and values are generated and recorded as numbers. recorder.FromNumber converts them to the
// user's types, and recorder.ToNumber converts them back.
func attachRunFuncs[K, V any](g *recorder.Generator, microOps ...recorder.GeneratedMicroOp) []recorder.GeneratedMicroOp {
	for i, m := range microOps {
		key := recorder.FromNumber[K](g, m.First) // of a scan: where it starts
		scanEnd := recorder.FromNumber[K](g, m.End)
		value := recorder.FromNumber[V](g, m.ValueNumber)
		microOps[i].Run = func(openTxn any) (history.Value, error) {
			tx := openTxn.(*Txn[K, V])
			switch m.Verb {
			case "r":
				v, ok, err := tx.Get(key)
				return recorder.Found(v, ok), err // ToNumber(v), or null unless ok
			case "w":
				return history.Absent, tx.Put(key, value)
			case "delete":
				return history.Absent, tx.Delete(key)
			case "append":
				return history.Absent, tx.Append(key, value)
			case "list":
				list, err := tx.List(key)
				return history.Array(algo.Map(list, recorder.ToNumber)...), err
			default: // "scan"
				rows := recorder.Rows{Limit: m.Limit}
				yield := func(k K, v V) bool { return rows.Add(recorder.ToNumber(k), recorder.ToNumber(v)) }
				err := tx.Scan(key, scanEnd, yield)
				return rows.Value(), err
			}
		}
	}
	return microOps
}

// RecordStore is [Record] for an ordered store that starts empty, and its transactions. They
// must be strictly serializable, unless [Options.Level] names another isolation level.
func RecordStore[K cmp.Ordered, V comparable](t TB, o ...Options) *Recorder[StoreClient[K, V]] {
	t.Helper()
	// recordEncoding starts a recording for a built-in model, whose clients embed an encodingClient with their
	// log. history.Absent asks for the model's own initial value.
	r := recordEncoding[StoreClient[K, V]](t, "rw-register", history.Absent, o)
	recorder.MustCompare[V](r.test, "store") // fails the test if values of type V cannot be compared by content
	return r
}

// A Range says which rows a scan asks for. The zero Range asks for all. The order of the
// rows is checked if it has a Limit or is in Reverse.
type Range[K any] struct {
	From, To *K     // From is included, To is not, also in Reverse; nil: no such bound
	Prefix   string // every key must begin with it
	Limit    int    // the most rows to return; 0: all. A scan that stops early must set it
	Reverse  bool
}

// A StoreClient is a client of [RecordStore]. Each method but Begin records one
// transaction, and works like [Client.Do].
type StoreClient[K cmp.Ordered, V comparable] struct{ encodingClient }

// Get records a call that returns the value under key, and whether there is one.
func (c StoreClient[K, V]) Get(key K, call func() (V, bool, error)) (v V, ok bool, err error) {
	read := c.microOp("r", &key, nil)
	err = c.log.Atomic([]recorder.MicroOp{read}, recorder.FuncSite(call), func() (history.Value, error) {
		v, ok, err = call()
		return c.log.Found(&v, ok), err
	})
	return v, ok, err
}

// Put records a call that stores v under key.
func (c StoreClient[K, V]) Put(key K, v V, call func() error) error {
	return c.Batch([]Write[K, V]{{Key: key, Value: v}}, call)
}

// Delete records a call that removes key, present or not.
func (c StoreClient[K, V]) Delete(key K, call func() error) error {
	return c.Batch([]Write[K, V]{{Key: key, Delete: true}}, call)
}

// Batch records a call that makes all of the writes at once, in their order.
func (c StoreClient[K, V]) Batch(writes []Write[K, V], call func() error) error {
	microOps := make([]recorder.MicroOp, len(writes))
	for i, w := range writes {
		microOps[i] = c.microOp("w", &w.Key, &w.Value)
		if w.Delete {
			microOps[i] = c.microOp("delete", &w.Key, nil)
		}
	}
	return c.log.Atomic(microOps, recorder.FuncSite(call), func() (history.Value, error) {
		return history.Absent, call()
	})
}

// Scan records a call that yields the rows of r, as they were at one moment. yield returns
// false when the limit is reached.
func (c StoreClient[K, V]) Scan(r Range[K], call func(yield func(K, V) bool) error) error {
	step, run := c.prepareScan(r, call)
	return c.log.Atomic([]recorder.MicroOp{step}, recorder.FuncSite(call), run)
}

// prepareScan returns the micro-operation that records a scan of r, and a function that performs the
// scan by call and returns the rows as the history records them.
func (c StoreClient[K, V]) prepareScan(r Range[K],
	call func(yield func(K, V) bool) error) (recorder.MicroOp, func() (history.Value, error)) {
	var from, to history.Value // the zero Value is history.Absent, which means no bound
	if r.From != nil {
		from = c.log.SortKey(r.From)
	}
	if r.To != nil {
		to = c.log.SortKey(r.To)
	}
	scan := recorder.MicroOp{Verb: "scan", Key: recorder.RangeOf(from, to, r.Prefix, r.Limit, r.Reverse)}
	return scan, func() (history.Value, error) {
		rows := recorder.Rows{Limit: r.Limit}
		err := call(func(k K, v V) bool { return rows.Add(c.log.SortKey(&k), c.log.Encode(&v)) })
		return rows.Value(), err
	}
}

// microOp returns a micro-operation as the history records it. v is the value that it writes, or nil.
// SortKey encodes the key such that the recorded keys sort as the user's keys do.
func (c StoreClient[K, V]) microOp(verb string, key *K, v *V) recorder.MicroOp {
	return recorder.MicroOp{Verb: verb, Key: c.log.SortKey(key), Value: c.log.Found(v, v != nil)}
}

// Begin records a call that begins a transaction. Unless that returns an error, the
// transaction must end with Commit or Abort before the client does anything else.
func (c StoreClient[K, V]) Begin(call func() error) (TxnClient[K, V], error) {
	open, err := c.log.Begin(call)
	return TxnClient[K, V]{client: c, open: open}, err
}

// A TxnClient records the steps of a transaction, which see its own writes. A step that
// returns an error is left out. If it was a write, and the error is not marked with [Failed],
// the transaction must not commit. One recording may use either Append and List, or Get, Put,
// Delete and Scan, but not both groups.
type TxnClient[K cmp.Ordered, V comparable] struct {
	client StoreClient[K, V]
	open   *recorder.OpenTxn // collects the steps, and logs them as one operation when the transaction ends
}

// Get records a call that returns the value under key, and whether there is one.
func (tx TxnClient[K, V]) Get(key K, call func() (V, bool, error)) (V, bool, error) {
	v, ok, err := call()
	return v, ok, tx.open.Step(tx.client.microOp("r", &key, nil), tx.open.Found(&v, ok), err)
}

// Put records a call that stores v under key.
func (tx TxnClient[K, V]) Put(key K, v V, call func() error) error {
	return tx.open.Step(tx.client.microOp("w", &key, &v), history.Absent, call())
}

// Delete records a call that removes key, present or not.
func (tx TxnClient[K, V]) Delete(key K, call func() error) error {
	return tx.open.Step(tx.client.microOp("delete", &key, nil), history.Absent, call())
}

// Scan is [StoreClient.Scan] as a step of the transaction.
func (tx TxnClient[K, V]) Scan(r Range[K], call func(yield func(K, V) bool) error) error {
	step, run := tx.client.prepareScan(r, call)
	rows, err := run()
	return tx.open.Step(step, rows, err)
}

// Append records a call that adds v to the end of the list under key.
func (tx TxnClient[K, V]) Append(key K, v V, call func() error) error {
	return tx.open.Step(tx.client.microOp("append", &key, &v), history.Absent, call())
}

// List records a call that returns the list under key.
func (tx TxnClient[K, V]) List(key K, call func() ([]V, error)) ([]V, error) {
	list, err := call()
	return list, tx.open.Step(tx.client.microOp("list", &key, nil), tx.open.Encode(&list), err)
}

// Commit records a call that commits. An error means that the transaction may have
// committed or may yet, unless it is marked with [Failed], as a conflict should be.
func (tx TxnClient[K, V]) Commit(call func() error) error { return tx.open.Commit(call) }

// Abort records that the transaction will never commit. After Commit it does nothing, so it
// may be deferred.
func (tx TxnClient[K, V]) Abort() { tx.open.Abort() }
