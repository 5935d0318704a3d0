package harness

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/privatenet"
	"pinyon/harness/internal/process"
)

// program is a Target that is another program, an adapter. The harness writes one
// [adapter.Request] per line to its standard input and reads the replies from its
// standard output, in any order. See docs/OWN-STORE.md.
type program struct {
	stdin io.WriteCloser
	stop  func() error
	scrub func(string) string // hides secrets in what the program says
	claim Claim

	command []string       // that started it
	config  adapter.Config // as the user chose it

	mutex   sync.Mutex
	last    int64
	waiting map[int64]chan answer
	ended   error // why no more answers come
	failed  error // of the first generate call that failed
}

// readWithin is how long the program may take to read a line, or to name a
// node's command.
const readWithin = 5 * time.Second

// claimWithin is how long the program may take to start, which may include
// compiling it.
const claimWithin = time.Minute

// replyGrace is how long the harness waits beyond the timeout it gave the program,
// so that the history records the program's own outcome and reason.
const replyGrace = 500 * time.Millisecond

// answer is one reply. Only the fields of "do" are decoded at once.
type answer struct {
	ID      int64           `json:"id"`
	Error   string          `json:"error"`
	Outcome string          `json:"outcome"`
	Out     json.RawMessage `json:"out"`
	Hints   json.RawMessage `json:"hints"`
	Never   bool            `json:"never"`
	line    []byte
}

// ErrOption means that an adapter's claim does not allow an option it was given.
var ErrOption = errors.New("invalid option")

// Program starts command (a path and its arguments) and speaks to it.
func Program(ctx context.Context, command []string) (Target, error) {
	return ProgramWith(ctx, command, adapter.Config{})
}

// ProgramWith is Program with options and a server for the adapter.
func ProgramWith(ctx context.Context, command []string, config adapter.Config) (Target, error) {
	p, err := openProgram(ctx, command, config, func(text string) string { return text }, supervisedAt(process.Placement{}, nil))
	if err != nil {
		return nil, err
	}
	return p, nil
}

// starter starts a program that writes to out. It returns its input, and what ends it.
type starter func(command []string, out *os.File, scrub func(string) string) (in io.WriteCloser, stop func() error, err error)

// supervisedAt returns a starter that runs a program under a supervisor, with more environment variables.
func supervisedAt(at process.Placement, env []string) starter {
	return func(command []string, out *os.File, scrub func(string) string) (io.WriteCloser, func() error, error) {
		log, awaitLog, err := relayedStderr(scrub)
		if err != nil {
			return nil, nil, err
		}
		p, err := process.Start(at, process.Command{Path: command[0], Args: command[1:], Env: env}, out, log)
		_ = log.Close()
		if err != nil {
			awaitLog()
			return nil, nil, err
		}
		return p.Stdin, func() error {
			defer awaitLog()
			return p.Stop()
		}, nil
	}
}

// openProgram starts an adapter and asks for its claim.
func openProgram(ctx context.Context, command []string, config adapter.Config, scrub func(string) string, start starter) (*program, error) {
	if len(command) == 0 {
		return nil, errors.New("empty adapter command")
	}
	p := &program{scrub: scrub, command: command, config: config, waiting: map[int64]chan answer{}}
	read, write, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p.stdin, p.stop, err = start(command, write, scrub)
	_ = write.Close()
	if err != nil {
		return nil, errors.Join(err, read.Close())
	}
	go p.listen(read)
	ctx, cancel := context.WithTimeout(ctx, claimWithin)
	defer cancel()
	var claim adapter.Claim
	err = p.call(ctx, adapter.Request{Call: "claim", Config: config}, &claim)
	if _, bad := claim.Resolve(config.Options); bad != nil && claim.Name != "" {
		return nil, errors.Join(fmt.Errorf("%w: %w", ErrOption, bad), p.Close())
	}
	if err == nil {
		err = p.setClaim(claim)
	}
	if errors.Is(err, ErrWorkload) {
		return nil, errors.Join(err, p.Close())
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", scrub(strings.Join(command, " ")), err), p.Close())
	}
	return p, nil
}

func (p *program) setClaim(a adapter.Claim) (err error) {
	if p.claim, err = claimOf(a, p.config.Workload); p.claim.generates != nil {
		p.claim.generate = p.generate
	}
	return err
}

