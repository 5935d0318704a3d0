package pinyon

// This file has the recorders for common kinds of object: RecordKV, RecordQueue, RecordMutex and so
// on. Each is Record with a built-in model, so the user needs to write none. Each has a client type with
// one method for each operation of the model. Such a method runs the user's call, and logs the
// operation with its arguments and its result. The log is checked when the test ends.
//
// The methods only pass the name of the operation to the client's log, of which there are two kinds
// (typedClient and encodingClient, at the end of the file). The log's methods are named after the
// result of the call: Void for none, Bool, Value, and Optional for a value that may be missing. In a
// recorder.Op, F is the name of the operation, In is its input, and Spurious allows the result false
// whenever another call overlaps it. recorder.FuncSite finds the call's place in the user's source.
// recorder.Put, recorder.Cas (compare-and-swap) and so on are the names of operations for a typedClient.

import (
	"time"

	"pinyon/engine/history"
	"pinyon/internal/recorder"
)

// RecordKV is [Record] for a key-value store that starts empty.
func RecordKV[K, V comparable](t TB, o ...Options) *Recorder[KVClient[K, V]] {
	t.Helper()
	return recordTyped[KVClient[K, V]](t, "kv", nil, o)
}

// A KVClient is a client of [RecordKV]. Its methods work like [Client.Do].
type KVClient[K, V comparable] struct{ typedClient[K, V] }

// Put records a call that stores v under key.
func (c KVClient[K, V]) Put(key K, v V, call func() error) error {
	return c.log.Void(call, recorder.Put, key, v)
}

// Get records a call that returns the value under key, and whether there is one.
func (c KVClient[K, V]) Get(key K, call func() (V, bool, error)) (V, bool, error) {
	return c.log.Optional(call, recorder.Get, key)
}

// Delete records a call that removes key, present or not.
func (c KVClient[K, V]) Delete(key K, call func() error) error {
	return c.log.Void(call, recorder.Delete, key)
}

// CompareAndSwap records a call that stores new if key holds old, and reports whether it did.
func (c KVClient[K, V]) CompareAndSwap(key K, old, new V, call func() (bool, error)) (bool, error) {
	return c.log.Bool(call, recorder.Cas, key, old, new)
}

// CompareAndDelete records a call that removes key if it holds old, and reports whether it did.
func (c KVClient[K, V]) CompareAndDelete(key K, old V, call func() (bool, error)) (bool, error) {
	return c.log.Bool(call, recorder.CompareAndDelete, key, old)
}

// LoadOrStore records a call that returns the value under key, or finds none and stores v.
func (c KVClient[K, V]) LoadOrStore(key K, v V, call func() (actual V, loaded bool, err error)) (V, bool, error) {
	return c.log.Optional(call, recorder.GetOrPut, key, v)
}

// LoadAndDelete records a call that removes key, and returns its value if it had one.
func (c KVClient[K, V]) LoadAndDelete(key K, call func() (V, bool, error)) (V, bool, error) {
	return c.log.Optional(call, recorder.GetAndDelete, key)
}

// Swap records a call that stores v under key, and returns the previous value if there was one.
func (c KVClient[K, V]) Swap(key K, v V, call func() (V, bool, error)) (V, bool, error) {
	return c.log.Optional(call, recorder.Swap, key, v)
}

// Range records a call that yields every key and its value, without stopping early. As for sync.Map,
// it need not be a snapshot: it may read each key at a different moment, but must yield none twice.
func (c KVClient[K, V]) Range(call func(yield func(K, V) bool) error) error { return c.log.List(call) }

// Clear records a call that removes every key, not necessarily all at the same moment.
func (c KVClient[K, V]) Clear(call func() error) error {
	return c.log.Void(call, recorder.Clear, *new(K)) // the key is ignored
}

// RecordRegister is [Record] for a single value that starts as initial.
func RecordRegister[V comparable](t TB, initial V, o ...Options) *Recorder[RegisterClient[V]] {
	t.Helper()
	return recordTyped[RegisterClient[V]](t, "cas-register", &initial, o)
}

// A RegisterClient is a client of [RecordRegister]. Its methods work like [Client.Do].
type RegisterClient[V comparable] struct{ typedClient[noKey, V] }

// Write records a call that stores v.
func (c RegisterClient[V]) Write(v V, call func() error) error {
	return c.log.Void(call, recorder.Write, noKey{}, v)
}

