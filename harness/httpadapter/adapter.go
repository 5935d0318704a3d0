package httpadapter

// This file connects the HTTP client to the adapter protocol.

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"time"

	"pinyon"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/clusterfile"
)

// Validate returns the first mistake in what a cluster file says about its HTTP client, with line and column.
func Validate(file adapter.File) error {
	_, err := parse(file, "")
	return err
}

// Store returns the adapter, for adapter.Main or adapter.Serve. It must be given a file in adapter.Config.
func Store() adapter.Store {
	s := &store{}
	return adapter.Store{
		Configure: s.configure,
		Attach:    s.attach,
		Connect:   s.connect,
		State:     s.askState,
		Generate:  func(ctx context.Context, d adapter.Draft) (adapter.Op, error) { return s.generator.generate(ctx, d) },
	}
}

// store is the state of the adapter.
type store struct {
	// These are set by configure.
	*description
	optionValues []any // in the order of the description's options
	secretValues []any // in the order of the description's secrets
	disposable   bool  // the nodes are those of a cluster file, and will be thrown away
	leavesData   bool
	generator    *generator // that of the load
	hasModel     bool       // adoptModel has been called
	modelCommand []string   // of the model program, if the workload needs one

	// These are set by attach and create.
	nodes    []*node
	load     *namespace   // that of the clients
	written  []*namespace // those that may hold data
	writable *node        // the node at which the trial has passed, or else the first
}

var errNoFile = errors.New("the HTTP client needs a cluster file with the key http")

// configure reads the file, and takes the claim from it.
func (s *store) configure(config adapter.Config, claim *adapter.Claim) (err error) {
	if config.File == nil {
		return errNoFile
	}
	if s.description, err = parse(*config.File, ""); err != nil {
		return err
	}
	if s.needsModel && config.Model != "" { // the claim alone, as for a list of faults, needs no model
		if err := s.adoptModel(config); err != nil {
			return err
		}
	}
	s.generator = s.newGenerator()
	return s.adoptConfig(config, claim)
}

// adoptConfig sets the claim, and the values of the options and the secrets.
func (s *store) adoptConfig(config adapter.Config, claim *adapter.Claim) error {
	*claim = s.claim
	claim.Attaches = true
	claim.Leaderless = true
	claim.HasState = s.state != nil
	options, err := claim.Resolve(config.Options)
	if err != nil {
		return err
	}
	s.disposable = config.Disposable
	s.leavesData = options[leaveDataOption.Name] == "true"
	for _, option := range s.options {
		s.optionValues = append(s.optionValues, options[option.Name])
	}
	for _, name := range s.secrets {
		value := clusterfile.Variable(s.env, name.Text)
		if value == "" {
			return s.source.At(name, "the environment variable %s is not set, or empty", name.Text)
		}
		s.secretValues = append(s.secretValues, value)
	}
	return nil
}

// adoptModel reads the file again, with the run's model. The client never starts the command in the file by itself,
// because the user may have chosen another model, or may have given the file to --target, which runs no commands.
func (s *store) adoptModel(config adapter.Config) error {
	s.hasModel = true
	s.modelCommand = config.ModelCommand
	return s.withModelProgram(func() (err error) {
		s.description, err = parse(*config.File, config.Model)
		return err
	})
}

// requireModel returns an error if the operations are those of a model program, and the command has none.
func (s *store) requireModel() error {
	if !s.needsModel || s.hasModel {
		return nil
	}
	advice := "use pinyon run, and give it with --model-command"
	if s.disposable { // the file was given to --cluster
		advice = "use pinyon run or pinyon sweep, and give it with the key model_command or with --model-command"
	}
	return fmt.Errorf("%s describes the operations of a model program, which has not been started; %s",
		s.source.Path, advice)
}

// withModelProgram calls use while the model program, if there is one, is running. The harness has its own process of
// that program, which this one cannot reach.
func (s *store) withModelProgram(use func() error) error {
	if len(s.modelCommand) == 0 {
		return use()
	}
	program, err := pinyon.StartModelProgram(s.modelCommand[0], s.modelCommand[1:]...)
	if err != nil {
		return adapter.Permanent(err)
	}
	defer program.Close() // each check reports a failure of the program
	return use()
}

// attach contacts the nodes, and names the namespace of the load.
func (s *store) attach(ctx context.Context, site adapter.Site, _ *adapter.Claim) (adapter.Attachment, error) {
	if err := s.requireModel(); err != nil {
		return adapter.Attachment{}, adapter.Permanent(err)
	}
	if !s.disposable {
		if err := s.checkProtectsData(); err != nil {
			return adapter.Attachment{}, err
		}
	}
	if err := s.reachNodes(ctx, site); err != nil {
		return adapter.Attachment{}, err
	}
	s.writable = s.nodes[0]
	s.load = s.newNamespace(site.Name)
	return adapter.Attachment{
		Touches:  "under the prefix " + site.Name,
		Removal:  "delete everything whose name begins with " + site.Name,
		CreateMS: (time.Minute + trialLength*s.patience).Milliseconds(),
		Create:   s.create,
		Remove:   s.remove,
		Stays:    s.leavesData,
		Caveat:   s.generator.caveat,
	}, nil
}

// reachNodes reads the nodes' URLs, and connects to each node without sending a request.
func (s *store) reachNodes(ctx context.Context, site adapter.Site) error {
	dir := filepath.Dir(s.source.Path)
	if !s.disposable {
		dir = "" // the URLs come from the command line
	}
	for _, name := range site.Nodes {
		n, err := parseNode(name, site.Addr(name), dir)
		if err != nil {
			return adapter.Permanent(err)
		}
		conn, err := dial(ctx, addressOf(n.url), n.tls)
		if _, isLasting := errors.AsType[tlsError](err); isLasting {
			err = adapter.Permanent(err)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		_ = conn.Close()
		s.nodes = append(s.nodes, n)
	}
	return nil
}

// create makes the trial, and prepares the namespace of the load.
func (s *store) create(ctx context.Context) error {
	if s.patience > 0 {
		if err := s.withModelProgram(func() error { return s.tryOperations(ctx) }); err != nil {
			return err
		}
	}
	if !s.disposable {
		// Removing the trial's data shows, before the load, that the cleanup works.
		if err := s.remove(ctx); err != nil {
			return err
		}
	}
	s.written = append(s.written, s.load)
	c := s.adminClient(s.writable, s.load)
	defer c.Close()
	return c.administer(ctx, s.setup, nil)
}

// adminClient returns a client that reaches the nodes at their own addresses.
func (s *store) adminClient(own *node, space *namespace) *client {
	c := &client{store: s, name: "admin", space: space, own: own,
		routes: map[*node]string{}, connections: map[*node]*connection{}}
	for _, n := range s.nodes {
		c.routes[n] = addressOf(n.url)
	}
	return c
}

// connect opens a client of the load. It reaches every node by the session's own route, so that faults apply to it.
func (s *store) connect(ctx context.Context, session adapter.Session) (adapter.Client, error) {
	c := &client{store: s, name: session.Name, space: s.load,
		routes: map[*node]string{}, connections: map[*node]*connection{}}
	for _, n := range s.nodes {
		route, err := url.Parse(session.Addr(n.name))
		if err != nil || route.Host == "" {
			return nil, fmt.Errorf("the client has no route to %s", n.name)
		}
		c.routes[n] = addressOf(route)
		if n.name == session.Node {
			c.own = n
		}
	}
	if c.own == nil {
		return nil, fmt.Errorf("unknown node %q", session.Node)
	}
	_, err := c.connectTo(ctx, c.own)
	return c, err
}
