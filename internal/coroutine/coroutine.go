package coroutine

import (
	"errors"
	"runtime"
)

// ErrGoexit is the error for a user's model that has ended the goroutine on which it ran.
var ErrGoexit = errors.New("the model ended its goroutine (runtime.Goexit, as in t.Fatal); let it return or panic instead")

// Coroutine is a function that runs only while some goroutine waits for it in Resume.
type Coroutine struct {
	body func()
	// turn passes control in both directions. It is nil before the first call of Resume.
	turn chan struct{}

	hasEnded    bool
	hasReturned bool
	panicValue  any
}

// New returns a Coroutine that will call body. Once it has been resumed, it must be resumed until it ends, or else its
// goroutine is never freed.
func New(body func()) *Coroutine { return &Coroutine{body: body} }

// Resume runs the body until it pauses, and reports whether it has ended instead. If the body panics or calls
// runtime.Goexit, so does Resume.
func (c *Coroutine) Resume() (hasEnded bool) {
	switch {
	case c.hasEnded:
		return true
	case c.turn == nil:
		c.turn = make(chan struct{})
		go c.run()
	default:
		c.turn <- struct{}{}
	}
	<-c.turn
	if c.panicValue != nil {
		panic(c.panicValue)
	}
	if c.hasEnded && !c.hasReturned {
		runtime.Goexit()
	}
	return c.hasEnded
}

// Pause lets Resume return, and waits until it is called again. Only the body may call it, or a goroutine for which the
// body is waiting.
func (c *Coroutine) Pause() {
	c.turn <- struct{}{}
	<-c.turn
}

func (c *Coroutine) run() {
	defer func() {
		c.panicValue = recover()
		c.hasEnded = true
		close(c.turn)
	}()
	c.body()
	c.hasReturned = true
}
