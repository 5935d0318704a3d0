package combinations

// This file has the table of dimensions, says which of their values go together, and draws from them.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

type dimension int

// The dimensions are drawn in this order. The way in comes first, because some ways take few questions.
const (
	way dimension = iota
	object
	analysis
	level
	oracle
	design
	sources
	timeouts
	expiry
	sessions
	keys
	clockError
	ties
	initial
	nilRead
	onlyKey
	requirement
	modelForm
	oracleForm
	format
	dialect
	statedIn
	engine
	split
	thresholds
	extra
	foreign
	dimensionCount
)

var dimensions = [dimensionCount]struct {
	name   string
	values []string // the first is the plain one
	common []string // those with many rules, which are drawn three times as often
	plain  int      // the percentage of draws that prefer the plain value
	// inQuestion says that the dimension may change the verdict. The others choose a phrasing.
	inQuestion bool
	// warning is a regular expression that matches a warning that the setting was not used.
	warning string
}{
	object: {name: "object", inQuestion: true,
		values: []string{"kv", "scans", "transactions", "counter", "mutex", "lease", "none"},
		common: []string{"kv", "scans", "transactions"}},
	analysis: {name: "analysis", inQuestion: true, plain: 85, warning: "analysis .* the history has no times",
		values: []string{"none", "monotonic-ids", "counter-bounds"}},
	level: {name: "level", inQuestion: true, plain: 30, values: levelNames(), common: []string{maxStaleness}},
	oracle: {name: "oracle", inQuestion: true, plain: 15, values: schemeNames(), warning: "oracle .* not applied",
		common: []string{"key-version", "etcd"}},
	design: {name: "design", inQuestion: true, plain: 10, warning: "positions=|gaps",
		values: []string{"unstated", "strictest", "idle-writes=same", "deletes=restart", "positions=shared"}},
	// A get may have a further hint that names the write that it saw.
	sources:  {name: "sources", inQuestion: true, values: []string{"unrecorded", "recorded"}},
	timeouts: {name: "timeouts", inQuestion: true, plain: 20, values: []string{"none", "some", "with hints"}},
	// Some completed operations take longer than either limit.
	expiry:   {name: "expiry", inQuestion: true, plain: 30, values: []string{"never", "2ms", "7ms"}},
	sessions: {name: "sessions", inQuestion: true, plain: 40, values: []string{"unstated", "client"}},
	keys:     {name: "keys", inQuestion: true, values: []string{"1", "2", "3"}},
	clockError: {name: "clock error", inQuestion: true, plain: 35, warning: "clock.error",
		values: []string{"none", "all", "by node"}},
	ties:    {name: "ties", inQuestion: true, plain: 70, values: []string{"concurrent", "precede"}, warning: "ties"},
	initial: {name: "initial value", inQuestion: true, plain: 45, values: []string{"the model's", "given", "unknown"}},
	nilRead: {name: "nil read", inQuestion: true, plain: 80, values: []string{"absent", "unknown"}},
	onlyKey: {name: "only key", inQuestion: true, plain: 85, values: []string{"all", "a"}},
	requirement: {name: "requirement", inQuestion: true, plain: 90,
		values: []string{"none", fmt.Sprint("ok >= ", requiredSuccesses), "complete"}},

	way: {name: "way in", plain: 30,
		values: []string{"CheckFile", "command", "CheckRaw", "Follow", "Check", "consistency.Check", "drop-in"}},
	modelForm: {name: "form of the model", plain: 15,
		values: []string{"built in", "YAML", "Go", "Go without ReadOnly", "program", "several"}},
	oracleForm: {name: "form of the oracle", values: []string{"built in", "YAML", "YAML rules", "Go"}},
	format: {name: "format", plain: 20, values: []string{
		"native", "events", "two files", "table", "table without times", "Jepsen by time", "Jepsen by lines"}},
	dialect: {name: "dialect", plain: 60,
		values: []string{"plain", "other operations", "own answers", "guessed answers", "decimals", "failed cas"}},
	statedIn:   {name: "stated in", values: []string{"options", "header"}},
	engine:     {name: "engine", plain: 55, values: []string{"auto", "search", "wing-gong", "brute"}},
	split:      {name: "split", plain: 70, values: []string{"auto", "never"}},
	thresholds: {name: "thresholds", plain: 15, values: []string{"usual", "all low", "some low"}},
	// These flags must leave the verdict alone.
	extra: {name: "extra", plain: 50, values: []string{"none", "fail-fast=true", "debug=true", "workers=3",
		"staleness=true", "anomalies=true", "async=true", "strict=true", "budget=10m", "max-states=10000000",
		"keep-going=true"}},
	// These flags mean nothing for the way in, so they must be refused or warned of.
	foreign: {name: "foreign setting", plain: 97,
		values: []string{"none", "keep-going=true", "format=native", "nil-read=unknown"}},
}

