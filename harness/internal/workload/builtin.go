package workload

import (
	"encoding/json"
	"slices"

	"pinyon/harness/adapter"
	"pinyon/internal/phrase"
)

// This file has the table of built-in workloads.

// builtinWorkload describes one built-in workload.
type builtinWorkload struct {
	adapter.Workload // the defaults for whatever an adapter's offer leaves out

	script      func(*Generator) script // makes a client's script; nil: basicScript
	needs       []string                // the operations that the script makes, whatever the mix
	optional    []string                // the further operations that it can make; nil: those of the model
	retiresKeys bool                    // a key is replaced after some writes, so that reads stay short
	// finalReadOf is set if a single final read covers all keys. It names what is read, for messages.
	finalReadOf string
	// doc shows the operations for the manual, as "input → output". Its links are relative to docs/reference.
	doc string
}

// workloads is the table behind --workload.
var workloads = []builtinWorkload{
	{
		Workload: adapter.Workload{Name: "register", Model: "kv", Ops: []string{"get", "put"}, Read: "get"},
		optional: []string{"cas", "delete"},
		doc:      "`put` 7; `get` → 7 or null. Optional: `cas` [old, new] → boolean; `delete`",
	},
	{
		Workload: adapter.Workload{Name: "counter", Model: "counter", Ops: []string{"add", "read"}, Read: "read"},
		doc:      "`add` 1; `read` → the sum",
	},
	{
		Workload: adapter.Workload{Name: "log", Model: "log", Ops: []string{"append", "get"}, Read: "get"},
		script:   newLogScript,
		doc:      "`append` 7; `get` position → 7 or null",
	},
	{
		Workload:    adapter.Workload{Name: "list-append", Model: "list-append", Ops: []string{"txn"}, Read: "txn"},
		script:      newTxnScript,
		retiresKeys: true,
		doc: "`txn` `[[\"r\",\"k0\",null],[\"append\",\"k1\",7]]` → the same list, with the results of the " +
			"reads filled in. The operation has no key",
	},
	{
		Workload:    adapter.Workload{Name: "rw-register", Model: "rw-register", Ops: []string{"txn"}, Read: "txn"},
		script:      newTxnScript,
		retiresKeys: true,
		doc:         "as for `list-append`, with `\"w\"` instead of `\"append\"`",
	},
	{
		Workload: adapter.Workload{
			Name:  "scans",
			Model: "rw-register",
			Ops:   []string{"txn", "read"},
			Read:  "read",
			Keys:  4,
		},
		script:      newScanScript,
		retiresKeys: true,
		doc: "`txn` and `read` with the [steps](transactions.md#scans) `scan`, `insert`, " +
			"`delete`, `r` and `w`, on rows such as `k0/a`. A scan may have a condition such as `value % 2 == 1`. A " +
			"deleted key is never used again",
	},
	{
		Workload:    adapter.Workload{Name: "set", Model: "set", Ops: []string{"add", "read"}, Read: "read"},
		retiresKeys: true,
		doc:         "`add` 7; `read` → `[7,3]`",
	},
	{
		Workload: adapter.Workload{
			Name:  "queue",
			Model: "queue",
			Ops:   []string{"enqueue", "dequeue"},
			Read:  "dequeue",
			Keys:  2,
			Mix:   "enqueue=51,dequeue=49",
		},
		script:   newQueueScript,
		needs:    []string{"enqueue", "dequeue"},
		optional: []string{"ack", "nack"},
		doc: "`enqueue` 7; `dequeue` → 7 or null. Optional: `ack` 7, `nack` 7; an element that is not " +
			"acknowledged must be delivered again",
	},
	{
		Workload: adapter.Workload{
			Name:    "bank",
			Model:   "bank",
			Ops:     []string{"transfer", "read"},
			Read:    "read",
			Initial: openingBalances(),
		},
		script:      newBankScript,
		needs:       []string{"transfer", "read"},
		finalReadOf: "the accounts",
		doc: "`transfer` `{\"from\":0,\"to\":3,\"amount\":7}` → false if funds are short, else true; " +
			"`read` → a list of the balances. The operations have no key. Accounts 0 to 7 each start with 1,000,000",
	},
	{
		Workload: adapter.Workload{
			Name:  "lock",
			Model: "owner-mutex",
			Ops:   []string{"try-lock", "unlock"},
			Read:  "try-lock",
			Keys:  2,
			Mix:   "try-lock=60,unlock=40",
		},
		script: newLockScript,
		needs:  []string{"try-lock", "unlock"},
		doc: "`try-lock` `{\"owner\":\"c1\"}` → boolean; `unlock` `{\"owner\":\"c1\"}`, which fails unless " +
			"that owner holds it",
	},
	{
		Workload: adapter.Workload{
			Name:  "lease",
			Model: "lease",
			Ops:   []string{"acquire", "renew", "release"},
			Read:  "acquire",
			Keys:  8,
			Mix:   "acquire=50,renew=25,release=25",
		},
		script: newLeaseScript,
		needs:  []string{"acquire", "renew", "release"},
		doc: "`acquire` `{\"owner\":\"c1-7\",\"ttl\":\"1s\"}` → boolean; `renew` with the same input, and " +
			"`release` `{\"owner\":\"c1-7\"}` → whether that owner still held it",
	},
	{
		Workload: adapter.Workload{Name: "stream", Model: "stream", Ops: []string{"send", "poll"}, Read: "poll", Keys: 2},
		script:   newStreamScript,
		needs:    []string{"send", "poll"},
		doc:      "`send` 7 → its offset; `poll` offset → `[[offset,7],...]` from there on",
	},
	{
		Workload: adapter.Workload{
			Name:  "watch",
			Model: "watch",
			Ops:   []string{"put", "delete", "watch", "events"},
			Read:  "events",
			Mix:   "put=45,delete=10,watch=3,events=42",
		},
		script:      newWatchScript,
		needs:       []string{"put", "watch", "events"},
		finalReadOf: "the watch",
		doc: "`put` 7 → its revision; `watch` `{\"prefix\":\"k\",\"revision\":5}`, or without a revision " +
			"from now on; `events` → [what has arrived](stream-models.md#watches), failing if the watch has ended. " +
			"Optional: `delete` → `{\"revision\":6,\"deleted\":1}`",
	},
	{
		Workload: adapter.Workload{
			Name:  "subscriptions",
			Model: "watch",
			Ops:   []string{"put", "delete", "watch", "events", "watch-past", "watch-future", "progress", "slow"},
			Read:  "events",
			Mix:   "put=45,delete=15,watch=1,events=32,watch-past=3,watch-future=1,progress=2,slow=1",
		},
		script:      newRevisionScript,
		needs:       []string{"put", "watch", "events"},
		finalReadOf: "the watch",
		doc: "those of `watch`, with [watches from past and future revisions](stream-models.md), bookmarks " +
			"and slow readers",
	},
	{
		Workload: adapter.Workload{
			Name:  "revisions",
			Model: "watch",
			Ops:   []string{"put", "delete", "watch", "events", "txn", "read-at"},
			Read:  "events",
			Mix:   "put=25,delete=10,watch=1,events=24,txn=25,read-at=15",
		},
		script:      newRevisionScript,
		needs:       []string{"put", "watch", "events"},
		finalReadOf: "the watch",
		doc: "those of `watch`, and also [`txn` and `read-at`](stream-models.md), which reads a past " +
			"revision",
	},
}

