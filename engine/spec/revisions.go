package spec

// Revisions describes a store that numbers its writes. The store has a counter
// that never decreases, its revision, and may have keys that remember which
// revision wrote them. With this description, a check works out from later
// results what became of pending writes instead of trying their orders.
//
// The description may leave out conditions and whole keys, since Step has the last
// word on every linearization. What it does say must be true, or a correct history
// may be rejected.
type Revisions[S, In, Out any] struct {
	// Name is what messages call the counter; "" means "revision".
	Name string
	// Start returns the revision of the initial state s, and its keys as if that
	// revision had created them. A negative revision turns the description off.
	Start func(s S) (revision int64, keys []Change)
	// Cases lists the ways in which in can return *out (nil: anything). Whenever
	// Step accepts the operation, one of them must hold and state its effect.
	// Returning none turns the description off for the history.
	Cases func(in In, out *Out) []Case

	of *behavior // see Model.Sealed
}

// Case is one way for an operation to run. Without Adds, Changes and Expires it
// must leave the whole state as it is.
type Case struct {
	If      []Cond   // what holds just before the operation
	Spans   []Span   // likewise, for ranges of keys
	Adds    int64    // how much the revision grows
	Changes []Change // applied in order, at the new revision
	// Expires, unless nil, deletes the keys with this Owner before the Changes. There
	// is at least one such key if Adds is positive, and none otherwise.
	Expires any

	_ struct{}
}

// Field is what a Cond tests. The numbers of an absent key are all 0.
type Field uint8

// The fields of the store and of a key.
const (
	FieldRevision Field = iota // of the store; Key is ignored, and so is Op "!="
	FieldModified              // the revision that last wrote the key
	FieldExists                // 1 or 0
	FieldValue                 // only "=" and "!="; an absent key equals no value
	FieldCreated               // the revision that created the key
	FieldVersion               // the number of writes since then, starting at 1
)

// Cond compares a field with N, or FieldValue with Value. Keys, values and owners
// are compared with ==.
type Cond struct {
	Key   any
	Field Field
	Op    string // "=" (the default), "!=", "<" or ">"
	N     int64
	Value any

	_ struct{}
}

// Span says that Count of the keys of type string exist from From up to, but not
// including, To. An empty To means no upper bound.
type Span struct {
	From, To string
	Count    int64

	_ struct{}
}

// Change writes or deletes a key.
type Change struct {
	Key, Value any
	Owner      any // a lease or session that the key expires with; nil: none
	Delete     bool

	_ struct{}
}

// Revised is Revisions for the operations of one object.
type Revised struct {
	Name  string
	Start int64
	Keys  []Change
	Cases func(op int32) []Case

	_ struct{}
}

// RevisionsOf describes the object with this key code, or returns nil if the
// model of m has no Revisions.
func RevisionsOf(m Machine, key int32) *Revised {
	t := own(m)
	if t == nil || t.model.cases == nil {
		return nil
	}
	r := &Revised{Name: t.model.revisions.Name, Cases: func(op int32) []Case { return ask(t, op, t.model.cases) }}
	r.Start, r.Keys = t.model.revisions.Start(t.load(t.Init(key)))
	return r
}
