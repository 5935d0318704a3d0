package recorder

// This file records calls for the simple built-in models, such as a key-value store, a counter or a queue. Package
// pinyon builds typed clients like KVClient on BuiltinClient. A call is logged with its Go values, which is cheap;
// they are encoded as history.Values only when the test ends. Models with other shapes of call use EncodingClient,
// which encodes at once.

import (
	"context"
	"reflect"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/gomodel"
	"pinyon/internal/govalue"
	"pinyon/internal/pipeline"
)

// request and response are the input and the output of an operation of a built-in model with keys K and values V.
type (
	request[K, V any] struct {
		key  K
		args [2]V
		n    uint8 // how many of args are used
		f    OpCode
	}
	response[V any] struct {
		value V
		kind  responseKind
	}
)

// OpCode names an operation. Unlike a string it has no pointer, so the garbage collector need not scan the log.
type OpCode uint8

// The operations of the built-in models.
const (
	Put OpCode = iota
	Get
	Delete
	Cas
	Write
	Read
	Add
	AddAndGet
	Remove
	Contains
	Enqueue
	Dequeue
	Push
	Pop
	Acquire
	TryAcquire
	Release
	Swap
	GetOrPut
	GetAndDelete
	CompareAndDelete
	Clear // this and the following operations have no key
	list  // returns all keys with their values
)

// opNames has the name that the models use for each OpCode.
var opNames = [...]string{
	Put:              "put",
	Get:              "get",
	Delete:           "delete",
	Cas:              "cas",
	Write:            "write",
	Read:             "read",
	Add:              "add",
	AddAndGet:        "add-and-get",
	Remove:           "remove",
	Contains:         "contains",
	Enqueue:          "enqueue",
	Dequeue:          "dequeue",
	Push:             "push",
	Pop:              "pop",
	Acquire:          "acquire",
	TryAcquire:       "try-acquire",
	Release:          "release",
	Swap:             "swap",
	GetOrPut:         "get-or-put",
	GetAndDelete:     "get-and-delete",
	CompareAndDelete: "compare-and-delete",
	Clear:            "clear",
	list:             "list",
}

// responseKind says whether a response has a value, or else which constant it is.
type responseKind uint8

const (
	isVoid responseKind = iota // no result
	isFalse
	isTrue
	isNull  // nothing was found
	isValue // response.value
)

func either(cond bool, yes, no responseKind) responseKind {
	if cond {
		return yes
	}
	return no
}

// NoKey is the key of a model that has one object.
type NoKey struct{}

// builtinModel is a recordedModel that names a built-in model. Checking the encoded history gives a test that
// model's fast algorithms and explanations, and a file that "pinyon check" can read.
type builtinModel[K, V any] struct {
	name string
	// initial is the object's first value, or nil for the model's default.
	initial *V
}

// Builtin starts a recording for the built-in model with this name, and returns it with the function that makes
// its clients. initial may be nil.
func Builtin[K, V any](t TB, name string, initial *V, o []pipeline.Options) (*Test,
	func(created Site) BuiltinClient[K, V]) {
	t.Helper()
	l := start(t, builtinModel[K, V]{name: name, initial: initial}, o)
	// It is a misuse if keys or values contain pointers, since they are compared by content.
	MustCompare[K](l.Test, name)
	MustCompare[V](l.Test, name)
	return l.Test, func(created Site) BuiltinClient[K, V] { return BuiltinClient[K, V]{l.newClient(created)} }
}

// keyed reports whether the operation f has a key.
func (m builtinModel[K, V]) keyed(f OpCode) bool {
	return f < Clear && reflect.TypeFor[K]() != reflect.TypeFor[NoKey]()
}

