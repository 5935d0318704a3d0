package laws

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/simulated"
)

// An explanation is read as a user would read it, and compared with what the simulated
// clients recorded. The claims that it can make are in claims_test.go.
func TestSentencesAreTrue(t *testing.T) {
	effort.Slow(t)
	var mu sync.Mutex
	tested, stores := map[*claim]int{}, 0
	check := func(told *reading) {
		told.checkDrawing()
		told.checkName()
		for _, c := range told.checkSentences() {
			mu.Lock()
			tested[c]++
			mu.Unlock()
		}
	}
	t.Run("stores", func(t *testing.T) {
		eachStore(t, func(x *trial) {
			if told := x.checkDistorted(); told != nil {
				x.count["distorted"]++
				check(told)
			}
			shape := simulated.Shape{Seed: x.seed, Faulty: true}
			if x.seed%16 == 5 {
				shape.Calls = 24 // too many to draw
			}
			h, level := x.store.Run(shape), x.level()
			if x.seed%16 == 0 {
				h = h.WithViolation()
			}
			r := x.check(h, level)
			if r == nil || r.Kind != pinyon.Violation {
				return
			}
			x.count["violation"]++
			told := x.checkWithPauses(h, level)
			if told == nil {
				x.fail(h, "level %q: notes of faults change the verdict", level)
			}
			check(told)
			told.checkExtent()
		}, func(x *trial) {
			x.often("violation", 5)
			mu.Lock()
			defer mu.Unlock()
			stores++
		})
	})
	for _, c := range claims {
		t.Logf("%5d  %s", tested[c], c.pattern)
	}
	if stores == len(simulated.All()) && *histories >= 100 && 3*len(tested) < 2*len(claims) {
		t.Errorf("only %d of %d claims were made; has the wording changed?", len(tested), len(claims))
	}
}

// reading is an explanation beside its history.
type reading struct {
	*trial
	*anomaly.Anomaly
	h     *simulated.History
	level string
	r     *pinyon.Result
	about string // what is being checked
	text  string // the file that was checked, if it differs from h

	pauses []pause
	// stale are all reads that are certainly stale, or nil if the test does not know them. hasHiddenStale says that
	// another read may be stale too.
	stale          []op
	hasHiddenStale bool
}

func (r *reading) must(holds bool) {
	if r.Helper(); !holds {
		r.fail(r.h, "level %q, faults %v: untrue: %s\n%v", r.level, r.pauses, r.about, r.r)
	}
}

// op is a recorded operation.
type op struct {
	*simulated.Op
	id, line int
}

func (r *reading) all() (ops []op) {
	for i := range r.h.Ops {
		ops = append(ops, op{Op: &r.h.Ops[i], id: i})
	}
	for i, e := range r.h.Events() {
		if !e.End {
			ops[e.Op].line = i + 2
		}
	}
	return ops
}

// onKey counts the operations on the key of o that pass the test. A clear is an operation on every key.
func (r *reading) onKey(o op, test func(op) bool) int {
	return len(slices.DeleteFunc(r.all(), func(p op) bool { return p.Key != o.Key && p.F != "clear" || !test(p) }))
}

func (r *reading) culprit() op {
	i := slices.IndexFunc(r.Ops, func(o anomaly.Op) bool { return o.Culprit })
	r.must(i >= 0)
	return r.all()[r.Ops[i].ID].about(r.Key)
}

// about returns what a listing of names says about one key: "null" if it lacks the key, and "true" if it has it. Any
// other operation is returned as it is.
func (o op) about(key string) op {
	if o.F != "list" {
		return o
	}
	part := *o.Op
	part.Key = strconv.Quote(key)
	part.Out = "null"
	if strings.Contains(o.Out, part.Key) {
		part.Out = "true"
	}
	o.Op = &part
	return o
}

func (o op) ok() bool { return o.Outcome == history.OK }

// before reports whether o returned before p was called.
func (o op) before(p op) bool { return o.Outcome != history.Info && o.Return < p.Call }

// result is what the client learned.
func (o op) result() string {
	if !o.ok() {
		return ""
	}
	return o.Out
}

var number = regexp.MustCompile(`-?\d+`)

func hasNumber(text, n string) bool { return slices.Contains(number.FindAllString(text, -1), n) }

// checkDrawing compares the rows and the arrows.
func (r *reading) checkDrawing() {
	all := r.all()
	r.about = "an explanation has operations and a conclusion"
	r.must(len(r.Ops) > 0 && r.Conclusion != "")
	for _, row := range r.Ops {
		o := all[row.ID]
		r.about = fmt.Sprintf("the row %+v", row)
		r.must(int(row.Line) == o.line && row.Process == strconv.Itoa(o.Process) && row.Node == fmt.Sprint("n", o.Client))
		r.must(row.Invoke == int64(o.Call)*1e6 && (row.Return == nil || *row.Return == int64(o.Return)*1e6))
		outcome := map[history.Outcome]string{history.OK: "ok", history.Fail: "failed", history.Info: "pending"}[o.Outcome]
		r.must(row.Outcome == outcome || row.InFlight && o.ok() || row.Outcome == "ok" && slices.Contains(r.store.ObservedFailures, o.F))
		r.must(row.Outcome != "ok" || !strings.Contains(row.Text, "no answer"))
		for _, n := range number.FindAllString(row.Text, -1) {
			r.must(len(n) < 2 || hasNumber(o.In+" "+o.result(), n) || computes.MatchString(r.store.Model))
		}
	}
	for _, l := range r.Links {
		a, b := all[r.Ops[l.From].ID], all[r.Ops[l.To].ID]
		r.about = fmt.Sprintf("the link %+v", l)
		r.must(l.Source != anomaly.RealTime || a.before(b))
		r.must(l.Source != anomaly.Session || a.Process == b.Process && a.Call < b.Call)
	}
}

