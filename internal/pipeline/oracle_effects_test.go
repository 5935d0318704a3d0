package pipeline_test

// These tests give the oracles what real stores return. Each correct history has a faulty one that resembles it.

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/order"
)

// callHistory returns a history whose rows, which "; " separates, are "PROCESS F KEY IN OUT HINTS". A "-" leaves a
// field out, and the result "?" makes the call pending. A row that starts with "&" overlaps the previous one.
func callHistory(rows string) string {
	text := `{"pinyon":"history","version":1}` + "\n"
	start := 0
	for row := range strings.SplitSeq(rows, "; ") {
		row, overlaps := strings.CutPrefix(row, "&")
		if !overlaps {
			start += 1_000_000
		}
		fields := strings.Fields(row)
		text += "{"
		for i, format := range []string{`"process":%s`, `"f":%q`, `"key":%q`, `"in":%s`, `"out":%s`, `"hints":{%s}`} {
			if fields[i] != "-" && fields[i] != "?" {
				text += fmt.Sprintf(format, fields[i]) + ","
			}
		}
		end := fmt.Sprintf(`"return":%d,"outcome":"ok"`, start+500_000)
		if fields[4] == "?" {
			end = `"outcome":"info"`
		}
		text += fmt.Sprintf(`"invoke":%d,%s}`+"\n", start, end)
	}
	return text
}

// wantVerdict checks a callHistory. want is the verdict, followed by ": " and a part of its warning if it has one.
func wantVerdict(t *testing.T, o pinyon.Options, want, rows string) {
	t.Helper()
	o.Stdin = strings.NewReader(callHistory(rows))
	result, err := checkFileAllowing(t.Context(), "-", o)
	if err != nil {
		t.Fatal(err)
	}
	kind, warning, warns := strings.Cut(want, ": ")
	warnings := strings.Join(result.Report.WarningLines(), "\n")
	if result.Kind.String() != kind || warns != (warnings != "") || !strings.Contains(warnings, warning) {
		t.Errorf("%s with %v: want %s, got %s", o.Model, o.Oracles, want, result)
	}
}

func modelAndOracle(model, oracle string) pinyon.Options {
	return pinyon.Options{Model: model, Oracles: []string{oracle}}
}

func TestAWaitingClientGetsTheLockWithoutAWrite(t *testing.T) {
	const handOver = `0 acquire k - true "H":2; 0 release k - - "H":4; &1 acquire k - true "H":`
	for oracle, hint := range map[string]string{"etcd": "revision", "zookeeper": "zxid"} {
		rows := strings.ReplaceAll(handOver, "H", hint)
		for _, model := range []string{"mutex", "owner-mutex", "reentrant-mutex", "semaphore", "lease:ttl=1m"} {
			wantVerdict(t, modelAndOracle(model, oracle), "consistent", rows+"4")
			wantVerdict(t, modelAndOracle(model, oracle), "violation", rows+"3")
		}
	}
	wantVerdict(t, modelAndOracle("mutex", "redisraft"), "violation", strings.ReplaceAll(handOver, "H", "logidx")+"4")
}

func TestARenewalMayReportAnOldRevision(t *testing.T) {
	const rows = `0 acquire k - true "revision":5; 0 renew k - true "revision":%d; 0 release k - true "revision":%d`
	o := modelAndOracle("lease:ttl=1m", "etcd")
	wantVerdict(t, o, "consistent", fmt.Sprintf(rows, 5, 6))
	wantVerdict(t, o, "consistent", fmt.Sprintf(rows, 4, 6))
	wantVerdict(t, o, "violation", fmt.Sprintf(rows, 7, 6))
	wantVerdict(t, o, "violation", fmt.Sprintf(rows, 5, 5))
}

func TestAMissIsNoWrite(t *testing.T) {
	const put = `0 put a 1 - "zxid":5; `
	const staleMiss = put + `1 get a - null "zxid":4; 1 get a - 1 "zxid":5`
	o := modelAndOracle("cache", "zookeeper")
	wantVerdict(t, o, "violation", staleMiss)
	for _, o.Level = range []string{"linearizable", "ordered-sequential", "max-staleness:2ms", "session"} {
		wantVerdict(t, o, "consistent", put+`0 get b - null "zxid":5; 0 get a - 1 "zxid":5`)
		wantVerdict(t, o, "violation", put+`1 get a - null "zxid":6; &2 get a - 1 "zxid":7`)
		wantVerdict(t, o, "violation", put+`1 put b 2 - "zxid":5; 1 get b - 2 "zxid":5`)
		if o.Level != "linearizable" {
			wantVerdict(t, o, "consistent", staleMiss)
		}
	}
}

