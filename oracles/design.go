package oracles

// This file has the settings with which a user states how a store numbers its writes. Stores differ in two ways that
// no hint shows: whether an idle write, which is one that changes nothing, gets a new number, and whether a delete
// makes the numbers of a key start again. An oracle takes the strictest design unless another is stated, and lists the
// others as the Alternatives of its assumptions. design_order.go has the order that each design guarantees.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/phrase"
	"pinyon/oracles/rule"
)

// The settings, each followed by its values. The first value is the strictest.
const (
	idleWrites = "idle-writes"
	idleNew    = "new"    // an idle write gets a new number, as an entry of a log does
	idleSame   = "same"   // it may keep the current number
	idleUnseen = "unseen" // it may report a new number, but reads must go on reporting the old one

	deletes         = "deletes"
	deletesContinue = "continue" // the numbers of a key go on growing after a delete
	deletesZero     = "zero"     // they do too, but the key reports 0 while it is absent
	deletesRestart  = "restart"  // they may start again

	positions        = "positions"
	positionsOwn     = "own"     // each write has a number of its own, so the gaps between numbers are evidence
	positionsShared  = "shared"  // several writes may have one number
	positionsBatches = "batches" // refused and pending writes may also stand anywhere among those

	serialOrder   = "serial-order"
	serialSame    = "same"    // transactions are serialized in the order of their numbers
	serialDiffers = "differs" // the numbers order only the versions of each cell, and the snapshots among them
)

// restartAtLowest is the form of deletesRestart that a check tries unasked, and then records in its proof.
const restartAtLowest = deletes + "=restart-lowest"

var designSettings = []string{idleWrites, deletes, positions, readsSetting, serialOrder}

// design says how a store numbers its writes. An empty field has not been stated.
type design struct {
	idleWrites, deletes string
	// positions is shared unless it is stated, and so has no alternatives that a check would adopt.
	positions string
	// hasBatches says that a user has stated positionsBatches, which also overrides the unique of a built-in oracle.
	hasBatches bool
	// reads is ordered unless it is stated.
	reads          string
	readsAreStated bool
	// putsCount qualifies idleSame: a write that stores a value gets a new number even if it is the same value, as in
	// etcd.
	putsCount bool
	// hasOneStart qualifies deletesRestart: every new key gets the same number, which is the lowest.
	hasOneStart bool
	// neverRestarts says that the numbers are positions in the log of the whole store, which no delete sets back.
	neverRestarts bool
	// positionsAreStated says that positions is not just the default of a built-in oracle, which a batch would refute.
	positionsAreStated bool
	// hasOneLog says that the numbers of different keys can be compared, although the oracle lacks allKeys. It then
	// orders all operations of an object that has several keys, including scans.
	hasOneLog bool
	// expiresTogether says that when a lease or a session ends, the store removes all its keys at one position.
	expiresTogether bool
	// queuesWaiters says that a client which waits for a lock gets it through the release of another.
	queuesWaiters bool
	// renewalsLag says that the renewal of a lease bypasses the log, and reports the position of a replica that may lag.
	// So does a defragmentation.
	renewalsLag bool
	serialOrder string
}

// logDesign is the design of a replicated log, in which every write is an entry.
var logDesign = design{idleWrites: idleNew, deletes: deletesContinue}

// oneLogDesign is logDesign for a store whose keys share the log.
var oneLogDesign = design{idleWrites: idleNew, deletes: deletesContinue, hasOneLog: true}

// etcdDesign is the design of a counter that grows only when a key is stored or removed.
var etcdDesign = design{
	idleWrites: idleSame, deletes: deletesContinue, putsCount: true,
	expiresTogether: true, queuesWaiters: true, renewalsLag: true,
}

// storedPositionDesign is the design of a store that keeps a position of its log with each value.
var storedPositionDesign = design{idleWrites: idleNew, neverRestarts: true}

// withOwnPositions returns d for a store that never gives two writes one number.
func (d design) withOwnPositions() design {
	d.positions = positionsOwn
	return d
}

func (d design) hasIdleWrites() bool { return d.idleWrites == idleSame || d.idleWrites == idleUnseen }

// choices returns the values that a setting can have for the oracle d, or nil if d has no such setting. Numbers that
// order all keys cannot start again for one key, nor can a read report an old one.
func (d *document) choices(setting string) []string {
	switch {
	case !d.hasHardOrderBy() && d.readsFrom != nil && setting == idleWrites:
		return []string{idleNew, idleSame}
	case !d.hasHardOrderBy() && d.readsFrom != nil && setting == deletes && !d.allKeys:
		return []string{deletesContinue, deletesRestart}
	case !d.hasHardOrderBy():
		return nil
	case setting == serialOrder && d.allKeys && d.shardHints == nil && (d.ordersCommits || !d.inGo):
		return []string{serialSame, serialDiffers}
	case setting == idleWrites && d.allKeys:
		return []string{idleNew, idleSame}
	case setting == idleWrites:
		return []string{idleNew, idleSame, idleUnseen}
	case setting == deletes && d.allKeys && !d.placesReadsByName():
		return []string{deletesContinue}
	case setting == deletes:
		return []string{deletesContinue, deletesRestart, deletesZero}
	case setting == readsSetting && d.positionsReads():
		return []string{readsExact, readsOrdered, readsAtLeast, readsAtMost}
	case setting == positions:
		return d.choicesOfPositions()
	}
	return nil
}

