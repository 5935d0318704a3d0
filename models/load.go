package models

// This file is the public entry to package models/internal/yamlmodel, which compiles models that users write in YAML.

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/yamlmodel"
)

// ErrKind is the error with which a model from a file stops when a value has the wrong
// kind, such as null in a sum. It is no verdict about the store.
var ErrKind = yamlmodel.ErrKind

// Load reads a model of a register-like object from YAML: its state is one
// value. The file is a table of these keys:
//
//	model: lease            its name
//	version: 1
//	doc: what it is         optional
//	initial: null           the state before any operation, a JSON value
//	operations:
//	  - f: [take, acquire]  the operation's name, or a list of its names
//	    input: client       a name for the input, or [from, to] for the parts of
//	                        a list, or {from: a, to: b} for those of an object;
//	                        the names input and nothing else where it is left out
//	    when: state == null when it has this effect (left out: always)
//	    next: client        the state afterwards (left out: it stays)
//	    output: true        the answer (left out: none; any: whatever it is)
//	    else: {output: false}  the same keys for when the condition does not
//	                        hold; left out, the operation is then impossible
//	    why: held by {state}   optional: the reason shown when it is refused
//
// when, next and output are Go expressions over state, input and its named
// parts, and under output next; see docs/reference/models.md for the language.
//
// What levels and searches ask of a model (what is a read, what an operation
// demands and writes) is derived from the expressions. Errors are
// *history.Error with line and column.
func Load(path string, data []byte) (Entry, error) {
	file, err := yamlmodel.Load(path, data)
	if err != nil {
		return Entry{}, err
	}
	initialDoc := "The state starts as " + file.Initial.Label() + ". To change that, give --init any value."
	e := Entry{Name: file.Name, Doc: file.Doc, Initial: initialDoc, Text: string(data), ownInitial: file.Initial}
	e.Traits.AcceptsEditedStates = true // an expression that meets a value of the wrong kind only fails
	// bindable gives e its Bind, from the file's operations and the constructor of its model.
	e = bindable(e, file.Ops, file.NewModel)
	bind := e.Bind
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		s, err := bind(h, o)
		if err != nil {
			return nil, err
		}
		return s, refuseKeyless(h, s.View, &file)
	}
	return e, nil
}