// Read records a call that returns the value.
func (c RegisterClient[V]) Read(call func() (V, error)) (V, error) {
	return c.log.Value(call, recorder.Read, noKey{})
}

// CompareAndSwap records a call that stores new if the value is old, and reports whether it did.
func (c RegisterClient[V]) CompareAndSwap(old, new V, call func() (bool, error)) (bool, error) {
	return c.log.Bool(call, recorder.Cas, noKey{}, old, new)
}

// RecordCounter is [Record] for a counter that starts at 0.
func RecordCounter(t TB, o ...Options) *Recorder[CounterClient] {
	t.Helper()
	return recordTyped[CounterClient](t, "counter", nil, o)
}

// A CounterClient is a client of [RecordCounter]. Its methods work like [Client.Do].
type CounterClient struct{ typedClient[noKey, int64] }

// Add records a call that adds n.
func (c CounterClient) Add(n int64, call func() error) error {
	return c.log.Void(call, recorder.Add, noKey{}, n)
}

// AddAndGet records a call that adds n and returns the new sum.
func (c CounterClient) AddAndGet(n int64, call func() (int64, error)) (int64, error) {
	return c.log.Value(call, recorder.AddAndGet, noKey{}, n)
}

// Read records a call that returns the sum.
func (c CounterClient) Read(call func() (int64, error)) (int64, error) {
	return c.log.Value(call, recorder.Read, noKey{})
}

// RecordSet is [Record] for a set that starts empty.
func RecordSet[V comparable](t TB, o ...Options) *Recorder[SetClient[V]] {
	t.Helper()
	return recordTyped[SetClient[V]](t, "set", nil, o)
}

// A SetClient is a client of [RecordSet]. Its methods work like [Client.Do].
type SetClient[V comparable] struct{ typedClient[noKey, V] }

// Add records a call that adds v and reports whether it was new.
func (c SetClient[V]) Add(v V, call func() (bool, error)) (bool, error) {
	return c.log.Bool(call, recorder.Add, noKey{}, v)
}

// Remove records a call that removes v and reports whether it was present.
func (c SetClient[V]) Remove(v V, call func() (bool, error)) (bool, error) {
	return c.log.Bool(call, recorder.Remove, noKey{}, v)
}

// Contains records a call that reports whether v is present.
func (c SetClient[V]) Contains(v V, call func() (bool, error)) (bool, error) {
	return c.log.Bool(call, recorder.Contains, noKey{}, v)
}

// RecordQueue is [Record] for a first-in, first-out queue that starts empty. [Options.Model] may
// name another: "unordered-queue", "priority-queue" or "priority-queue:min", and each with a
// limit, as in "queue:capacity=4".
func RecordQueue[V comparable](t TB, o ...Options) *Recorder[QueueClient[V]] {
	t.Helper()
	model, o := extractModel(o, "queue")
	return recordTyped[QueueClient[V]](t, model, nil, o)
}

// A QueueClient is a client of [RecordQueue]. Its methods work like [Client.Do].
type QueueClient[V comparable] struct{ typedClient[noKey, V] }

// Enqueue records a call that adds v at the back.
func (c QueueClient[V]) Enqueue(v V, call func() error) error {
	return c.log.Void(call, recorder.Enqueue, noKey{}, v)
}

// TryEnqueue records a call that adds v unless the queue is full, and reports whether it did.
// The model needs a capacity. If the queue may also refuse because it lost a race, return an
// error marked with [Failed] in place of false.
func (c QueueClient[V]) TryEnqueue(v V, call func() (bool, error)) (bool, error) {
	return c.log.Bool(call, recorder.Enqueue, noKey{}, v)
}

// Dequeue records a call that takes the front element, or reports that there is none.
func (c QueueClient[V]) Dequeue(call func() (V, bool, error)) (V, bool, error) {
	return c.log.Optional(call, recorder.Dequeue, noKey{})
}

// RecordStack is [Record] for a stack that starts empty.
func RecordStack[V comparable](t TB, o ...Options) *Recorder[StackClient[V]] {
	t.Helper()
	return recordTyped[StackClient[V]](t, "stack", nil, o)
}

// A StackClient is a client of [RecordStack]. Its methods work like [Client.Do].
type StackClient[V comparable] struct{ typedClient[noKey, V] }

// Push records a call that adds v on top.
func (c StackClient[V]) Push(v V, call func() error) error {
	return c.log.Void(call, recorder.Push, noKey{}, v)
}

