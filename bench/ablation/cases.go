package main

// This file lists the cases: small checks, each of which needs at least one strategy. The sizes are just large
// enough for the need to show. inputs.go has the helpers that make the histories, and the custom models.

import (
	"fmt"

	"pinyon/bench/gen"
	"pinyon/bench/own"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// benchCase is one check.
type benchCase struct {
	name string
	// needs names the strategies without any one of which the check is undecided, or takes clearly more states
	// or memory. The test verifies that. The command does not use this field.
	needs   []string
	history source
	model   binding // nil: the model that the history names
	level   string  // "": linearizable
	oracles []order.Oracle
	engine  string // a value of the flag --engine; "": auto
}

// subject makes the history of the case, and decodes it by the model.
func (c benchCase) subject() (*spec.Subject, error) {
	h, err := c.history()
	if err != nil {
		return nil, err
	}
	if c.model == nil {
		return own.Bind(h)
	}
	return c.model(h)
}

// cases roughly follows the order of the two tables of strategies.
var cases = []benchCase{
	// Levels that are not decided by one order of all operations.
	{
		name: "causal, unknown start", needs: []string{"history/likeliest-start"}, level: "causal",
		history: generated(gen.Shape{Model: "register", Clients: 4, Ops: 100, Reads: 0.4}, unknownStart),
	},
	{
		name: "several levels at once", needs: []string{"history/every-level"}, level: "cosmos-docs:k=2,t=1ms",
		history: generated(gen.Shape{Model: "register", Clients: 4, Ops: 100, Reads: 0.4}),
	},
	{
		name: "convergence", needs: []string{"history/settled-reads"}, level: "eventual:t=0s",
		history: generated(gen.Shape{Model: "register", Clients: 1, Ops: 100, Reads: 0.9}),
	},
	{
		name: "causal, three values", needs: []string{"history/stronger-levels", "history/linearizable"}, level: "causal",
		history: generated(gen.Shape{Model: "register", Clients: 8, Ops: 300, Reads: 0.4, Values: 3}),
	},
	{
		name: "causal, lagging reads", needs: []string{"history/views"}, level: "causal",
		history: generated(gen.Shape{Model: "register", Clients: 4, Ops: 100, Reads: 0.5, Lag: 5}, skewedClocks),
	},
	{
		name: "causal, lagging reads of three values", level: "causal",
		needs:   []string{"history/ordered-sequential", "history/whole"},
		history: generated(gen.Shape{Model: "register", Clients: 6, Ops: 600, Reads: 0.5, Values: 3, Lag: 20}),
	},
	{
		name: "lagging reads of three values", needs: []string{"history/without-search"}, level: "max-staleness:1s",
		history: generated(gen.Shape{Model: "register", Clients: 12, Ops: 3000, Reads: 0.5, Values: 3, Lag: 1}),
	},

	// Isolation levels.
	{
		name: "two models", needs: []string{"history/each-model"}, level: "snapshot-isolation",
		model: transactionsAndRegister,
		history: recorded("rw-register", inRounds(20,
			`"f":"txn","in":[["w",1,#]],"out":[["w",1,#]]`, `"f":"write","in":#`, `"f":"read","out":#`)),
	},
	{
		name: "snapshots", needs: []string{"history/transactions"}, level: "snapshot-isolation",
		history: generated(gen.Shape{
			Model: "rw-register", Clients: 8, Ops: 200, Reads: 0.4, Keys: 9, Isolation: "snapshot",
		}),
	},
	{
		name: "isolated register", needs: []string{"history/serial-order"}, level: "snapshot-isolation",
		history: generated(gen.Shape{Model: "register", Clients: 4, Ops: 100, Reads: 0.4}),
	},
	{
		name: "isolated queue", needs: []string{"history/serializable"}, level: "strong-snapshot-isolation",
		history: generated(gen.Shape{Model: "queue", Clients: 4, Ops: 100, Reads: 0.2}),
	},
	{
		// The compare-and-sets of key a need no serial order at this level. Key b does, and its reads are stale.
		name: "isolated keys", needs: []string{"history/serial-key"}, level: "strong-session-transactional-prefix",
		history: recorded("cas-register", inRounds(5,
			`"key":"a","f":"write","in":#`, `"key":"a","f":"cas","in":[#,0],"out":true`,
			`"key":"b","f":"write","in":#`, `"key":"b","f":"read","out":1`)),
	},
	{
		// Each read sees only one of the two additions, so they fit no single order.
		name: "isolated counter", needs: []string{"history/commit-orders"}, level: "read-atomic",
		history: recorded("counter", inRounds(1,
			`"f":"add","in":1`, `"f":"add","in":2`, `"f":"read","out":1`, `"f":"read","out":2`)),
	},

	// Values of --engine.
	{
		name: "--engine brute", needs: []string{"history/brute"}, engine: "brute",
		history: generated(gen.Shape{Model: "register", Clients: 3, Ops: 10, Reads: 0.4}),
	},
	{
		name: "--engine wing-gong", needs: []string{"subhistory/wing-gong"}, engine: "wing-gong",
		history: generated(gen.Shape{Model: "register", Clients: 4, Ops: 100, Reads: 0.4}),
	},

	// Several keys that must share one order.
	{
		name: "keys with hints", needs: []string{"history/hints"}, level: "sequential", oracles: executionOrder(),
		history: generated(gen.Shape{
			Model: "register", Clients: 12, Ops: 3000, Reads: 0.4, Keys: 3, Values: 3, Hint: "zxid",
		}, skewedClocks),
	},
	{
		name: "three queues", level: "sequential",
		needs:   []string{"history/each-key", "history/merge"},
		history: generated(gen.Shape{Model: "queue", Clients: 6, Ops: 600, Reads: 0.2, Keys: 3}, oneTie),
	},
	{
		name: "three registers", needs: []string{"history/interleave"}, level: "sequential",
		history: generated(gen.Shape{Model: "register", Clients: 8, Ops: 3000, Reads: 0.4, Keys: 3}, oneTie),
	},
	{
		// Without all-keys, the check first tries to merge the orders of the two keys, which is bound to fail. That
		// costs mostly time, which the test cannot rely on. It shows in memory only if the rest is cheap. So there
		// are few writes, and there is an oracle that forbids nothing: with any oracle, the level that was asked
		// comes before the stronger ones.
		name: "two lagging registers", needs: []string{"history/all-keys", "history/asked-level"}, level: "real-time-writes",
		oracles: preferCallOrder(),
		history: generated(gen.Shape{Model: "register", Clients: 64, Ops: 80_000, Reads: 0.98, Keys: 2, Lag: 5}),
	},
	{
		name: "ten registers, 30 clients", needs: []string{"subhistory/many-keys"}, level: "ordered-sequential",
		history: generated(gen.Shape{Model: "register", Clients: 30, Ops: 3000, Reads: 0.5, Keys: 10, Lag: 3}),
	},

	// Hints.
	{
		name: "queue, three values, hints", needs: []string{"subhistory/hints"}, oracles: executionOrder(),
		history: generated(gen.Shape{Model: "queue", Clients: 12, Ops: 600, Reads: 0.2, Values: 3, Hint: "zxid"}),
	},
	{
		name: "register, pending, hints", needs: []string{"subhistory/near-hints"}, oracles: executionOrder(),
		history: generated(gen.Shape{
			Model: "cas-register", Clients: 12, Ops: 600, Reads: 0.4, Values: 3, Cas: 0.5, Crash: 0.1, Hint: "zxid",
		}),
	},
	{
		name: "stack, pending, hints", needs: []string{"subhistory/along-hints"}, oracles: executionOrder(),
		history: generated(gen.Shape{Model: "stack", Clients: 48, Ops: 600, Reads: 0.2, Crash: 0.1, Hint: "zxid"}),
	},
	{
		name: "queue, three values, pending, hints", needs: []string{"subhistory/search-along-hints"},
		oracles: executionOrder(),
		history: generated(gen.Shape{
			Model: "queue", Clients: 12, Ops: 600, Reads: 0.2, Values: 3, Crash: 0.1, Hint: "zxid",
		}),
	},
	{
		name: "custom bank, pending, hints", needs: []string{"subhistory/walk"}, oracles: executionOrder(),
		history: generated(gen.Shape{
			Model: "own-bank", Clients: 6, Ops: 1000, Reads: 0.4, Crash: 0.05, Hint: "zxid", Slip: "lost",
		}),
	},
	{
		name: "queue, violation, hints", needs: []string{"subhistory/without-hints"}, oracles: executionOrder(),
		history: generated(gen.Shape{
			Model: "queue", Clients: 12, Ops: 600, Reads: 0.2, Crash: 0.1, Hint: "zxid",
		}, lastElementIs("dequeue", history.Null)),
	},
	{
		name: "20 queues, pending, hints", needs: []string{"history/keys-along-hints"}, oracles: executionOrder(),
		history: generated(gen.Shape{
			Model: "queue", Clients: 4, Ops: 3000, Reads: 0.2, Keys: 20, Crash: 0.2, Hint: "zxid",
		}),
	},
	{
		// Only the strategy window decides this, and only without hints.
		name: "custom logging register, hints", needs: []string{"subhistory/ignoring-hints"}, model: loggingRegister,
		oracles: preferCallOrder(),
		history: generated(gen.Shape{Model: "register", Clients: 2, Ops: 300, Reads: 0.4, Stale: true, Seed: 3}),
	},

	// Timeouts without hints.
	{
		name: "queue, timeouts expire", needs: []string{"subhistory/fixing-timeouts"},
		history: generated(gen.Shape{Model: "queue", Clients: 12, Ops: 600, Reads: 0.2, Crash: 0.05}, timeoutsExpire),
	},
	{
		name: "custom checksum, timeouts expire", needs: []string{"subhistory/configurations"},
		history: generated(gen.Shape{
			Model: "own-checksum", Clients: 1, Ops: 2000, Reads: 0.6, Crash: 0.3, Slip: "lost",
		}, timeoutsExpire),
	},
	{
		name: "slow checksum, timeouts", needs: []string{"subhistory/short-limits"}, model: slowChecksum,
		history: generated(gen.Shape{Model: "own-checksum", Clients: 2, Ops: 600, Reads: 0.5, Crash: 0.1}),
	},

	// One object of a built-in model.
	{
		name: "lagging register", needs: []string{"subhistory/lags"}, level: "max-staleness:3",
		history: generated(gen.Shape{Model: "register", Clients: 12, Ops: 1500, Reads: 0.5, Lag: 3}),
	},
	{
		name: "register, unknown start", needs: []string{"subhistory/initial-values"},
		history: generated(gen.Shape{
			Model: "register", Clients: 16, Ops: 300, Reads: 0.4, Stale: true, Seed: 2,
		}, unknownStart),
	},
	{
		name: "queue", needs: []string{"subhistory/queue"},
		history: generated(gen.Shape{Model: "queue", Clients: 12, Ops: 600, Reads: 0.2, Stale: true}),
	},
	{
		name: "queue, three values", needs: []string{"subhistory/queue-repeats"},
		history: generated(gen.Shape{Model: "queue", Clients: 4, Ops: 600, Reads: 0.2, Values: 3}),
	},
	{
		name: "queue, 25 values", needs: []string{"subhistory/queue-copies"},
		history: generated(gen.Shape{Model: "queue", Clients: 24, Ops: 1000, Reads: 0.1, Values: 25}),
	},
	{
		name: "stack, an element that nobody pushed", needs: []string{"subhistory/obvious"},
		history: generated(gen.Shape{Model: "stack", Clients: 12, Ops: 600, Values: 3},
			lastElementIs("pop", history.Int(999_999))),
	},
	{
		name: "stack", needs: []string{"subhistory/stack"},
		history: generated(gen.Shape{Model: "stack", Clients: 12, Ops: 600, Stale: true}),
	},
	{
		name: "priority queue", needs: []string{"subhistory/priority-queue"},
		history: generated(gen.Shape{Model: "priority-queue", Clients: 12, Ops: 600, Reads: 0.2, Stale: true}),
	},
	{
		name: "log", needs: []string{"subhistory/log"},
		history: generated(gen.Shape{Model: "log", Clients: 12, Ops: 600, Reads: 0.4, Crash: 0.1, Stale: true}),
	},
	{
		name: "log, ordered-sequential", needs: []string{"subhistory/ordered-log"}, level: "ordered-sequential",
		history: generated(gen.Shape{Model: "log", Clients: 12, Ops: 600, Reads: 0.4, Crash: 0.1, Stale: true}),
	},
	{
		name: "string with appends", needs: []string{"subhistory/register"},
		history: generated(gen.Shape{Model: "kv", Clients: 16, Ops: 600, Reads: 0.4, Appends: 0.8, Crash: 0.1}),
	},
	{
		name: "lock", needs: []string{"subhistory/mutex"},
		history: generated(gen.Shape{Model: "owner-mutex", Clients: 12, Ops: 600, Crash: 0.1}),
	},
	{
		name: "set, read whole", needs: []string{"subhistory/growing-set"},
		history: generated(gen.Shape{Model: "set", Clients: 12, Ops: 300, Reads: 0.4, Full: 1, Crash: 0.1}),
	},
	{
		name: "set with removals", needs: []string{"subhistory/members"},
		history: generated(gen.Shape{Model: "set", Clients: 12, Ops: 600, Reads: 0.4, Stale: true}),
	},
	{
		name: "counter", needs: []string{"subhistory/counter"},
		history: generated(gen.Shape{Model: "counter", Clients: 12, Ops: 600, Reads: 0.4, Crash: 0.1}),
	},
	{
		name: "contended versions", needs: []string{"subhistory/revisions"},
		history: recorded("versioned-kv", contendedVersions()),
	},
	{
		name: "transactions, pending", level: "real-time-writes",
		needs:   []string{"subhistory/transactions"},
		history: generated(gen.Shape{Model: "rw-register", Clients: 12, Ops: 300, Reads: 0.4, Keys: 9, Crash: 0.1}),
	},
	{
		name: "bank, pending", needs: []string{"subhistory/sums"},
		history: generated(gen.Shape{Model: "bank", Clients: 12, Ops: 300, Reads: 0.4, Keys: 4, Crash: 0.1}),
	},
	{
		name: "register, three values", needs: []string{"history/keys", "subhistory/search"},
		history: generated(gen.Shape{Model: "register", Clients: 8, Ops: 300, Reads: 0.4, Values: 3}),
	},
	{
		name: "register, bounded staleness", needs: []string{"subhistory/stale-register"},
		level:   "bounded-staleness:k=2",
		history: generated(gen.Shape{Model: "register", Clients: 12, Ops: 2000, Reads: 0.4, Lag: 1}),
	},
	{
		name: "stalled replica", needs: []string{"subhistory/late-reads"}, level: "max-staleness:40",
		history: stalledCounter,
	},
	{
		name: "stalled replica, last versions", needs: []string{"subhistory/missed-writes"},
		level: "bounded-staleness:k=40", history: stalledCounter,
	},

	// Custom models, of which the engine sees only a step function.
	{
		name: "custom register", needs: []string{"subhistory/inferred-register"}, model: customRegister,
		history: generated(gen.Shape{Model: "register", Clients: 16, Ops: 300, Reads: 0.4, Stale: true}),
	},
	{
		name: "custom checksum", needs: []string{"subhistory/call-order"}, model: customChecksum,
		history: recorded("checksum", nearlyInCallOrder()),
	},
	{
		name: "custom appends", needs: []string{"subhistory/guided"},
		history: generated(gen.Shape{Model: "own-appends", Clients: 8, Ops: 600, Reads: 0.4}),
	},
	{
		// Its state keeps all earlier writes, which defeats the memo of a search.
		name: "custom logging register", needs: []string{"subhistory/window"}, model: loggingRegister,
		history: generated(gen.Shape{Model: "register", Clients: 2, Ops: 300, Reads: 0.4, Stale: true, Seed: 3}),
	},
}

// contendedVersions returns the records of a key with versions. For each of 15 versions, three pending puts
// [value, expected version] compete to replace it. Two gets then disagree about which put wrote version 15. A
// search needs to try all 3^15 combinations of winners to refute that.
func contendedVersions() (records []string) {
	for put := range 45 {
		records = append(records,
			fmt.Sprintf(`"process":%d,"outcome":"info","invoke":%d,"f":"put","in":[%d,%d]`, put+1, put, put+1, put/3))
	}
	return append(records,
		`"process":0,"outcome":"ok","invoke":100,"return":101,"f":"get","out":[43,15]`,
		`"process":0,"outcome":"ok","invoke":102,"return":103,"f":"get","out":[44,15]`)
}

// nearlyInCallOrder returns the records of 20 concurrent updates of a checksum, and of one read after them. The
// updates return in the reverse order of their calls. They take effect in the order of their calls, except that
// the last six are reversed. So a search in call order must backtrack only a little, and any other is lost.
func nearlyInCallOrder() (records []string) {
	for n := 1; n <= 20; n++ {
		records = append(records,
			fmt.Sprintf(`"process":%d,"outcome":"ok","invoke":%d,"return":%d,"f":"add","in":%d`, n, n, 100-n, n))
	}
	var sum int64
	for _, n := range []int64{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 20, 19, 18, 17, 16, 15} {
		sum = addToChecksum(sum, n)
	}
	read := fmt.Sprintf(`"process":0,"outcome":"ok","invoke":100,"return":101,"f":"read","out":%d`, sum)
	return append(records, read)
}
