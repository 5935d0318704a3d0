//go:build linux

package main

// This file lists the tables. A row should help someone choose a tool, and no check should end near its time limit,
// where chance decides between a time and "undecided".

import (
	"time"

	"pinyon/bench/gen"
)

const (
	limit     = 3 * time.Second // for each check in a table that compares checkers
	longLimit = 5 * time.Minute // for a long history
)

type table struct {
	name       string
	columns    []string // one for each check of a row
	showMemory bool     // in a further column; the rows then have one check
	rows       []row
}

// row is one history, and the ways in which it is checked.
type row struct {
	name    string
	verdict string     // that of every check that ends in time
	shape   *gen.Shape // if set, this history is written to historyFile before the checks
	checks  []check
}

// job is the argument of "pinyon bench --one".
type job struct {
	Shape   gen.Shape     `json:"shape"`
	File    string        `json:"file,omitempty"`
	Level   string        `json:"level,omitempty"`
	Oracles []string      `json:"oracles,omitempty"`
	DropIn  bool          `json:"drop_in,omitempty"`
	Public  bool          `json:"public,omitempty"`
	Whole   bool          `json:"whole,omitempty"`
	Budget  time.Duration `json:"budget"`
}

var tables = []table{{
	name:    "built-in",
	columns: []string{"Pinyon", "Porcupine"},
	rows: []row{
		builtIn("unique values, 4 clients", gen.Shape{Model: "register", Ops: 2000, Clients: 4}),
		builtIn("unique values, 8 clients", gen.Shape{Model: "register", Ops: 2000, Clients: 8}),
		builtIn("unique values, 16 clients", gen.Shape{Model: "register", Ops: 2000, Clients: 16}),
		builtIn("five values, 4 clients", gen.Shape{Model: "register", Ops: 2000, Clients: 4, Values: 5}),
		builtIn("five values, 32 clients", gen.Shape{Model: "register", Ops: 2000, Clients: 32, Values: 5}),
		builtIn("five values, 8 clients, one stale read",
			gen.Shape{Model: "register", Ops: 2000, Clients: 8, Values: 5, Stale: true}),
		builtIn("100 keys, 20 clients, 1,000 operations", gen.Shape{Model: "kv", Ops: 1000, Clients: 20, Keys: 100}),
		builtIn("100 keys, 20 clients, 100,000 operations", gen.Shape{Model: "kv", Ops: 1e5, Clients: 20, Keys: 100}),
	},
}, {
	name:    "explained",
	columns: []string{"verdict", "whole command"},
	rows: []row{
		explained("five values, 8 clients", gen.Shape{Model: "register", Ops: 2000, Clients: 8, Values: 5}),
		explained("appends on 10 keys, 50 clients", gen.Shape{Model: "kv", Ops: 2000, Clients: 50, Keys: 10, Appends: .95}),
	},
}, {
	name:    "custom",
	columns: []string{"typed", "typed, with hints", "drop-in", "Porcupine"},
	rows: []row{
		custom("versioned put, 3 clients, 100 operations", gen.Shape{Model: "own-versioned", Ops: 100, Clients: 3}),
		custom("map with scans, 4 clients, 500 operations", gen.Shape{Model: "own-scans", Ops: 500, Clients: 4}),
		custom("appends on 5 keys, 5 clients", gen.Shape{Model: "own-appends", Ops: 2000, Clients: 5, Keys: 5}),
		custom("versioned put, 5 clients, 20,000 operations", gen.Shape{Model: "own-versioned", Ops: 2e4, Clients: 5}),
		custom("appends on 3,000 keys, 20 clients, 30,000 operations",
			gen.Shape{Model: "own-appends", Ops: 3e4, Clients: 20, Keys: 3000}),
		custom("compare-and-set, 10 clients, timeouts", gen.Shape{Model: "own-cas", Ops: 2000, Clients: 10, Crash: .1}),
		custom("map with scans, 5 clients, timeouts", gen.Shape{Model: "own-scans", Ops: 2000, Clients: 5, Crash: .1}),
		custom("map with scans, 5 clients, one stale read", gen.Shape{Model: "own-scans", Ops: 2000, Clients: 5, Stale: true}),
		custom("job queue, 5 clients", gen.Shape{Model: "own-jobs", Ops: 2000, Clients: 5}),
		custom("bank, 16 clients, 10,000 operations, timeouts",
			gen.Shape{Model: "own-bank", Ops: 1e4, Clients: 16, Crash: .1}),
	},
}, {
	name:    "fault-test",
	columns: []string{"Porcupine", "drop-in", "drop-in with a limit"},
	rows:    []row{faultTest("no outage", "0"), faultTest("eight outages", "8")},
}, {
	name:    "replicas",
	columns: []string{"Pinyon", "Porcupine"},
	rows: []row{
		replicated("register with 20 values", "consistent", "-model=register"),
		replicated("register with 20 values, a replica stalls", "violation", "-model=register", "-stall"),
		replicated("stock of three products", "consistent", "-model=stock"),
		replicated("stock of three products, a replica stalls", "violation", "-model=stock", "-stall"),
	},
}, {
	name:    "wallet",
	columns: []string{"Pinyon", "Porcupine"},
	rows: []row{
		wallet("8 clients", "consistent", "-clients=8"),
		wallet("32 clients", "consistent", "-clients=32"),
		wallet("32 clients, one lost transfer", "violation", "-clients=32", "-lost"),
	},
}, {
	name:       "long",
	columns:    []string{"time"},
	showMemory: true,
	rows: []row{
		long("register, 10 million operations", "", gen.Shape{Model: "register", Ops: 1e7, Clients: 16, Reads: .5}),
		long("register at `sequential`", "sequential", gen.Shape{Model: "register", Ops: 1e6, Clients: 16, Reads: .5}),
		long("register at `bounded-staleness:t=1ms`", "bounded-staleness:t=1ms",
			gen.Shape{Model: "register", Ops: 1e6, Clients: 16, Reads: .5}),
		long("register, five values, 0.5% timeouts, 100,000 operations", "",
			gen.Shape{Model: "cas-register", Ops: 1e5, Clients: 16, Reads: .5, Values: 5, Crash: .005}),
		container("queue"), container("priority-queue"), container("set"), container("counter"), container("log"),
		long("100,000 transactions with scans and deletes, 20 clients, at `serializable`", "serializable",
			gen.Shape{Model: "rw-register", Ops: 1e5, Clients: 20, Keys: 1e5, Scans: 8, Deletes: .3, Crash: .01}),
	},
}, {
	name:       "streams",
	columns:    []string{"time"},
	showMemory: true,
	rows: []row{
		{name: "1 million operations", verdict: "consistent", checks: []check{follow("1e6")}},
		{name: "3 million operations", verdict: "consistent", checks: []check{follow("3e6")}},
	},
}}

