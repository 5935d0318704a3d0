package ondemand

// This file takes the step of a model in Go, and records which keys it reads and changes.

import "iter"

// Access is what a step in Go sees of the keys. Its values are in the model's type, and nil is a key that does not
// exist. The step sees its own changes.
type Access struct {
	Choices

	table   *Table
	values  Values
	step    Step
	changes []Change // of all ways so far; those of the current one begin at first
	first   int

	// readIn has, by key, the value of stepCount when the key was last added to step.Read.
	readIn    []int64
	stepCount int64
	// changeAt has, by key, the index in changes of its latest change. It is not cleared, so the entry may be stale.
	changeAt []int
}

// NewAccess returns an Access to the keys of a table, which serves one step after another.
func NewAccess(t *Table) *Access { return &Access{table: t} }

// Run calls isLegal once for each combination of the choices that it makes. The result is valid until the next call.
func (a *Access) Run(values Values, isLegal func() bool) *Step {
	a.values = values
	a.stepCount++
	a.changes = a.changes[:0]
	a.step = Step{Read: a.step.Read[:0], Next: a.step.Next[:0]}
	for range a.Combinations() {
		a.first = len(a.changes)
		if isLegal() {
			a.step.Next = append(a.step.Next, a.changes[a.first:])
		}
	}
	return &a.step
}

// ownChange returns the change that the step has made to a key, or nil.
func (a *Access) ownChange(key int32) *Change {
	if i := a.changeAt[key]; a.first <= i && i < len(a.changes) && a.changes[i].Key == key {
		return &a.changes[i]
	}
	return nil
}

// key returns the number of a key, for which readIn and changeAt then have an entry.
func (a *Access) key(name string) int32 {
	key := a.table.Key(name)
	for int(key) >= len(a.readIn) {
		a.readIn = append(a.readIn, 0)
		a.changeAt = append(a.changeAt, 0)
	}
	return key
}

// Get returns the value of a key. The caller must not change it.
func (a *Access) Get(name string) any {
	key := a.key(name)
	if change := a.ownChange(key); change != nil {
		return a.table.Value(change.Value)
	}
	if a.readIn[key] != a.stepCount {
		a.readIn[key] = a.stepCount
		a.step.Read = append(a.step.Read, key)
	}
	return a.table.Value(a.values(key))
}

// Set gives a key a value, which the caller must not change afterwards.
func (a *Access) Set(name string, value any) {
	key := a.key(name)
	number := a.table.Number(value)
	if change := a.ownChange(key); change != nil {
		change.Value = number
		return
	}
	a.changeAt[key] = len(a.changes)
	a.changes = append(a.changes, Change{Key: key, Value: number})
}

// All yields the keys that exist at the time of the call, sorted by name, with the values that they have then.
func (a *Access) All() iter.Seq2[string, any] {
	a.step.ReadsAll = true
	changed := map[int32]int32{}
	for _, c := range a.changes[a.first:] {
		changed[c.Key] = c.Value
	}
	return a.table.Existing(func(key int32) int32 {
		if value, isChanged := changed[key]; isChanged {
			return value
		}
		return a.values(key)
	})
}

// Choices lets a function be nondeterministic, by calling it again for each combination of its choices.
type Choices struct {
	made []choice // in the order in which the function makes them
	next int      // the index of the choice that it makes next

	hasChosen bool
}

type choice struct{ chosen, count int }

// Choose returns a number below count, which must be positive.
func (c *Choices) Choose(count int) int {
	if c.next == len(c.made) {
		c.made = append(c.made, choice{count: count})
	}
	c.next++
	c.hasChosen = true
	return c.made[c.next-1].chosen
}

// HasChosen reports whether Choose has been called since Combinations began.
func (c *Choices) HasChosen() bool { return c.hasChosen }

// Combinations runs the body of a loop until Choose has returned every combination of numbers in it.
func (c *Choices) Combinations() func(yield func() bool) {
	return func(yield func() bool) {
		*c = Choices{made: c.made[:0]}
		for yield() && c.advance() {
		}
	}
}

// advance moves to the next combination, as an odometer does, and reports whether there is one.
func (c *Choices) advance() bool {
	c.next = 0
	for len(c.made) > 0 {
		last := &c.made[len(c.made)-1]
		last.chosen++
		if last.chosen < last.count {
			return true
		}
		c.made = c.made[:len(c.made)-1]
	}
	return false
}
