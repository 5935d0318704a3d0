package recorder

// This file finds the methods of a user's object by reflection, for pinyon.MapOf and pinyon.MutexOf. These fill a
// struct of functions, such as pinyon.Map, from an object's methods. The file also reports the methods that have a
// known name but cannot be used, since a method that is silently left out would let a broken object pass.

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"

	"pinyon/internal/algo"
)

// A Method is a method that is looked for by its name.
type Method struct {
	Name string
	// Fields names the functions, in a struct such as pinyon.Map, that can test the method.
	// The first is the usual one.
	Fields []string
	// Optional says that a method of this name with an unusable signature causes a notice instead of an error.
	Optional bool
}

// Methods returns a Method for each name, which is also the name of its field.
func Methods(names ...string) []Method {
	return algo.Map(names, func(name string) Method { return Method{Name: name, Fields: []string{name}} })
}

// Adapt sets the nil functions of the struct *functions to those methods of object whose signatures are close
// enough; see fits. The matches are cached, so which functions are nil must depend only on the two types.
func Adapt(functions, object any, methods []Method) {
	all := reflect.ValueOf(functions).Elem()
	for _, a := range adaptationsOf(all, reflect.ValueOf(object), methods) {
		method := reflect.ValueOf(object).Method(a.method)
		want := all.Field(a.field).Type()
		all.Field(a.field).Set(reflect.MakeFunc(want, func(arguments []reflect.Value) []reflect.Value {
			results := method.Call(arguments)[:want.NumOut()]
			for i := range results {
				results[i] = results[i].Convert(want.Out(i))
			}
			return results
		}))
	}
}

// An adaptation has the index of a method of the object, and the index of the field that it is assigned to.
type adaptation struct{ method, field int }

// adaptations has the results of adaptationsOf, by the types of its first two arguments.
// Each round makes an object, and finding methods by name takes longer than a round.
var (
	adaptations   = map[[2]reflect.Type][]adaptation{}
	adaptationsMu sync.Mutex
)

// adaptationsOf matches the methods of object with the nil fields of the struct functions.
func adaptationsOf(functions, object reflect.Value, methods []Method) []adaptation {
	types := [2]reflect.Type{functions.Type(), object.Type()}
	adaptationsMu.Lock()
	defer adaptationsMu.Unlock()
	if known, ok := adaptations[types]; ok {
		return known
	}
	var found []adaptation
	for _, m := range methods {
		method, exists := object.Type().MethodByName(m.Name)
		field, _ := functions.Type().FieldByName(m.Fields[0])
		if exists && functions.FieldByIndex(field.Index).IsNil() && fits(object.Method(method.Index).Type(), field.Type) {
			found = append(found, adaptation{method: method.Index, field: field.Index[0]})
		}
	}
	adaptations[types] = found
	return found
}

// fits reports whether a method can stand in for a function of the type want. The method may be
// variadic, may have results where want has none, and may return a length as any integer type.
func fits(method, want reflect.Type) bool {
	parameters := slices.Collect(method.Ins())
	if method.IsVariadic() {
		repeated := parameters[len(parameters)-1].Elem()
		parameters = parameters[:len(parameters)-1]
		for len(parameters) < want.NumIn() {
			parameters = append(parameters, repeated)
		}
	}
	if !slices.EqualFunc(slices.Collect(want.Ins()), parameters, reflect.Type.AssignableTo) {
		return false
	}
	if want == reflect.TypeFor[func() int]() && method.NumOut() == 1 {
		length := reflect.Zero(method.Out(0))
		return length.CanInt() || length.CanUint()
	}
	return want.NumOut() == 0 ||
		slices.EqualFunc(slices.Collect(method.Outs()), slices.Collect(want.Outs()), reflect.Type.AssignableTo)
}

