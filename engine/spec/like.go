package spec

// This file implements Model.Like and Model.Items, the short way for a custom model to claim that its object is a
// queue, stack, log or counter. From Items, which says what an operation added or returned, it derives the full
// description that a fast path needs: a Container, or a Count and Cells. An item is one of the two results of
// Items.

import (
	"errors"
	"fmt"
	"math"
	"reflect"

	"pinyon/engine/history"
	"pinyon/internal/govalue"
)

// Claim returns the Like of m's model, and whether m was made with debug, so that the claim should be tested more
// thoroughly. like is "" if the model has none, or if m is a wrapper.
func Claim(m Machine) (like string, debug bool) {
	if t := baseMachine(m); t != nil {
		return t.model.like, t.debug
	}
	return "", false
}

// describeLike sets the descriptions that follow from m.like and m.items. It returns an error if the model uses
// these fields wrongly.
func (m *untyped) describeLike() error {
	switch {
	case m.like == "" && m.items == nil:
	case m.like == "" || m.items == nil:
		return errors.New("set both Like and Items, or neither")
	// access, countUse and cellSteps are the functions of a Container, a Count and Cells.
	case m.steps != nil || m.learns || m.access != nil || m.countUse != nil || m.cellSteps != nil:
		return errors.New("a model with Like cannot have Steps, Learns, Container, Count or Cells")
	case m.like == "queue":
		m.container.Discipline = FIFO
		m.access = m.accessOfItems
	case m.like == "stack":
		m.container.Discipline = LIFO
		m.access = m.accessOfItems
	case m.like == "log":
		m.container.Discipline = ByIndex
		m.access = m.accessOfItems
	case m.like == "counter":
		m.countUse = m.countOfItems
		m.cellSteps = m.stepsOfItems
	default:
		return fmt.Errorf(`its Like is %q; want "queue", "stack", "log" or "counter"`, m.like)
	}
	return nil
}

// isNone reports whether an item is nil or a zero value, which stands for no element.
func isNone(item any) bool { return item == nil || reflect.ValueOf(item).IsZero() }

// element returns item in a form that == compares by content. An item that may hold references, such as a slice, a
// pointer or a struct, is replaced by a text of its content.
func element(item any) any {
	// The kinds before Float32 are the booleans and the integers. A float may be NaN, which == takes for no other value.
	if k := reflect.ValueOf(item).Kind(); k >= reflect.Float32 && k != reflect.String {
		return comparableContent(govalue.Content(item))
	}
	return item
}

// comparableContent is such a text. It has a type of its own so that it never equals an item that is a string.
type comparableContent string

// accessOfItems is Container.Access for a model that is like a queue, stack or log (the discipline ByIndex). It
// says what an operation does to the container:
//
//	AccessAdd      adds Value
//	AccessTake     removes Value
//	AccessEmpty    finds nothing to remove
//	AccessUnknown  is a removal whose result is unknown
//	AccessList     reads the entries List of a log, from Index on
//	AccessNothing  has no effect and shows nothing
//
// An Index of -1 means that the position in the log is not known.
func (m *untyped) accessOfItems(c call) Access {
	added, returned := m.items(c)
	switch log := m.container.Discipline == ByIndex; {
	case !isNone(added):
		return Access{Kind: AccessAdd, Value: element(added), Index: -1}
	case log && (c.out == nil || returned == nil):
		return Access{Kind: AccessNothing, Index: -1}
	case log:
		list := reflect.ValueOf(returned)
		if list.Kind() != reflect.Slice {
			panic(fmt.Sprintf("Items returned a %T; want a slice of the log's entries", returned))
		}
		a := Access{Kind: AccessList, List: make([]any, list.Len())}
		for i := range a.List {
			a.List[i] = element(list.Index(i).Interface())
		}
		return a
	case c.out == nil:
		return Access{Kind: AccessUnknown}
	case isNone(returned):
		return Access{Kind: AccessEmpty}
	}
	return Access{Kind: AccessTake, Value: element(returned)}
}

// countOfItems is Count.Use for a model that is like a counter. By is the amount that an operation adds, and Sum
// the count that it returned. The Kind says which of the two count: both (CountAddGet), By (CountAdd), Sum
// (CountRead), or neither.
func (m *untyped) countOfItems(c call) CountUse {
	added, returned := m.items(c)
	use := CountUse{By: amount(added), Sum: amount(returned)}
	switch {
	case use.By != 0 && use.Sum != 0 && c.out != nil:
		use.Kind = CountAddGet
	case use.By != 0:
		use.Kind = CountAdd
	case c.out == nil || returned == nil:
		use.Kind = CountNothing
	default:
		use.Kind = CountRead
	}
	return use
}

// amount returns an item of a counter as an integer. nil counts as 0.
func amount(item any) int64 {
	switch v := reflect.ValueOf(item); {
	case item == nil:
		return 0
	case v.CanInt():
		return v.Int()
	case v.CanUint() && v.Uint() <= math.MaxInt64:
		return int64(v.Uint())
	}
	panic(fmt.Sprintf("Items returned %v, a %[1]T; a counter needs integers that fit an int64", item))
}

// stepsOfItems is Cells.Steps for a model that is like a counter. The counter is a single cell. The second result,
// always true, says that the steps express the whole operation.
func (m *untyped) stepsOfItems(steps []CellStep, c call) ([]CellStep, bool) {
	use := m.countOfItems(c)
	if use.By != 0 {
		steps = append(steps, CellStep{Kind: CellAdd, Value: history.Int(use.By)})
	}
	if use.Kind == CountRead || use.Kind == CountAddGet {
		steps = append(steps, CellStep{Kind: CellRead, Value: history.Int(use.Sum)})
	}
	return steps, true
}
