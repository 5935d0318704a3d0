package main

// This file writes docs/reference/levels.md: two fixed introductions, each followed by a section for every level with
// that level's definition.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency"
)

// levelsIntro opens the page, and the part about the levels of single operations.
const levelsIntro = `# Levels

<!-- Generated: go run ./internal/tools/levels -->

A consistency level says which results a store is allowed to return. If you are not sure which one you need, read
[Choosing a level](../guides/choosing-a-level.md). The [isolation levels](#isolation-levels) for transactions follow
those for single operations.
For most levels, ` + "`pinyon levels NAME`" + ` also gives the paper that defines it, and the next stronger and weaker levels.

The definitions use these terms:

- A *process* is a client that makes one call at a time. Its operations form a *session*.
- A *read* is an operation that cannot have changed the state, given its input and output. Examples are a get, a
  compare-and-set that returned false, and a dequeue that found nothing.
- Every other operation is a *write*, even if it stores the value that was already there. If its result shows that, as when a compare-and-set replaced a value with itself, no read is stale for missing it.
- A *pending* operation has an unknown outcome, as after a timeout. Unless it can only read, it counts as a write,
  and may take effect at any later time or never. No other operation has to come after it.

![The hierarchy of levels, stronger ones higher](levels.svg)
`

// isolationIntro opens the part about isolation levels.
const isolationIntro = `
# Isolation levels

These levels apply to transactions. [Checking transactions](../guides/checking-transactions.md) shows how to use them.

A history satisfies an isolation level if its transactions can be put in a *commit order* in which the level allows
every read. At every level, a transaction sees its own writes. Except at read-uncommitted, any other read returns the
value that its key had at some point in the commit order before the reading transaction. "Earlier" and "newer"
refer to the commit order.

A [scan](transactions.md#scans) counts as one read of each key in its range. These reads need not
be atomic, and have no order among themselves. A delete in a pending transaction may have removed a row, or may have
found it absent.

![The hierarchy of isolation levels, stronger ones higher](isolation.svg)
`

// stalenessCompared follows the definition of bounded-staleness. A ' stands for a backquote.
var stalenessCompared = strings.ReplaceAll(`
### How the two staleness levels differ

| | '--max-staleness' | '--level bounded-staleness' |
|---|---|---|
| a bound of 200 ms | '--max-staleness 200ms' | 'bounded-staleness:t=200ms' (delta-atomicity) |
| a bound of 3 missed writes | '--max-staleness 3' | 'bounded-staleness:k=4' (k-atomicity: any of the last 4 versions) |
| which writes count as missed | only acknowledged writes | with 'k', also those that took effect but have not returned |
| a read is compared with | writes, and with '+monotonic-reads' the reads of its client | writes and other reads |
| hints | used, with an inferred oracle if you name none | used only if you name an oracle |

The two also differ if you give both a time and a count. With '--max-staleness', a read must satisfy both bounds.
'bounded-staleness' is more lenient, because it grants both allowances. For 'k=4,t=200ms', a read may
return any of the four versions that were newest 200 ms before it started, or a later one.

[The guide](../guides/checking-staleness.md) shows how to use '--max-staleness'. Where a level name is required, as in the header of a history, write '--max-staleness 200ms' as 'max-staleness:200ms'.
`, "'", "`")

