package workload

import (
	"cmp"

	"pinyon"
	"pinyon/models"
)

// This file knows what the operations of a model do, from their names. Scripts use that to give each operation a
// fitting input.

// Role is what an operation does to its object, as far as its name tells. The order matters: all roles after writes
// take something away.
type Role uint8

// The roles.
const (
	Unknown  Role = iota // it gets no input, and may change the object
	Reads                // it changes nothing
	LooksUp              // it asks for an element
	Writes               // it gets a new value
	Removes              // it takes away a key, or the element that it is given
	Takes                // it takes away some element and returns it
	TakesAll             // it takes away all elements and returns them
)

// roles gives the role of an operation by the model's own name for it.
var roles = map[string]Role{
	"get": Reads, "read": Reads, "peek": Reads, "peek-front": Reads, "peek-back": Reads,
	"watch": Reads, "events": Reads, "read-at": Reads,

	"contains": LooksUp,

	"put": Writes, "write": Writes, "append": Writes, "add": Writes, "add-and-get": Writes, "insert": Writes,
	"send": Writes, "enqueue": Writes, "push": Writes, "push-front": Writes, "push-back": Writes,

	"delete": Removes, "remove": Removes,

	"dequeue": Takes, "poll": Takes, "pop": Takes, "pop-front": Takes, "pop-back": Takes,

	"drain": TakesAll,
}

// Vocabulary maps each name and alias of a model's operations to its description, whose field F is the model's own
// name, and whose fields In and Out are empty if there is no input or output. It is empty if the operations are not
// known.
type Vocabulary map[string]models.OpDoc

// ModelEntry returns the registry's entry for a model, given its name or file. An analysis, which is a model that needs
// no level, has an entry too.
func ModelEntry(model string) models.Entry {
	d, _ := pinyon.Options{Model: model}.Resolve(nil) // the check reports a bad model
	return d.Model
}

// VocabularyOf returns the vocabulary of a model.
func VocabularyOf(e models.Entry) Vocabulary {
	v := Vocabulary{}
	for _, op := range e.Ops {
		for _, name := range append([]string{op.F}, op.Aliases...) {
			v[name] = op
		}
	}
	for _, name := range e.Traits.Reads { // all that is known of a program's operations
		v[name] = models.OpDoc{F: "read"}
	}
	return v
}

// IsDeclaredRead reports whether the model itself has f as a read. Role also goes by names that the model lacks.
func (v Vocabulary) IsDeclaredRead(f string) bool { return v[f].F != "" && v.Role(f) == Reads }

// Name returns the model's own name for the operation f, which may be an alias.
func (v Vocabulary) Name(f string) string { return cmp.Or(v[f].F, f) }

// Role returns the role of the operation f, by the model's own name for it. A model from a file may have unusual
// names for a read and a write, and the usual ones as aliases; the alias then decides.
func (v Vocabulary) Role(f string) Role {
	if r := roles[f]; roles[v.Name(f)] == Unknown && (r == Reads || r == Writes) {
		return r
	}
	return roles[v.Name(f)]
}
