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

// A trace is what the proxy has seen of a call. Its fields are those of race.Reply.
type trace struct {
	statements, laterStatements []dbproxy.Statement
	pauseOutcome                race.PauseOutcome
}

// traceCall makes the serial call with the given index.
func (r *racer) traceCall(p race.Plan, index int, call func(int, race.Call)) (t trace, err error) {
	// The second call follows at once, as it does without a proxy.
	quiet := quietTime
	if index > 0 {
		quiet = 0
	}
	c := r.clients[p.Calls[index].Client]
	// The log begins only after the guard has read the target.
	c.beforeSend = sync.OnceFunc(func() { err = r.proxy.Begin(quiet, longestQuietWait, r.backgroundShapes, nil) })
	call(index, p.Calls[index])
	c.beforeSend = nil
	if err == nil {
		t.statements, err = r.proxy.Log(0, 0, nil)
	}
	if err == nil && len(p.Calls) == 1 {
		t.laterStatements, err = r.proxy.Log(quietTime, longestQuietWait, r.backgroundShapes)
		t.laterStatements = t.laterStatements[min(len(t.statements), len(t.laterStatements)):]
	}
	return t, proxyError(err)
}

func proxyError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("the connection to the proxy has failed: %w", err)
}

// pauseCall makes the two calls of a round, the second during a pause of the first.
func (r *racer) pauseCall(ctx context.Context, p race.Plan, call func(int, race.Call)) (pauseOutcome race.PauseOutcome, _ error) {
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
	first.beforeSend = sync.OnceFunc(func() {
		armed <- r.proxy.Begin(quietTime, longestQuietWait, r.backgroundShapes, &pause.Point)
	})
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
	var other context.Context
	switch {
	case !isHeld:
	case pause.IsAlone:
		time.Sleep(mostLooks * patience)
		pauseOutcome = race.Ended
	default:
		other = start(1 - pause.Client)
		pauseOutcome, err = r.awaitOtherCall(other, pause, patience)
	}
	// If the call has replied all the same, the statement that was held is that of a background job.
	if !isHeld || paused.Err() != nil {
		pauseOutcome = race.Missed
	}
	err = cmp.Or(err, r.proxy.Release())
	<-paused.Done()
	first.beforeSend = nil
	if other == nil {
		other = start(1 - pause.Client)
	}
	<-other.Done()
	return pauseOutcome, proxyError(err)
}

// waitsForLock reports whether a statement that has made no progress is waiting for a lock. Redis has none, so a command
// there is only stuck behind the held one, on a connection that the calls share.
func waitsForLock(s dbproxy.Statement) bool { return !s.IsAnswered && !s.IsRedis }

// withoutSecretKeys hides the secrets in the statements of the client's latest call. The proxy keeps no values, but a key
// in Redis may be one.
func (c *client) withoutSecretKeys(statements []dbproxy.Statement) []dbproxy.Statement {
	if statements == nil {
		return nil
	}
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
	return statements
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
