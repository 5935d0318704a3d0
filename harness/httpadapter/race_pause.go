package httpadapter

// This file plays the rounds of a search that has a proxy between the service and its databases.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"pinyon/harness/internal/race"
	"pinyon/internal/dbproxy"
	"pinyon/internal/dbproxy/statement"
	"pinyon/internal/redact"
)

// Before a call, the jobs that the setup has started get time to end. They seem done once the databases have been quiet
// for quietTime. A busy service never is, so the wait has a limit.
const (
	quietTime        = 15 * time.Millisecond
	longestQuietWait = 300 * time.Millisecond
)

// connectToProxy takes control of the proxy, and notes the statements that the service makes by itself, as a poller does.
func (r *racer) connectToProxy(ctx context.Context, port int) (err error) {
	const timeToListen = 300 * time.Millisecond
	if r.proxy, err = dbproxy.Dial(ctx, port); err != nil {
		return err
	}
	if err := r.proxy.Begin(quietTime, longestQuietWait, nil, nil); err != nil {
		return err
	}
	time.Sleep(timeToListen)
	log, err := r.proxy.Log(0, 0, nil)
	// A statement that comes only once may be the last of a job, and a call may make the same.
	count := map[string]int{}
	for _, s := range log {
		count[s.Shape]++
		if count[s.Shape] == 2 {
			r.backgroundShapes = append(r.backgroundShapes, s.Shape)
		}
	}
	return err
}

// A trace is what the proxy has seen of a round.
type trace struct {
	race.Log
	// spans has, for each serial call, the lengths of the log when it began and when it ended.
	spans           [2]struct{ start, end int }
	laterStatements []dbproxy.Statement
	pauseOutcome    race.PauseOutcome
}

// addTo completes the reply to the call with the given index.
func (t *trace) addTo(reply *race.Reply, p race.Plan, index int) {
	reply.Statements = t.Statements[t.spans[index].start:t.spans[index].end]
	if index == 0 {
		reply.Log = &t.Log
		reply.LaterStatements = t.laterStatements
	}
	if p.Pause != nil && p.Pause.Client == index {
		reply.PauseOutcome = t.pauseOutcome
	}
}

// beginLog empties the proxy's log once the jobs of the setup are done, and arms the point unless it is nil.
func (r *racer) beginLog(point *dbproxy.Point) error {
	return r.proxy.Begin(quietTime, longestQuietWait, r.backgroundShapes, point)
}

func (r *racer) lengthOfLog() (int, error) {
	log, err := r.proxy.Log(0, 0, nil)
	return len(log), err
}

// traceCall makes the serial call with the given index. The second follows at once, as it does without a proxy.
func (r *racer) traceCall(ctx context.Context, p race.Plan, index int, seen *trace, call func(int, race.Call)) (err error) {
	c := r.clients[p.Calls[index].Client]
	span := &seen.spans[index]
	// The statements of the call begin only after the guard has read the target.
	c.beforeSend = sync.OnceFunc(func() {
		switch {
		case index > 0:
			span.start, err = r.lengthOfLog()
		case p.Job != nil:
			err = r.beginLog(&p.Job.Point)
		default:
			err = r.beginLog(nil)
		}
	})
	call(index, p.Calls[index])
	c.beforeSend = nil
	if err == nil {
		span.end, err = r.lengthOfLog()
	}
	if err == nil && index == 0 && p.Job != nil {
		waiting, cancel := context.WithTimeout(ctx, longestQuietWait)
		defer cancel()
		_, err = r.proxy.AwaitHold(waiting)
	}
	return err
}

// finishTrace gets the statements of a round whose calls have ended.
func (r *racer) finishTrace(p race.Plan, seen *trace) error {
	log, err := r.proxy.Log(0, 0, nil)
	length := len(log)
	// A service may reply before it commits. And what follows the only call of a round is the work of its job.
	if err == nil && (len(p.Calls) == 1 || slices.ContainsFunc(log, func(s dbproxy.Statement) bool { return s.AddsUp && s.IsUndone })) {
		log, err = r.proxy.Log(quietTime, longestQuietWait, r.backgroundShapes)
	}
	if err != nil {
		return err
	}
	for _, call := range p.Calls {
		r.clients[call.Client].hideSecretKeys(log)
	}
	seen.Statements = log[:length]
	if len(p.Calls) == 1 {
		seen.laterStatements = log[seen.spans[0].end:]
	}
	return nil
}