// Names lists the names of the built-in workloads.
func Names() []string {
	return phrase.Each(workloads, func(w builtinWorkload) string { return w.Name })
}

// findWorkload returns the first built-in workload that matches, or else the zero value, which uses basicScript.
func findWorkload(matches func(builtinWorkload) bool) builtinWorkload {
	if i := slices.IndexFunc(workloads, matches); i >= 0 {
		return workloads[i]
	}
	return builtinWorkload{}
}

// workloadNamed returns the built-in workload with this name, or the zero value.
func workloadNamed(name string) builtinWorkload {
	return findWorkload(func(w builtinWorkload) bool { return w.Name == name })
}

// workloadOf returns the built-in workload that makes the operations for a claim. If the claim names none, but its
// model is a log or has transactions, that is the first workload whose model has the same needs. Otherwise it is the
// zero value, and operations are made from their names.
func workloadOf(c Claim) builtinWorkload {
	if row := workloadNamed(c.Workload); row.Name != "" {
		return row
	}
	// Positions says that the model is a log, which is read by position. WriteStep is the verb of a write in the
	// model's transactions, or "" if it has none.
	needs := ModelEntry(c.Model).Traits.Workload
	if !needs.Positions && needs.WriteStep == "" {
		return builtinWorkload{}
	}
	return findWorkload(func(w builtinWorkload) bool { return ModelEntry(w.Model).Traits.Workload == needs })
}

// openingBalances returns the initial state of the workload bank, as JSON: the same balance for each account.
func openingBalances() json.RawMessage {
	text, _ := json.Marshal(slices.Repeat([]int{adapter.OpeningBalance}, adapter.Accounts))
	return text
}

// Builtin returns the operations of the built-in workload with this name, and those among them that its script makes
// whatever the mix. Both are nil if there is no such workload.
func Builtin(name string) (ops, essential []string) {
	row := workloadNamed(name)
	return row.Ops, row.needs
}

// EssentialOps returns the operations that the workload for a claim makes whatever the mix.
func EssentialOps(c Claim) []string { return workloadOf(c).needs }

// RetiresKeys reports whether the workload for a claim keeps replacing its keys by fresh ones.
func RetiresKeys(c Claim) bool { return workloadOf(c).retiresKeys }