const requiredSuccesses = 5

// A draw has a value for each dimension, or "" if that has not been drawn yet.
type draw [dimensionCount]string

// A condition holds if a dimension has one of some values.
type condition struct {
	dimension dimension
	values    []string
}

func is(dim dimension, values ...string) condition {
	for _, value := range values {
		if !slices.Contains(dimensions[dim].values, value) {
			panic(fmt.Sprintf("the dimension %q has no value %q", dimensions[dim].name, value))
		}
	}
	return condition{dim, values}
}

func not(c condition) condition {
	others := slices.DeleteFunc(slices.Clone(dimensions[c.dimension].values), func(value string) bool {
		return slices.Contains(c.values, value)
	})
	return condition{c.dimension, others}
}

func plain(dim dimension) condition { return condition{dim, dimensions[dim].values[:1]} }

func (d *draw) meets(c condition) bool { return slices.Contains(c.values, d[c.dimension]) }

func (d *draw) isPlain(dim dimension) bool { return d[dim] == dimensions[dim].values[0] }

func (d *draw) index(dim dimension) int { return slices.Index(dimensions[dim].values, d[dim]) }

// without returns the draw with the plain value for one dimension.
func (d draw) without(dim dimension) draw {
	d[dim] = dimensions[dim].values[0]
	return d
}

var (
	typedWay      = is(way, "Check", "consistency.Check", "drop-in")
	nativeFormat  = is(format, "native", "events", "two files")
	goModel       = is(modelForm, "Go", "Go without ReadOnly")
	builtInModel  = is(modelForm, "built in", "several")
	storeOracle   = is(oracle, "key-version", "postgres", "applied-index", "etcd")
	weakIsolation = is(level, "snapshot-isolation", "read-atomic", "read-committed")
	levelOfViews  = is(level, "causal", "session")
	levelOfOneKey = is(level, "regular-sequential", "per-key-sequential", "regular", "timeline", maxStaleness,
		stickyReplica)
	oracleOfOneKey = is(oracle, "key-version", "postgres", "sorted-key")
)