// Pop records a call that takes the top element, or reports that there is none.
func (c StackClient[V]) Pop(call func() (V, bool, error)) (V, bool, error) {
	return c.log.Optional(call, recorder.Pop, noKey{})
}

// RecordMutex is [Record] for a lock that starts free and that any client may release.
func RecordMutex(t TB, o ...Options) *Recorder[MutexClient] {
	t.Helper()
	return recordTyped[MutexClient](t, "mutex", nil, o)
}

// A MutexClient is a client of [RecordMutex]. Its methods work like [Client.Do].
type MutexClient struct {
	// A lock has no values. int64 reuses the code that is compiled for CounterClient anyway.
	typedClient[noKey, int64]
}

// Lock records a call that waits for the lock and takes it.
func (c MutexClient) Lock(call func() error) error {
	return c.log.Void(call, recorder.Acquire, noKey{})
}

// TryLock records a call that takes the lock if it is free, and reports whether it did.
func (c MutexClient) TryLock(call func() (bool, error)) (bool, error) {
	return c.log.Bool(call, recorder.TryAcquire, noKey{})
}

// Unlock records a call that releases the lock.
func (c MutexClient) Unlock(call func() error) error {
	return c.log.Void(call, recorder.Release, noKey{})
}

// RecordRWMutex is [Record] for a read-write lock that starts free. A client releases what it
// took. As in package sync, TryLock and TryRLock may fail spuriously while another call runs.
func RecordRWMutex(t TB, o ...Options) *Recorder[RWMutexClient] {
	t.Helper()
	return recordEncoding[RWMutexClient](t, "rw-mutex", history.Absent, o)
}

// An RWMutexClient is a client of [RecordRWMutex]. Its methods work like [Client.Do].
type RWMutexClient struct{ encodingClient }

// Lock records a call that waits for the lock and takes it for writing.
func (c RWMutexClient) Lock(call func() error) error {
	return c.log.Void(recorder.Op{F: "acquire-write"}, call)
}

// RLock records a call that waits for the lock and takes it for reading.
func (c RWMutexClient) RLock(call func() error) error {
	return c.log.Void(recorder.Op{F: "acquire-read"}, call)
}

// TryLock records a call that reports whether it took the lock for writing.
func (c RWMutexClient) TryLock(call func() (bool, error)) (bool, error) {
	return c.log.Bool(recorder.Op{F: "try-acquire-write", Spurious: true}, call)
}

// TryRLock records a call that reports whether it took the lock for reading.
func (c RWMutexClient) TryRLock(call func() (bool, error)) (bool, error) {
	return c.log.Bool(recorder.Op{F: "try-acquire-read", Spurious: true}, call)
}

// Unlock records a call that releases the lock, for reading or for writing.
func (c RWMutexClient) Unlock(call func() error) error {
	return c.log.Void(recorder.Op{F: "release"}, call)
}

// RecordSemaphore is [Record] for a semaphore whose permits start free. TryAcquire may fail
// spuriously while another call runs.
func RecordSemaphore(t TB, permits int64, o ...Options) *Recorder[SemaphoreClient] {
	t.Helper()
	return recordEncoding[SemaphoreClient](t, "semaphore", history.Int(permits), o)
}

// A SemaphoreClient is a client of [RecordSemaphore]. Its methods work like [Client.Do].
type SemaphoreClient struct{ encodingClient }

// Acquire records a call that waits for n permits and takes them.
func (c SemaphoreClient) Acquire(n int64, call func() error) error {
	return c.log.Void(recorder.Op{F: "acquire", In: history.Int(n)}, call)
}

// TryAcquire records a call that reports whether it took n permits.
func (c SemaphoreClient) TryAcquire(n int64, call func() (bool, error)) (bool, error) {
	return c.log.Bool(recorder.Op{F: "try-acquire", In: history.Int(n), Spurious: true}, call)
}

// Release records a call that gives back n permits, whoever took them.
func (c SemaphoreClient) Release(n int64, call func() error) error {
	return c.log.Void(recorder.Op{F: "release", In: history.Int(n)}, call)
}

// RecordLease is [Record] for a lock that starts free, and lasts at least ttl from the call that
// got or renewed it. Each client is an owner.
func RecordLease(t TB, ttl time.Duration, o ...Options) *Recorder[LeaseClient] {
	t.Helper()
	// recordEncoding cannot make a LeaseClient, which has a second field, so its clients are wrapped.
	inner := recordEncoding[struct{ encodingClient }](t, "lease:ttl="+ttl.String(), history.Absent, o)
	newClient := func(created recorder.Site) LeaseClient {
		return LeaseClient{encodingClient: inner.newClient(created).encodingClient, ttl: ttl}
	}
	return &Recorder[LeaseClient]{test: inner.test, newClient: newClient}
}