// generate has the adapter make an operation. An error fails the run.
func (p *program) generate(d adapter.Draft) (op Operation, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), readWithin)
	defer cancel()
	var made adapter.Generated
	if err = p.call(ctx, adapter.Request{Call: "generate", Draft: &d}, &made); err == nil && made.In != nil {
		op.In, err = history.ParseValue(string(made.In))
	}
	if op.F = cmp.Or(made.F, d.F); made.Key != "" {
		op.Key = history.String(made.Key)
	}
	if err != nil {
		p.mutex.Lock()
		defer p.mutex.Unlock()
		p.failed = cmp.Or(p.failed, fmt.Errorf("the adapter could not generate %q: %w", d.F, err))
	}
	return op, err
}

// Close ends the program.
func (p *program) Close() error { return p.stop() }

// listen hands every answer to whoever asked.
func (p *program) listen(out io.ReadCloser) {
	defer out.Close()
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, 64<<20)
	why := errors.New("the adapter exited")
	for lines.Scan() {
		a := answer{line: bytes.Clone(lines.Bytes())}
		if err := json.Unmarshal(lines.Bytes(), &a); err != nil {
			why = fmt.Errorf("the adapter wrote %.80q: expected one JSON object per line (%w)", p.scrub(lines.Text()), err)
			break
		}
		if a.Error != "" {
			a.Error = p.scrub(a.Error)
		}
		p.mutex.Lock()
		c := p.waiting[a.ID]
		delete(p.waiting, a.ID)
		p.mutex.Unlock()
		if c != nil {
			c <- a
		}
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.ended = cmp.Or(p.ended, why)
	for _, c := range p.waiting {
		close(c)
	}
	p.waiting = nil
}

// call makes a request other than "do" and decodes the response into reply, if any.
func (p *program) call(ctx context.Context, q adapter.Request, reply any) error {
	if node, routes := Routes(ctx); routes != nil {
		q.Node = cmp.Or(q.Node, node) // an action names its own node
		q.Routes = routes
	}
	a, err := p.ask(ctx, q)
	if err == nil && reply != nil {
		err = json.Unmarshal(a.line, reply)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		err = fmt.Errorf("invalid reply to %q: unexpected %s in field %q", q.Call, wrong.Value, wrong.Field)
	}
	if a.Error != "" {
		return errors.New(a.Error)
	}
	return err
}

// ask writes one call and waits for its answer.
func (p *program) ask(ctx context.Context, call adapter.Request) (answer, error) {
	if until, ok := ctx.Deadline(); ok {
		call.TimeoutMS = untilMilliseconds(until)
	}
	c := make(chan answer, 1)
	p.mutex.Lock()
	if p.ended != nil {
		defer p.mutex.Unlock()
		return answer{}, p.ended
	}
	p.last++
	call.ID = p.last
	p.waiting[p.last] = c
	line, err := json.Marshal(&call)
	if err == nil {
		err = p.write(ctx, append(line, '\n'))
	}
	if err != nil {
		delete(p.waiting, p.last)
	}
	p.mutex.Unlock()
	if err != nil {
		return answer{}, err
	}
	return p.await(ctx, &call, c)
}

// await waits for the reply to a call. Unless it is a ping, whose lateness is the
// point, the adapter has replyGrace beyond the deadline.
func (p *program) await(ctx context.Context, call *adapter.Request, c <-chan answer) (answer, error) {
	var late <-chan time.Time
	for done := ctx.Done(); ; done = nil {
		select {
		case a, ok := <-c:
			if !ok {
				return a, p.ended
			}
			return a, nil
		case <-done:
			if call.Call != "ping" && errors.Is(ctx.Err(), context.DeadlineExceeded) {
				late = time.After(replyGrace)
				continue
			}
		case <-late:
		}
		p.mutex.Lock()
		delete(p.waiting, call.ID)
		p.mutex.Unlock()
		return answer{}, fmt.Errorf("the adapter did not reply to %q: %w", call.Call, ctx.Err())
	}
}

// write writes a line. A program that does not read must not hold up whoever
// calls it; after half a line nothing else can be said to it. The caller holds
// the lock.
func (p *program) write(ctx context.Context, line []byte) error {
	until, ok := ctx.Deadline()
	if until = until.Add(replyGrace); !ok {
		until = time.Now().Add(readWithin)
	}
	if in, ok := p.stdin.(*os.File); ok {
		_ = in.SetWriteDeadline(until)
	}
	n, err := p.stdin.Write(line)
	if err != nil && n > 0 && p.ended == nil {
		p.ended = fmt.Errorf("the adapter stopped reading: %w", err)
	}
	return err
}