// computes matches the models that write an operation with numbers of their own making.
var computes = regexp.MustCompile(`extent|block|generation|lease|ttl`)

// checkName compares the anomaly's name with its entry in the glossary.
func (r *reading) checkName() {
	r.about = "the name " + r.Title
	if r.analysis || r.r.Report.Subject.Transactional || !slices.ContainsFunc(r.Ops, func(o anomaly.Op) bool { return o.Culprit }) {
		return
	}
	x := r.culprit()
	adds := func() int {
		return r.onKey(x, func(o op) bool { return mayWrite(o, x.Out) && !x.before(o) })
	}
	switch r.Anomaly.Name {
	case anomaly.StaleRead:
		versions := r.onKey(x, func(o op) bool { return o.ok() && o.before(x) && o.F != "get" && o.F != "read" })
		r.must(r.level != "" || r.Stale == nil || r.Stale.Versions <= versions)
	case anomaly.FailedWrite:
		r.must(slices.ContainsFunc(r.Ops, func(o anomaly.Op) bool { return o.Outcome == "failed" }))
	case anomaly.DuplicateElement:
		r.must(!isTake(x) || r.onKey(x, func(o op) bool { return isTake(o) && o.result() == x.Out }) > adds() || r.level != "")
	case anomaly.OutOfOrder:
		r.must(adds() > r.onKey(x, func(o op) bool { return isTake(o) && o.result() == x.Out && o.before(x) }) || r.level != "")
	case anomaly.FalseEmpty:
		r.must(x.Out == "null" || x.Out == "[]")
	case anomaly.WrongRefusal:
		r.must(x.F == "cas" && x.Out == "false")
	case anomaly.TwoHolders, anomaly.TooManyHolders:
		r.must(strings.Contains(x.F, "acquire") && x.Out != "false")
	}
}

func isTake(o op) bool { return o.F == "dequeue" || o.F == "poll" || strings.HasPrefix(o.F, "pop") }

// checkSentences checks every claim that a sentence makes, and returns these claims.
func (r *reading) checkSentences() (made []*claim) {
	for _, s := range slices.Concat(r.Context, []string{r.Conclusion}, r.Advice) {
		made = append(made, r.checkClaims(s, claims)...)
	}
	return made
}

// checkClaims checks those of the claims that a sentence makes, and returns them.
func (r *reading) checkClaims(sentence string, claims []*claim) (made []*claim) {
	for _, c := range claims {
		for _, m := range c.regexp.FindAllStringSubmatch(sentence, -1) {
			r.about = m[0]
			made = append(made, c)
			r.must(c.holds(r, r.meanings(c, m[1:])))
		}
	}
	return made
}

// meanings resolves what stands for the placeholders of a claim.
func (r *reading) meanings(c *claim, words []string) (m meanings) {
	for i, kind := range placeholder.FindAllString(c.pattern, -1) {
		if kind == "OP" {
			m.op = append(m.op, r.meant(words[i]))
		} else {
			m.word = append(m.word, words[i])
		}
	}
	return m
}

var reference = regexp.MustCompile(`^(?:op (\d+) \(h.jsonl:(\d+)\)|(?:["'](.*)["'](?: on (\w+))?(?: by )?)?(?:p(\d+))?(?: \(line (\d+)\)| \(op (\d+)\))?)$`)

// meant returns the one operation that a reference can mean.
func (r *reading) meant(ref string) op {
	m, all := reference.FindStringSubmatch(ref), r.all()
	r.must(m != nil)
	id, line, text, key, process := m[1]+m[7], m[2]+m[6], m[3], m[4], m[5]
	fits := func(want string, got any) bool { return want == "" || want == fmt.Sprint(got) }
	shortened := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(text), `\.\.\.`, ".*") + "$")
	hasText := func(row anomaly.Op) bool { return shortened.MatchString(row.Text) }
	if strings.HasPrefix(text, "txn ") && !slices.ContainsFunc(r.Ops, hasText) && id == "" {
		return r.culprit() // its row has only the steps that matter
	}
	found := slices.DeleteFunc(all, func(o op) bool {
		i := slices.IndexFunc(r.Ops, func(row anomaly.Op) bool { return int(row.ID) == o.id })
		drawn := i >= 0 && (text == "" || hasText(r.Ops[i])) && fits(key, r.Ops[i].Key)
		return !(drawn || id != "") || !fits(id, o.id) || !fits(line, o.line) || !fits(process, o.Process)
	})
	if len(found) != 1 {
		r.about = fmt.Sprintf("%s means one operation, not %d, in: %s", ref, len(found), r.about)
		r.must(false)
	}
	return found[0].about(cmp.Or(key, r.Key))
}

// lasts reports whether a duration, which may be missing, is the time between a and b.
func lasts(text string, a, b op) bool {
	d, err := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	return text == "" || err == nil && d == time.Duration(b.Call-a.Return)*time.Millisecond
}
