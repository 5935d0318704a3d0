package ondemand

// This file takes the step of a model program, which names the keys that it needs and is then asked again. The replies
// to one class of operations form a decision tree: a reply that needs keys has a child for each combination of their
// values. So a step that was taken before costs one lookup for each key, and no text.

import (
	"cmp"
	"encoding/json"
	"iter"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/jsonstate"
)

// Question asks a program for the step of an operation.
type Question struct {
	Op     int32
	State  string // a JSON object with the keys that the step has asked for, sorted by name
	HasAll bool   // State has every key that exists, and no other
}

// Reply is a program's answer to a Question. If it needs keys, at least one of them must be new.
type Reply struct {
	Need     []string
	NeedsAll bool

	// Next has a JSON object of changes for each way in which the operation can take effect with its recorded result.
	Next []string
	Why  string // why Next is empty, or ""
}

// Program takes steps by asking a program. The values in its Table are JSON texts.
type Program struct {
	Table *Table
	Ops   int                  // how many operations there are
	Class func(op int32) int32 // operations of one class step alike
	Ask   func(Question) Reply
	// Announce tells the program which questions will follow. It may be nil.
	Announce func([]Question)

	// children maps a node of the trees and the value of its next key to a child. A root is the child of noParent for
	// its class.
	children map[[2]int32]int32
	replies  []*treeReply // by node; nil unless the program has been asked there
}

// treeReply is a Reply in numbers.
type treeReply struct {
	step     Step // Read has the keys of the question
	need     []int32
	needsAll bool
}

const (
	noParent = -1
	// The trees start afresh beyond maxTreeNodes, and nodesPerOp more for each operation. That bounds their memory, and
	// yet lets the order of a long history be replayed without asking the program again.
	maxTreeNodes = 1 << 20
	nodesPerOp   = 3
)

// child returns the node for one more value.
func (p *Program) child(parent, value int32) int32 {
	n, isNew := algo.Number(p.children, [2]int32{parent, value})
	if isNew {
		p.replies = append(p.replies, nil)
	}
	return n
}

// place is how far the known replies lead for a step.
type place struct {
	node     int32
	read     []int32 // the keys that have been asked for
	needsAll bool
	step     *Step // nil if the program must be asked again
}

// descend follows the known replies for op.
func (p *Program) descend(values Values, op int32) (at place) {
	at.node = p.child(noParent, p.Class(op))
	for reply := p.replies[at.node]; reply != nil; reply = p.replies[at.node] {
		at.read = reply.step.Read
		switch {
		case reply.needsAll:
			at.needsAll = true
			return at
		case reply.need == nil:
			at.step = &reply.step
			return at
		}
		for _, key := range reply.need {
			at.node = p.child(at.node, values(key))
		}
	}
	return at
}

// makeRoom starts the trees afresh if they are too large. That makes every place invalid.
func (p *Program) makeRoom() {
	if p.children == nil || len(p.replies) > maxTreeNodes+nodesPerOp*p.Ops {
		p.children = map[[2]int32]int32{}
		p.replies = nil
	}
}

// Step is Service.Step.
func (p *Program) Step(values Values, op int32) *Step {
	p.makeRoom()
	at := p.descend(values, op)
	for ; at.step == nil; at = p.descend(values, op) {
		reply := p.Ask(p.question(values, op, at))
		if at.needsAll { // a path with every key would seldom be taken again
			return &Step{Read: at.read, ReadsAll: true, Next: algo.Map(reply.Next, p.parseChanges)}
		}
		p.remember(at, reply)
	}
	return at.step
}

// ReadsMoreThan is Service.ReadsMoreThan.
func (p *Program) ReadsMoreThan(count int, values Values, op int32) bool {
	p.makeRoom()
	for {
		at := p.descend(values, op)
		if isWide := at.needsAll || len(at.read) > count; isWide || at.step != nil {
			return isWide
		}
		p.remember(at, p.Ask(p.question(values, op, at)))
	}
}

