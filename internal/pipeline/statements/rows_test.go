package statements

// This file is the table of oracles, each with what the manual says that it states.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"pinyon"
	"pinyon/engine/order"
	"pinyon/oracles"
)

// statements is a set of things that an oracle says about a store.
type statements uint

const (
	writeOrder       statements = 1 << iota // the writes of a key took effect in the order of their positions
	readBeforeLater                         // a read comes before the writes with higher positions
	readAfterLower                          // a read comes after the writes with lower positions
	readAfterTie                            // a read comes after the write with its own position
	readSawLower                            // a read also saw those writes, even at a level that would let it lag
	exactReads                              // two reads of one position saw the same state
	acrossKeys                              // the other statements also compare different keys
	withinShards                            // they compare only operations of one shard
	acrossObject                            // they compare different keys of one object, as those of transactions are
	unique                                  // no two acknowledged writes share a position
	ownPositions                            // a timed-out write needs a free position
	namesSource                             // a read names the write that it saw
	namesOneWrite                           // that name is not the position of a batch
	boundedLag                              // a read is at most one position behind the acknowledged writes
	idleIsNumbered                          // a write that changes nothing gets a new position
	countsOn                                // positions go on growing after a delete
	absentIsNumbered                        // a deleted key reports the position of the delete

	nothing     statements = 0
	sortsWrites            = writeOrder | countsOn
	sorts                  = sortsWrites | readBeforeLater | readAfterLower | absentIsNumbered
	sortsTies              = sorts | readAfterTie
	placesReads            = writeOrder | readBeforeLater | readAfterLower | readAfterTie
	readsFrom              = namesSource | namesOneWrite
	exact                  = sortsTies | readSawLower | exactReads
	exactLog               = exact | unique | idleIsNumbered
)

func (s statements) has(all statements) bool { return s&all == all }

// A row is an oracle with its statements.
type row struct {
	name   string // for a file, the line that the row is about; for a built-in oracle, its name with the settings
	file   string // the text of an oracle file, or ""
	oracle order.Oracle
	hints  hinter
	states statements
	// siblings is how many rows add the same setting to some oracle, or 0 if this row adds none.
	siblings int
}

// A setting is a value of a store's design, which adds statements to an oracle or takes some away. A setting that adds
// nothing cannot be broken, and its rows show that the remaining statements still count.
type setting struct {
	text        string
	adds, drops statements
	// isOptional says that the product need not accept the value.
	isOptional bool
}

var settings = []setting{
	{text: "idle-writes=new", adds: idleIsNumbered},
	{text: "idle-writes=same", drops: idleIsNumbered},
	{text: "idle-writes=unseen", drops: idleIsNumbered},
	{text: "idle-writes=unknown"},
	{text: "deletes=continue", adds: countsOn},
	{text: "deletes=zero", drops: absentIsNumbered},
	{text: "deletes=restart", drops: countsOn | absentIsNumbered},
	{text: "deletes=restart-lowest", drops: countsOn | absentIsNumbered},
	{text: "deletes=unknown"},
	{text: "positions=own", adds: ownPositions | unique},
	{text: "positions=shared", drops: ownPositions | unique | namesOneWrite},
	{text: "positions=batches", drops: ownPositions | unique | namesOneWrite},
	{text: "positions=unknown", isOptional: true},
	{text: "reads=exact", adds: readSawLower | exactReads},
	{text: "reads=ordered", drops: readSawLower | exactReads},
	{text: "reads=at-least", adds: readSawLower, drops: readBeforeLater | exactReads},
	{text: "reads=at-most", drops: readAfterLower | readAfterTie | readSawLower | exactReads},
	{text: "reads=unknown", isOptional: true},
	{text: "serial-order=same"},
	{text: "serial-order=differs", adds: acrossObject, drops: acrossKeys | absentIsNumbered},
	{text: "serial-order=unknown", isOptional: true},
	{text: "logs=alike"},
	{text: "logs=differ", drops: readAfterLower | readAfterTie},
}

