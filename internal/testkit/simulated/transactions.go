package simulated

// This file has the stores whose operations span several keys. They execute one transaction at a time, so their
// histories hold at every isolation level. Except in the bank, a transaction is a list of steps [verb, key,
// value], and the verb "r" reads. Random steps use the keys 0 to 2, and those of violations use 8 and 9.

import "slices"

// transactionStores lists the stores of this file.
func transactionStores() []*Store {
	const readBoth = `[["r",8,null],["r",9,null]]`
	// In a fractured read, a transaction sees only one of the two updates of another. before and after
	// are what a read of a key returns before and after the update.
	fracturedRead := func(verb, before, after string) []Op {
		updateBoth := `[["` + verb + `",8,901],["` + verb + `",9,901]]`
		return script("", scripted{"txn", updateBoth, updateBoth},
			scripted{"+txn", readBoth, `[["r",8,` + after + `],["r",9,` + before + `]]`})
	}
	// In a long fork, two readers see two independent writes in different orders.
	longFork := script("",
		scripted{"txn", `[["w",8,1]]`, `[["w",8,1]]`},
		scripted{"+txn", `[["w",9,1]]`, `[["w",9,1]]`},
		scripted{"txn", readBoth, `[["r",8,1],["r",9,null]]`},
		scripted{"+txn", readBoth, `[["r",8,null],["r",9,1]]`})
	const balances = `{"0":10,"1":10,"2":10}`
	lostMoney := script("", scripted{"read", "", balances}, scripted{"+read", "", `{"0":10,"1":10,"2":9}`})

	registers := cellKind{verb: "w", read: lastOf}
	lists := cellKind{verb: "append", read: func(cell []int) any { return cell }}
	sets := cellKind{verb: "add", read: distinctOf}
	counters := cellKind{verb: "add", read: sumOf}
	return []*Store{
		newStore(Store{Model: "rw-register", violation: fracturedRead("w", "null", "901")}, registers.choose),
		newStore(Store{Model: "multi-register", violation: fracturedRead("w", "null", "901")}, registers.choose),
		newStore(Store{Model: "list-append", violation: fracturedRead("append", "null", "[901]")}, lists.choose),
		newStore(Store{Model: "txn-set", violation: fracturedRead("add", "null", "[901]")}, sets.choose),
		newStore(Store{Model: "txn-counter", violation: fracturedRead("add", "0", "901")}, counters.choose),
		newStore(Store{Model: "long-fork", violation: longFork}, writeOnce),
		newStore(Store{Model: "bank", UnknownStart: true, Initial: balances, violation: lostMoney}, bank),
	}
}

// cellKind says what each key of a store is: a register, a list, a set or a counter. The state of a key, its
// cell, is always the list of the numbers with which it was updated.
type cellKind struct {
	verb string               // of a step that updates
	read func(cell []int) any // returns the result of a read
}

// lastOf reads a register. One that was never written holds null.
func lastOf(cell []int) any {
	if len(cell) == 0 {
		return nil
	}
	return cell[len(cell)-1]
}

// distinctOf reads a set.
func distinctOf(cell []int) any { return slices.Compact(slices.Sorted(slices.Values(cell))) }

// sumOf reads a counter.
func sumOf(cell []int) any {
	sum := 0
	for _, n := range cell {
		sum += n
	}
	return sum
}

// choose is the chooser of transactions of one to three steps on this kind of cell.
func (kind cellKind) choose(cells *[3][]int, c *client) call {
	var steps [][3]any // [verb, key, value]
	for range 1 + c.IntN(3) {
		key := c.IntN(len(cells))
		if c.IntN(2) == 0 {
			steps = append(steps, [3]any{kind.verb, key, c.newValue()})
		} else {
			steps = append(steps, [3]any{"r", key, nil})
		}
	}
	return call{f: "txn", in: toJSON(steps), apply: func() string {
		output := slices.Clone(steps) // the same steps, with the results of the reads filled in
		for i, step := range steps {
			cell := &cells[step[1].(int)]
			if step[0] == "r" {
				output[i][2] = kind.read(slices.Clone(*cell))
			} else {
				*cell = append(*cell, step[2].(int))
			}
		}
		return toJSON(output)
	}}
}

// writeOnce is the chooser for the analysis long-fork: a transaction either sets one key to 1, or reads all keys.
func writeOnce(s *[3][]int, c *client) call {
	key := c.IntN(len(s))
	if c.IntN(2) == 0 {
		in := toJSON([][3]any{{"w", key, 1}})
		return call{f: "txn", in: in, apply: func() string {
			s[key] = []int{1}
			return in
		}}
	}
	return call{f: "txn", in: `[["r",0,null],["r",1,null],["r",2,null]]`, apply: func() string {
		return toJSON([][3]any{{"r", 0, lastOf(s[0])}, {"r", 1, lastOf(s[1])}, {"r", 2, lastOf(s[2])}})
	}}
}

// bank is the chooser of three accounts that start with 10 each, and cannot be overdrawn. Because a state starts
// empty, it holds what each account has gained, and not the balance.
func bank(gain *[3]int, c *client) call {
	if c.oneOf("read", "transfer") == "read" {
		return call{f: "read", apply: func() string {
			return toJSON(map[int]int{0: 10 + gain[0], 1: 10 + gain[1], 2: 10 + gain[2]})
		}}
	}
	from := c.IntN(3)
	// The amount is from 2 to 7. For an unseen call, c.amount is over 10,000, which no account can pay.
	n := max(c.amount(), 2+c.IntN(6))
	to := (from + 1 + c.IntN(2)) % 3
	return call{f: "transfer", in: toJSON(jsonObject{"from": from, "to": to, "amount": n}), apply: func() string {
		if 10+gain[from] < n {
			return "false"
		}
		gain[from] -= n
		gain[to] += n
		return "true"
	}}
}
