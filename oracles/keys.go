package oracles

// This file lists the keys of an oracle file, for the parser and for the manual.

import "pinyon/internal/yamlkey"

// documentKeys are the keys at the top level.
var documentKeys = yamlkey.List{
	{Name: "oracle", Doc: "The name shown in reports. It may contain letters, digits, `-`, `_` and `.`."},
	{Name: "version", Doc: "Always 1."},
	{
		Name: "fields",
		Doc: "The hints that the oracle uses, each with its [type](#types-of-hints), such as `int`, `time` or " +
			"`hex/hex`.",
	},
	{Name: "lists", Doc: "Named lists of integers, for use in quantifiers."},
	{
		Name: "scope",
		Doc: "`key` (the default) orders only operations on the same key. `all` also orders operations on " +
			"different keys, so Pinyon may have to check all keys together. `{same: shard}` is like `all`, but " +
			"only within each [shard](#shards).",
	},
	{
		Name: "hard",
		Doc: "A list of rules that the order must obey. Each is a [condition](#conditions), or `{name: ..., " +
			"when: CONDITION}`.",
	},
	{Name: "soft", Doc: "A list of rules in the same form, which only say which order to try first."},
	{
		Name: "order_by",
		Doc: "What to sort by: a field, a list of fields, or `{write: ..., read: ...}`. If you leave out " +
			"`read`, only writes are ordered. Lists and arrays are compared element by element.",
	},
	{Name: "strength", Doc: "Whether the order of `order_by` is `hard` (the default) or `soft`."},
	{
		Name: "ties",
		Doc: "How `order_by` orders a read and a write with equal values: `concurrent` (the default, which " +
			"leaves them unordered), `write_before_read` or `read_before_write`.",
	},
	{
		Name: "only",
		Doc: "The operations to which `order_by` applies, such as `[append, put]`. A name that was never recorded " +
			"keeps the history from passing if it resembles one that was.",
	},
	{
		Name: "unique",
		Doc: "A field, or a list of fields, that must differ between any two acknowledged writes within the " +
			"`scope`. To exempt some operations, write `{of: f, except: [compact]}`.",
	},
	{
		Name: "reads_from",
		Doc: "`{read: f, write: g}` says that a read's hint `f` equals the hint `g` of the write that it saw. " +
			"That write must come before the read. If the model says that the read found the whole value of " +
			"its key, their values must match, and the read must come before the next write of that key.",
	},
	{
		Name: "deps",
		Doc: "`{replica: f, inst: g, deps: h, seq: i}` describes a dependency graph as in EPaxos, in which `b` " +
			"depends on `a` if `a.inst <= b.deps[a.replica]`. Strongly connected components are ordered by their " +
			"dependencies. Within a component, operations are ordered by `seq`. Add `pos: j` to order the " +
			"operations that share an instance. Add `executes: epaxos` or `executes: epaxos-revisited` to build the " +
			"graph as that system does.",
	},
	{
		Name: "staleness",
		Doc: "`{write: f, read: g, entries: 3, time: 100ms}` limits replica lag within the `scope`. Take the " +
			"highest log position `f` that was acknowledged more than 100 ms before a read started. The read's " +
			"position `g` must be at most 3 below it. You may leave out `entries` or `time`, which then is 0.",
	},
	{
		Name: "counts_changes",
		Doc: "A field that grows only when a key is stored or removed, like etcd's revision. An operation that " +
			"does neither, such as a delete of an absent key, is then ordered like a read. Requires `scope: all`.",
	},
	{
		Name: "idle_writes",
		Doc: "Which number a write gets if it changes nothing: `new`, `same`, `unseen` or `unknown` " +
			"(see [Store designs](#store-designs)). The default is `new` if the file has `unique`, " +
			"and otherwise `unknown`.",
	},
	{
		Name: "serial_order",
		Doc:  "Whether transactions are serialized as `order_by` sorts them: `same` (the default) or `differs`.",
	},
	{
		Name: "deletes",
		Doc:  "What the numbers of a key do after a delete: `continue`, `zero`, `restart` or `unknown` (the default).",
	},
	{
		Name: "reads",
		Doc: "What the [position of a read](levels.md#positions) means. `exact`: it saw exactly the writes up to " +
			"there. `at-least`: it may have seen later ones too. `at-most`: it may lack some of them. The default, " +
			"`ordered`, only sorts the operations.",
	},
	{
		Name: "positions",
		Doc: "`own` says that each write has a position of its own in the last field of `order_by`, so that a " +
			"timed-out write needs a [gap](#gaps-in-the-log). The default is `shared`. See " +
			"[Store designs](#store-designs) for `batches`.",
	},
}
