package models

// This file lets the models register, cas-register and kv start from an unknown value (see unknown.go). It has two
// methods, and chooses one for each key.
//
// If the history leaves only one possible initial value, the key simply starts with it, so that every consistency level
// and fast path still applies. That is the case if a read returned a value that no operation writes.
//
// Otherwise the key starts unknown, and learns its value from the first result that shows it (learnValue). Until then
// it collects clues. For example, after "append b", a read may return "ab" but not "ac". Learning needs a search, so
// the engine may first try likely initial values, through Subject.Guess.
//
// The inputs of all three models have the fields of KVIn: the operation's name F, and its argument Value, which for a
// compare-and-set is the expected value.

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// valueClues are the operations that a key has seen without revealing its value, oldest first: appends, adds, and a
// "cas" for each value that the key was seen not to hold.
type valueClues = List[KVIn]

// couldBe reports whether some initial value can have become v through the clues. It undoes them from the last to the
// first.
func couldBe(v history.Value, clues valueClues) bool {
	if clues.Len() == 0 {
		return true
	}
	earlier, last := clues.pop()
	if last.F == "cas" {
		return v != last.Value && couldBe(v, earlier)
	}
	before := decode.Difference(v, last.Value) // if last is an add
	possible := decode.IsInt(v)
	if last.F == "append" {
		head, found := strings.CutSuffix(decode.BareName(v), decode.BareName(last.Value))
		before = history.String(head)
		possible = found && v.Kind() == history.KindString
	}
	// An append or an add also works on an absent key, which is null.
	return possible && (couldBe(before, earlier) || v == last.Value && couldBe(history.Null, earlier))
}

// learnValue performs an operation on a key whose value is not known yet. found are the values that the key may
// have held before the operation; the ordinary model, which knows its state, then steps each. rest are the clues
// afterwards, if the value may also remain unknown. If both are empty, the operation is impossible. An
// answeredDelete is a delete that returned whether the key existed, and a listedName shows that it exists.
func learnValue(clues valueClues, in KVIn, out *history.Value) (found []history.Value, rest []valueClues) {
	switch reads := in.F == "get" || in.F == "read"; {
	case out == nil && (reads || in.F == listedName || in.F == "exists"):
		rest = []valueClues{clues}
	case reads, out != nil && (in.F == "swap" || in.F == "get-or-put"):
		found = []history.Value{*out}
	case in.F == "get-or-put":
		found = []history.Value{history.Null}
		rest = []valueClues{excluding(clues, history.Null)}
	case in.F == "replace" && out == nil:
		if couldBe(history.Null, clues) {
			found = []history.Value{history.Null}
		}
		return append(found, unseenValue), nil
	case (in.F == answeredDelete || in.F == "replace") && out != nil && *out == history.True:
		return []history.Value{unseenValue}, nil // the key existed, which no clue can contradict
	case in.F == listedName, in.F == "exists" && *out == history.True:
		rest = []valueClues{excluding(clues, history.Null)}
	case in.F == answeredDelete && out != nil, in.F == "replace", in.F == "exists":
		found = []history.Value{history.Null}
	case in.F == "cas":
		found = []history.Value{in.Value}
		if out == nil || *out == history.False {
			rest = []valueClues{excluding(clues, in.Value)}
		}
	case in.F == "add" && out != nil:
		found = []history.Value{decode.Difference(*out, in.Value), history.Null}
	case in.F == "add" || in.F == "append": // no value can be both added to and appended to
		if !slices.ContainsFunc(clues.Slice(), func(c KVIn) bool { return c.F != "cas" && c.F != in.F }) {
			rest = []valueClues{clues.push(in)}
		}
	default: // it overwrites the value, so any will do
		return []history.Value{history.Null}, nil
	}
	return slices.DeleteFunc(found, func(v history.Value) bool { return !couldBe(v, clues) }), rest
}

// excluding returns the clues with the fact that the key does not hold v. Adjacent facts of that kind are kept sorted,
// so that their order makes no new states.
func excluding(clues valueClues, v history.Value) valueClues {
	if !couldBe(v, clues) {
		return clues
	}
	if earlier, last := clues.pop(); last.F == "cas" && history.Compare(last.Value, v) > 0 {
		return excluding(earlier, v).push(last)
	}
	return clues.push(KVIn{F: "cas", Value: v})
}

// unseenValue stands for an initial value that no operation mentions.
var unseenValue = history.Symbol("an-unknown-value")

// initialGuess is what the history suggests about one key's initial value.
type initialGuess struct {
	// value is the first value to be read before any write of it was called, or unseenValue if there is none.
	value   history.Value
	seen    int64 // when that read returned
	certain bool  // no operation ever writes value
	// derived says that the key has appends, adds or replaces. These name no value that they write, so a value that was
	// read need not be the initial one or a known written one.
	derived bool
}

