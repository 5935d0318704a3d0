package history

// calls are the operations of a history without their inputs and outputs, as
// columns: what orders them, and what names them.
type calls struct {
	n            int
	process      processes
	f, key, node words
	invoke, ret  []int64 // ret is Never where there is no answer
	outcome      []Outcome
	hints        hintLists
	// errorDelays has, by pending operation, how long after the call its error came. It is nil if none is known.
	errorDelays map[int32]int64
	// nodeNames has, by the address as it was recorded, the name of a node without secrets.
	nodeNames map[string]string
	// timesHidden counts the addresses that look alike without their secrets.
	timesHidden map[string]int
}

// History is what Validate and NewView look at: an *Of or a *Raw.
type History interface {
	parts() (*About, *calls)
	isStillInFlight(i int) bool
}

func (h *Of[In, Out]) parts() (*About, *calls) {
	c := newCalls(len(h.Ops))
	for i := range h.Ops {
		op := &h.Ops[i]
		c.add(op.Process, op.F, op.Key, op.Node, op.Invoke, op.Return, op.Outcome)
		if op.Hints != nil {
			c.hints.set(i, c.n, c.room(), op.Hints)
		}
	}
	about := h.About // h is the caller's, and stays as it is
	about.Header.ClockError.hideSecrets()
	rebase(&about, c)
	absorbClockSteps(&about, c)
	return &about, c
}

// newCalls makes room for n operations.
func newCalls(n int) *calls {
	return &calls{process: processes{code: make([]int32, 0, n)},
		invoke: make([]int64, 0, n), ret: make([]int64, 0, n), outcome: make([]Outcome, 0, n)}
}

// room is for how many operations there is room without growing.
func (c *calls) room() int { return cap(c.invoke) }

// add appends an operation, which has no hints yet.
func (c *calls) add(process int, f, key, node string, invoke, ret int64, outcome Outcome) {
	if outcome == Info {
		c.noteErrorTime(c.n, invoke, ret)
		ret = Never
	}
	i := c.n
	c.n++
	c.process.code = append(c.process.code, c.process.codeOf(process))
	c.invoke, c.ret, c.outcome = append(c.invoke, invoke), append(c.ret, ret), append(c.outcome, outcome)
	c.f.set(i, c.n, c.room(), f)
	c.key.set(i, c.n, c.room(), key)
	c.setNode(i, node)
}

// processes numbers the processes of operations densely, in the order in which
// they come, whatever numbers they were given. Mostly these are the same, and then
// there is nothing to look up.
type processes struct {
	code   []int32 // by operation
	count  int     // of the codes
	number []int   // as given, by code; nil: each is its code
	near   []int32 // by number: its code, and 1; 0: none
	far    map[int]int32
}

// numberOf returns the number that was given to a process.
func (p *processes) numberOf(code int32) int {
	if p.number == nil {
		return int(code)
	}
	return p.number[code]
}

func (p *processes) codeOf(number int) int32 {
	if p.number == nil {
		if number >= 0 && number <= p.count {
			p.count = max(p.count, number+1)
			return int32(number)
		}
		p.number, p.near = make([]int, p.count, p.count+1), make([]int32, p.count)
		p.far = map[int]int32{}
		for c := range p.number {
			p.number[c], p.near[c] = c, int32(c)+1
		}
	}
	if number >= 0 && number < len(p.near) {
		if c := p.near[number]; c > 0 {
			return c - 1
		}
	}
	if c, known := p.far[number]; known {
		return c
	}
	c := int32(p.count)
	p.count++
	p.number = append(p.number, number)
	if number >= 0 && number < max(len(p.near), 2*p.count+64) {
		p.near = grown(p.near, max(number+1, len(p.near)), 0)
		p.near[number] = c + 1
	} else {
		p.far[number] = c
	}
	return c
}