// builtIn gives Pinyon and Porcupine the same file, in which half of the operations are reads.
func builtIn(name string, s gen.Shape) row {
	s.Seed = 1
	s.Reads = .5
	return row{name: name, verdict: verdictOf(s), shape: &s, checks: []check{
		benchOne(job{Shape: s, File: historyFile, Public: true, Budget: limit}),
		limited("./rivals", historyFile),
	}}
}

// explained plants a stale read, and measures the verdict alone beside all of "pinyon check".
func explained(name string, s gen.Shape) row {
	s.Seed = 1
	s.Reads = .5
	s.Stale = true
	return row{name: name, verdict: "violation", checks: []check{
		benchOne(job{Shape: s, Public: true, Budget: longLimit}),
		benchOne(job{Shape: s, Whole: true, Budget: longLimit}),
	}}
}

func verdictOf(s gen.Shape) string {
	if s.Impossible() {
		return "violation"
	}
	return "consistent"
}

// custom checks a model of package own. The hints number the operations in the order of their execution.
func custom(name string, s gen.Shape) row {
	s.Seed = 1
	s.Reads = .5
	hinted := s
	hinted.Hint = "instance"
	return row{name: name, verdict: verdictOf(s), shape: &s, checks: []check{
		benchOne(job{Shape: s, Budget: limit}),
		benchOne(job{Shape: hinted, Oracles: []string{"holipaxos"}, Budget: limit}),
		benchOne(job{Shape: s, DropIn: true, Budget: limit}),
		limited("./rivals", historyFile),
	}}
}

func faultTest(name, outages string) row {
	return row{name: name, verdict: "violation", checks: []check{
		limited("./timeouts", "-outages", outages, "-porcupine"),
		limited("./timeouts", "-outages", outages),
		limited("./timeouts", "-outages", outages, "-expires"),
	}}
}

func replicated(name, verdict string, flags ...string) row {
	return row{name: name, verdict: verdict, checks: []check{
		limited("./replicas", append([]string{"-level=bounded-staleness:t=100ms"}, flags...)...),
		limited("./replicas", append([]string{"-porcupine"}, flags...)...),
	}}
}

func wallet(name, verdict string, flags ...string) row {
	return row{name: name, verdict: verdict, checks: []check{
		limited("./wallet", flags...),
		limited("./wallet", append([]string{"-porcupine"}, flags...)...),
	}}
}

func long(name, level string, s gen.Shape) row {
	s.Seed = 1
	j := job{Shape: s, Level: level, Public: true, Budget: longLimit}
	return row{name: name, verdict: "consistent", checks: []check{benchOne(j)}}
}

func container(model string) row {
	return long(model, "", gen.Shape{Model: model, Ops: 1e6, Clients: 8, Reads: .1, Crash: .01})
}