func TestSharedPositionsAllowABatch(t *testing.T) {
	for oracle, hints := range map[string]string{
		"applied-index:": `"index":#,"applied":#`, "applied-staleness:k=1,": `"index":#,"applied":#`,
		"etcd:": `"revision":#,"mod_revision":#`, "zookeeper:": `"zxid":#,"mzxid":#`, "raft:": `"term":1,"index":#`,
		"redisraft:": `"logidx":#,"applied":#`, "key-version:": `"version":#`, "nats:": `"sequence":#`,
		"postgres:": `"lsn":#`, "mongodb:": `"cluster_time":[1,#]`, "gryff:": `"carstamp":[#,0,0]`,
	} {
		at := strings.NewReplacer("@6", strings.ReplaceAll(hints, "#", "6"), "@7", strings.ReplaceAll(hints, "#", "7"))
		const batch = `0 put a 9 - @6; 0 put a 1 - @7; &1 put a 2 - @7; `
		o := modelAndOracle("kv", oracle+"positions=shared")
		wantVerdict(t, o, "consistent", at.Replace(batch+`&2 get a - 2 @7`))
		wantVerdict(t, o, "consistent", at.Replace(batch+`&2 cas a [2,3] false @7; 0 get a - 2 @7`))
		wantVerdict(t, o, "consistent", at.Replace(batch+`&2 put a 3 ? -; 0 get a - 3 @7`))
		wantVerdict(t, o, "violation", at.Replace(batch+`&2 get a - 9 @7`))
	}
	const twoWrites = `0 put a 1 - "term":1,"index":7; &1 put b 2 - "term":%d,"index":7; 0 get b - 2 "term":2,"index":8`
	wantVerdict(t, modelAndOracle("kv", "raft"), "violation: raft:positions=shared", fmt.Sprintf(twoWrites, 1))
	wantVerdict(t, modelAndOracle("kv", "raft:positions=own"), "violation", fmt.Sprintf(twoWrites, 1))
	wantVerdict(t, modelAndOracle("kv", "raft:positions=shared"), "violation", fmt.Sprintf(twoWrites, 2))
}

func TestSerialOrderMayDifferFromCommitOrder(t *testing.T) {
	// Each transaction is its steps and its timestamp, and has a process of its own.
	transactions := func(list ...string) string {
		var rows []string
		for process, transaction := range list {
			steps, timestamp, _ := strings.Cut(transaction, " ")
			rows = append(rows, fmt.Sprintf(`&%d txn - [%s] [%[2]s] "commit_ts":%s`, process, steps, timestamp))
		}
		return strings.Join(rows, "; ")
	}
	const write = `["w","x",2] 10`
	missesWrite := transactions(write, `["r","x",null],["w","y",1] 20`, `["r","x",2],["r","y",1] 20`)
	o := modelAndOracle("rw-register", "commit-order")
	o.Level = "serializable"
	wantVerdict(t, o, "violation: commit-order:serial-order=differs", missesWrite)
	o.Oracles = []string{"commit-order:serial-order=same"}
	wantVerdict(t, o, "violation", missesWrite)
	o.Oracles = []string{"commit-order:serial-order=differs"}
	wantVerdict(t, o, "consistent", missesWrite)
	wantVerdict(t, o, "violation", transactions(write, `["r","x",null],["w","x",1] 20`))
	wantVerdict(t, o, "violation: commit-order:serial-order=differs,reads=at-most", transactions(write, `["r","x",null] 10`))
	wantVerdict(t, o, "violation", transactions(write, `["r","x",2] 9`))
	o.Oracles = []string{"commit-order:serial-order=differs,reads=at-most"}
	wantVerdict(t, o, "consistent", transactions(write, `["r","x",null] 10`, `["w","x",3] 20`))
	wantVerdict(t, o, "violation", transactions(write, `["r","x",2],["w","y",1] 9`)) // a writer saw a later commit
	wantVerdict(t, o, "violation", transactions(write, `["r","x",2] 9`))
	// That also holds if it ties with another write, whichever comes first in the file.
	const seesLastWrite, lastWrite = `["r","x",3],["w","y",1] 10`, `["w","x",3] 20`
	wantVerdict(t, o, "violation", transactions(seesLastWrite, write, lastWrite))
	wantVerdict(t, o, "violation", transactions(write, seesLastWrite, lastWrite))
	const seesDelete = `["r","x",null],["w","y",1] 15`
	wantVerdict(t, o, "consistent: deletes and additions", transactions(write, seesDelete, `["delete","x",null] 20`))
	// A pending write has no place among the versions, so the pass is complete only if no hint could give it one.
	const seesPending = `; 7 txn - [["r","z",1]] [["r","z",1]] "commit_ts":11`
	completed := transactions(write, `["w","x",3] 20`)
	wantVerdict(t, o, "consistent", completed+`; 6 txn - [["w","z",1]] ? -`+seesPending)
	wantVerdict(t, o, "consistent: hints of pending writes", completed+`; 6 txn - [["w","z",1]] ? "commit_ts":30`+seesPending)
	o.Oracles = []string{"commit-order:serial-order=differs"}
	wantVerdict(t, o, "consistent: saw a pending write", completed+`; 6 txn - [["w","z",1]] ? -`+seesPending+
		`; 8 txn - [["r","z",null]] [["r","z",null]] "commit_ts":12`)
	// A store whose serial order differs may also need both settings at once.
	o.Oracles = []string{"commit-order"}
	const lateReader = `; &9 txn - [["r","y",null]] [["r","y",null]] "commit_ts":30`
	wantVerdict(t, o, "violation: commit-order:serial-order=differs,reads=at-most", missesWrite+lateReader)
}