// positions ends the page. A ' stands for a backquote.
var positions = strings.ReplaceAll(`
# Stronger levels

A weak level allows more orders, so it can take far longer to check than a strong one. Pinyon therefore also tries
'linearizable' and 'ordered-sequential', if they imply the level that you asked for. If one of them holds, the history passes.
That is also how a counter, a queue or a custom model can pass the causal levels and the session guarantees.

# Positions

If an [oracle](oracles.md) has 'reads: exact', a read at position p returns the state after exactly the writes up to p.
The position chooses the version, and the level only says which versions that reader may see. The built-in oracles that
put a read after the write of its number are exact. If a position is only a lower bound, as when it is fetched before
the read, state 'reads=at-least'. If it is only an upper bound, state 'reads=at-most'.

| level | what exact positions add |
|---|---|
| those with one order of the operations, and those in the next rows | Two reads of one key and position see the same state, whenever a pending write took effect. A write that follows a read has a higher position than that read. So it is a violation if every order needs a write without a known position between a read and a later operation at its position, which may be a read of another key, a refused write or an idle one. At the causal levels and below 'serializable', only the execution that was found is tested, and the verdict is vacuous if that needs one. |
| the session guarantees | A client may not go back across a change of the key that it reads. Under 'writes-follow-reads', its writes come after the positions of its earlier reads. Without that guarantee, a read may still not see a later write of its own client. If the last write before the read is another, but the state still shows that later write, the verdict is vacuous. |
| '--max-staleness' with session guarantees | Likewise, a client may go back in the log, but not across a change of the key that it reads. |
| the causal levels | A read has the last write of its key up to its position as its source. Other oracles are refused. |
| 'transactional-prefix', 'snapshot-isolation' and stronger ones | The snapshot of a read-only transaction has exactly the commits up to its position. |

If a write that the store may not number can explain why two reads of one position differ, the verdict is vacuous.
'pinyon verify' confirms no pass in any of these cases.

Other hints of reads count too. A read that they put before a write did not see it. With 'reads=at-least', a read saw the
writes that they put before it, at the session guarantees and in a snapshot. 'reads=ordered' does not state that, so a
read that misses such a write only makes the verdict vacuous there. Whatever the oracle states, that is also all that it
does at 'cosmos-tla2022', and at the isolation levels without one snapshot, such as 'read-committed'.

# Operations on several keys

A transaction, a 'bank', the model 'etcd', 'kv' with scans, and 'namespace' with renames make one object of several keys.
A read sees one state of that whole object, but it misses only the writes of the keys that it read. A scan reads every key in its range.
A bound in versions holds for each of those keys separately. So a read of x and y that misses one write of x, one of y and five of z is one version behind.
That applies to 'max-staleness', 'safe', 'regular' and 'regular-sequential', and to the 'k' of 'bounded-staleness', 'k-linearizability', 'prefix-staleness' and 'cosmos-docs'.

At 'safe', a read that overlaps a write of one of its keys may return anything for all of them.

The session guarantees that go with a bound treat the whole object as one key. With '+read-your-writes', a read of y must see a state that has an earlier write of x by the same client.
So if your store keeps these guarantees only for each key, check the bound alone. A pending write that has expired also precedes the reads of every key.
A read of a 'bank' or a refused transfer reads all accounts, and revoking a lease of 'etcd' writes all keys.

# Keys on demand

With [keys on demand](model-programs.md#keys-on-demand), a read is stale only if it misses a write that changed a key
which it read. A write changes each key that it sets or deletes, even to the same value. A listing reads every key.

Such a model takes [only some levels](combinations.md). A bound on staleness must be a time, and not a number of versions.

An oracle orders the whole service. So its hints must come from one sequence for all keys, such as a
revision or a log position, and it should state 'scope: all'.
`, "'", "`")

// markdown returns the text of docs/reference/levels.md.
func markdown() (string, error) {
	levels, err := listedLevels()
	if err != nil {
		return "", err
	}
	singlePart := levelsIntro
	isolationPart := isolationIntro
	for _, l := range levels {
		section := fmt.Sprintf("\n## %s\n\n", l.Name)
		if l.Params != "" {
			section += fmt.Sprintf("`%s%s`\n\n", l.Name, l.Params)
		}
		section += l.Doc + "\n"
		if l.Name == "bounded-staleness" {
			section += stalenessCompared
		}
		if consistency.IsIsolation(l.Name) {
			isolationPart += section
		} else {
			singlePart += section
		}
	}
	return singlePart + isolationPart + positions, nil
}

// listedLevels returns the levels of the page. The registry leaves out max-staleness, which has a flag of its own.
// The page puts it just before bounded-staleness, with which it is easily confused.
func listedLevels() ([]consistency.Info, error) {
	// The bound does not matter here, since every bound has the same definition.
	level, err := consistency.MaxStaleness("0")
	if err != nil {
		return nil, err
	}
	maxStaleness := consistency.Info{
		Name:   "max-staleness",
		Params: ":N | :DURATION | :N,DURATION",
		Doc:    level.Doc,
	}
	levels := consistency.Levels()
	at := slices.IndexFunc(levels, func(l consistency.Info) bool { return l.Name == "bounded-staleness" })
	return slices.Insert(levels, at, maxStaleness), nil
}
