package yamlmodel

// This file gives models from files their lists and sets. It has two jobs.
//
// It implements the functions append, insert, remove and has. A set is represented as a sorted list without
// repetitions, and the state is a set if some operation uses insert or remove.
//
// It also recognizes two kinds of object for which the engine has a fast algorithm. A log is a list that operations
// append to or read whole (fileLog). A set of independent members is one in which every operation reads the whole set
// or is about a single element (fileMembers). If a call fits neither description, the function that describes it
// returns a zero value, and the search decides.

import (
	"fmt"
	"iter"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/history/strictyaml"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// collectionOps are the functions that take a list and an element, by name.
var collectionOps = map[string]exprOp{"append": opAppend, "insert": opInsert, "remove": opRemove, "has": opHas}

// onCollection computes x, which is one of collectionOps, from the values of its two arguments.
func (x *expr) onCollection(list, elem history.Value) (history.Value, error) {
	if list.Kind() != history.KindArray {
		return history.Absent,
			fmt.Errorf("%w: %s is %s here, but %q takes a list", ErrKind, x.l.text, decode.Brief(list), x.text)
	}
	elems, _ := list.Elems()
	switch x.op {
	case opHas:
		return history.Bool(slices.Contains(elems, elem)), nil
	case opAppend:
		return history.Array(append(elems, elem)...), nil
	}
	elems = slices.DeleteFunc(elems, func(v history.Value) bool { return v == elem })
	if x.op == opInsert {
		elems = append(elems, elem)
	}
	slices.SortFunc(elems, history.Compare)
	return history.Array(elems...), nil
}

// sortedList puts a list or a set in order, and leaves other values alone. Repetitions
// stay, so that a result that has them equals no set.
func sortedList(v history.Value) history.Value {
	if !decode.IsList(v) {
		return v
	}
	elems, _ := v.Elems()
	slices.SortFunc(elems, history.Compare)
	return history.Array(elems...)
}

// asSet is sortedList without repetitions.
func asSet(v history.Value) history.Value {
	v = sortedList(v)
	if v.Kind() != history.KindArray {
		return v
	}
	elems, _ := v.Elems()
	return history.Array(slices.Compact(elems)...)
}

// makesSet reports whether x, which may be nil, is a call of insert or remove.
func (x *expr) makesSet() bool { return x != nil && (x.op == opInsert || x.op == opRemove) }

// settleSets decides whether the state is a set, once all operations have been read. If it is, every operation must
// keep it one. n is the YAML list of the operations, for the position of an error.
func (l *modelLoader) settleSets(n *strictyaml.Node) error {
	changesSet := func(c fileCase) bool { return c.next.makesSet() }
	l.isSet = slices.ContainsFunc(l.ops, func(o *fileOp) bool { return slices.ContainsFunc(o.cases, changesSet) })
	if !l.isSet {
		return nil
	}
	keepsSet := func(c *fileCase) bool {
		return c.next == nil || c.next.makesSet() || c.next.is(history.Array())
	}
	returnsSet := func(c fileCase) bool {
		return c.output.value != nil && (c.output.value.op == opState || c.output.value.makesSet())
	}
	for i, o := range l.ops {
		if !o.every(keepsSet) {
			// an error at the place of operation i in the file
			return l.At(n.Items[i], "insert and remove make the state a set, so every next must be one of them, or []")
		}
		o.listsSet = slices.ContainsFunc(o.cases, returnsSet) // its recorded outputs are then sorted when decoded
	}
	return nil
}

// readsAll reports whether o returns the state, and does nothing else.
func (o *fileOp) readsAll() bool {
	c := &o.cases[0]
	return c.when == nil && c.next == nil && c.output.value != nil && c.output.value.op == opState
}

// listed returns the elements that a call returned, if it is a read of the whole state and its output is a list.
func (in *fileIn) listed(out *fileOut) ([]history.Value, bool) {
	if !in.op.readsAll() || out == nil || out.any || out.v.Kind() != history.KindArray {
		return nil, false
	}
	return out.v.Elems()
}

// appends reports whether o always appends one element to the state, and neither that element nor the output
// depends on the state. readsState reports whether an expression, which may be nil, mentions the state.
func (o *fileOp) appends() bool {
	c := &o.cases[0]
	return c.when == nil && c.next != nil && c.next.op == opAppend && c.next.l.op == opState &&
		!c.next.r.readsState() && !c.output.value.readsState()
}

// fileLog returns the description of the model as a log, or nil if it does not start empty or no operation appends.
func fileLog(ops []*fileOp, initial history.Value) *spec.Container[fileIn, fileOut] {
	if initial != history.Array() || !slices.ContainsFunc(ops, (*fileOp).appends) {
		return nil
	}
	// ByIndex says that the container is a log, whose entries keep their positions.
	return &spec.Container[fileIn, fileOut]{Discipline: spec.ByIndex, Access: fileAccess}
}

// fileAccess says what one call does to a log: it lists all entries, it is a read with an unknown result, or it
// appends one. The Index -1 means that the call names no position. An append does not depend on the state, so
// Absent stands in for that.
func fileAccess(in fileIn, out *fileOut) spec.Access {
	if elems, ok := in.listed(out); ok {
		return spec.Access{Kind: spec.AccessList, List: algo.Map(elems, func(v history.Value) any { return v })}
	}
	switch c := &in.op.cases[0]; {
	case in.op.readsAll() && (out == nil || out.any):
		return spec.Access{Kind: spec.AccessNothing, Index: -1}
	case in.op.appends():
		v, err := c.next.r.eval(history.Absent, &in)
		if _, fits, _ := c.result(history.Absent, &in, out); fits && err == nil {
			return spec.Access{Kind: spec.AccessAdd, Value: v, Index: -1}
		}
	}
	return spec.Access{}
}

// fileMembers returns the description of the model as a set of independent members, or nil if the initial state is no
// list.
func fileMembers(initial history.Value) *spec.Members[fileIn, fileOut] {
	elems, ok := initial.Elems()
	if !ok || initial.Kind() != history.KindArray {
		return nil
	}
	first := algo.Set(elems)
	return &spec.Members[fileIn, fileOut]{
		Use:     fileMemberUse,
		List:    fileMemberList,
		Initial: func(member any) bool { return first[member.(history.Value)] },
	}
}

// fileMemberList yields the members that a read of the whole set returned. It returns nil for any other call, and for a
// result with repetitions, which no set can have.
func fileMemberList(in fileIn, out *fileOut) iter.Seq[any] {
	elems, ok := in.listed(out)
	if !ok || out.v != asSet(out.v) {
		return nil
	}
	return func(yield func(any) bool) {
		for _, v := range elems {
			if !yield(v) {
				return
			}
		}
	}
}

// The outcomes of a call that is about one element.
const (
	illegal       = iota // the call cannot have its recorded output
	leavesAbsent         // afterwards the element is not in the set
	leavesPresent        // afterwards it is
)

// memberKinds[a][p] is the engine's name for a call whose outcome is a if the element was absent, and p if it was
// present. The combinations that are left out have no name, and are left to the search.
var memberKinds = [3][3]spec.MemberKind{
	illegal: {
		leavesAbsent:  spec.MemberLeave, // a remove that found the element
		leavesPresent: spec.MemberIn,    // a test that found it
	},
	leavesAbsent: {
		illegal:       spec.MemberOut,     // a test that did not find it
		leavesAbsent:  spec.MemberDrop,    // a remove that does not say
		leavesPresent: spec.MemberNothing, // a call that neither changes nor shows anything
	},
	leavesPresent: {
		illegal:       spec.MemberEnter, // an insert that says the element was new
		leavesPresent: spec.MemberPut,   // an insert that does not say
	},
}

// fileMemberUse says what a call does to the one element that it is about. It finds out by performing the call on the
// empty set, and on the set with only that element.
func fileMemberUse(in fileIn, out *fileOut) spec.MemberUse {
	if in.op.readsAll() && (out == nil || out.any) {
		return spec.MemberUse{Kind: spec.MemberNothing}
	}
	member, ok := in.member()
	if !ok {
		return spec.MemberUse{}
	}
	outcomeIn := func(s history.Value) int {
		switch next, legal := fileStep(s, in, out); {
		case !legal:
			return illegal
		case next == history.Array():
			return leavesAbsent
		}
		return leavesPresent
	}
	return spec.MemberUse{
		Kind:   memberKinds[outcomeIn(history.Array())][outcomeIn(history.Array(member))],
		Member: member,
	}
}

// member returns the only element that the call looks for, inserts or removes. It returns false if there is none or
// several, or if the call uses the state in another way.
func (in *fileIn) member() (member history.Value, ok bool) {
	// isAboutMember reports whether x, a call of has, insert or remove, applies to the state and to member. The first
	// such call sets member.
	isAboutMember := func(x *expr) bool {
		if x.l.op != opState || x.r.readsState() {
			return false
		}
		v, err := x.r.eval(history.Absent, in)
		if member == history.Absent {
			member = v
		}
		return err == nil && v == member
	}
	// onlyTestsMember reports whether x uses the state only in has(state, member).
	var onlyTestsMember func(x *expr) bool
	onlyTestsMember = func(x *expr) bool {
		switch {
		case !x.readsState():
			return true
		case x.op == opHas:
			return isAboutMember(x)
		}
		return x.op != opState && onlyTestsMember(x.l) && onlyTestsMember(x.r)
	}
	ok = in.op.every(func(c *fileCase) bool {
		return onlyTestsMember(c.when) && onlyTestsMember(c.output.value) &&
			(c.next == nil || c.next.makesSet() && isAboutMember(c.next))
	})
	return member, ok && member != history.Absent
}
