package spec

// This file is the part of eraseModel (untyped.go) that uses reflection in place of generics. It wraps those
// functions of a model that are called seldom, for example only to explain a verdict or once for each key.
// Reflection is slower, but this code is compiled once and not for every model.

import "reflect"

// callByReflection calls the model's function f and returns its results. The arguments are the state that state
// points to and the input that c.in points to, each left out if the pointer is nil. If f takes one more argument,
// that is the pointer c.out, or nil.
func callByReflection(f, state any, c call) []reflect.Value {
	var args []reflect.Value
	for _, p := range []any{state, c.in} {
		if p != nil {
			args = append(args, reflect.ValueOf(p).Elem())
		}
	}
	if t := reflect.TypeOf(f); len(args) < t.NumIn() && c.out == nil {
		args = append(args, reflect.Zero(t.In(len(args))))
	} else if len(args) < t.NumIn() {
		args = append(args, reflect.ValueOf(c.out))
	}
	return reflect.ValueOf(f).Call(args)
}

// setExplainers wraps three functions of a Model: Apply, which returns the next state, the output and ok; Why,
// which says why an operation is illegal; and Describe, which returns a state as text. Each may be a nil function,
// and its wrapper is then nil too: provided(ok, f) returns f only if ok is true. The wrapper of Apply returns only
// the output and ok, for explanations that say what an operation should have returned.
func (u *untyped) setExplainers(apply, why, describe any) {
	has := func(f any) bool { return !reflect.ValueOf(f).IsNil() }
	u.apply = provided(has(apply), func(s any, c call) (any, bool) {
		r := callByReflection(apply, s, c)
		return r[1].Interface(), r[2].Bool()
	})
	u.why = provided(has(why), func(s any, c call) string { return callByReflection(why, s, c)[0].String() })
	u.describe = provided(has(describe), func(s any) string { return callByReflection(describe, s, call{})[0].String() })
}

// setRevisionsStart wraps Revisions.Start, which returns the revision of an initial state, and the keys that exist
// in it. descriptions is the part of untyped that holds a model's descriptions.
func (d *descriptions) setRevisionsStart(start any) {
	d.revisions.Start = func(s any) (int64, []Change) {
		r := callByReflection(start, s, call{})
		return r[0].Int(), r[1].Interface().([]Change)
	}
}

// setFootprint wraps Footprint.Touches and Footprint.Needs, which list the places of an object, such as ranges of
// bytes, that an operation touches or depends on.
func (d *descriptions) setFootprint(touches, needs any) {
	d.touches = func(c call) []Places { return callByReflection(touches, nil, c)[0].Interface().([]Places) }
	d.needs = func(s any, c call) []Places { return callByReflection(needs, s, c)[0].Interface().([]Places) }
}
