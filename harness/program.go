package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/adapterproc"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/privatenet"
	"pinyon/harness/internal/process"
)

// program is a Target that is another program, an adapter. Package adapterproc runs it. See
// docs/guides/writing-an-adapter.md.
type program struct {
	*adapterproc.Process
	claim Claim

	command []string       // that started it
	config  adapter.Config // as the user chose it
}

// claimWithin is how long the program may take to start, which may include
// compiling it.
const claimWithin = time.Minute

// ErrOption means that an adapter's claim does not allow an option it was given.
var ErrOption = errors.New("invalid option")

// ProgramWith starts an adapter, whose command is a path and its arguments, and speaks to it.
func ProgramWith(ctx context.Context, command []string, config adapter.Config) (Target, error) {
	start := adapterproc.SupervisedAt(process.Placement{}, nil)
	p, err := openProgram(ctx, command, config, start)
	if err != nil {
		return nil, err
	}
	return p, nil
}

// openProgram starts an adapter and asks for its claim.
func openProgram(
	ctx context.Context, command []string, config adapter.Config, start adapterproc.Starter,
) (*program, error) {
	learnSecretsOfAdapter(command, config)
	started, err := adapterproc.Start(command, start)
	if err != nil {
		return nil, err
	}
	p := &program{Process: started, command: command, config: config}
	ctx, cancel := context.WithTimeout(ctx, claimWithin)
	defer cancel()
	var reply claimReply
	err = p.call(ctx, adapter.Request{Call: "claim", Config: config}, &reply)
	claim := reply.claim()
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
		return nil, errors.Join(fmt.Errorf("%s: %w", shownCommand(command), err), p.Close())
	}
	return p, nil
}

func (p *program) setClaim(a adapter.Claim) (err error) {
	if p.claim, err = claimOf(a, p.config.Workload); p.claim.Generates != nil {
		p.claim.generate = p.Generate
	}
	return err
}

// call makes a request with the routes that ctx carries, and decodes the response into reply, if any.
func (p *program) call(ctx context.Context, q adapter.Request, reply any) error {
	if node, routes := Routes(ctx); routes != nil {
		q.Node = cmp.Or(q.Node, node) // an action names its own node
		q.Routes = routes
	}
	return p.Call(ctx, q, reply)
}

func (p *program) Claim() Claim { return p.claim }

func (p *program) Command(n NodeSpec) (Command, error) {
	// The adapter may run the server program, to ask which flags it has.
	ctx, cancel := context.WithTimeout(context.Background(), max(adapterproc.ReadWithin, p.claim.Startup))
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
	return reply.Effect, err
}

func (p *program) Leader(ctx context.Context, nodes map[string]string) (string, error) {
	var reply struct{ Leader string }
	err := p.call(ctx, adapter.Request{Call: "leader", Addresses: nodes}, &reply)
	return reply.Leader, err
}

func (p *program) Connect(ctx context.Context, name, address string) (Client, error) {
	client := &adapterproc.Client{Process: p.Process, Name: name}
	return client, p.call(ctx, adapter.Request{Call: "connect", Client: name, Address: address}, nil)
}

// moveTo starts the adapter a second time, under a supervisor on the clients' host. The nil says that it gets no
// further environment variables.
func (p *program) moveTo(ctx context.Context, _ *cluster.Cluster, network *privatenet.Network) (Target, error) {
	moved, err := openProgram(ctx, p.command, p.config, adapterproc.SupervisedAt(cluster.PlaceClients(network), nil))
	if err != nil {
		return nil, errors.Join(errors.New("the adapter did not start on the private network"), err)
	}
	return moved, nil
}