func (m builtinModel[K, V]) text(in request[K, V]) string {
	s := opNames[in.f]
	if m.keyed(in.f) {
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
	// value encodes *p. It keeps the first error in failure.
	value := func(p any) (v history.Value) {
		if failure == nil {
			v, failure = codec.Encode(p)
		}
		return v
	}
	records, err := gomodel.ConvertOps(h, func(from *history.Op[request[K, V], response[V]], to *gomodel.RecordedOp) error {
		to.F = opNames[from.In.f]
		to.Out = constants[from.Out.kind]
		if m.keyed(from.In.f) {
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
		// The result of List travels as a hint; see rowsHint.
		if at := slices.IndexFunc(to.Hints, func(h history.Hint) bool { return h.Name == rowsHint }); at >= 0 {
			to.Out = to.Hints[at].Value
			to.Hints = slices.Concat(to.Hints[:at], to.Hints[at+1:])
		}
		return failure
	})
	if err != nil {
		return nil, err
	}
	records.Header.Model = m.name
	if m.initial != nil {
		records.Header.Initial = value(m.initial)
	}
	return history.Pack(records), failure
}

func (m builtinModel[K, V]) check(h *history.Of[request[K, V], response[V]], o pipeline.Options) (*pipeline.Result, error) {
	raw, err := m.encode(h)
	if err != nil {
		return nil, err
	}
	return m.recheck(raw, o)
}

func (m builtinModel[K, V]) recheck(h *history.Raw, o pipeline.Options) (*pipeline.Result, error) {
	o.ExactAnswers = true
	return pipeline.Raw(context.Background(), h, o)
}

// BuiltinClient records calls of a built-in model. It has one method for each type of result. Each method runs
// call, records it as the operation f on key with up to two args, and returns the results of call.
type BuiltinClient[K, V any] struct {
	Client *Client[request[K, V], response[V]]
}

func (c BuiltinClient[K, V]) do(f OpCode, key K, args []V, at Site, call func() (response[V], error)) (response[V], error) {
	in := request[K, V]{f: f, key: key, n: uint8(len(args))}
	copy(in.args[:], args)
	return c.Client.Do("", in, at, call)
}

// Void records a call without a result.
func (c BuiltinClient[K, V]) Void(call func() error, f OpCode, key K, args ...V) error {
	_, err := c.do(f, key, args, FuncSite(call), func() (response[V], error) { return response[V]{}, call() })
	return err
}

// Bool records a call that answers yes or no.
func (c BuiltinClient[K, V]) Bool(call func() (bool, error), f OpCode, key K, args ...V) (bool, error) {
	r, err := c.do(f, key, args, FuncSite(call), func() (response[V], error) {
		ok, err := call()
		return response[V]{kind: either(ok, isTrue, isFalse)}, err
	})
	return r.kind == isTrue, err
}

// Value records a call that returns a value.
func (c BuiltinClient[K, V]) Value(call func() (V, error), f OpCode, key K, args ...V) (V, error) {
	r, err := c.do(f, key, args, FuncSite(call), func() (response[V], error) {
		v, err := call()
		return response[V]{value: v, kind: isValue}, err
	})
	return r.value, err
}

// Optional records a call that returns a value, or reports that there is none.
func (c BuiltinClient[K, V]) Optional(call func() (V, bool, error), f OpCode, key K, args ...V) (V, bool, error) {
	r, err := c.do(f, key, args, FuncSite(call), func() (response[V], error) {
		v, found, err := call()
		return response[V]{value: v, kind: either(found, isValue, isNull)}, err
	})
	return r.value, r.kind == isValue, err
}

// rowsHint names a pseudo-hint that carries the result of List until encode makes it the output. That way,
// response needs no field for a list. The zero byte keeps the name apart from those of real hints.
const rowsHint = "\x00rows"

// List records a call that yields every key and its value.
func (c BuiltinClient[K, V]) List(call func(yield func(K, V) bool) error) error {
	_, err := c.do(list, *new(K), nil, FuncSite(call), func() (response[V], error) {
		var rows Rows
		// Rows collects pairs of key and value, and Exact encodes each of these as a history.Value.
		err := call(func(k K, v V) bool { return rows.Add(Exact(&k), Exact(&v)) })
		if err == nil {
			c.Client.hint(rowsHint, rows.Value())
		}
		return response[V]{}, err
	})
	return err
}