func (d *document) choicesOfPositions() (values []string) {
	if d.whyNoGaps() == "" {
		values = append(values, positionsOwn)
	}
	values = append(values, positionsShared)
	if d.inGo || d.unique == nil { // a setting must not override what the same file says
		values = append(values, positionsBatches)
	}
	return values
}

// meansBatches reports whether a value of the setting positions allows batches. Where positionsShared is the default,
// stating it must change nothing. For a built-in oracle that gives each write its own number, it means a batch.
func (d *document) meansBatches(value string) bool {
	hasOwnNumbers := d.unique != nil || d.design.positions == positionsOwn
	return value == positionsBatches || value == positionsShared && d.inGo && (hasOwnNumbers || d.design.hasBatches)
}

// oracle returns d as an oracle. base has the fields that do not depend on the design.
func (d *document) oracle(base order.Oracle) order.Oracle {
	o := base
	o.AllKeys = d.allKeys
	o.Order = d.order
	o.ChecksHints = true
	o.Bound = d.staleness.bound()
	o.Statements = d.statements()
	o.Assumptions = slices.Concat(base.Assumptions, d.openAssumptions(), d.strictAssumptions())
	o.WithSettings = func(settings []string) (order.Oracle, error) {
		stated := *d
		for _, setting := range settings {
			if setting == restartAtLowest {
				stated.design.hasOneStart = true
				setting = deletes + "=" + deletesRestart
			}
			name, value, err := parseSetting(setting, designSettings, d.choices)
			if err != nil {
				return order.Oracle{}, err
			}
			switch name {
			case serialOrder:
				stated.design.serialOrder = value
			case deletes:
				stated.design.deletes = value
				if value == deletesRestart && d.design.neverRestarts { // only the number of an absent key can fall
					stated.design.deletes = deletesZero
				}
			case readsSetting:
				stated.design.reads = value
				stated.design.readsAreStated = true
			case positions:
				stated.design.positions = value
				stated.design.hasBatches = d.meansBatches(value)
				stated.design.positionsAreStated = true
			default:
				stated.design.idleWrites = value
			}
		}
		withSettings := base
		withSettings.Settings = slices.Concat(base.Settings, settings)
		return stated.oracle(withSettings), nil
	}
	return o
}

// parseSetting splits a setting such as "deletes=restart". names are the settings that the oracle may have, and choices
// returns the values of each, or nil if the oracle lacks it after all.
func parseSetting(setting string, names []string, choices func(name string) []string) (name, value string, err error) {
	name, value, _ = strings.Cut(setting, "=")
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return choices(name) == nil })
	switch {
	case len(names) == 0:
		return "", "", fmt.Errorf("it has no settings, but got %q", setting)
	case !slices.Contains(names, name):
		return "", "", fmt.Errorf("unknown setting %q%s; it has %s",
			name, rule.DidYouMean(name, names), phrase.And(names))
	case !slices.Contains(choices(name), value):
		return "", "", fmt.Errorf("%s must be %s, not %q", name, strings.Join(choices(name), " or "), value)
	}
	return name, value, nil
}

// assumesNewNumbers reports whether d takes idleNew for granted, and that can make a difference.
func (d *document) assumesNewNumbers() bool {
	return d.design.idleWrites == "" && d.choices(idleWrites) != nil &&
		(d.readsFrom != nil || d.unique != nil || d.orderBy.ties == WriteBeforeRead || d.statesOwnPositions())
}

