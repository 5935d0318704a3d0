package laws

// This file has a tank, as a custom model in each of its three forms, and a store of it that can misbehave once.

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"pinyon"
	"pinyon/internal/gomodel"
	"pinyon/internal/modelprogram"
	"pinyon/models"
)

type tankCall struct {
	op     string
	amount int
}

func (c tankCall) isRead() bool { return c.op == "level" || c.op == "get" }

// applyToTank returns the next level and the result. A drain returns what it got, which is all or nothing.
// The calls set, swap and get are those of the pair in custom_pair_test.go.
func applyToTank(level int, c tankCall) (next, result int) {
	switch {
	case c.op == "fill":
		return level + c.amount, 0
	case c.isRead():
		return level, level
	case c.op == "set":
		return c.amount, 0
	case c.op == "swap":
		return c.amount, level
	case c.amount <= level:
		return level - c.amount, c.amount
	}
	return level, 0
}

const tankYAML = `model: tank
version: 1
initial: 0
operations:
  - {f: fill, input: n, next: state + n, output: 0}
  - {f: drain, input: n, when: n <= state, next: state - n, output: n, else: {output: 0}}
  - {f: level, input: unused, output: state}
`

func tankProgram(requests io.Reader, replies io.Writer) {
	for lines := bufio.NewScanner(requests); lines.Scan(); {
		var q struct {
			Call, F   string
			State, In int
			Out       *int
		}
		_ = json.Unmarshal(lines.Bytes(), &q)
		switch next, result := applyToTank(q.State, tankCall{q.F, q.In}); {
		case q.Call == "describe":
			fmt.Fprintln(replies, `{"name":"tank","initial":0,"reads":["level",{"f":"drain","out":0}]}`)
		case q.Out == nil || *q.Out == result:
			fmt.Fprintf(replies, `{"next":[%d]}`+"\n", next)
		default:
			fmt.Fprintf(replies, `{"next":[],"why":"it should have returned %d"}`+"\n", result)
		}
	}
}

var tankInGo = sync.OnceValue(func() models.Entry {
	return gomodel.Entry(pinyon.Model[int, tankCall, int]{
		Name: "tank",
		Apply: func(level int, c tankCall) (int, int, bool) {
			next, result := applyToTank(level, c)
			return next, result, true
		},
		ReadOnly: func(c tankCall, _ *int) bool { return c.op == "level" },
	})
})

// eachTank runs a test for each form of the model, with the options that select it.
func eachTank(t *testing.T, test func(*testing.T, pinyon.Options)) {
	t.Run("go", func(t *testing.T) { test(t, pinyon.Options{Definitions: pinyon.Definitions{Model: tankInGo()}}) })
	t.Run("yaml", func(t *testing.T) { test(t, pinyon.Options{Model: writeYAML(t, tankYAML)}) })
	t.Run("program", func(t *testing.T) { test(t, pinyon.Options{Definitions: startProgram(t, tankProgram)}) })
}

// isYAML tells the only form in eachTank that accepts edited states.
func isYAML(o pinyon.Options) bool { return o.Model != "" }

func writeYAML(t *testing.T, text string) (path string) {
	path = filepath.Join(t.TempDir(), "definition.yaml")
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return path
}

// startProgram runs a model program until the test ends.
func startProgram(t *testing.T, serve func(requests io.Reader, replies io.Writer)) pinyon.Definitions {
	requests, stdin := io.Pipe()
	stdout, replies := io.Pipe()
	go serve(requests, replies)
	p, err := modelprogram.Connect(modelprogram.Process{
		Stdin: stdin, Stdout: stdout, Stop: func() string { return "" }, Stderr: &modelprogram.Tail{},
	}, "model", false)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.Close(); err != nil {
			t.Error(err)
		}
	})
	return pinyon.Definitions{Model: p.Entry()}
}

type tankOp struct {
	tankCall
	result, call, ret int
	outcome           string
	seq               int // the position in the log, or 0 in a history without hints
	node              string
}

// tankLimit is how long after its call a pending write may take effect, in nanoseconds. Histories with hints have no limit.
const tankLimit = 60

// tankFaults are named as anomaly.Cause names them.
var tankFaults = []string{"lost", "twice", "failed", "rollback", "wrong-result"}

// runTank returns n operations, of which one after the first third has the fault. planted is the index of that
// operation, or for a rollback of the first write that is undone. It is -1 if no operation suited the fault.
func runTank(seed uint64, n int, fault string) (ops []tankOp, planted int) {
	r := rand.New(rand.NewPCG(seed, 1))
	planted = -1
	level := 0
	var levels, writes []int // before each change, and its index
	for i := range n {
		op := tankOp{call: 30 + 10*i - r.IntN(25), ret: 31 + 10*i + r.IntN(25), outcome: "ok"}
		if op.op = []string{"fill", "drain", "level"}[r.IntN(3)]; op.op != "level" {
			op.amount = 1 + r.IntN(n)
		}
		isDue := planted < 0 && i > n/3
		if isDue && fault == "rollback" && len(writes) >= 3 {
			level = levels[len(levels)-3]
			planted = writes[len(writes)-3]
		}
		var next int
		next, op.result = applyToTank(level, op.tankCall)
		switch {
		case isDue && fault == "wrong-result" && op.op == "level":
			op.result++
			planted = i
		case isDue && op.op == "fill" && slices.Contains(tankFaults[:3], fault):
			next = level + op.amount*map[string]int{"lost": 0, "twice": 2, "failed": 1}[fault]
			op.outcome = map[bool]string{true: "fail", false: "ok"}[fault == "failed"]
			planted = i
		case r.IntN(20) == 0:
			op.outcome = "info"
		case r.IntN(10) == 0:
			op.outcome = []string{"info", "fail"}[r.IntN(2)]
			next = level
		}
		if next != level {
			levels = append(levels, level)
			writes = append(writes, i)
		}
		level = next
		ops = append(ops, op)
	}
	return ops, planted
}

// tankHistory returns a history in which operation i has the id i, and is on line i+2.
func tankHistory(ops []tankOp) string {
	lines := []string{`{"pinyon":"history","version":1}`}
	for i, op := range ops {
		line := fmt.Sprintf(`{"id":%d,"process":%[1]d,"f":%q,"in":%s,"outcome":%q,"invoke":%d`,
			i, op.op, op.toJSON(op.amount), op.outcome, op.call)
		if op.outcome != "info" {
			line += fmt.Sprintf(`,"return":%d`, op.ret)
		}
		if op.outcome == "ok" {
			line += `,"out":` + op.toJSON(op.result)
		}
		if op.outcome == "ok" && op.seq > 0 {
			line += fmt.Sprintf(`,"hints":{"seq":%d}`, op.seq)
		}
		if op.node != "" {
			line += fmt.Sprintf(`,"node":%q`, op.node)
		}
		lines = append(lines, line+"}")
	}
	return strings.Join(lines, "\n") + "\n"
}