func proxyError(err error) error {
	return fmt.Errorf("the connection to the proxy has failed: %w", err)
}

// pauseCall makes the two calls of a round, the second during a pause of the first.
func (r *racer) pauseCall(ctx context.Context, p race.Plan, seen *trace, call func(int, race.Call)) error {
	pause := p.Pause
	patience := min(pause.Patience, r.timeout/mostLooks)
	// The pause must not count against the time limits of the calls, or it would make them hang.
	defer func(usual time.Duration) { r.timeout = usual }(r.timeout)
	r.timeout += mostLooks * patience
	// start makes a call, and returns a context that ends with it.
	start := func(client int) context.Context {
		running, end := context.WithCancel(ctx)
		go func() {
			defer end()
			call(client, p.Calls[client])
		}()
		return running
	}
	// The other call connects only during the pause, so a server with several processes can give it one that is free.
	r.closeConnections()
	first := r.clients[pause.Client]
	armed := make(chan error, 1)
	first.beforeSend = sync.OnceFunc(func() { armed <- r.beginLog(&pause.Point) })
	paused := start(pause.Client)
	var err error
	isHeld := false
	select {
	case err = <-armed:
		if err == nil {
			isHeld, err = r.proxy.AwaitHold(paused)
		}
	case <-paused.Done():
	}
	if isHeld {
		seen.HeldAt, err = r.lengthOfLog()
	}
	var other context.Context
	switch {
	case !isHeld || err != nil:
	case pause.IsAlone:
		time.Sleep(mostLooks * patience)
		seen.pauseOutcome = race.Ended
	default:
		other = start(1 - pause.Client)
		seen.pauseOutcome, err = r.awaitOtherCall(other, pause, patience)
	}
	// If the call has replied all the same, the statement that was held is that of a background job.
	if !isHeld || paused.Err() != nil {
		seen.pauseOutcome = race.Missed
	}
	if isHeld && err == nil {
		seen.ReleasedAt, err = r.lengthOfLog()
	}
	err = cmp.Or(err, r.proxy.Release())
	<-paused.Done()
	first.beforeSend = nil
	if other == nil {
		other = start(1 - pause.Client)
	}
	<-other.Done()
	return err
}

// waitsForLock reports whether a statement that has made no progress is waiting for a lock. Redis has none, so a command
// there is only stuck behind the held one, on a connection that the calls share.
func waitsForLock(s dbproxy.Statement) bool { return !s.IsAnswered && !s.IsRedis }

// hideSecretKeys hides the secrets in the statements of the client's latest call. The proxy keeps no values, but a key
// in Redis may be one.
func (c *client) hideSecretKeys(statements []dbproxy.Statement) {
	_, hide := c.withoutSecrets(c.lastExchange())
	for i, s := range statements {
		text := hide(s.Text)
		for _, secret := range c.secretValues {
			// The proxy may have masked only a part of the secret, such as a word with a digit.
			if rest := statement.MaskKey([]byte(asText(secret))); s.IsRedis && strings.ContainsFunc(rest, unicode.IsLetter) {
				text = strings.ReplaceAll(text, rest, redact.Mask)
			}
		}
		statements[i].Text = redact.Own(text)
	}
}

// mostLooks limits a pause, in units of its patience.
const mostLooks = 4

// awaitOtherCall waits for the call that is made during a pause, and says what has become of it.
func (r *racer) awaitOtherCall(other context.Context, pause *race.Pause, patience time.Duration) (race.PauseOutcome, error) {
	made := 0 // the statements of that call at the last look
	for range mostLooks {
		select {
		case <-other.Done():
			return race.Ended, nil
		case <-time.After(patience):
		}
		log, err := r.proxy.Log(0, 0, nil)
		isAtPoint := func(s dbproxy.Statement) bool { return s.Shape == pause.Point.Shape }
		for range pause.Point.Nth + 1 {
			log = log[slices.IndexFunc(log, isAtPoint)+1:]
		}
		log = slices.DeleteFunc(log, func(s dbproxy.Statement) bool { return !slices.Contains(pause.OtherShapes, s.Shape) })
		switch {
		case len(log) > made:
			made = len(log)
		case slices.ContainsFunc(log, waitsForLock):
			return race.WaitedInDatabase, err
		default:
			return race.WaitedElsewhere, err
		}
	}
	return race.WaitedInDatabase, nil // it tries again and again to take a lock
}
