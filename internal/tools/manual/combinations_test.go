package manual_test

// This file generates the manual's table of what works with what. It tries each combination with the command, so the
// table follows from the clauses and the settings of the checker, and nobody has to keep it up to date.

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/manual"
)

// An object says how the operations of a model are recorded. After the writes of 1 and 2, a read returns latest.
type object struct {
	model         []string // the flags that choose the model
	write, read   string   // fields of a line, with a verb for the value
	stale, latest string   // what a read returns after the first write, and after the second
}

func modelFlag(name string) []string { return []string{"--model", name} }

var (
	register = object{modelFlag("kv"), `"f":"put","key":"x","in":%d`, `"f":"get","key":"x","out":%s`, "1", "2"}
	counter  = object{modelFlag("counter"), `"f":"add","in":%d`, `"f":"read","out":%s`, "1", "3"}
	analysis = object{modelFlag("counter-bounds"), counter.write, counter.read, "1", "3"}
	set      = object{modelFlag("set"), counter.write, counter.read, "[1]", "[1,2]"}
	stack    = object{modelFlag("stack"), `"f":"push","in":%d`, `"f":"peek","out":%s`, "1", "2"}
	stock    = object{
		[]string{"--model-command", "python3 docs/examples/python/model.py"},
		counter.write, `"f":"count","out":%s`, "1", "3",
	}
	service = object{
		[]string{"--model-command", "python3 internal/tools/manual/testdata/count_on_demand.py"}, stock.write, stock.read, "1", "3",
	}
	transactions = object{
		modelFlag("rw-register"),
		`"f":"txn","in":[["w","x",%d]]`, `"f":"txn","in":[["r","x",null]],"out":[["r","x",%s]]`, "1", "2",
	}
)

// A feature is a row of the table.
type feature struct {
	title  string
	object *object // nil for a flag, which is tried on a register and on an analysis
	flags  string
	extra  string // the fields of one more operation, which follows the writes
	verify bool   // whether the proof of each verdict must be accepted too
}

const withHints = "--oracle applied-index"

var features = []feature{
	{title: "registers, `kv`", object: &register},
	{title: "a refused `cas`", object: &register, extra: `"f":"cas","key":"x","in":[7,8],"out":false`},
	{title: "`counter`", object: &counter},
	{title: "`set`", object: &set},
	{title: "`stack`", object: &stack},
	{title: "transactions", object: &transactions},
	{title: "transactions with hints", object: &transactions, flags: withHints},
	{title: "a model program", object: &stock},
	{title: "a model program with hints", object: &stock, flags: withHints},
	{title: "[keys on demand](levels.md#keys-on-demand)", object: &service},
	{title: "keys on demand with hints", object: &service, flags: withHints},
	{title: "`--oracle`", flags: withHints},
	{title: "`--pending-expires`", flags: "--pending-expires 3s"},
	{title: "`--clock-error`", flags: "--clock-error 1ns"},
	{title: "`--init unknown`", flags: "--init unknown"},
	{title: "`--staleness`", flags: "--staleness"},
	{title: "`--follow`", flags: "--follow"},
	{title: "`pinyon verify`", verify: true},
}

// tableLevels are the columns of the table, one for each family of levels.
var tableLevels = []string{
	"linearizable", "sequential", "max-staleness:1s", "bounded-staleness:k=2", "session", "causal", "pram",
	"regular-weak", "eventual", "snapshot-isolation",
}

func TestManualHasCombinations(t *testing.T) {
	effort.Slow(t)
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("the model program needs Python:", err)
	}
	if err := buildCommand(); err != nil {
		t.Fatal(err)
	}
	titles := []string{"model or flag"}
	for _, level := range tableLevels {
		titles = append(titles, manual.Code(level))
	}
	table := manual.Header(append(titles, "an analysis")...)
	for _, f := range features {
		var cells []string
		for _, level := range tableLevels {
			cells = append(cells, f.try(t, cmp.Or(f.object, &register), "--level", level))
		}
		if !slices.Contains(cells, "yes") {
			t.Errorf("%s works at no level, so its history or its flags are probably wrong", f.title)
		}
		inAnalysis := ""
		if f.object == nil {
			inAnalysis = f.try(t, &analysis)
		}
		table += manual.Row(slices.Concat([]string{f.title}, cells, []string{inAnalysis})...)
	}
	manual.Generated(t, "combinations", table)
}

// try returns one cell of the table.
func (f feature) try(t *testing.T, o *object, level ...string) string {
	const consistent, violation, usage, malformed = 0, 1, 64, 65
	check := slices.Concat([]string{"check", "-", "--require", "complete"}, o.model, level, strings.Fields(f.flags))
	proof := filepath.Join(t.TempDir(), "proof.json")
	if f.verify {
		check = append(check, "--proof", proof)
	}
	// A linearizable history passes every level by a shortcut. Only another client's stale read shows how a weak level
	// passes by itself, and only the writer's own shows how it fails.
	for _, read := range []finalRead{{client: 0}, {client: 0, stale: true}, {client: 2, stale: true}} {
		history := f.history(o, read)
		switch status := exitStatus(t, history, check); {
		case !read.stale && status == violation, status > malformed:
			t.Errorf("pinyon %v exits with %d on:\n%s", check, status, history)
		case !read.stale && status >= usage:
			return "no"
		case status != consistent && status != violation:
			return "partly"
		case f.verify && exitStatus(t, history, append([]string{"verify", "-", proof}, o.model...)) != 0:
			return "partly"
		}
	}
	return "yes"
}

// A finalRead ends a history.
type finalRead struct {
	client int
	stale  bool
}

// history returns two writes of client 0, the feature's extra operation and a final read. A write of client 1 times
// out, and has no effect.
func (f feature) history(o *object, read finalRead) []byte {
	var b bytes.Buffer
	fmt.Fprintln(&b, `{"pinyon":"history","version":1}`)
	fmt.Fprintf(&b, `{"process":1,%s,"invoke":0,"outcome":"info"}`+"\n", fmt.Sprintf(o.write, 9))
	now := 2 * time.Second // after the pending write, so that the history is longer than the bound on staleness
	add := func(client int, fields, position string, hints ...string) {
		if f.flags == withHints {
			hints = append(hints, position)
		}
		now += 100
		fmt.Fprintf(&b, `{"process":%d,%s,"invoke":%d,"return":%d,"outcome":"ok","hints":{%s}}`+"\n",
			client, fields, now, now+10, strings.Join(hints, ","))
	}
	add(0, fmt.Sprintf(o.write, 1), `"index":1`)
	add(0, fmt.Sprintf(o.write, 2), `"index":2`)
	if f.extra != "" {
		add(0, f.extra, `"applied":2`)
	}
	if read.stale {
		add(read.client, fmt.Sprintf(o.read, o.stale), `"applied":1`, `"final":true`)
	} else {
		add(read.client, fmt.Sprintf(o.read, o.latest), `"applied":2`, `"final":true`)
	}
	return b.Bytes()
}

// exitStatus runs pinyon with a history as its standard input. With -v, the test shows why a cell is not "yes".
func exitStatus(t *testing.T, history []byte, args []string) int {
	cmd := exec.Command(filepath.Join(commandDir, "pinyon"), args...)
	cmd.Env = append(os.Environ(), "GITHUB_ACTIONS=")
	cmd.Stdin = bytes.NewReader(history)
	out, err := cmd.CombinedOutput()
	status := cmd.ProcessState.ExitCode()
	if status < 0 {
		t.Fatal(err)
	}
	if status > 1 && testing.Verbose() {
		t.Logf("%v: %s", args, out)
	}
	return status
}
