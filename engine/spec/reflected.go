package spec

import "reflect"

// What only explains a verdict, or is asked once for a key, is called by reflection. That
// is slower, but compiled once and not for every model.

// reflected calls f with what state and c.in point to, unless they are nil, and then with
// c.out if f takes it.
func reflected(f, state any, c call) []reflect.Value {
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

//go:noinline
func (u *untyped) explainBy(apply, why, describe any) {
	has := func(f any) bool { return !reflect.ValueOf(f).IsNil() }
	u.apply = provided(has(apply), func(s any, c call) (any, bool) {
		r := reflected(apply, s, c)
		return r[1].Interface(), r[2].Bool()
	})
	u.why = provided(has(why), func(s any, c call) string { return reflected(why, s, c)[0].String() })
	u.describe = provided(has(describe), func(s any) string { return reflected(describe, s, call{})[0].String() })
}

//go:noinline
func (d *descriptions) startBy(start any) {
	d.revisions.Start = func(s any) (int64, []Change) {
		r := reflected(start, s, call{})
		return r[0].Int(), r[1].Interface().([]Change)
	}
}

//go:noinline
func (d *descriptions) footprintBy(touches, needs any) {
	d.touches = func(c call) []Places { return reflected(touches, nil, c)[0].Interface().([]Places) }
	d.needs = func(s any, c call) []Places { return reflected(needs, s, c)[0].Interface().([]Places) }
}
