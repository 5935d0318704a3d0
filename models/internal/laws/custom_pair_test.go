package laws

// This file extends the law to the sentences about parts of a state. Its model is a register with two fields. The
// reference packs both into one number, so that it can treat a pair as the level of a tank.

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon"
	"pinyon/internal/gomodel"
	"pinyon/internal/testkit/effort"
)

type pair struct{ Left, Right int }

// pairBase is so large that the level of a tank is a pair whose Left is 0.
const pairBase = 100_000

func (p pair) pack() int { return p.Left*pairBase + p.Right }

// unpack allows negative fields, to which a merge can lead.
func unpack(level int) pair {
	right := (level%pairBase+pairBase*3/2)%pairBase - pairBase/2
	return pair{(level - right) / pairBase, right}
}

// toJSON returns an input, a result or a state of the model to which c belongs.
func (c tankCall) toJSON(level int) string {
	if slices.Contains(pairCalls, c.op) {
		return fmt.Sprintf(`{"left":%d,"right":%d}`, unpack(level).Left, unpack(level).Right)
	}
	return fmt.Sprint(level)
}

// mixesOf returns the states that have one field of a and one of b, and differ from both.
func mixesOf(a, b int) []int {
	p, q := unpack(a), unpack(b)
	return levelsIf(p.Left != q.Left && p.Right != q.Right, pair{p.Left, q.Right}.pack(), pair{q.Left, p.Right}.pack())
}

// mergesOf returns the states after the change from seen to written has hit current. Each field is overwritten, kept, or
// gets the difference.
func mergesOf(seen, written, current int) (levels []int) {
	choices := []pair{unpack(written), unpack(seen), unpack(current), unpack(current + written - seen)}
	for _, p := range choices {
		for _, q := range choices {
			levels = append(levels, pair{p.Left, q.Right}.pack())
		}
	}
	return levels
}

// changeOfField describes two states that differ in one field.
func changeOfField(before, after int) string {
	p, q := unpack(before), unpack(after)
	if p.Left != q.Left {
		return fmt.Sprintf("left: %d -> %d", p.Left, q.Left)
	}
	return fmt.Sprintf("right: %d -> %d", p.Right, q.Right)
}

// The conditions always hold. They keep Pinyon from explaining the pair as a plain register, which gets no causes.
const pairYAML = `model: pair
version: 1
initial: {left: 0, right: 0}
operations:
  - {f: set, input: p, when: state != null, next: p, output: {left: 0, right: 0}}
  - {f: swap, input: p, when: state != null, next: p, output: state}
  - {f: get, input: unused, output: state}
`

func pairProgram(mayEdit bool) func(io.Reader, io.Writer) {
	return func(requests io.Reader, replies io.Writer) {
		for lines := bufio.NewScanner(requests); lines.Scan(); {
			var q struct {
				Call, F   string
				State, In pair
				Out       *pair
			}
			_ = json.Unmarshal(lines.Bytes(), &q)
			call := tankCall{q.F, q.In.pack()}
			switch next, result := applyToTank(q.State.pack(), call); {
			case q.Call == "describe":
				fmt.Fprintf(replies, `{"name":"pair","initial":{"left":0,"right":0},"reads":["get"],"accepts_edited_states":%t}`+"\n", mayEdit)
			case q.Out == nil || q.Out.pack() == result:
				fmt.Fprintf(replies, `{"next":[%s]}`+"\n", call.toJSON(next))
			default:
				fmt.Fprintln(replies, `{"next":[]}`)
			}
		}
	}
}

func pairInGo() pinyon.Definitions {
	type call struct {
		op          string
		left, right int
	}
	return pinyon.Definitions{Model: gomodel.Entry(pinyon.Model[pair, call, pair]{
		Name: "pair",
		Apply: func(p pair, c call) (pair, pair, bool) {
			next, result := applyToTank(p.pack(), tankCall{c.op, pair{c.left, c.right}.pack()})
			return unpack(next), unpack(result), true
		},
		ReadOnly: func(c call, _ *pair) bool { return c.op == "get" },
	})}
}

var pairCalls = []string{"set", "swap", "get"}

// runPair returns a history in which half of the calls with the name faulty are not atomic. Such a set writes only one
// field. A get or a swap sees one field from before the previous call, whether or not the two overlap.
func runPair(seed uint64, faulty string) (ops []tankOp) {
	r := rand.New(rand.NewPCG(seed, 3))
	mix := func(a, b int) int { return append(mixesOf(a, b), b, b)[r.IntN(2)] } // b if they have no mix
	var previous, level int
	for i := range 12 {
		op := tankOp{call: 30 + 10*i - r.IntN(15), ret: 31 + 10*i + r.IntN(15), outcome: "ok"}
		op.op = pairCalls[r.IntN(3)]
		if !op.isRead() {
			op.amount = pair{r.IntN(100), r.IntN(100)}.pack()
		}
		var next int
		next, op.result = applyToTank(level, op.tankCall)
		switch isFaulty := op.op == faulty && r.IntN(2) == 0; {
		case isFaulty && faulty == "set":
			next = mix(level, next)
		case isFaulty:
			op.result = mix(previous, level)
		}
		previous = level
		level = next
		ops = append(ops, op)
	}
	return ops
}

// Only a model that accepts edited states gets these sentences. For the other forms, the reference refutes them.
func TestSentencesOnPartsOfAStateAreTrue(t *testing.T) {
	effort.Slow(t)
	run := func(form string, mayEdit bool, o pinyon.Options) {
		t.Run(form, func(t *testing.T) {
			told := ""
			for i := range 3 * *histories {
				ops := runPair(*firstSeed+uint64(i), pairCalls[i%3])
				if a, r := explainTank(t, ops, o); a != nil {
					told += confirmCauses(t, ops, a, r, mayEdit)
				}
			}
			requireSentences(t, told, "are explained")
			if mayEdit {
				requireSentences(t, told, "saw only a part of the effect", "saw a part of the state", ", and nothing else)")
			}
		})
	}
	run("go", false, pinyon.Options{Definitions: pairInGo()})
	run("yaml", true, pinyon.Options{Model: writeYAML(t, pairYAML)})
	run("program", false, pinyon.Options{Definitions: startProgram(t, pairProgram(false))})
	run("program with edited states", true, pinyon.Options{Definitions: startProgram(t, pairProgram(true))})
}