// needs says which values go together: if the first condition of a row holds, so must the others. A row is for what
// cannot be expressed, or what the manual rules out. It must never serve to hide a wrong verdict.
var needs = [][]condition{
	{typedWay, goModel, plain(analysis), plain(format), plain(dialect), plain(nilRead), not(is(initial, "unknown"))},
	{is(way, "consistency.Check"), plain(requirement), plain(foreign), is(statedIn, "header"),
		is(extra, "none", "fail-fast=true", "debug=true", "workers=3", "budget=10m", "max-states=10000000")},
	{is(way, "drop-in"), plain(level), plain(clockError), plain(ties), plain(onlyKey), plain(requirement),
		is(oracle, "none", "sorted-key", "sorted-log", "window"), is(oracleForm, "built in", "Go"), is(modelForm, "Go"),
		plain(engine), plain(extra), plain(foreign), plain(statedIn), not(is(timeouts, "with hints"))},
	{is(way, "CheckRaw"), is(format, "native", "events"), not(is(extra, "strict=true"))},
	{is(way, "Follow"), not(is(format, "two files"))},

	{is(object, "none"), not(plain(analysis)), plain(level), plain(oracle), plain(keys), plain(onlyKey), builtInModel},
	{is(object, "scans", "transactions"), builtInModel, not(levelOfOneKey), plain(onlyKey), plain(analysis)},
	{is(object, "scans", "transactions"), not(is(initial, "unknown"))},
	{is(object, "transactions"), not(oracleOfOneKey)},
	{is(object, "mutex"), not(is(initial, "given"))},
	{is(object, "lease"), plain(initial), is(modelForm, "Go", "Go without ReadOnly", "program"), plain(analysis),
		not(is(format, "table without times"))},
	{not(is(object, "kv")), plain(nilRead), not(levelOfViews), is(dialect, "plain", "other operations")},
	{not(plain(analysis)), plain(initial), not(is(modelForm, "program"))},
	{weakIsolation, is(object, "transactions"), plain(engine)},
	{is(level, "causal"), is(modelForm, "built in", "several", "YAML"), is(oracle, append(storeOracle.values, "none")...)},

	{plain(oracle), plain(oracleForm), not(is(timeouts, "with hints"))},
	{storeOracle, is(oracleForm, "built in", "YAML")},
	{not(storeOracle), plain(design)},
	{is(oracle, "sorted-key", "sorted-log"), not(plain(oracleForm))},
	{is(oracle, "window", "times"), is(oracleForm, "YAML rules", "Go")},
	{is(oracle, "times"), not(is(format, "table without times", "Jepsen by lines"))},
	{is(oracle, "applied-index"), not(is(format, "Jepsen by time", "Jepsen by lines"))}, // :index numbers their lines
	{is(oracle, "etcd"), is(design, "unstated", "positions=shared")},
	{not(plain(sources)), is(oracle, "etcd"), is(object, "kv", "scans")},
	{is(oracle, "postgres"), is(design, "unstated", "strictest")},
	{is(design, "deletes=restart"), is(oracle, "key-version"), is(object, "kv", "scans"), plain(modelForm)},

	{is(modelForm, "Go without ReadOnly"), not(storeOracle), not(is(oracleForm, "YAML")),
		is(level, "linearizable", "sequential", "serializable", "per-key-sequential", "regular")},
	{is(initial, "unknown"), builtInModel},
	{is(initial, "given"), not(is(modelForm, "several"))},
	{is(format, "table without times"), plain(ties)},
	{is(dialect, "guessed answers"), is(modelForm, "built in", "several", "YAML"), plain(nilRead), plain(initial)},
	{plain(timeouts), plain(expiry), plain(sessions)},
	{is(sessions, "client"), not(is(way, "drop-in")), not(is(extra, "strict=true"))},
	{is(clockError, "by node"), nativeFormat},
	{is(statedIn, "header"), nativeFormat},
	{is(extra, "anomalies=true"), is(object, "transactions")},
	{is(extra, "staleness=true"), is(object, "kv")},
	{is(extra, "async=true", "strict=true"), not(typedWay)},
	{is(extra, "keep-going=true"), is(way, "Follow"), nativeFormat},
	{is(foreign, "keep-going=true"), not(is(way, "Follow"))},
	{is(foreign, "format=native"), is(way, "CheckRaw", "Check")},
	{is(foreign, "nil-read=unknown"), is(way, "Check")},
}

// isPossible reports whether the values that have been drawn so far go together.
func (d *draw) isPossible() bool {
	for _, row := range needs {
		if !d.meets(row[0]) {
			continue
		}
		for _, needed := range row[1:] {
			if d[needed.dimension] != "" && !d.meets(needed) {
				return false
			}
		}
	}
	return true
}

// complete draws the values that d lacks. After a dead end, it starts again.
func (d draw) complete(r *rand.Rand) draw {
	next := d
	for dim := range dimensionCount {
		if next[dim] == "" && !next.drawValue(r, dim) {
			return d.complete(r)
		}
	}
	return next
}

// drawValue sets a dimension to a value that goes with the others, and reports whether there is one.
func (d *draw) drawValue(r *rand.Rand, dim dimension) bool {
	values := slices.Concat(dimensions[dim].values, dimensions[dim].common, dimensions[dim].common)
	candidates := r.Perm(len(values))
	if r.IntN(100) < dimensions[dim].plain {
		candidates = slices.Insert(candidates, 0, 0)
	}
	for _, i := range candidates {
		d[dim] = values[i]
		if d.isPossible() {
			return true
		}
	}
	return false
}

// rephrase returns another phrasing of the same question.
func (d draw) rephrase(r *rand.Rand) draw {
	for dim := range dimensionCount {
		if !dimensions[dim].inQuestion {
			d[dim] = ""
		}
	}
	return d.complete(r)
}

// String lists the values that are not plain.
func (d draw) String() string {
	var parts []string
	for dim := range dimensionCount {
		if !d.isPlain(dim) {
			parts = append(parts, dimensions[dim].name+": "+d[dim])
		}
	}
	return "{" + strings.Join(parts, "; ") + "}"
}