// fileLine returns a setting, such as "idle-writes=new", as a line of an oracle file.
func fileLine(setting string) string {
	name, value, _ := strings.Cut(setting, "=")
	return strings.ReplaceAll(name, "-", "_") + ": " + value
}

const (
	bySeq     = "order_by: seq\n"
	fiveLines = bySeq + "ties: write_before_read\n" // in fileText, the example of the README
	oneLog    = fiveLines + "scope: all\n"
)

// fileText returns an oracle file with these lines. It declares only the fields that they use, since a field that no
// operation has causes a warning.
func fileText(lines string) string {
	fields := []string{"seq: int"}
	others := []string{"source: int", "shard: int", "replica: int", "inst: int", "deps: [int]", "pos: int"}
	for _, field := range others {
		name, _, _ := strings.Cut(field, ":")
		if regexp.MustCompile(`\b` + name + `\b`).MatchString(lines) {
			fields = append(fields, field)
		}
	}
	return "oracle: my-store\nversion: 1\nfields: {" + strings.Join(fields, ", ") + "}\n" + lines + "\n"
}

// hintsOf returns a hinter with a template for writes and one for reads. In these, P stands for the operation's
// position, S for its source and H for its shard.
func hintsOf(ofWrite, ofRead string) hinter {
	return func(ops []operation, i int) string {
		o := ops[i]
		template := ofWrite
		if o.isRead() {
			template = ofRead
		}
		return strings.NewReplacer("P", fmt.Sprint(o.position), "S", fmt.Sprint(o.source), "H", fmt.Sprint(o.shard)).
			Replace(template)
	}
}

func sameHints(template string) hinter { return hintsOf(template, template) }

var seqHints = hintsOf(`"seq":P,"shard":H`, `"seq":P,"shard":H,"source":S`)

// nextSeqHints is for a store whose reads report the position of the next write.
func nextSeqHints(ops []operation, i int) string {
	if ops[i].isRead() {
		return fmt.Sprintf(`"seq":%d`, ops[i].position+1)
	}
	return fmt.Sprintf(`"seq":%d`, ops[i].position)
}

// instanceHints returns the hinter of an EPaxos cluster in which one replica proposes all operations, in the order of
// their positions. Each depends on the one before it or, without waitsForReads, on the last write before it.
func instanceHints(waitsForReads bool) hinter {
	return func(ops []operation, i int) string {
		place := func(i int) []int {
			if ops[i].isRead() {
				return []int{ops[i].position, 1, i}
			}
			return []int{ops[i].position, 0, i}
		}
		var earlier []int
		for k, o := range ops {
			if o.position != noPosition && slices.Compare(place(k), place(i)) < 0 {
				earlier = append(earlier, k)
			}
		}
		slices.SortFunc(earlier, func(a, b int) int { return slices.Compare(place(a), place(b)) })
		last := len(earlier) - 1
		for !waitsForReads && last >= 0 && ops[earlier[last]].isRead() {
			last--
		}
		return fmt.Sprintf(`"replica":0,"inst":%d,"seq":%[1]d,"timestamp":%[1]d,"deps":[%d],"pos":0`,
			len(earlier), last)
	}
}

// fileRow returns the row about a line of an oracle file, whose other lines are rest.
func fileRow(line, rest string, states statements, hints hinter) row {
	file := fileText(rest + line)
	return row{name: line, file: file, oracle: must(oracles.Load("my-store.yaml", []byte(file))), hints: hints,
		states: states}
}

// unbreakableKeys only declare something, so no history can contradict them. Every file has all but the last.
var unbreakableKeys = []string{"oracle", "version", "fields", "lists"}

