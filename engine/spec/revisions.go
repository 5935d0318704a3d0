package spec

// This file lets a model describe a store that numbers its writes, as etcd does, for the solver in
// engine/solver/revisions. For example, a put of v to k that returned revision 8 has one Case: if the revision is
// 7, it adds 1 to the revision and changes k to v.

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
	// Start returns the revision of the initial state s, and the keys that exist in s. They count as created by
	// that revision. A negative revision turns the description off.
	Start func(s S) (revision int64, keys []Change)
	// Cases lists the ways in which the input in can return *out, or any output if out is nil. Whenever the
	// model's step accepts the operation, the conditions of one case must hold, and that case must state the
	// effect. Returning no case turns the description off for the whole history.
	Cases func(in In, out *Out) []Case

	// of identifies the model's functions for which this description is true, so that it is ignored if a user
	// replaces one of them. See Model.Sealed.
	of *behavior
}

// Case is one way for an operation to run: its conditions and its effect. If it has no Adds, Changes, Clears or
// Expires, the operation must leave the whole state as it is.
type Case struct {
	If      []Cond   // what holds just before the operation
	Spans   []Span   // likewise, for ranges of keys
	Adds    int64    // how much the revision grows
	Changes []Change // applied in order, at the new revision
	// Clears are ranges whose keys are all deleted before the Changes. Their Count is not used.
	Clears []Span
	// Expires, unless nil, deletes the keys with this Owner before the Changes. There
	// is at least one such key if Adds is positive, and none otherwise.
	Expires any
	// Earlier is for a read of a past revision. Its If and Spans say what held then, and If must name that revision.
	Earlier *Case
}

// Field is what a Cond tests. The numbers of an absent key are all 0.
type Field uint8

// The fields of the store and of a key.
const (
	FieldRevision Field = iota // of the store; Key is ignored, and a Cond with Op "!=" is left out
	FieldModified              // the revision that last wrote the key
	FieldExists                // 1 or 0
	FieldValue                 // only "=" and "!="; an absent key equals no value
	FieldCreated               // the revision that created the key
	FieldVersion               // the number of writes since then, starting at 1
)

// Cond is a condition on the store or on Key. It compares a numeric field with N, or FieldValue with Value. Keys,
// values and owners are compared with ==.
type Cond struct {
	Key   any
	Field Field
	Op    string // "=" (the default), "!=", "<" or ">"
	N     int64
	Value any
}

// Span is the condition that exactly Count keys of type string exist from From up to, but not including, To. An
// empty To means no upper bound.
type Span struct {
	From, To string
	Count    int64
	OrMore   bool // at least Count keys exist
}

// Change writes or deletes a key.
type Change struct {
	Key, Value any
	Owner      any // a lease or session that the key expires with; nil: none
	Delete     bool
}

// Revised is Revisions for one object of a Machine, without the model's types.
type Revised struct {
	Name string
	// Start is the initial revision.
	Start int64
	// Keys are the keys that exist initially.
	Keys []Change
	// Cases is Revisions.Cases for the operation at a position of the Machine's View.
	Cases func(op int32) []Case
}

// RevisionsOf describes the object whose key has this code (history.View.Key). It returns nil if the model has no
// Revisions, or if m is a wrapper.
func RevisionsOf(m Machine, key int32) *Revised {
	t := baseMachine(m)
	if t == nil || t.model.cases == nil {
		return nil
	}
	r := &Revised{Name: t.model.revisions.Name, Cases: func(op int32) []Case { return ask(t, op, t.model.cases) }}
	r.Start, r.Keys = t.model.revisions.Start(t.load(t.Init(key)))
	return r
}