// useOf says what operation i of a View does to its register. It returns the value that the operation reads
// (Demands, if Demanding is set) and the one that it writes (Writes, if Writing is set), its name, and whether its
// output is known. If pending is true, the output is ignored.
type useOf func(i int32, pending bool) (use spec.ValueUse, f string, known bool)

// eraseRegisters makes the Subject of one of the three models for an unknown initial state. from is a
// spec.Operations, which decodes the operations of v, and model is the plain spec.Model.
func eraseRegisters[In RegisterIn | KVIn](h *history.About, v *history.View, from, model any) (*spec.Subject, error) {
	// s is the Subject in which every key learns its value. learning wraps the model so that it calls the given
	// function for as long as the state is unknown.
	s, err := learning(func(c valueClues, in In, out *history.Value) ([]history.Value, []valueClues) {
		return learnValue(c, KVIn(in), out)
	})(h, v, from, model)
	if err != nil {
		return nil, err
	}
	m := model.(spec.Model[history.Value, In, history.Value])
	ops := from.(spec.Operations[In, history.Value])
	use := func(i int32, pending bool) (u spec.ValueUse, f string, known bool) {
		in := new(In)
		out := new(history.Value)
		known, _ = ops.Decode(i, in, out) // any error was returned above
		if !known || pending {
			out = nil
		}
		return m.Values(*in, out), KVIn(*in).F, known
	}
	// guessed is a second Subject, in which each key starts at its guess.
	guesses := guessInitials(v, use)
	// Cells would describe the model's usual initial values, and not the guesses.
	m.Cells = nil
	m.InitFor = func(key string) history.Value {
		// Among several models, the key may be another's, and have no guess.
		return cmp.Or(guesses[key], &initialGuess{value: unseenValue}).value
	}
	guessed, err := spec.EraseOperations(h, v, ops, m)
	someKey := func(part *history.View, is func(*initialGuess) bool) bool {
		return slices.ContainsFunc(slices.Compact(slices.Clone(part.Key)), func(k int32) bool {
			return is(guesses[part.KeyName[k]])
		})
	}
	isUncertain := func(g *initialGuess) bool { return g.derived || !g.certain }
	if err != nil || !someKey(v, isUncertain) {
		return guessed, err
	}
	// Making guessed has given the View the guesses as its initial values, but an oracle must not take them for facts.
	v.InitialOf = nil
	// A Machine is the step function for a part of the history, usually one key.
	learningMachine := s.Machine
	s.Machine = func(ctx context.Context, part *history.View, debug bool) spec.Machine {
		if someKey(part, isUncertain) {
			return learningMachine(ctx, part, debug)
		}
		return guessed.Machine(ctx, part, debug)
	}
	// Guess returns a Machine that starts at one value: the guess (GuessLikeliest), a value that no operation mentions
	// (GuessUnseen), or the value that operation x of the part read.
	s.Guess = func(ctx context.Context, part *history.View, x int32) spec.Machine {
		if someKey(part, func(g *initialGuess) bool { return g.derived }) {
			return nil
		}
		// without debug
		machine := guessed.Machine(ctx, part, false)
		if x == spec.GuessUnseen {
			spec.StartAt(machine, unseenValue)
		} else if x != spec.GuessLikeliest {
			i, _ := slices.BinarySearch(v.Ops, part.Ops[x])
			u, _, _ := use(int32(i), part.Info[x])
			spec.StartAt(machine, u.Demands)
		}
		return machine
	}
	return s, nil
}

// guessInitials returns the guess for each key of v.
func guessInitials(v *history.View, use useOf) map[string]*initialGuess {
	guesses := map[string]*initialGuess{}
	// the operations of each key
	for key, ops := range v.Keys() {
		g := &initialGuess{value: unseenValue, seen: history.Never}
		guesses[v.KeyName[key]] = g
		firstWrite := map[history.Value]int64{}      // by value, the earliest call of a write
		valueRead := make([]history.Value, len(ops)) // by index in ops; Absent if it read none
		for n, i := range ops {
			u, f, known := use(i, false)
			if f == answeredDelete && !u.Demanding { // it found some value, and leaves none
				u = spec.ValueUse{Writes: history.Null, Writing: true}
			}
			if call, ok := firstWrite[u.Writes]; u.Writing && (!ok || v.Call[i] < call) {
				firstWrite[u.Writes] = v.Call[i]
			}
			g.derived = g.derived || f == "add" || f == "append" || f == "replace"
			if known && u.Demanding {
				valueRead[n] = u.Demands
			}
		}
		for n, i := range ops {
			if valueRead[n] == history.Absent || v.Ret[i] >= g.seen {
				continue
			}
			if call, written := firstWrite[valueRead[n]]; !written || call > v.Ret[i] {
				g.value = valueRead[n]
				g.seen = v.Ret[i]
				g.certain = !written
			}
		}
	}
	return guesses
}