var fileRows = []row{
	fileRow("order_by: seq", "", sorts, seqHints),
	fileRow("order_by: {write: seq}", "", sortsWrites, seqHints),
	fileRow("order_by: [shard, seq]", "ties: write_before_read\n", sortsTies, seqHints),
	fileRow("ties: concurrent", bySeq, sorts, seqHints),
	fileRow("ties: write_before_read", bySeq, sortsTies, seqHints),
	fileRow("ties: read_before_write", bySeq, sortsTies, nextSeqHints),
	fileRow("strength: hard", bySeq, sorts, seqHints),
	fileRow("strength: soft", bySeq, nothing, seqHints),
	fileRow("only: [write, swap, cas, delete, txn]", bySeq, sortsWrites, seqHints),
	fileRow("only: [read, write, swap, cas, delete, txn]", fiveLines, sortsTies, seqHints),
	fileRow("scope: key", fiveLines, sortsTies, seqHints),
	fileRow("scope: all", fiveLines, sortsTies|acrossKeys, seqHints),
	fileRow("scope: {same: shard}", fiveLines, sortsTies|acrossKeys|withinShards, seqHints),
	fileRow("hard: [a.seq < b.seq]", "", sorts, seqHints),
	fileRow(`hard: ["all s in ones: a.seq + s <= b.seq"]`, "lists: {ones: [1]}\nscope: all\n", sorts|acrossKeys,
		seqHints),
	fileRow("soft: [a.seq < b.seq]", "", nothing, seqHints),
	fileRow("unique: seq", "", unique, seqHints),
	fileRow("unique: [seq]", fiveLines, sortsTies|unique|idleIsNumbered, seqHints),
	fileRow("unique: {of: seq, except: [delete]}", "scope: all\n", unique|acrossKeys, seqHints),
	fileRow("reads_from: {read: source, write: seq}", "", readsFrom, seqHints),
	fileRow("reads_from: {write: seq, read: source}", fiveLines, sortsTies|readsFrom, seqHints),
	fileRow("staleness: {write: seq, read: seq, entries: 1}", "", boundedLag, seqHints),
	fileRow("staleness: {write: seq, read: seq, time: 1ms}", "scope: all\n", boundedLag|acrossKeys, seqHints),
	fileRow("deps: {replica: replica, inst: inst, deps: deps, seq: seq, pos: pos}", "", sortsTies,
		instanceHints(true)),
	fileRow("counts_changes: seq", oneLog+"unique: seq\n", sortsTies|acrossKeys|unique, seqHints),
}

var (
	appliedHints = hintsOf(`"index":P`, `"applied":P`)

	builtInRows = []row{
		builtIn("applied-index", exact|idleIsNumbered|ownPositions|acrossKeys, appliedHints),
		builtIn("applied-staleness:k=1", exactLog|ownPositions|acrossKeys|boundedLag, appliedHints),
		builtIn("commit-order", exact|idleIsNumbered|acrossKeys, sameHints(`"commit_ts":P`)),
		builtIn("epaxos", sortsTies|acrossObject, instanceHints(true)),
		builtIn("epaxos-pairs", sortsTies|acrossObject, instanceHints(true)),
		builtIn("epaxos-revisited", sortsTies&^readBeforeLater|acrossObject, instanceHints(false)),
		builtIn("erwin", sortsTies&^readBeforeLater|acrossObject, hintsOf(`"view":1,"seqIdx":[P,P]`, `"idx":P`)),
		builtIn("etcd", exact|unique|ownPositions|acrossKeys|readsFrom,
			hintsOf(`"revision":P`, `"revision":P,"mod_revision":S`)),
		builtIn("gryff", exactLog, sameHints(`"carstamp":[P,0,0]`)),
		builtIn("holipaxos", sorts|acrossObject, sameHints(`"instance":P`)),
		builtIn("key-version", exactLog|ownPositions, sameHints(`"version":P`)),
		builtIn("mongodb", exactLog, sameHints(`"cluster_time":[P,0]`)),
		builtIn("nats", exactLog|ownPositions, sameHints(`"sequence":P`)),
		builtIn("postgres", exactLog, sameHints(`"lsn":P`)),
		builtIn("raft", exactLog|ownPositions|acrossKeys, sameHints(`"term":1,"index":P`)),
		builtIn("redis", sorts, sameHints(`"replid":"a","offset":P`)),
		builtIn("redisraft", exactLog|ownPositions|acrossObject, hintsOf(`"logidx":P`, `"applied":P`)),
		builtIn("skyros", sortsTies&^readBeforeLater|acrossObject,
			hintsOf(`"view":1,"leader":0,"DIdx":[P,P,P]`, `"view":1,"CIdx":P`)),
		builtIn("zookeeper", exactLog|ownPositions|acrossKeys|readsFrom, hintsOf(`"zxid":P`, `"zxid":P,"mzxid":S`)),
	}
)

