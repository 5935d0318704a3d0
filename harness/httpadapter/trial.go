package httpadapter

// This file has the trial before the load. It performs each operation in sequence, on one node and one key, and has the
// checker compare every result with the model. Without concurrency and faults, a wrong result is most likely a mistake
// in the file, which the load would turn into a false violation.
//
// The other likely cause is a store that lags. So an operation that changed nothing is repeated until its result is
// right, and each write is followed by such a read. If an attempt fails nonetheless, the next has new keys and more
// patience. A store that is wrong only now and then thereby gets through too, and the load can show its bug.

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/workload"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

const (
	// trialLength is about how many times the whole trial may wait for the file's patience.
	trialLength = 12
	// trialValues is the range of the trial's values. Large ones cannot be mistaken for a revision or a count, and
	// these are still below the balance of an account in the workload bank.
	trialValues = 400_000
)

// patienceShares divide the file's patience, to give that of each round of attempts.
var patienceShares = []time.Duration{100, 30, 10, 1}

// trouble is why an attempt did not pass.
type trouble struct {
	error
	kind troubleKind
}

func (t *trouble) Error() string { return t.error.Error() } // so that only the pointer is an error

type troubleKind int

const (
	unavailable troubleKind = iota // the node did not serve the operation; it may later, or another node may
	unexpected                     // the file does not cover the node's refusal, which may yet be temporary
	wrongResult                    // a mistake in the file, or else lag or a bug
	mistake                        // a mistake in the file, since waiting would not change it
)

// tryOperations makes attempts until one passes.
func (s *store) tryOperations(ctx context.Context) error {
	var worst *trouble
	attempts := 0
	for round, share := range patienceShares {
		patience := s.patience / share
		if worst != nil && worst.kind == mistake && round == len(patienceShares)-1 {
			break // spare the user the longest wait
		}
		// Give a node that refused some time to become ready.
		if worst != nil && worst.kind <= unexpected && !async.Sleep(ctx, min(patience, 2*time.Second)) {
			break
		}
		worst = nil
		for _, n := range s.nodes {
			attempts++
			err := s.attempt(ctx, n, attempts, patience)
			found, isTrouble := errors.AsType[*trouble](err)
			if !isTrouble {
				s.writable = n
				return err
			}
			if worst == nil || found.kind > worst.kind {
				worst = found
			}
			if found.kind >= wrongResult { // this node serves, so another would do no better
				s.writable = n
				break
			}
		}
	}
	err := fmt.Errorf("the trial before the load failed: %w", worst)
	if worst.kind == unavailable {
		return err
	}
	return adapter.Permanent(err)
}

// trial is one attempt.
type trial struct {
	*client
	work     *workload.Workload
	reader   *workload.Generator
	patience time.Duration
	began    time.Time

	performed []performed      // the operations whose results were right
	wrote     bool             // one of them, or the setup, has changed something
	refusals  map[string]error // by operation: why it was refused, or nil once it has succeeded
	// nullHints has an entry for each expression of a hint that was evaluated. It is nil once the hint had a value.
	nullHints map[*expression]error
}

// performed is an operation with its result.
type performed struct {
	workload.Operation
	workload.Result
	caller *caller // nil unless the workload is custom
}

// trialWorkload returns the file's workload with one key.
func (d *description) trialWorkload() *workload.Workload {
	offer := d.workload
	claim := workload.Claim{Workload: offer.Name, Model: offer.Model, Ops: offer.Ops, Read: offer.Read}
	if offer.Initial != nil {
		claim.Initial, _ = history.ParseValue(string(offer.Initial)) // it is that of a built-in workload
	}
	return workload.New(claim, workload.Settings{Keys: 1, Nodes: 1, Values: trialValues, Seed: 1})
}

// attempt tries all operations at one node, in a new namespace. It returns a *trouble unless they behave as the model
// says.
func (s *store) attempt(ctx context.Context, n *node, number int, patience time.Duration) error {
	space := s.newNamespace(fmt.Sprintf("%s_trial%d", s.load.prefix, number))
	s.written = append(s.written, space)
	t := &trial{client: s.adminClient(n, space), patience: patience, began: time.Now(),
		refusals: map[string]error{}, nullHints: map[*expression]error{}}
	defer t.Close()
	t.work = s.trialWorkload()
	t.reader = t.work.Generator(2, "c3")
	if err := t.administer(ctx, s.setup, nil); err != nil {
		return err
	}
	t.wrote = s.setup != nil
	t.beforeRepeat = t.checkNotPerformed
	performAll := t.performAll
	if s.isCustom {
		performAll = t.performCustom
	}
	if err := performAll(ctx); err != nil {
		return err
	}
	for _, f := range s.workload.Ops {
		if err := t.refusals[f]; err != nil {
			return err
		}
	}
	byLine := func(a, b *expression) int { return a.line - b.line }
	for _, hint := range slices.SortedFunc(maps.Keys(t.nullHints), byLine) {
		if err := t.nullHints[hint]; err != nil {
			return err
		}
	}
	return t.checkOracles(ctx)
}

