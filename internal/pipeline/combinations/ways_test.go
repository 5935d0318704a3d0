package combinations

// This file puts a request to each way in, and gives their answers one form.

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	_ "unsafe" // for go:linkname

	"pinyon"
	_ "pinyon/cmd" // has execute
	"pinyon/consistency"
	"pinyon/consistency/porcupine"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
)

// execute runs a command line, and returns its exit status. The exported cmd.Main ends the process, and a process for
// each check would make the law many times slower.
//
//go:linkname execute pinyon/cmd.execute
func execute(args []string, stdin io.Reader, stdout, stderr io.Writer) int

const proofFile = "proof.json"

// What a check can end in.
const (
	consistent = "consistent"
	violation  = "violation"
	unknown    = "unknown"
	vacuous    = "vacuous"
	refused    = "refused" // an error that blames the options or the input
	broken     = "broken"  // any other error
)

type answer struct {
	verdict  string
	sentence string // the summary, or the error
	warnings []string
	hasProof bool // in proofFile
}

func (a answer) isDecided() bool { return a.verdict == consistent || a.verdict == violation }

// restsOnLimit matches the warning of a violation that may not be one without the limit on pending operations.
var restsOnLimit = regexp.MustCompile(`may rest on --pending-expires`)

// isUnreserved reports whether the answer is a pass or a violation without a warning, other than restsOnLimit.
func (a answer) isUnreserved() bool {
	isReservation := func(warning string) bool { return !restsOnLimit.MatchString(warning) }
	return a.isDecided() && !slices.ContainsFunc(a.warnings, isReservation)
}

func (a answer) String() string {
	return fmt.Sprintf("%s (%s), warnings %q", a.verdict, a.sentence, a.warnings)
}

func (q *request) ask(t *testing.T) answer {
	ctx := t.Context()
	log := q.logs[0]
	switch q.draw[way] {
	case "command":
		return q.askCommand()
	case "CheckFile":
		q.writeLogs()
		return q.answerWithProof(pinyon.CheckFile(ctx, log.name, q.options()))
	case "CheckRaw":
		q.writeLogs() // for the verifier
		return q.answerWithProof(pinyon.CheckRaw(ctx, must(history.ParseNative(ctx, log.name, log.value)), q.options()))
	case "Follow":
		return q.askFollow(t)
	case "drop-in":
		return q.askDropIn()
	}
	if q.draw[object] == "lease" {
		return askTyped(ctx, q, plainCall.timed)
	}
	return askTyped(ctx, q, func(c plainCall) plainCall { return c })
}

func answerOf(r *pinyon.Result, err error) answer {
	switch {
	case errors.Is(err, pinyon.ErrOptions), errors.Is(err, pinyon.ErrMalformed):
		return answer{verdict: refused, sentence: err.Error()}
	case err != nil:
		return answer{verdict: broken, sentence: err.Error()}
	}
	a := answer{verdict: r.Kind.String(), warnings: r.Report.WarningLines()}
	if r.Kind != pinyon.Violation { // explanations are costly, and the command makes them
		_, a.sentence = r.Report.Outcome()
	}
	return a
}

// canHaveProof reports whether the check covers every key, as a proof must.
func (d *draw) canHaveProof() bool { return d.isPlain(onlyKey) && d[extra] != "fail-fast=true" }

func (q *request) answerWithProof(r *pinyon.Result, err error) answer {
	a := answerOf(r, err)
	if !a.isDecided() || !q.canHaveProof() {
		return a
	}
	proof, err := r.Proof()
	if err != nil {
		return answer{verdict: broken, sentence: err.Error()}
	}
	var text bytes.Buffer
	mustSucceed(verify.WriteFile(&text, proof))
	writeFile(proofFile, text.String())
	a.hasProof = true
	return a
}

// verifyProof gives the verifier only the options for parsing, since the proof must carry the rest of the question.
func (q *request) verifyProof(ctx context.Context) verify.Result {
	o := q.options()
	parsing := pinyon.Options{Format: o.Format, Map: o.Map, Together: o.Together}
	result, _, err := pinyon.VerifyFile(ctx, q.logs[0].name, proofFile, parsing)
	if err != nil {
		return verify.Result{Answer: verify.Refused, Reason: err.Error()}
	}
	return result
}

// askFollow runs on a simulated clock, because Follow sleeps while it waits for lines.
func (q *request) askFollow(t *testing.T) (a answer) {
	synctest.Test(t, func(t *testing.T) {
		reader, writer := io.Pipe()
		go func() {
			o := q.options()
			o.Stdin = reader
			a = answerOf(pinyon.Follow(t.Context(), "-", o, nil))
			reader.Close()
		}()
		for line := range strings.Lines(q.logs[0].value) {
			io.WriteString(writer, line)
			// Only a log of events shows each call in time, and so can be judged before it is complete.
			if q.draw[format] == "events" {
				time.Sleep(20 * ms)
			}
		}
		writer.Close()
		time.Sleep(time.Hour) // the simulated clock stands still while the check computes
	})
	return a
}