// FinalReply returns the reply to the last question of a step.
func (p *Program) FinalReply(values Values, op int32) Reply {
	p.makeRoom()
	for {
		at := p.descend(values, op)
		reply := p.Ask(p.question(values, op, at))
		if at.needsAll || reply.Need == nil && !reply.NeedsAll {
			return reply
		}
		p.remember(at, reply)
	}
}

// Prefetch is Service.Prefetch. It asks the next question of all steps together, until only those with every key are
// left. tryAsking calls ask, and reports false if the program has failed in it.
func (p *Program) Prefetch(requests []Request, tryAsking func(ask func()) bool) {
	p.makeRoom()
	for open := slices.Clone(requests); len(open) > 1; {
		var questions []Question
		var places []place
		open = slices.DeleteFunc(open, func(r Request) bool {
			at := p.descend(r.Values, r.Op)
			if at.step != nil || at.needsAll {
				return true
			}
			questions = append(questions, p.question(r.Values, r.Op, at))
			places = append(places, at)
			return false
		})
		p.Announce(questions)
		answered := open[:0]
		for i, q := range questions {
			if tryAsking(func() { p.remember(places[i], p.Ask(q)) }) {
				answered = append(answered, open[i])
			}
		}
		open = answered
	}
}

// remember adds the reply for a place to the trees. In a reply that needs keys, step.Read includes those.
func (p *Program) remember(at place, reply Reply) {
	known := &treeReply{needsAll: reply.NeedsAll, step: Step{Read: at.read, Next: algo.Map(reply.Next, p.parseChanges)}}
	if reply.Need != nil {
		isRead := algo.Set(at.read)
		for _, name := range reply.Need {
			if key := p.Table.Key(name); !isRead[key] {
				isRead[key] = true
				known.need = append(known.need, key)
			}
		}
		known.step.Read = slices.Concat(at.read, known.need)
	}
	p.replies[at.node] = known
}

// question returns the next question for a step.
func (p *Program) question(values Values, op int32, at place) Question {
	var keys []int32
	if at.needsAll {
		keys = p.Table.sortedKeys()
	} else {
		keys = slices.Clone(at.read)
		algo.Sort32Func(keys, func(a, b int32) int { return strings.Compare(p.Table.Name(a), p.Table.Name(b)) })
	}
	state := []byte{'{'}
	for _, key := range keys {
		if text, exists := p.Table.Value(values(key)).(string); exists || !at.needsAll {
			state = appendMember(state, p.Table.Name(key), cmp.Or(text, "null"))
		}
	}
	return Question{Op: op, State: string(append(state, '}')), HasAll: at.needsAll}
}

// appendMember appends a member to the beginning of a JSON object.
func appendMember(object []byte, name, value string) []byte {
	if len(object) > 1 {
		object = append(object, ',')
	}
	if strings.ContainsFunc(name, func(r rune) bool { return r < ' ' || r == '"' || r == '\\' }) {
		object = history.String(name).AppendText(object) // slow, because it interns the name
	} else {
		object = append(object, '"')
		object = append(object, name...)
		object = append(object, '"')
	}
	object = append(object, ':')
	return append(object, value...)
}

func (p *Program) parseChanges(object string) (changes []Change) {
	for name, value := range SplitObject(object) {
		changes = append(changes, Change{Key: p.Table.Key(name), Value: p.Table.Number(value)})
	}
	return changes
}

// SplitObject yields the name and the text of each member of a compact JSON object, or nil in place of null.
func SplitObject(object string) iter.Seq2[string, any] {
	return func(yield func(string, any) bool) {
		for _, member := range jsonstate.Items(object) {
			quotedName, text := jsonstate.CutMember(member)
			name := quotedName[1 : len(quotedName)-1]
			if strings.Contains(name, `\`) {
				_ = json.Unmarshal([]byte(quotedName), &name) // the object is valid JSON
			}
			var value any
			if text != "null" {
				value = text
			}
			if !yield(name, value) {
				return
			}
		}
	}
}

// JoinObject is the inverse of SplitObject, for members that are not null.
func JoinObject(members iter.Seq2[string, any]) string {
	object := []byte{'{'}
	for name, value := range members {
		object = appendMember(object, name, value.(string))
	}
	return string(append(object, '}'))
}