func builtIn(name string, states statements, hints hinter) row {
	return row{name: name, oracle: must(oracles.Lookup(name)), hints: hints, states: states}
}

// tupleRow returns the row about a field of oracles.Tuple.
func tupleRow(field string, states statements, t oracles.Tuple) row {
	t.Writes = []string{"seq"}
	if states.has(readBeforeLater) {
		t.Reads = t.Writes
	}
	return row{name: "Tuple." + field, oracle: oracles.OrderBy("my-store", t), hints: seqHints, states: states}
}

// functionRow returns the row of the README's Go function.
func functionRow(name string, states statements) row {
	type op = pinyon.Operation[any, any, struct{ Seq int }]
	place := func(o op) int {
		if o.ReadOnly {
			return 2*o.Hints.Seq + 1
		}
		return 2 * o.Hints.Seq
	}
	oracle := pinyon.NewOracle("my-store", func(a, b op) pinyon.Ordering {
		answers := [...]pinyon.Ordering{pinyon.HardBefore, pinyon.Unordered, pinyon.HardAfter}
		return answers[1+cmp.Compare(place(a), place(b))]
	})
	oracle.AllKeys = states.has(acrossKeys)
	return row{name: name, oracle: oracle, hints: seqHints, states: states}
}

var goRows = []row{
	tupleRow("Writes", sortsWrites, oracles.Tuple{}),
	tupleRow("Reads", sorts, oracles.Tuple{}),
	tupleRow("Ties", sortsTies, oracles.Tuple{Ties: oracles.WriteBeforeRead}),
	tupleRow("AllKeys", sorts|acrossKeys, oracles.Tuple{AllKeys: true}),
	tupleRow("OwnPositions", sortsTies|ownPositions|unique,
		oracles.Tuple{Ties: oracles.WriteBeforeRead, OwnPositions: true}),
	tupleRow("ExactReads", exact, oracles.Tuple{Ties: oracles.WriteBeforeRead, ExactReads: true}),
	functionRow("NewOracle", sortsTies),
	functionRow("NewOracle with AllKeys", sortsTies|acrossKeys),
}

// with returns r with a setting, or false if the product does not accept that.
func (r row) with(s setting) (_ row, isAccepted bool) {
	var err error
	if r.file == "" || !slices.Contains(fileDefaults(r), fileLine(s.text)) {
		r.states = r.states&^s.drops | s.adds
	}
	switch {
	case r.file != "":
		r, err = r.withLine(fileLine(s.text))
	case strings.Contains(r.name, ":"):
		r.name += "," + s.text
		r.oracle, err = oracles.Lookup(r.name)
	default:
		r.name += ":" + s.text
		r.oracle, err = oracles.Lookup(r.name)
	}
	return r, err == nil
}

// withLine returns the row of a file that has one more line.
func (r row) withLine(line string) (_ row, err error) {
	r.name = line + ", with " + r.name
	r.file += line + "\n"
	r.oracle, err = oracles.Load("my-store.yaml", []byte(r.file))
	return r, err
}

// designedFiles are the files to which each setting is added.
var designedFiles = []row{
	fileRow("scope: key", fiveLines, sortsTies, seqHints),
	fileRow("scope: all", fiveLines, sortsTies|acrossKeys, seqHints),
	fileRow("reads_from: {read: source, write: seq}", fiveLines, sortsTies|readsFrom, seqHints),
}

// rows is the whole table.
var rows = func() []row {
	all := slices.Concat(fileRows, builtInRows, goRows)
	for _, s := range settings {
		var variants []row
		for _, r := range slices.Concat(designedFiles, builtInRows) {
			if variant, isAccepted := r.with(s); isAccepted {
				variants = append(variants, variant)
			}
		}
		for _, variant := range variants {
			variant.siblings = len(variants)
			all = append(all, variant)
		}
	}
	return all
}()
