package httpadapter

// This file has the trial's checks of two things that a file says about writes, and that no result can contradict
// without concurrency: that a cas may be refused, and that a redirected write has not been performed.

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/workload"
)

// mustReplace reports whether op is a cas that expects the value which the key has. The model allows any operation to
// fail, but if this one does, the load cannot test cas.
func (t *trial) mustReplace(ctx context.Context, op workload.Operation) bool {
	if t.isCustom || !t.work.Replaces(op) {
		return false
	}
	replaced := performed{Operation: op, Result: workload.Result{Outcome: history.OK, Out: history.True}}
	checked, err := t.check(ctx, append(slices.Clip(t.performed), replaced), []string{"none"})
	return err == nil && checked.Kind == pinyon.Consistent
}

// refusedReplacement explains why the latest operation, for which mustReplace holds, should not have failed.
func (t *trial) refusedReplacement(op workload.Operation, result adapter.Result) *trouble {
	x := t.lastExchange()
	if isTemporary(x.reply.status) {
		return t.troubleWith(t.operations[op.F], result)
	}
	found := t.troubleAt(wrongResult, x.rule.node.Line, "%s %s failed, although the key had the expected value and "+
		"nobody else was writing", op.F, op.In.Text())
	advice := "Check the condition in the request. If the store cannot replace a value in this way, remove " + op.F + "."
	if t.sentWeakETag() {
		found.kind = mistake
		advice = weakETagAdvice
	}
	found.error = fmt.Errorf("%w\n%s", found.error, advice)
	return found
}

// weakETagAdvice is for a cas that was refused. It is no error to send a weak ETag, since some stores do match it.
const weakETagAdvice = "The ETag in If-Match is weak, since it begins with W/, and by RFC 9110 a weak ETag never " +
	"matches. Have the store send strong ETags, or use another condition, such as a version."

// sentWeakETag reports whether the latest request had a weak ETag in If-Match.
func (t *trial) sentWeakETag() bool {
	return strings.HasPrefix(t.lastExchange().request.headers["If-Match"], "W/")
}

// isTemporary reports whether a status says that the server is in trouble, and not that the request is wrong.
func isTemporary(status int) bool {
	return status >= http.StatusInternalServerError || status == http.StatusTooManyRequests
}

// errPerformed is in the error about a write that a rule would send again, although it has taken effect.
var errPerformed = errors.New("the write has been performed, so the outcome redirect would repeat it")

// checkNotPerformed is called before a write is sent again on the strength of a rule. It reads the key over another
// connection, and returns an error if the key has changed.
func (t *trial) checkNotPerformed(ctx context.Context) error {
	isEarlierWrite := func(x *exchange) bool { return x != t.lastExchange() && !x.step.onlyReads }
	if slices.ContainsFunc(t.exchanges, isEarlierWrite) { // that request may rightly have changed the key
		return nil
	}
	observer := *t
	observer.client = t.adminClient(t.own, t.space)
	observer.performed = slices.Clip(t.performed)
	defer observer.Close()
	if found, _ := errors.AsType[*trouble](observer.awaitWrites(ctx)); found == nil || found.kind < wrongResult {
		return nil
	}
	status := t.lastExchange().reply.status
	return fmt.Errorf("status %d, after which a read shows that %w; in this request's responses, write %d: ok",
		status, errPerformed, status)
}
