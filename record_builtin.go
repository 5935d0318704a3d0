package pinyon

import (
	"context"
	"reflect"

	"pinyon/engine/govalue"
	"pinyon/engine/history"
)

// request and response are an operation of a ready-made model with keys K and
// values V. They become recorded values only when the test ends.
type (
	request[K, V any] struct {
		key  K
		args [2]V
		n    uint8 // of args
		f    opCode
	}
	response[V any] struct {
		value V
		kind  responseKind
	}
)

// opCode names an operation without a pointer; see entry.
type opCode uint8

const (
	opPut opCode = iota
	opGet
	opDelete
	opCas
	opWrite
	opRead
	opAdd
	opAddAndGet
	opRemove
	opContains
	opEnqueue
	opDequeue
	opPush
	opPop
	opAcquire
	opTryAcquire
	opRelease
)

var opNames = [...]string{
	opPut: "put", opGet: "get", opDelete: "delete", opCas: "cas", opWrite: "write", opRead: "read",
	opAdd: "add", opAddAndGet: "add-and-get", opRemove: "remove", opContains: "contains", opEnqueue: "enqueue", opDequeue: "dequeue",
	opPush: "push", opPop: "pop", opAcquire: "acquire", opTryAcquire: "try-acquire", opRelease: "release",
}

// responseKind says whether a response has a value, or else which constant it is.
type responseKind uint8

const (
	isVoid responseKind = iota
	isFalse
	isTrue
	isNull
	isValue
)

func either(cond bool, yes, no responseKind) responseKind {
	if cond {
		return yes
	}
	return no
}

// noKey is the key of a model that has one object.
type noKey struct{}

// builtinModel is a recordedModel from package models. Going through recorded
// values gives a test that model's fast paths and explanations, and a file that
// pinyon check reads.
type builtinModel[K, V any] struct {
	name    string
	initial *V
}

func recordBuiltin[K, V, C any](t TB, m builtinModel[K, V], o []Options, wrap func(builtinClient[K, V]) C) *Recorder[C] {
	t.Helper()
	r := startRecorder(t, m, o, func(c Client[request[K, V], response[V]]) C { return wrap(builtinClient[K, V]{c}) })
	const indirect = "the ready-made %s model cannot compare a %v, which holds a pointer or interface; record an ID or a string in its place"
	if govalue.PartsOf[K]()&govalue.Pointers != 0 {
		r.test.misused(indirect, m.name, reflect.TypeFor[K]())
	}
	if govalue.PartsOf[V]()&govalue.Pointers != 0 {
		r.test.misused(indirect, m.name, reflect.TypeFor[V]())
	}
	return r
}

func (m builtinModel[K, V]) keyed() bool { return reflect.TypeFor[K]() != reflect.TypeFor[noKey]() }

func (m builtinModel[K, V]) text(in request[K, V]) string {
	s := opNames[in.f]
	if m.keyed() {
		s += " " + govalue.Text(in.key)
	}
	for _, arg := range in.args[:in.n] {
		s += " " + govalue.Text(arg)
	}
	return s
}

func (m builtinModel[K, V]) encode(h *history.Of[request[K, V], response[V]]) (*history.Raw, error) {
	var failure error
	constants := [isValue + 1]history.Value{isFalse: history.False, isTrue: history.True, isNull: history.Null}
	codec := govalue.NewCodec()
	value := func(p any) (v history.Value) {
		if failure == nil {
			v, failure = codec.Encode(p)
		}
		return v
	}
	records, err := convertOps(h, func(from *history.Op[request[K, V], response[V]], to *recordedOp) error {
		to.F, to.Out = opNames[from.In.f], constants[from.Out.kind]
		if m.keyed() {
			to.Key = value(&from.In.key).Label()
		}
		switch from.In.n {
		case 1:
			to.In = value(&from.In.args[0])
		case 2:
			to.In = value(&from.In.args)
		}
		if from.Out.kind == isValue {
			to.Out = value(&from.Out.value)
		}
		return failure
	})
	if err != nil {
		return nil, err
	}
	if records.Header.Model = m.name; m.initial != nil {
		records.Header.Initial = value(m.initial)
	}
	return history.Pack(records), failure
}

func (m builtinModel[K, V]) check(h *history.Of[request[K, V], response[V]], o Options) (*Result, error) {
	raw, err := m.encode(h)
	if err != nil {
		return nil, err
	}
	return m.recheck(raw, o)
}

func (m builtinModel[K, V]) recheck(h *history.Raw, o Options) (*Result, error) {
	return CheckRaw(context.Background(), h, o)
}

// builtinClient records the four shapes of call that ready-made models have.
type builtinClient[K, V any] struct {
	client Client[request[K, V], response[V]]
}

// Hint is [Client.Hint].
func (c builtinClient[K, V]) Hint(name string, value int64) { c.client.Hint(name, value) }

func (c builtinClient[K, V]) do(f opCode, key K, args []V, at site, call func() (response[V], error)) (response[V], error) {
	in := request[K, V]{f: f, key: key, n: uint8(len(args))}
	copy(in.args[:], args)
	return c.client.log.do("", in, at, call)
}

func (c builtinClient[K, V]) void(call func() error, f opCode, key K, args ...V) error {
	_, err := c.do(f, key, args, funcSite(call), func() (response[V], error) { return response[V]{}, call() })
	return err
}

func (c builtinClient[K, V]) boolean(call func() (bool, error), f opCode, key K, args ...V) (bool, error) {
	r, err := c.do(f, key, args, funcSite(call), func() (response[V], error) {
		ok, err := call()
		return response[V]{kind: either(ok, isTrue, isFalse)}, err
	})
	return r.kind == isTrue, err
}

func (c builtinClient[K, V]) value(call func() (V, error), f opCode, key K, args ...V) (V, error) {
	r, err := c.do(f, key, args, funcSite(call), func() (response[V], error) {
		v, err := call()
		return response[V]{v, isValue}, err
	})
	return r.value, err
}

func (c builtinClient[K, V]) optional(call func() (V, bool, error), f opCode, key K) (V, bool, error) {
	r, err := c.do(f, key, nil, funcSite(call), func() (response[V], error) {
		v, found, err := call()
		return response[V]{v, either(found, isValue, isNull)}, err
	})
	return r.value, r.kind == isValue, err
}
