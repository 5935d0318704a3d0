package models

// This file is the model generation, for fencing in a distributed file system. A node works under a generation number,
// and commits its changes under that number. To shut out a node that is presumed dead, the system fences its
// generation. From then on, no commit of that node under that or an older generation may succeed. A fence that names no
// node applies to all nodes.
//
// The state is a Map from each node to its highest fenced generation. The output of an operation is a bool, fenced:
// whether the operation shows that its generation is fenced. That is true for a completed fence and for a commit that
// was refused, since the recording may lack the fence that caused the refusal.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// generationIn is the input of an operation.
type generationIn struct {
	f          string        // "commit" or "fence"
	generation history.Value // an integer
	node       history.Value // a string, or everyNode
}

// everyNode is the node of a fence that names none.
var everyNode = history.Null

func generationStep(s Map, in generationIn, fenced *bool) (Map, refusal) {
	if fenced == nil {
		return s, nil // it is pending, and a pending fence could only forbid more
	}
	for _, node := range []history.Value{in.node, everyNode} {
		highest := s.Get(node)
		if highest == history.Absent || decode.CompareNumbers(in.generation, highest) > 0 {
			continue // no fence of that node covers this generation
		}
		if *fenced {
			return s, nil
		}
		return s, refuse("commit after a fence: %s is fenced up to generation %s",
			decode.BareName(in.node), highest.Label())
	}
	if *fenced {
		s = s.put(in.node, in.generation)
	}
	return s, nil
}

// generationShape is the input of both operations.
var generationShape = decode.Arguments(
	decode.Required("generation", decode.Number), decode.Optional("node", decode.NotNull),
).Called("a generation, or {generation, node}")

// generationInput returns the Input of the operation f.
func generationInput(f string) func(history.Value) (generationIn, string) {
	return decode.From(func(normal history.Value) generationIn {
		args := generationShape.Fields(normal)
		in := generationIn{f: f, generation: args[0], node: everyNode}
		if args[1] != history.Absent {
			in.node = history.String(decode.BareName(args[1]))
		}
		return in
	})
}

func generationText(in generationIn, fenced *bool) string {
	text := in.f + " " + orNull(in.node, "all") + " at generation " + in.generation.Label()
	if in.f == "commit" && fenced != nil && *fenced {
		return text + " = fenced"
	}
	return text
}

// nameCommitters fills in the node of each commit that names none. That is the node on which it ran, or its client
// if the inputs mention the client and not the node, or if no node was recorded. It adds a notice if a fence names
// a node without commits, which is probably misspelled.
func nameCommitters(s decodedHistory[generationIn, bool]) {
	named := algo.SetOf(s.Ops, func(op history.Op[generationIn, bool]) history.Value { return op.In.node })
	hasCommit := map[history.Value]bool{everyNode: true}
	for i := range s.Ops {
		in := &s.Ops[i].In
		node := history.String(decode.NodeOf(s.History, i))
		if client := history.String(decode.ClientName(s.History, i)); named[client] && !named[node] {
			node = client
		}
		if in.f == "commit" && in.node == everyNode {
			in.node = node
		}
		hasCommit[in.node] = hasCommit[in.node] || in.f == "commit"
	}
	if i := slices.IndexFunc(s.Ops, func(op history.Op[generationIn, bool]) bool {
		return !hasCommit[op.In.node]
	}); i >= 0 {
		s.Notice("%s fences %s, but no commit has that node", s.History.Where(i), decode.BareName(s.Ops[i].In.node))
	}
}

// generationEntry returns the model's entry. A fence returns nothing, so the field Happened supplies the output
// true for a completed one.
func generationEntry() Entry {
	return entryWithContext(Entry{
		Name: "generation",
		Doc: "Fencing: once a node's generation is fenced, none of its commits under that or an older one " +
			"succeeds.",
		Initial: "At the start, no generation is known to be fenced.",
	}, []decode.Operation[generationIn, bool]{{
		OpDoc: OpDoc{F: "commit"},
		Takes: generationShape, Input: generationInput("commit"),
		Returns: decode.OptionalAnswer("fenced").Called(`nothing, true, false or "fenced"` + errorAdvice),
		Output:  decode.To(func(committed history.Value) bool { return committed == history.False }),
		Asks:    decode.WhetherDone,
	}, {
		OpDoc: OpDoc{F: "fence"},
		Takes: generationShape.Noting("without a node, it is of all nodes"), Input: generationInput("fence"),
		Returns: decode.CallSucceeded, Happened: new(true),
	}}, func(s decodedHistory[generationIn, bool]) (spec.Model[Map, generationIn, bool], error) {
		nameCommitters(s)
		return withReasons(spec.Model[Map, generationIn, bool]{
			Init:      func() Map { return Map{} },
			ReadOnly:  func(_ generationIn, fenced *bool) bool { return fenced == nil || !*fenced },
			Refusable: func(_ generationIn, fenced *bool) bool { return fenced != nil && !*fenced },
			Effect:    generationEffect,
			Text:      generationText,
			Describe: func(s Map) string {
				var words []string
				for node, g := range s.All() {
					words = append(words, orNull(node, "all")+": "+g.Label())
				}
				return listed("fenced {", len(words), slices.Values(words), ", ", "}")
			},
		}, generationStep), nil
	})
}