// Err says why the program has failed, or nil.
func (p *program) Err() error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return cmp.Or(p.ended, p.failed)
}

func (p *program) Claim() Claim { return p.claim }

func (p *program) Command(n NodeSpec) (Command, error) {
	// The adapter may run the server program, to ask which flags it has.
	ctx, cancel := context.WithTimeout(context.Background(), max(readWithin, p.claim.Startup))
	defer cancel()
	var c adapter.Command
	err := p.call(ctx, adapter.Request{Call: "command", Node: n.ID, Listen: n.Listen, Dir: n.Dir, Nodes: n.Nodes, Peers: n.Peers,
		Ports: n.Ports, Restart: n.Restart, Rejoin: n.Rejoin, Config: adapter.Config{Server: n.Server}}, &c)
	return Command{Path: c.Path, Args: c.Args, Env: c.Env, Sidecars: c.Sidecars, Setup: c.Setup, After: c.After, Files: c.Files}, err
}

func (p *program) Ping(ctx context.Context, address string) error {
	return p.call(ctx, adapter.Request{Call: "ping", Address: address}, nil)
}

func (p *program) Bootstrap(ctx context.Context, nodes map[string]string) error {
	return p.call(ctx, adapter.Request{Call: "bootstrap", Addresses: nodes}, nil)
}

func (p *program) Recover(ctx context.Context, nodes map[string]string) error {
	return p.call(ctx, adapter.Request{Call: "recover", Addresses: nodes}, nil)
}

func (p *program) Act(ctx context.Context, nodes map[string]string, action, node string, random int64) (string, error) {
	var reply struct{ Effect string }
	request := adapter.Request{Call: "act", Addresses: nodes, Action: action, Node: node, Random: random}
	err := p.call(ctx, request, &reply)
	return p.scrub(reply.Effect), err
}

func (p *program) Leader(ctx context.Context, nodes map[string]string) (string, error) {
	var reply struct{ Leader string }
	err := p.call(ctx, adapter.Request{Call: "leader", Addresses: nodes}, &reply)
	return reply.Leader, err
}

func (p *program) Connect(ctx context.Context, name, address string) (Client, error) {
	return &programClient{p, name}, p.call(ctx, adapter.Request{Call: "connect", Client: name, Address: address}, nil)
}

// programClient is one client of a program.
type programClient struct {
	*program
	name string
}

func (c *programClient) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, _ = c.ask(ctx, adapter.Request{Call: "close", Client: c.name})
}

// Do never knows more than the program says: no answer in time, or one that
// does not parse, is Info.
func (c *programClient) Do(ctx context.Context, op Operation) Result {
	a, err := c.ask(ctx, adapter.Request{Call: "do", Client: c.name, F: op.F, Key: rawJSON(op.Key), In: rawJSON(op.In)})
	if err != nil {
		return Result{Outcome: history.Info, Error: err.Error()}
	}
	switch a.Outcome {
	case "fail":
		return Result{Outcome: history.Fail, Error: a.Error, Never: a.Never}
	case "ok":
		return Result{Outcome: history.OK, Error: a.Error}.with(a.Out, a.Hints)
	case "info":
		return Result{Outcome: history.Info, Error: a.Error}
	}
	return Result{Outcome: history.Info, Error: cmp.Or(a.Error, fmt.Sprintf("invalid outcome %q: expected ok, fail or info", a.Outcome))}
}

// rawJSON is the text of v; nil if it is absent.
func rawJSON(v history.Value) json.RawMessage { return v.AppendText(nil) }

// with adds the output and the hints of a reply, either of which may be nil.
func (r Result) with(out, hints json.RawMessage) Result {
	var err error
	if out != nil {
		if r.Out, err = history.ParseValue(string(out)); err != nil {
			return Result{Outcome: history.Info, Error: "invalid response: " + err.Error()}
		}
	}
	if hints != nil {
		if r.Hints, err = hintsOf(string(hints)); err != nil {
			r.Error = "invalid hints: " + err.Error()
		}
	}
	return r
}

// moveTo starts the adapter a second time, under a supervisor on the clients' host. The nil says that it gets no
// further environment variables.
func (p *program) moveTo(ctx context.Context, _ *cluster.Cluster, network *privatenet.Network) (Target, error) {
	moved, err := openProgram(ctx, p.command, p.config, p.scrub, supervisedAt(cluster.PlaceClients(network), nil))
	if err != nil {
		return nil, errors.Join(errors.New("the adapter did not start on the private network"), err)
	}
	return moved, nil
}