// A LeaseClient is a client of [RecordLease]. Its methods work like [Client.Do].
type LeaseClient struct {
	encodingClient
	ttl time.Duration
}

// Acquire records a call that reports whether it got the lease.
func (c LeaseClient) Acquire(call func() (bool, error)) (bool, error) {
	return c.log.Bool(recorder.Op{F: "acquire"}, call)
}

// AcquireToken replaces Acquire for a lease with fencing tokens. Each new lease must have a greater token.
func (c LeaseClient) AcquireToken(call func() (token int64, ok bool, err error)) (token int64, ok bool, err error) {
	// One such operation switches the whole history to the model that also checks the tokens.
	op := recorder.Op{F: "acquire", Model: "fenced-lease:ttl=" + c.ttl.String()}
	return recordLookup(c.encodingClient, op, call)
}

// Renew records a call that restarts the time to live, and reports whether the client still held
// the lease.
func (c LeaseClient) Renew(call func() (bool, error)) (bool, error) {
	return c.log.Bool(recorder.Op{F: "renew"}, call)
}

// Release records a call that ends the lease, if the client holds it.
func (c LeaseClient) Release(call func() error) error {
	return c.log.Void(recorder.Op{F: "release"}, call)
}

// RecordIDs is [Record] for a generator of ids or timestamps: each must be greater than all that were
// returned before its call. Strings must consist of digits, or all have the same length. [Options.Model]
// may ask less: "client-monotonic-ids" (each client's own ids grow) or "unique-ids" (the ids differ).
func RecordIDs[V comparable](t TB, o ...Options) *Recorder[IDClient[V]] {
	t.Helper()
	model, o := extractModel(o, "monotonic-ids")
	r := recordEncoding[IDClient[V]](t, model, history.Absent, o)
	recorder.MustCompare[V](r.test, "ids") // fails the test if values of type V cannot be compared by content
	return r
}

// An IDClient is a client of [RecordIDs].
type IDClient[V comparable] struct{ encodingClient }

// Next records a call that returns a new id, like [Client.Do].
func (c IDClient[V]) Next(call func() (V, error)) (id V, err error) {
	err = c.log.Do(recorder.Op{F: "next"}, recorder.FuncSite(call), func() (history.Value, error) {
		id, err = call()
		return c.log.Encode(&id), err
	})
	return id, err
}

// RecordCache is [Record] for a cache that starts empty. An entry may vanish at any time, but
// never come back or go stale. [Options.Model] adds the other rules of a [Cache]: "cache:ttl=5ms",
// "cache:dropped", "cache:late", or "cache:late:ttl=5ms".
func RecordCache[K, V comparable](t TB, o ...Options) *Recorder[CacheClient[K, V]] {
	t.Helper()
	model, o := extractModel(o, "cache")
	r := recordEncoding[CacheClient[K, V]](t, model, history.Absent, o)
	recorder.MustCompare[K](r.test, "cache")
	recorder.MustCompare[V](r.test, "cache")
	return r
}

// A CacheClient is a client of [RecordCache]. Its methods work like [Client.Do].
type CacheClient[K, V comparable] struct{ encodingClient }

// Get records a call that returns the value under key, and whether there is one.
func (c CacheClient[K, V]) Get(key K, call func() (V, bool, error)) (V, bool, error) {
	return recordLookup(c.encodingClient, c.keyedOp("get", key, history.Absent), call)
}

// GetOrSet records a call that returns the value under key, or finds none and stores v.
func (c CacheClient[K, V]) GetOrSet(key K, v V, call func() (old V, found bool, err error)) (V, bool, error) {
	return recordLookup(c.encodingClient, c.keyedOp("get-or-put", key, c.log.Encode(&v)), call)
}

// Set records a call that stores v under key. If the cache refuses it, return an error marked with [Failed].
func (c CacheClient[K, V]) Set(key K, v V, call func() error) error {
	return c.log.Void(c.keyedOp("put", key, c.log.Encode(&v)), call)
}