// openAssumptions returns an assumption for each setting that has not been stated and can matter to d.
func (d *document) openAssumptions() (open []order.Assumption) {
	if d.choices(idleWrites) == nil {
		return nil
	}
	var hint string
	if d.hasHardOrderBy() {
		hint = phrase.And(partNames(d.orderBy.write))
	} else {
		hint = d.readsFrom.write
	}
	if d.assumesNewNumbers() {
		idle := order.Assumption{
			Text:    "Every write gets a new " + hint + ", even if it changes nothing.",
			Setting: idleWrites + "=" + idleNew,
			Alternatives: []order.Alternative{{
				Setting:   idleWrites + "=" + idleSame,
				Text:      "a write that changes nothing keeps the " + hint,
				Unchecked: "whether such a write gets a new " + hint,

				Applies:            func(v *history.View) bool { return d.mayKeepNumbers(v, true /* isOnlyOracle */) },
				AppliesAmongOthers: func(v *history.View) bool { return d.mayKeepNumbers(v, false /* isOnlyOracle */) },
			}},
		}
		if d.mayHaveUnseenWrites {
			idle.Alternatives = append(idle.Alternatives, order.Alternative{
				Setting:   idleWrites + "=" + idleUnseen,
				Text:      "reads keep the old " + hint + " after a write that changes nothing",
				Unchecked: "whether a read missed such a write",
				Exclusive: true,
			})
		}
		open = append(open, idle)
	}
	if d.design.deletes == "" && slices.Contains(d.choices(deletes), deletesRestart) {
		goesOn := order.Assumption{
			Text:    "Deleting a key does not reset its " + hint + ".",
			Setting: deletes + "=" + deletesContinue,
		}
		if slices.Contains(d.choices(deletes), deletesZero) {
			goesOn.Alternatives = []order.Alternative{{
				Setting:   deletes + "=" + deletesZero,
				Text:      "a deleted key has the " + hint + " 0 until it is stored again",
				Unchecked: "the order of the operations that report 0 after a delete",
				Applies:   d.testOfDeletes(keyNumbers.mayReportZero),
				Affects:   mayFollowDelete,
			}}
		}
		if !d.design.neverRestarts {
			restarts := order.Alternative{
				Setting:   deletes + "=" + deletesRestart,
				Text:      "deleting a key resets its " + hint,
				Unchecked: "whether the " + hint + " falls across a delete",
				Applies:   d.testOfDeletes(keyNumbers.mayAlwaysRestart),
				Affects:   mayFollowDelete,
				WhyNot:    d.whyNoRestarts,
				Guess:     restartAtLowest,
			}
			if !d.hasHardOrderBy() { // nothing would test that a delete explains the very read that fails
				restarts.OnlyIfStated = true
				restarts.Unchecked = "which write a read saw, once its key has been deleted"
			}
			goesOn.Alternatives = append(goesOn.Alternatives, restarts)
		}
		open = append(open, goesOn)
	}
	return open
}

// strictAssumptions is openAssumptions for the designs that a check never adopts, since they would hide common bugs.
func (d *document) strictAssumptions() (open []order.Assumption) {
	if d.servesAnyLog && !d.design.positionsAreStated {
		open = append(open, order.Assumption{
			Text:    "No two writes share a log entry.",
			Setting: positions + "=" + positionsOwn,
			Alternatives: []order.Alternative{{
				Setting:      positions + "=" + positionsShared,
				Text:         "one log entry can hold a batch of writes",
				Unchecked:    "whether two writes share an entry, or whether a timed-out write has a free one",
				Applies:      d.mayShowBatch,
				OnlyIfStated: true,
			}},
		})
	}
	if d.servesAnyLog && !d.design.readsAreStated {
		open = append(open, order.Assumption{
			Text:    atomicRead,
			Setting: readsSetting + "=" + readsExact,
			Alternatives: []order.Alternative{{
				Setting:      readsSetting + "=" + readsAtLeast,
				Text:         "a read may have seen later writes than its position says",
				Unchecked:    "whether a read saw a write after its position, and so how stale it was if values repeat",
				OnlyIfStated: true,
			}},
		})
	}
	if d.ordersCommits && d.design.serialOrder == "" {
		open = append(open, order.Assumption{
			Text:    "Transactions are serialized in the order of their commits.",
			Setting: serialOrder + "=" + serialSame,
			Alternatives: []order.Alternative{{
				Setting:      serialOrder + "=" + serialDiffers,
				Text:         "the serial order differs from the commit order, as in PostgreSQL",
				Unchecked:    "the order of two transactions that write, unless the later one writes a key that the other uses",
				Applies:      hasWritingTransaction,
				OnlyIfStated: true,

				NeedsSerialOrder: true,
			}},
		})
	}
	if d.ordersCommits && !d.design.readsAreStated {
		open = append(open, order.Assumption{
			Text:    "A snapshot holds exactly the commits up to its timestamp.",
			Setting: readsSetting + "=" + readsExact,
			Alternatives: []order.Alternative{{
				Setting: readsSetting + "=" + readsAtMost,
				Text: "a read-only transaction may lack a commit with an earlier timestamp, " +
					"as in PostgreSQL, which stamps a commit before it becomes visible",
				Unchecked:    "whether a snapshot has the commits before its timestamp",
				Applies:      d.hasPlacedRead,
				OnlyIfStated: true,
			}},
		})
	}
	return open
}

// mayShowBatch reports whether a write of v is pending or has the position of another, or a read may be in the log.
func (d *document) mayShowBatch(v *history.View) bool {
	hints := partNames(d.orderBy.write)
	return slices.Contains(v.Info, true) || !allDiffer(v, d.allKeys, hints[len(hints)-1:]) ||
		slices.ContainsFunc(v.Positions(), newPlaces(d.orderBy, v).isReadInLog)
}

// hasWritingTransaction reports whether some write of v is a transaction.
func hasWritingTransaction(v *history.View) bool {
	return v.Read != nil && slices.ContainsFunc(v.Positions(), func(op int32) bool {
		return !v.Read[op] && (v.Idle == nil || !v.Idle[op]) && v.Effect(op).OnCells != nil
	})
}

func partNames(parts []part) []string {
	return phrase.Each(parts, func(p part) string { return p.name })
}
