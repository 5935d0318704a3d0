package pinyon

import "pinyon/harness/recorder"

// RecordKV is [Record] for a key-value store that starts empty.
func RecordKV[K, V comparable](t TB, o ...Options) *Recorder[KVClient[K, V]] {
	t.Helper()
	return recordBuiltin[KVClient[K, V]](t, "kv", nil, o)
}

// A KVClient is a client of [RecordKV]. Its methods work like [Client.Do].
type KVClient[K, V comparable] struct{ builtinClient[K, V] }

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

// RecordRegister is [Record] for a single value that starts as initial.
func RecordRegister[V comparable](t TB, initial V, o ...Options) *Recorder[RegisterClient[V]] {
	t.Helper()
	return recordBuiltin[RegisterClient[V]](t, "cas-register", &initial, o)
}

// A RegisterClient is a client of [RecordRegister]. Its methods work like [Client.Do].
type RegisterClient[V comparable] struct{ builtinClient[noKey, V] }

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
	return recordBuiltin[CounterClient](t, "counter", nil, o)
}

// A CounterClient is a client of [RecordCounter]. Its methods work like [Client.Do].
type CounterClient struct{ builtinClient[noKey, int64] }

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
	return recordBuiltin[SetClient[V]](t, "set", nil, o)
}

// A SetClient is a client of [RecordSet]. Its methods work like [Client.Do].
type SetClient[V comparable] struct{ builtinClient[noKey, V] }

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

// RecordQueue is [Record] for a first-in, first-out queue that starts empty.
func RecordQueue[V comparable](t TB, o ...Options) *Recorder[QueueClient[V]] {
	t.Helper()
	return recordBuiltin[QueueClient[V]](t, "queue", nil, o)
}

// A QueueClient is a client of [RecordQueue]. Its methods work like [Client.Do].
type QueueClient[V comparable] struct{ builtinClient[noKey, V] }

// Enqueue records a call that adds v at the back.
func (c QueueClient[V]) Enqueue(v V, call func() error) error {
	return c.log.Void(call, recorder.Enqueue, noKey{}, v)
}

// Dequeue records a call that takes the front element, or reports that there is none.
func (c QueueClient[V]) Dequeue(call func() (V, bool, error)) (V, bool, error) {
	return c.log.Optional(call, recorder.Dequeue, noKey{})
}

// RecordStack is [Record] for a stack that starts empty.
func RecordStack[V comparable](t TB, o ...Options) *Recorder[StackClient[V]] {
	t.Helper()
	return recordBuiltin[StackClient[V]](t, "stack", nil, o)
}

// A StackClient is a client of [RecordStack]. Its methods work like [Client.Do].
type StackClient[V comparable] struct{ builtinClient[noKey, V] }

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
	return recordBuiltin[MutexClient](t, "mutex", nil, o)
}

// A MutexClient is a client of [RecordMutex]. Its methods work like [Client.Do].
type MutexClient struct{ builtinClient[noKey, bool] }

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

// builtinClient is what the clients above have in common.
type builtinClient[K, V any] struct{ log recorder.BuiltinClient[K, V] }

// Hint is [Client.Hint].
func (c builtinClient[K, V]) Hint(name string, value int64) { c.log.Client.Hint(name, value) }

type noKey = recorder.NoKey

func recordBuiltin[C ~struct{ builtinClient[K, V] }, K, V any](t TB, model string, initial *V, o []Options) *Recorder[C] {
	t.Helper()
	test, log := recorder.Builtin[K](t, model, initial, internalOptions(o))
	return &Recorder[C]{test, func(at recorder.Site) C { return C{builtinClient[K, V]{log(at)}} }}
}