// SetWithTTL is Set for an entry that must be gone after ttl.
func (c CacheClient[K, V]) SetWithTTL(key K, v V, ttl time.Duration, call func() error) error {
	input := history.Array(c.log.Encode(&v), history.String(ttl.String()))
	return c.log.Void(c.keyedOp("put-with-ttl", key, input), call)
}

// Delete records a call that removes key, present or not.
func (c CacheClient[K, V]) Delete(key K, call func() error) error {
	return c.log.Void(c.keyedOp("delete", key, history.Absent), call)
}

// Clear records a call that removes every key, not necessarily all at the same moment.
func (c CacheClient[K, V]) Clear(call func() error) error {
	return c.log.Void(recorder.Op{F: "clear"}, call)
}

// Wait records a call that returns when all earlier sets have been applied or dropped. It matters
// only for the model "cache:late", in which a set may take effect after it has returned.
func (c CacheClient[K, V]) Wait(call func() error) error {
	return c.log.Void(recorder.Op{F: "wait"}, call)
}

// keyedOp returns the cache operation with this name, key and input, which may be history.Absent.
func (c CacheClient[K, V]) keyedOp(name string, key K, input history.Value) recorder.Op {
	return recorder.Op{F: name, Key: c.log.Encode(&key).Label(), In: input}
}

// recordLookup runs a call that may find a value, and logs it as op. A miss is logged as null.
func recordLookup[V any](c encodingClient, op recorder.Op, call func() (V, bool, error)) (v V, ok bool, err error) {
	err = c.log.Do(op, recorder.FuncSite(call), func() (history.Value, error) {
		v, ok, err = call()
		return c.log.Found(&v, ok), err
	})
	return v, ok, err
}

// extractModel is for the recorders that let Options.Model choose among several models. It returns
// the chosen model, or else defaultModel, and a copy of the options without it.
func extractModel(o []Options, defaultModel string) (model string, rest []Options) {
	if len(o) != 1 || o[0].Model == "" {
		return defaultModel, o
	}
	options := o[0]
	options.Model = ""
	return o[0].Model, []Options{options}
}

// encodingClient is embedded in the clients that convert each argument and result to a history.Value
// during the call. That is slower than a typedClient, but an operation may have any shape, and a
// user's build compiles almost no code for the user's types.
type encodingClient struct{ log *recorder.EncodingClient }

// Hint attaches a value, such as a revision, to the current or latest operation; see [Client.Hint].
func (c encodingClient) Hint(name string, value any) { c.log.Hint(name, value) }

// SetNode names the node that serves the client's calls from now on; see [Client.SetNode].
func (c encodingClient) SetNode(name string) { c.log.SetNode(name) }

// recordEncoding starts a recording for the built-in model with this name, whose clients, of type C,
// embed encodingClient. initial is the object's initial value; history.Absent means the model's own.
func recordEncoding[C ~struct{ encodingClient }](t TB, model string, initial history.Value, o []Options) *Recorder[C] {
	t.Helper()
	// newLog makes the log of one client. Its argument is the place at which the user created that client.
	test, newLog := recorder.Registered(t, model, initial, internalOptions(o))
	newClient := func(created recorder.Site) C { return C{encodingClient{newLog(created)}} }
	return &Recorder[C]{test: test, newClient: newClient}
}

// typedClient is embedded in the clients that log keys and values in the user's own types K and V. They
// are converted only when the history is checked, which keeps the cost of a recorded call low.
type typedClient[K, V any] struct{ log recorder.BuiltinClient[K, V] }

// Hint attaches a value, such as a revision, to the current or latest operation; see [Client.Hint].
func (c typedClient[K, V]) Hint(name string, value any) { c.log.Client.Hint(name, value) }

// SetNode names the node that serves the client's calls from now on; see [Client.SetNode].
func (c typedClient[K, V]) SetNode(name string) { c.log.Client.SetNode(name) }

// noKey is the key type of a model that has a single object, such as a counter.
type noKey = recorder.NoKey

// recordTyped starts a recording for the built-in model with this name, whose clients, of type C,
// embed typedClient. initial points to the object's initial value; nil means the model's own.
func recordTyped[C ~struct{ typedClient[K, V] }, K, V any](t TB, model string, initial *V, o []Options) *Recorder[C] {
	t.Helper()
	test, newLog := recorder.Builtin[K](t, model, initial, internalOptions(o))
	newClient := func(created recorder.Site) C { return C{typedClient[K, V]{newLog(created)}} }
	return &Recorder[C]{test: test, newClient: newClient}
}