func (q *request) askCommand() answer {
	q.writeLogs()
	arguments := append(q.arguments(), "--json")
	if q.canHaveProof() {
		os.Remove(proofFile)
		arguments = append(arguments, "--proof", proofFile)
	}
	var stdout, stderr bytes.Buffer
	status := execute(arguments, strings.NewReader(""), &stdout, &stderr)
	verdict := map[int]string{0: consistent, 1: violation, 2: unknown, 3: vacuous, 64: refused, 65: refused}[status]
	if verdict == refused {
		return answer{verdict: refused, sentence: strings.TrimPrefix(stderr.String(), "pinyon: ")}
	}
	var document struct {
		Files [1]struct {
			Verdict, Summary string
			Warnings         []string
		}
	}
	err := json.Unmarshal(stdout.Bytes(), &document)
	file := document.Files[0]
	if err != nil || verdict == "" || file.Verdict != verdict {
		return answer{verdict: broken, sentence: fmt.Sprintf("status %d for %q: %s", status, file.Verdict, &stderr)}
	}
	return answer{verdict: verdict, sentence: file.Summary, warnings: file.Warnings, hasProof: q.canHaveProof()}
}

// askTyped asks pinyon.Check or consistency.Check, with inputs of the type In.
func askTyped[In call](ctx context.Context, q *request, input func(plainCall) In) answer {
	h := &history.Of[In, history.Value]{}
	h.Path = q.logs[0].name
	h.Header = must(history.ParseNative(ctx, h.Path, q.logs[0].value)).Header
	for _, r := range q.records(q.ops) {
		op := history.Op[In, history.Value]{
			Process: r.lifeOfProcess(), Node: r.node(), F: r.f, Key: r.keyName, Invoke: int64(r.call), Return: int64(r.ret),
			In: input(plainCall{r.f, parseValue(r.in)}), Out: parseValue(r.out),
			Hints: must(history.ParseHints(jsonObject(r.hints...))),
		}
		if r.pending {
			op.Outcome = history.Info
		}
		if r.earlierTimeouts > 0 {
			mustSucceed(h.SetClient(op.Process, history.Int(int64(r.process))))
		}
		h.Ops = append(h.Ops, op)
	}
	model := modelInGo[In](&q.draw)
	o := q.options()
	definitions, err := o.Resolve(&h.About)
	if err != nil {
		return answerOf(nil, err)
	}
	if q.draw[way] == "Check" {
		if o.Oracles != nil {
			o.Oracles = nil
			o.Definitions.Oracles = definitions.Oracles
		}
		return answerOf(pinyon.Check(ctx, h, model, o))
	}
	engineOptions := q.engineOptions()
	engineOptions.Oracles = definitions.Oracles
	return answerOfVerdict(consistency.Check(ctx, h, model, definitions.Level, engineOptions))
}

func answerOfVerdict(v *spec.Verdict, err error) answer {
	if err != nil { // package consistency does not classify all its errors
		return answer{verdict: refused, sentence: err.Error()}
	}
	a := answer{verdict: v.Kind.String()}
	for _, warning := range v.Warnings() {
		a.warnings = append(a.warnings, warning.Text)
	}
	return a
}

func (q *request) askDropIn() answer {
	var ops []porcupine.Operation
	for _, o := range q.ops {
		o.ret = o.latest()
		if o.pending && !q.isPlain(expiry) {
			o.ret = math.MaxInt64 // only this marks a timeout that expires
		}
		ops = append(ops, porcupine.Operation{
			ClientId: o.process, Input: &o, Output: o.actions[0].result, Call: int64(o.call), Return: int64(o.ret),
		})
	}
	m := q.dropInModel()
	precedesAny := func(a porcupine.Operation) bool {
		return slices.ContainsFunc(ops, func(b porcupine.Operation) bool { return a != b && m.Order(a, b) == porcupine.HardBefore })
	}
	if m.Order != nil && !slices.ContainsFunc(ops, precedesAny) { // the hints of a short history may order nothing
		m.Allow = []string{"oracle-unused"}
	}
	switch porcupine.CheckOperationsTimeout(m, ops, time.Minute) {
	case porcupine.Ok:
		return answer{verdict: consistent}
	case porcupine.Illegal:
		return answer{verdict: violation}
	}
	return answer{verdict: unknown}
}

func (d *draw) dropInModel() porcupine.Model {
	start := modelInGo[plainCall](d).Init()
	m := porcupine.Model{
		Init: func() any { return contents{start, start, start} },
		Step: func(state, input, output any) (bool, any) {
			all := state.(contents)
			o := input.(*operation)
			next, result, possible := o.actions[0].apply(all[o.key()], o.call, o.ret)
			if possible {
				all[o.key()] = next
			}
			return o.pending || possible && result == output, all
		},
	}
	m.PendingExpires = int64(d.limit())
	s := d.scheme()
	if s.before != nil {
		m.Order = func(first, second porcupine.Operation) porcupine.Ordering {
			a := first.Input.(*operation)
			b := second.Input.(*operation)
			if a.pending || b.pending || s.scope(a) != s.scope(b) {
				return porcupine.Unordered
			}
			return s.compare(d.hinted(a), d.hinted(b))
		}
	}
	if d.isPlain(split) && !s.allKeys {
		m.Partition = func(ops []porcupine.Operation) [][]porcupine.Operation {
			byKey := make([][]porcupine.Operation, maxKeys)
			for _, op := range ops {
				key := op.Input.(*operation).key()
				byKey[key] = append(byKey[key], op)
			}
			return byKey
		}
	}
	return m
}
