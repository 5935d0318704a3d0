package main

// This file lists what is tested: the stores, their settings, and the faults that each should survive.

import "pinyon/internal/algo"

// store is a cluster file with settings.
type store struct {
	name     string
	cluster  string   // the name of the file in the directory stores, without .yaml
	options  []string // for every run
	durable  string   // the option with which the store syncs each commit
	unsynced string   // the option with which it does not
	faults   []string // the profiles that it should survive with the durable option
	// maintenance is what the server logs after a checkpoint or a rewrite, or empty if it logs nothing.
	maintenance string
	// repair is the option with which the node runs a repair tool before it starts, if its manual asks for that after
	// a partial write.
	repair string
}

// diskError is the profile whose faults make writes and fsyncs fail.
const diskError = "disk-error"

var (
	tearing       = []string{"torn-power", "reordered-power"}
	withoutErrors = append([]string{"power", "kill-on-disk", "slow-disk"}, tearing...)
	withErrors    = append([]string{diskError}, withoutErrors...)
)

var stores = []store{
	{
		name: "sqlite-wal", cluster: "sqlite", options: []string{"JOURNAL_MODE=WAL"},
		durable: "SYNCHRONOUS=FULL", unsynced: "SYNCHRONOUS=OFF", faults: withErrors,
	},
	{
		// A commit deletes the journal, and only EXTRA syncs that deletion.
		name: "sqlite-rollback", cluster: "sqlite", options: []string{"JOURNAL_MODE=DELETE"},
		durable: "SYNCHRONOUS=EXTRA", unsynced: "SYNCHRONOUS=OFF", faults: withErrors,
	},
	{
		// bbolt's manual promises nothing about I/O errors.
		name: "bbolt", cluster: "bbolt",
		durable: "NO_SYNC=false", unsynced: "NO_SYNC=true", faults: withoutErrors,
	},
	{
		name: "postgres", cluster: "postgres", maintenance: "checkpoint starting: immediate force wait",
		durable: "FSYNC=on", unsynced: "FSYNC=off", faults: withErrors,
	},
	{
		name: "redis", cluster: "redis", maintenance: "Background AOF rewrite finished successfully",
		durable: "APPENDFSYNC=always", unsynced: "APPENDFSYNC=no", faults: withErrors, repair: "REPAIR=yes",
	},
}

// cell is one row of the table: a store under one fault profile, with the results of its runs so far.
type cell struct {
	store
	fault   string
	control bool // syncing is turned off, so the store should be caught
	results []result
}

// allCells returns a cell for each fault of each store, and a control for each store.
func allCells() []*cell {
	var cells []*cell
	for _, s := range stores {
		for _, fault := range s.faults {
			cells = append(cells, &cell{store: s, fault: fault})
		}
		cells = append(cells, &cell{store: s, fault: "power", control: true})
	}
	return cells
}

// label names the cell in the table, and its directory.
func (c *cell) label() string {
	if c.control {
		return c.name + "-unsynced-" + c.fault
	}
	return c.name + "-" + c.fault
}

// count returns the number of the cell's runs that had the given outcome.
func (c *cell) count(o outcome) int {
	return algo.Count(c.results, func(r result) bool { return r.outcome == o })
}

// controlSeeds is the most seeds that a control needs. One catch would be enough, and more show that it was no fluke.
const controlSeeds = 5

// needsMore reports whether the cell has fewer decided runs than it should.
func (c *cell) needsMore(seeds int) bool {
	if c.control {
		seeds = min(seeds, controlSeeds)
	}
	return c.count(passed)+c.count(failed) < seeds
}

// asExpected reports whether a durable store passed all its seeds, or a control was caught.
func (c *cell) asExpected(seeds int) bool {
	if c.control {
		return c.count(failed) > 0
	}
	return c.count(failed) == 0 && c.count(passed) >= seeds
}