// ReadLockWithHandle supports a lock whose RLock returns a handle that RUnlock takes. It returns a function, for
// pinyon.Mutex.WithRLock, that calls held under the read lock. If the lock has a TryRLock, half of the calls use
// that, and do not call held if it fails. For any other lock, the result is nil.
func ReadLockWithHandle(lock any) func(held func()) {
	acquire := reflect.ValueOf(lock).MethodByName("RLock")
	release := reflect.ValueOf(lock).MethodByName("RUnlock")
	if !acquire.IsValid() || !release.IsValid() || acquire.Type().NumIn() != 0 || acquire.Type().NumOut() != 1 {
		return nil
	}
	handle := acquire.Type().Out(0)
	if release.Type().NumIn() != 1 || release.Type().In(0) != handle {
		return nil
	}
	try := reflect.ValueOf(lock).MethodByName("TryRLock")
	handleAt := 0 // among the two results of TryRLock; the other says whether it succeeded
	if try.IsValid() {
		results := slices.Collect(try.Type().Outs())
		handleAt = slices.Index(results, handle)
		if try.Type().NumIn() != 0 || len(results) != 2 || handleAt < 0 || results[1-handleAt].Kind() != reflect.Bool {
			return nil
		}
	}
	return func(held func()) {
		var token reflect.Value
		if try.IsValid() && rand.IntN(2) == 0 {
			results := try.Call(nil)
			if !results[1-handleAt].Bool() {
				return
			}
			token = results[handleAt]
		} else {
			token = acquire.Call(nil)[0]
		}
		held()
		release.Call([]reflect.Value{token})
	}
}

// An UnusableMethod is a method that has a known name, but that the test cannot call.
type UnusableMethod struct {
	Method
	Problem string // why not, and how to fix the test
}

// UnusableMethods lists the methods of object that no function tests. found points to the struct of functions that
// was made from object, and used to that struct as the user passed it on. A function that was found and then set
// to nil was left out on purpose, so its method is not listed.
func UnusableMethods(object, found, used any, methods []Method) (unusableMethods []UnusableMethod) {
	foundFunctions := reflect.ValueOf(found).Elem()
	usedFunctions := reflect.ValueOf(used).Elem()
	isSet := func(field string) bool {
		return !foundFunctions.FieldByName(field).IsNil() || !usedFunctions.FieldByName(field).IsNil()
	}
	for _, m := range methods {
		if slices.ContainsFunc(m.Fields, isSet) {
			continue
		}
		if method := reflect.ValueOf(object).MethodByName(m.Name); method.IsValid() {
			field := m.Fields[0]
			problem := fmt.Sprintf("the method %s of %T is a %v, which cannot be used as %s (a %v); "+
				"wrap it, and set %s yourself",
				m.Name, object, method.Type(), field, usedFunctions.FieldByName(field).Type(), m.Fields[len(m.Fields)-1])
			unusableMethods = append(unusableMethods, UnusableMethod{Method: m, Problem: problem})
		} else if _, ok := reflect.PointerTo(reflect.TypeOf(object)).MethodByName(m.Name); ok {
			problem := fmt.Sprintf("the method %s has a pointer receiver, so a %T lacks it; pass a pointer",
				m.Name, object)
			unusableMethods = append(unusableMethods, UnusableMethod{Method: m, Problem: problem})
		}
	}
	return unusableMethods
}

// rejectUnusableMethods returns an error that lists the unusable methods. It ignores those that
// StressOptions.AllowUnchecked names, and only adds a notice for optional ones. optOutAdvice is the sentence that
// says how to set that option.
func (st *stressTester) rejectUnusableMethods(unusableMethods []UnusableMethod) error {
	var problems string
	var names []string
	for _, m := range unusableMethods {
		switch {
		case st.mayBeUnchecked(m.Name):
		case m.Optional:
			st.notices = append(st.notices, m.Problem+". "+st.optOutAdvice([]string{m.Name}))
		default:
			problems += m.Problem + "\n"
			names = append(names, m.Name)
		}
	}
	if names == nil {
		return nil
	}
	return fmt.Errorf("%s%s", problems, st.optOutAdvice(names))
}
