package dbproxy

// This file is a search's side of the conversation with a proxy.

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"sync"
	"time"
)

// answerTimeout is how long the proxy may take to answer, beyond the time that an order lets it wait.
const answerTimeout = 30 * time.Second

// A Control gives orders to a running proxy. Its methods may be called concurrently.
type Control struct {
	port    int
	conn    net.Conn
	answers chan answer
	ended   chan struct{} // closed when the connection has ended
	asking  sync.Mutex    // held from an order until its answer

	mutex sync.Mutex
	round int           // how often Begin has been called
	held  chan struct{} // closed when the pause of this round has begun
}

// Dial connects to the proxy that listens on a port, which may be any of its ports. ctx limits only the connecting.
func Dial(ctx context.Context, port int) (*Control, error) {
	missing := fmt.Errorf("no proxy of this user is running on port %d; "+
		"start one, as in: pinyon proxy %d=postgres://127.0.0.1:5432", port, port)
	directory := socketDirectory()
	if err := checkPrivate(directory); errors.Is(err, fs.ErrNotExist) {
		return nil, missing
	} else if err != nil {
		return nil, err
	}
	conn, err := new(net.Dialer).DialContext(ctx, "unix", socketPath(directory, port))
	if err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return nil, missing
	}
	c := &Control{port: port, conn: conn, answers: make(chan answer, 1), ended: make(chan struct{})}
	go c.readAnswers()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if _, err := c.ask(order{Verb: verbConnect, Version: ordersVersion}); err != nil {
		conn.Close()
		return nil, err
	}
	return c, nil
}

// Begin starts a round. It ends any pause, and waits until no statement other than those with the ignored shapes has
// come for the time quiet, but at most for limit. Then it empties the log, and arms the point unless that is nil.
func (c *Control) Begin(quiet, limit time.Duration, ignored []string, hold *Point) error {
	c.mutex.Lock()
	c.round++
	c.held = make(chan struct{})
	round := c.round
	c.mutex.Unlock()
	_, err := c.ask(order{Verb: verbBegin, Quiet: quiet, Limit: limit, Ignored: ignored, Hold: hold, Round: round})
	return err
}

// AwaitHold waits until the pause of this round has begun. If ctx ends first, it returns false and no error.
func (c *Control) AwaitHold(ctx context.Context) (isHeld bool, err error) {
	c.mutex.Lock()
	held := c.held
	c.mutex.Unlock()
	select {
	case <-held:
	case <-ctx.Done():
	case <-c.ended:
		return false, c.stopped()
	}
	select {
	case <-held:
		return true, nil
	default:
		return false, nil
	}
}

// Log waits as Begin does, and returns the statements since Begin in the order of their arrival, including one that
// is held. It returns only the first [MaxLog]. It neither empties the log nor ends a pause.
func (c *Control) Log(quiet, limit time.Duration, ignored []string) ([]Statement, error) {
	a, err := c.ask(order{Verb: verbLog, Quiet: quiet, Limit: limit, Ignored: ignored})
	return a.Statements, err
}

// Release ends the pause, and disarms the point.
func (c *Control) Release() error {
	_, err := c.ask(order{Verb: verbRelease})
	return err
}

// Close ends the pause and the logging, and frees the proxy for another search.
func (c *Control) Close() error {
	if err := c.conn.Close(); !errors.Is(err, net.ErrClosed) {
		return err
	}
	return nil
}

func (c *Control) ask(o order) (answer, error) {
	c.asking.Lock()
	defer c.asking.Unlock()
	if err := json.NewEncoder(c.conn).Encode(o); err != nil {
		return answer{}, c.stopped()
	}
	select {
	case a, ok := <-c.answers:
		if !ok {
			return a, c.stopped()
		}
		if a.Refusal != "" {
			return a, fmt.Errorf("the proxy on port %d %s", c.port, a.Refusal)
		}
		return a, nil
	case <-time.After(o.Limit + answerTimeout):
		c.conn.Close() // a late answer would be taken for that of the next order
		return answer{}, fmt.Errorf("the proxy on port %d does not answer; restart it", c.port)
	}
}

func (c *Control) stopped() error { return fmt.Errorf("the proxy on port %d has stopped", c.port) }

func (c *Control) readAnswers() {
	defer close(c.ended)
	defer close(c.answers)
	for decoder := json.NewDecoder(c.conn); ; {
		var a answer
		if decoder.Decode(&a) != nil {
			return
		}
		if a.HeldRound == 0 {
			c.answers <- a
			continue
		}
		c.mutex.Lock()
		if a.HeldRound == c.round { // otherwise that pause has ended already
			close(c.held)
		}
		c.mutex.Unlock()
	}
}
