package models

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

// loadModel reads a model that a test is sure of.
func loadModel(t testing.TB, text string) Entry {
	t.Helper()
	e, err := Load("m.yaml", []byte(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return e
}

// leaseModel has every form of input, a chain of cases, and answers of every
// form.
const leaseModel = `
model: lease
version: 1
initial: free
operations:
  - f: take
    input: {client: who, term: n}
    when: state == "free" && n > 0
    next: who
    output: true
    else: {output: false}
  - f: swap
    input: [old, new]
    when: state == old
    next: new
    output: any
    else:
      when: state == "free"
      output: '"nobody"'
  - f: release
    input: who
    when: state == who
    next: '"free"'
  - f: Holder_Of
    output: state
  - f: reset
    next: "free"
    output: [1, {a: 2}]
`

func TestModelFileStories(t *testing.T) {
	text := strings.Replace(leaseModel, `next: "free"`, `next: '"free"'`, 1)
	e := loadModel(t, text)
	for _, c := range []struct {
		name  string
		calls []call
		state string
	}{
		{"a lease is taken once", []call{{"take", `{"client":"ann","term":1}`, "true"}, {"take", `{"client":"bob","term":1}`, "false"}, {"holder-of", "", `"ann"`}}, "ann"},
		{"an ok without an answer is true", []call{{"take", `{"client":"ann","term":1}`, ""}, {"take", `{"client":"bob","term":1}`, ""}}, ""},
		{"keywords name members", []call{{"take", `{"$map":[[{"$kw":"client"},"ann"],[{"$kw":"term"},2]]}`, "true"}}, "ann"},
		{"the second half of a condition", []call{{"take", `{"client":"ann","term":0}`, "true"}}, ""},
		{"any answer", []call{{"swap", `["free",5]`, "17"}, {"swap", `[5,6]`, ""}}, "6"},
		{"an else with a condition", []call{{"swap", `["ann",5]`, `"nobody"`}}, "free"},
		{"no case applies", []call{{"swap", `["free",5]`, ""}, {"swap", `["ann",7]`, `"nobody"`}}, ""},
		{"an impossible operation", []call{{"release", `"ann"`, ""}}, ""},
		{"an answer that is nothing", []call{{"take", `{"client":"ann","term":1}`, "true"}, {"release", `"ann"`, "null"}, {"release", `"free"`, "true"}}, "free"},
		{"a literal answer", []call{{"reset", "null", `[1,{"a":2}]`}}, "free"},
		{"another answer than the literal", []call{{"reset", "", `[1]`}}, ""},
	} {
		s, err := e.Bind(history.Pack(raw(t, c.calls, sequential)), Options{})
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		state, placed := run(s)
		if c.state == "" {
			if placed != len(c.calls)-1 {
				t.Errorf("%s: %d operations are possible, want %d", c.name, placed, len(c.calls)-1)
			}
		} else if state != c.state || placed != len(c.calls) {
			t.Errorf("%s: %d operations lead to %s, want %s", c.name, placed, state, c.state)
		}
	}
}

func TestModelFileRefusesOperations(t *testing.T) {
	lease := strings.Replace(leaseModel, `next: "free"`, `next: '"free"'`, 1)
	counter := "model: counter\nversion: 1\ninitial: 0\noperations:\n  - f: add\n    next: state + input\n  - f: read\n    output: state\n"
	for _, c := range []struct {
		model string
		call  call
		want  string
	}{
		{counter, call{"ad", "1", ""}, `model counter has no operation "ad"; did you mean add? expected one of add, read`},
		{counter, call{"add", `"1"`, ""}, `add of model counter: want a number as input, got "1"`},
		{counter, call{"add", "", ""}, `add of model counter: want a number as input, got nothing`},
		{counter, call{"add", "1", "7"}, `want nothing, null, true, "ok", or the input repeated (the model defines no output; use output: any to accept any result) as output, got 7`},
		{counter, call{"read", "1", "7"}, `read of model counter: want nothing as input, got 1`},
		{counter, call{"read", "", ""}, `read of model counter: want a value as output, got nothing`},
		{lease, call{"swap", "[1]", ""}, `swap of model lease: want [old, new] as input, got [1]`},
		{lease, call{"swap", `{"old":1,"new":2}`, ""}, `want [old, new] as input`},
		{lease, call{"take", `{"client":1}`, "true"}, `want {client: who, term: n}, where n is a number as input, got {"client":1}`},
		{lease, call{"take", `{"client":1,"term":"x"}`, "true"}, `where n is a number as input`},
		{lease, call{"take", `{"client":1,"term":1}`, "7"}, `such as 200 or 412 as output, got 7`},
	} {
		_, err := loadModel(t, c.model).Bind(history.Pack(raw(t, []call{c.call}, sequential)), Options{})
		var e *history.Error
		if !errors.As(err, &e) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: got %v, want %s", c.call, err, c.want)
		}
	}
}

// A value of the wrong kind stops the step; it is no answer.
func TestModelFileKinds(t *testing.T) {
	const text = "model: x\nversion: 1\ninitial: null\noperations:\n  - f: put\n    next: input\n  - f: add\n    next: state + input\n" +
		"  - f: add-if\n    when: isNumber(state)\n    next: state + input\n    else: {}\n  - f: test\n    when: state\n"
	for _, c := range []struct {
		calls []call
		want  string
	}{
		{[]call{{"add", "1", ""}}, `add: wrong type of value: state is null here, but "state + input" takes numbers (guard it with isNumber(state))`},
		{[]call{{"put", `"a"`, ""}, {"add", "1", ""}}, `add: wrong type of value: state is "a" here`},
		{[]call{{"put", "1", ""}, {"test", "", ""}}, "test: wrong type of value: state is 1 here, but a condition must be true or false"},
		{[]call{{"put", "1e2147483000", ""}, {"add", "1", ""}}, "too far apart for an exact sum"},
		{[]call{{"add-if", "1", ""}, {"put", "4", ""}, {"add-if", "1", ""}, {"add", "1.5", ""}}, ""},
		{[]call{{"put", "true", ""}, {"test", "", ""}}, ""},
	} {
		s, err := loadModel(t, text).Bind(history.Pack(raw(t, c.calls, sequential)), Options{})
		if err != nil {
			t.Fatal(err)
		}
		func() {
			defer func() {
				failed, _ := recover().(*spec.StepError)
				switch {
				case failed == nil && c.want != "":
					t.Errorf("%v passed", c.calls)
				case failed != nil && (c.want == "" || !strings.Contains(failed.Error(), c.want)):
					t.Errorf("%v: got %v, want %s", c.calls, failed, c.want)
				}
				if failed != nil {
					if cause, ok := failed.Cause.(error); !ok || !errors.Is(cause, ErrKind) {
						t.Errorf("%v: the cause %v is not ErrKind", c.calls, failed.Cause)
					}
				}
			}()
			run(s)
		}()
	}
}

// fileTwins are models that there are in Go and as files, and whether the
// levels that ask which write a read saw take the one in Go.
var fileTwins = []struct {
	name  string
	views bool
}{{"register", true}, {"cas-register", true}, {"counter", false}}

func decided(s *spec.Subject, level string) (spec.Kind, error) {
	l, err := consistency.LookupLevel(level)
	if err != nil {
		return 0, err
	}
	v, err := consistency.CheckSubject(context.Background(), s, l, consistency.Options{Timeout: -1, MaxMemory: 1 << 30, Workers: 1})
	if err != nil {
		return 0, err
	}
	return v.Kind, nil
}

// TestModelFilesEqualGo: the files say of random histories what the models in
// Go say.
func TestModelFilesEqualGo(t *testing.T) {
	effort.Slow(t)
	n := effort.Cases(100, 700)
	levels := []string{"linearizable", "ordered-sequential", "bounded-staleness:k=2", "causal"}
	for _, m := range fileTwins {
		data, err := os.ReadFile("../testdata/models/" + m.name + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		file, inGo := loadModel(t, string(data)), lookup(t, m.name)
		count := map[string]*[2]int{}
		for i, o := range []histgen.Options{{}, {Lines: true}, {Squeezed: true}, {RegisterLike: true, WriteHeavy: true}, {Weak: true}} {
			if o.Models = []string{m.name}; o.Weak && !m.views {
				continue
			}
			g := histgen.New(uint64(100+i), o)
			for range n {
				c := g.Next()
				a, b := bound(t, file, c.Raw), bound(t, inGo, c.Raw)
				sameKnowledge(t, c, a, b, m.views)
				for _, level := range levels {
					want, errGo := decided(b, level)
					got, errFile := decided(a, level)
					switch {
					case errors.Is(errGo, views.ErrModel) && (!m.views || errors.Is(errFile, views.ErrModel)):
						continue // the file may know more
					case errGo != nil || errFile != nil || got != want:
						t.Fatalf("%s: the file says %v (%v), Go %v (%v)", describe(c, level), got, errFile, want, errGo)
					}
					if count[level] == nil {
						count[level] = &[2]int{}
					}
					if want == spec.Violation {
						count[level][1]++
					} else if want == spec.Consistent {
						count[level][0]++
					}
				}
			}
		}
		for _, level := range levels {
			n := count[level]
			if n == nil {
				if m.views {
					t.Errorf("%s: no history was decided at %s", m.name, level)
				}
				continue
			}
			t.Logf("%s at %s: %d consistent, %d violations", m.name, level, n[0], n[1])
			if level == "causal" && !m.views {
				continue // such a model passes by way of a stronger level, and is otherwise refused
			}
			if least := (n[0] + n[1]) * 15 / 100; min(n[0], n[1]) < least {
				t.Errorf("%s at %s: %d consistent and %d violations are too uneven", m.name, level, n[0], n[1])
			}
		}
	}
}

func bound(t *testing.T, e Entry, h *history.Records) *spec.Subject {
	t.Helper()
	s, err := e.Bind(history.Pack(h), Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func describe(c *histgen.Case, what string) string {
	var b strings.Builder
	for _, op := range c.Raw.Ops {
		fmt.Fprintf(&b, "\n  process %d %s %s %s -> %s [%d %d] %v noout %v", op.Process, op.F, op.Key, op.In.Text(), op.Out.Text(), op.Invoke, op.Return, op.Outcome, op.NoOut)
	}
	return fmt.Sprintf("seed %d, history %d, %s: %s%s", c.Seed, c.Number, what, c.Model, b.String())
}

// sameKnowledge compares what is derived of the operations, and the states
// along random orders.
func sameKnowledge(t *testing.T, c *histgen.Case, a, b *spec.Subject, tokens bool) {
	t.Helper()
	if !slices.Equal(a.View.Read, b.View.Read) || !slices.Equal(a.View.Idle, b.View.Idle) || a.Constrained != b.Constrained {
		t.Fatalf("%s: reads %v and %v, idle %v and %v, constrained %d and %d", describe(c, "reads"),
			a.View.Read, b.View.Read, a.View.Idle, b.View.Idle, a.Constrained, b.Constrained)
	}
	ma, mb := a.Machine(context.Background(), a.View, true), b.Machine(context.Background(), b.View, true)
	if ta, tb := told(ma, a.View), told(mb, b.View); tokens && !slices.Equal(ta, tb) {
		t.Fatalf("%s: the file knows\n%v\nGo knows\n%v", describe(c, "tokens"), ta, tb)
	}
	rng := rand.New(rand.NewPCG(c.Seed, uint64(c.Number)))
	x, y := ma.Init(0), mb.Init(0)
	for range 3 * a.View.N {
		op := rng.Int32N(int32(a.View.N))
		nx, okx := ma.Step(x, op)
		ny, oky := mb.Step(y, op)
		if okx != oky || okx && spec.DescribeState(ma, nx) != spec.DescribeState(mb, ny) {
			t.Fatalf("%s: operation %d in %s: %v, %v", describe(c, "states"), op, spec.DescribeState(ma, x), okx, oky)
		}
		if okx {
			x, y = nx, ny
		}
	}
}

// told lists the tokens of the operations, numbered by first appearance, where
// anybody asks for them.
func told(m spec.Machine, v *history.View) (list []int32) {
	t, ok := m.(spec.Tokens)
	if !ok {
		return nil
	}
	numbers := map[int32]int32{-1: -1}
	token := func(n int32) {
		if _, ok := numbers[n]; !ok {
			numbers[n] = int32(len(numbers))
		}
		list = append(list, numbers[n])
	}
	token(t.Held(m.Init(0)))
	for x := range int32(v.N) {
		token(t.Demand(x))
		if !v.Idle[x] {
			token(t.Want(x))
		}
		if !v.Read[x] && !v.Idle[x] {
			token(t.Write(x))
		}
		if v.Read[x] && t.Observes(x) {
			list = append(list, -2)
		}
	}
	return list
}

// TestLoadKeepsTheFile: an entry has the operations and the text of its file.
func TestLoadKeepsTheFile(t *testing.T) {
	const text = "model: x\nversion: 1\ninitial: null\noperations:\n  - f: go\n"
	if e := loadModel(t, text); e.Bind == nil || len(e.Ops) != 1 || e.Text != text {
		t.Errorf("half a model: %+v", e)
	}
}