// performAll performs the operations, for two clients that do not learn of each other's results. For a register, that
// gives a read of an absent key, a cas that succeeds and one that does not, a put, both kinds of cas again, and deletes
// of a present and of an absent key.
func (t *trial) performAll(ctx context.Context) error {
	first := t.work.Generator(0, "c1")
	second := t.work.Generator(1, "c2")
	both := []*workload.Generator{first, second}
	if err := t.awaitWrites(ctx); err != nil {
		return err
	}
	for _, phase := range []struct {
		roles      []workload.Role
		clients    []*workload.Generator
		everywhere bool
	}{
		{roles: []workload.Role{workload.Unknown}, clients: both},
		{roles: []workload.Role{workload.Writes}, clients: both[1:]},
		{roles: []workload.Role{workload.Unknown, workload.Reads, workload.LooksUp}, clients: both, everywhere: true},
		{roles: []workload.Role{workload.Removes, workload.Takes, workload.TakesAll}, clients: both},
	} {
		for _, f := range t.workload.Ops {
			if !slices.Contains(phase.roles, t.work.Role(f)) {
				continue
			}
			for _, g := range phase.clients {
				if err := t.insist(ctx, g, g.Named(f)); err != nil {
					return err
				}
				if err := t.awaitWrites(ctx); err != nil {
					return err
				}
			}
		}
		if phase.everywhere && !t.disposable {
			if err := t.checkOneStore(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// awaitWrites reads the key until the result shows all writes so far. It does nothing if the workload has no read that
// leaves the object as it is.
func (t *trial) awaitWrites(ctx context.Context) error {
	if t.work.Role(t.workload.Read) != workload.Reads && t.work.WriteStep == "" {
		return nil
	}
	read, err := t.reader.LastRead(t.workload.Read, 0)
	if err != nil {
		return err
	}
	return t.insist(ctx, t.reader, read)
}

// checkOneStore returns an error if another endpoint of a running store never shows the trial's writes. The load would
// write to each endpoint, and the cleanup would reach only one of several separate stores.
func (t *trial) checkOneStore(ctx context.Context) error {
	writer := t.own
	patience := t.patience
	defer func() {
		t.own = writer
		t.patience = patience
	}()
	t.patience = t.store.patience
	for _, n := range t.nodes {
		t.own = n
		// An endpoint that serves no reads, such as a standby, shows nothing either way.
		if found, _ := errors.AsType[*trouble](t.awaitWrites(ctx)); found != nil && found.kind >= wrongResult {
			return fmt.Errorf("%s did not show the writes to %s within %v, so they may be separate stores; give only "+
				"the URLs of one store, or raise trial under http if it lags more", n.name, writer.name, t.patience)
		}
	}
	return nil
}

// insist performs an operation. While its result is wrong and it has changed nothing, it repeats it.
func (t *trial) insist(ctx context.Context, g *workload.Generator, op workload.Operation) error {
	deadline := time.Now().Add(t.patience)
	for pause := time.Millisecond; ; pause = min(2*pause, 100*time.Millisecond) {
		repeatable, err := t.try(ctx, g, op)
		// Before the first write, there is nothing to wait for.
		if err == nil || !repeatable || !t.wrote || time.Now().After(deadline) || !async.Sleep(ctx, pause) {
			return err
		}
	}
}

// try performs an operation once. If its result is right, the operation joins the trial's history.
func (t *trial) try(ctx context.Context, g *workload.Generator, op workload.Operation) (repeatable bool, _ error) {
	described := t.operations[op.F]
	if described == nil {
		return false, nil
	}
	limited, cancel := context.WithTimeout(ctx, requestWithin)
	defer cancel()
	sent := adapter.Op{F: op.F, In: op.In.AppendText(nil)}
	sent.Key, _ = op.Key.Str()
	result, by := t.doAs(limited, g, sent)
	if result.Outcome != "ok" {
		found := t.troubleWith(described, result)
		isRead := t.work.Role(op.F) == workload.Reads && !t.mayWrite(op.F)
		if result.Outcome == "info" || isRead || t.exchanges[0].reply == nil {
			return isRead && found.kind != mistake, found
		}
		if t.mustReplace(ctx, op) {
			found = t.refusedReplacement(op, result)
			return found.kind != mistake, found
		}
		// A refusal may be right, as for the release of a lock that somebody else holds.
		if _, tried := t.refusals[op.F]; !tried {
			t.refusals[op.F] = found
		}
		g.Observe(op, workload.Result{Outcome: history.Fail})
		return false, nil
	}
	out, _ := result.Out.(json.RawMessage)
	hints, _ := json.Marshal(result.Hints) // they are JSON already
	done := performed{Operation: op, Result: workload.Result{Outcome: history.OK}.WithReply(out, hints), caller: by}
	writes := t.work.Wrote(op, done.Result) || t.mayWrite(op.F)
	if found := t.judge(ctx, done); found != nil {
		return !writes, found
	}
	t.performed = append(t.performed, done)
	t.wrote = t.wrote || writes
	t.refusals[op.F] = nil
	g.Observe(op, done.Result)
	for name, hint := range t.lastExchange().rule.hints {
		if _, evaluated := t.nullHints[hint]; !evaluated {
			t.nullHints[hint] = t.troubleAt(mistake, hint.line,
				"the hint %s of %s was null every time; correct its expression, or remove it", name, op.F)
		}
		if result.Hints[name] != nil {
			t.nullHints[hint] = nil
		}
	}
	return false, nil
}

// judge returns nil if the model allows a result after the trial's operations so far.
func (t *trial) judge(ctx context.Context, done performed) *trouble {
	line := t.lastExchange().rule.node.Line
	if done.Error != "" {
		return t.troubleAt(mistake, line, "%s: %s", done.F, done.Error)
	}
	checked, err := t.check(ctx, append(slices.Clip(t.performed), done), []string{"none"})
	if err != nil {
		if positioned, ok := errors.AsType[*history.Error](err); ok {
			err = errors.New(positioned.Msg) // its position is in a history that the user never sees
		}
		return t.troubleAt(mistake, line, "the model %s cannot use %s: %v", t.workload.Model, done, err)
	}
	if checked.Kind != pinyon.Violation {
		return nil
	}
	kind := wrongResult
	advice := "Check the requests and responses of these operations. If they are right, then the store lags by more " +
		"than " + t.store.patience.String() + " (raise trial under http), or is wrong even without concurrency " +
		"(set trial: false to test it anyway)."
	if t.overlooksValue(done) {
		kind = mistake
		advice = "The reply holds the value that was written, so the expression for \"out\" is probably wrong."
	}
	if t.sentWeakETag() && done.Out == history.False {
		kind = mistake
		advice = weakETagAdvice
	}
	if !t.wrote {
		kind = mistake
		advice = "Nothing had been written before, so check this line, and that the request names the key."
	}
	if t.isCustom {
		advice += " The mistake may also be in the model."
	}
	before := ""
	label := "before:"
	for _, earlier := range t.performed[max(0, len(t.performed)-6):] {
		before += fmt.Sprintf("\n  %-9s %s", label, earlier)
		label = ""
	}
	_, hide := t.withoutSecrets(t.lastExchange()) // before the text is cut, which could split a secret
	found := t.troubleAt(kind, line, "%s", phrase.JoinNonEmpty("; ",
		fmt.Sprintf("%s, which the model %s does not allow at this point", done, t.workload.Model),
		excerpt(hide(whyLastIsRefused(ctx, checked.Report.Subject)), 400)))
	found.error = fmt.Errorf("%w%s\n%s", found.error, before, advice)
	return found
}

// whyLastIsRefused returns what the model says about the last operation of a history without concurrency, such as
// "it should have returned 3". It returns "" if the model cannot say.
func whyLastIsRefused(ctx context.Context, s *spec.Subject) (why string) {
	if s.Machine == nil || s.Analyses != nil {
		return ""
	}
	spec.Speculate(func() {
		v := s.View
		last := int32(v.N - 1)
		model := spec.Deterministic(s.Machine(ctx, v, false))
		state := model.Init(v.Key[last])
		isLegal := true
		for op := int32(0); op < last && isLegal; op++ {
			if v.Key[op] == v.Key[last] {
				state, isLegal = model.Step(state, op)
			}
		}
		if isLegal {
			why = spec.WhyRefused(model, state, last)
		}
	})
	return why
}

// overlooksValue reports whether the latest reply holds the value that was written last, and a read's output does not.
func (t *trial) overlooksValue(done performed) bool {
	for _, earlier := range slices.Backward(t.performed) {
		if !t.work.Wrote(earlier.Operation, earlier.Result) {
			continue
		}
		value := earlier.In
		if pair, _ := value.Elems(); len(pair) == 2 { // of a cas
			value = pair[1]
		}
		number, _ := value.Int64()
		return number >= 1000 && done.Out != value && !t.work.Wrote(done.Operation, done.Result) &&
			bytes.Contains(t.lastExchange().reply.body, value.AppendText(nil))
	}
	return false
}

// checkOracles returns a *trouble if the hints of the whole trial do not suit the file's oracles.
func (t *trial) checkOracles(ctx context.Context) error {
	if len(t.workload.Oracles) == 0 {
		return nil
	}
	checked, err := t.check(ctx, t.performed, t.workload.Oracles)
	if err == nil && checked.Kind != pinyon.Violation {
		return nil
	}
	problem := "the results are right, but their hints contradict the oracles"
	if err != nil {
		problem = "the oracles cannot use the hints (" + excerpt(err.Error(), 400) + ")"
	}
	text := ""
	for _, done := range t.performed {
		text += "\n  " + done.String()
		for _, hint := range done.Hints {
			text += " " + excerpt(fmt.Sprintf("%s=%v", hint.Name, hint.Value), 80)
		}
	}
	return &trouble{kind: mistake, error: fmt.Errorf("%s: %s:%s\n"+
		"Check hints and oracles. If they are right, set trial: false under http to test the store anyway",
		t.source.Path, problem, text)}
}

// check checks operations that were performed one after another, at the model's default level.
func (t *trial) check(ctx context.Context, operations []performed, oracles []string) (*pinyon.Result, error) {
	var text bytes.Buffer
	recorder, err := history.NewRecorder(&text, &history.Header{Initial: t.work.Claim.Initial})
	if err != nil {
		return nil, err
	}
	for i, done := range operations {
		id := int64(i)
		by := cmp.Or(done.caller, &caller{called: 2*id + 1, returned: 2*id + 2})
		recorder.Call(history.Called{
			ID: id, Process: by.process, Client: by.client, F: done.F, Key: done.Key, In: done.In, Time: by.called,
		})
		recorder.End(history.Ended{ID: id, Time: by.returned, Outcome: history.OK, Out: done.Out, Hints: done.Hints})
	}
	// The check is tiny. If it were cut off, it would not find a violation, and so let a mistake through.
	return pinyon.CheckFile(context.WithoutCancel(ctx), "-", pinyon.Options{
		Model: t.workload.Model, Oracles: oracles, Stdin: &text, NoAdvice: true, Workers: 1, Allow: remark.AllWarnings(),
		Answers: "*:*=value", // the adapter protocol defines what results mean
	})
}

// String describes the operation, as in "cas [1,2] returned true".
func (p performed) String() string {
	text := p.F
	if p.In != history.Absent {
		text += " " + p.In.Text()
	}
	if p.Out == history.Absent {
		return excerpt(text, 200) + " succeeded without an output"
	}
	return excerpt(text, 200) + " returned " + excerpt(string(p.Out.AppendText(nil)), 200)
}

func (c *client) lastExchange() *exchange { return c.exchanges[len(c.exchanges)-1] }

// troubleWith explains the result of the client's latest operation, which did not succeed.
func (c *client) troubleWith(op *operation, result adapter.Result) *trouble {
	x := c.lastExchange()
	kind := unavailable
	line := op.name.Line
	failure, inExpression := errors.AsType[expressionError](c.cause)
	_, inTLS := errors.AsType[tlsError](c.cause)
	switch {
	case inTLS:
		kind = unexpected
	case inExpression:
		kind = mistake
		line = failure.line
	case x.request == nil || isHeldBack(c.cause):
		kind = mistake
	case errors.Is(c.cause, errUnfollowable):
		kind = unexpected
		line = x.rule.node.Line
	case errors.Is(c.cause, errPerformed):
		kind = mistake
		line = x.rule.node.Line
	case x.reply == nil || x.rule != nil:
	case x.reply.status < http.StatusMultipleChoices:
		kind = mistake
	case !isTemporary(x.reply.status):
		kind = unexpected
	}
	reason, _, _ := strings.Cut(result.Error, replyIntroduction) // the whole reply follows
	return c.troubleAt(kind, line, "%s at %s did not succeed: %s", op.name.Text, c.own.name, reason)
}

// troubleAt returns a trouble about a line of the file, followed by the requests and replies of the latest operation.
func (c *client) troubleAt(kind troubleKind, line int, format string, args ...any) *trouble {
	_, hide := c.withoutSecrets(c.lastExchange())
	text := fmt.Sprintf("%s:%d: %s", c.source.Path, line, hide(fmt.Sprintf(format, args...)))
	for _, x := range c.exchanges {
		text += c.show(x)
	}
	if target, isForeign := errors.AsType[*foreignTarget](c.cause); isForeign && target.read != nil {
		text += "\nThis read shows the target:" + c.show(target.read)
	}
	if c.race != nil && c.cause != nil {
		text += c.showSources(c.lastExchange())
	}
	return &trouble{kind: kind, error: errors.New(text)}
}