func TestBuiltInOraclesReadPrintedPositions(t *testing.T) {
	for _, c := range []struct{ oracle, hint, low, high string }{
		{"postgres", "lsn", `"0/FFF8"`, `"0/304AE70"`},
		{"zookeeper", "zxid", `"0xf"`, `"0x100000001"`},
		{"mongodb", "cluster_time", `{"$timestamp":{"t":5,"i":9}}`, `{"$timestamp":{"t":6,"i":1}}`},
		{"commit-order", "commit_ts", `"2026-01-31T13:00:00+0100"`, `"2026-01-31T12:00:01+0000"`},
		{"commit-order", "commit_ts", `"17.0000000009"`, `"17.0000000010"`},
		{"key-version", "version", `9`, `100000000000000000000`},
	} {
		at := strings.NewReplacer("H", `"`+c.hint+`"`, "low", c.low, "high", c.high)
		const rows = `0 get a - null H:0; 0 put a 1 - H:low; &1 put a 2 - H:high; `
		wantVerdict(t, modelAndOracle("kv", c.oracle), "consistent", at.Replace(rows+`0 get a - 2 H:high`))
		wantVerdict(t, modelAndOracle("kv", c.oracle), "violation", at.Replace(rows+`0 get a - 1 H:low`))
	}
	// The notations of the first pair differ, and the others may be decimals or counters.
	const doubtful = `0 get a - null "lsn":0; 0 get a - null "lsn":0; 0 put a 1 - "lsn":%s; 0 put a 2 - "lsn":%s`
	for _, pair := range [][]any{{`7`, `"0/8"`}, {`"1.9"`, `"1.10"`}, {`5.9`, `5.10`}} {
		wantVerdict(t, modelAndOracle("kv", "postgres"), "consistent: cannot use", fmt.Sprintf(doubtful, pair...))
	}
}

func TestAYAMLModelStatesEffects(t *testing.T) {
	const model = `
model: account
version: 1
initial: 0
operations:
  - {f: deposit, next: state + input}
  - {f: withdraw, when: state >= input, next: state - input, output: any, else: {output: any}}
  - {f: accrue, next: state + 1, effect: unnumbered}
  - {f: close, next: 0, effect: deletes}
  - {f: rich, output: state > 6, effect: reads_whole}
`
	path := filepath.Join(t.TempDir(), "account.yaml")
	if err := os.WriteFile(path, []byte(model), 0o600); err != nil {
		t.Fatal(err)
	}
	o := modelAndOracle(path, "zookeeper")
	const first = `0 deposit a 7 - "zxid":5; 0 rich a - true "zxid":5; `
	wantVerdict(t, o, "consistent", first+`0 accrue a - - "zxid":5`)
	wantVerdict(t, o, "consistent", first+`0 withdraw a 8 - "zxid":5`)
	wantVerdict(t, o, "violation", first+`0 withdraw a 7 - "zxid":5`)
	wantVerdict(t, o, "violation", first+`0 deposit a 1 - "zxid":6; 0 rich a - true "zxid":6,"mzxid":5`)
	o = modelAndOracle(path, "key-version")
	const noGap = `0 deposit a 7 - "version":5; 1 %s ? -; 0 deposit a 1 - "version":6; 0 rich a - false "version":6`
	wantVerdict(t, o, "consistent", fmt.Sprintf(noGap, "close a -"))
	wantVerdict(t, o, "violation", fmt.Sprintf(noGap, "withdraw a 7"))
}

func TestAGoOracleTakesAnOptionalList(t *testing.T) {
	type operation = pinyon.Operation[any, any, struct{ At *[]int }]
	oracle := pinyon.NewOracle("first", func(a, b operation) pinyon.Ordering {
		if (*a.Hints.At)[0] < (*b.Hints.At)[0] {
			return pinyon.HardBefore
		}
		return pinyon.HardAfter
	})
	o := pinyon.Options{Model: "kv", Definitions: pinyon.Definitions{Oracles: []order.Oracle{oracle}}}
	wantVerdict(t, o, "violation", `0 put a 1 - "at":[2,0]; &1 get a - 1 "at":[1,0]`)
}

func TestAViolationNamesTheSettingForLowerBounds(t *testing.T) {
	const rows = `0 put a 1 - "index":1; 0 put a 2 - "index":2; &1 get a - 2 "applied":1`
	wantVerdict(t, modelAndOracle("kv", "applied-index"), "violation: applied-index:reads=at-least", rows)
	wantVerdict(t, modelAndOracle("kv", "applied-index:reads=exact"), "violation", rows)
	wantVerdict(t, modelAndOracle("kv", "applied-index:reads=at-least"), "consistent", rows)
}
