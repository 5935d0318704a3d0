package adapter

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"
	"time"
	"unicode/utf8"
)

// This file is the adapter's side of the protocol. It reads requests from Pinyon, passes each to the matching
// function of the Store, and writes the replies. Requests are served concurrently, and a reply carries the ID of its
// request.

// Request is one line from Pinyon. Call determines which fields are set.
type Request struct {
	ID        int64  `json:"id"`
	Call      string `json:"call"`
	TimeoutMS int64  `json:"timeout_ms,omitempty"`
	Config           // for "claim"; its Server also for "command", after an upgrade

	// For "command"; see Node. Listen and Peers repeat those of the client port.
	Node    string            `json:"node,omitempty"`
	Listen  string            `json:"listen,omitempty"`
	Dir     string            `json:"dir,omitempty"`
	Nodes   []string          `json:"nodes,omitempty"`
	Peers   map[string]string `json:"peers,omitzero"`
	Ports   map[string]Port   `json:"ports,omitempty"`
	Restart bool              `json:"restart,omitempty"`
	Rejoin  bool              `json:"rejoin,omitempty"`

	// For "act", together with Node; see Act.
	Action string `json:"action,omitempty"`
	Random int64  `json:"random,omitempty"`

	// For "ping", "connect", "bootstrap", "leader", "recover", "act", "state" and "attach": one node's client address,
	// those of all nodes, and the addresses of all ports by node and port.
	Address   string                       `json:"address,omitempty"`
	Addresses map[string]string            `json:"addresses,omitempty"`
	Routes    map[string]map[string]string `json:"routes,omitempty"`

	// For "attach"; see Site.
	Name string `json:"name,omitempty"`
	URL  string `json:"url,omitempty"`

	// For "connect", "do", "close" and "generate": the client's name, and the operation's name (F), key and input, or
	// the random choices from which to generate one.
	Client string          `json:"client,omitempty"`
	F      string          `json:"f,omitempty"`
	Key    json.RawMessage `json:"key,omitempty"`
	In     json.RawMessage `json:"in,omitempty"`
	Draft  *Draft          `json:"draft,omitempty"`
}

// reply is one line to Pinyon. Only the fields that answer its request are set.
type reply struct {
	ID int64 `json:"id"`
	*Claim
	*Command
	*Generated
	*Attachment
	Result
	Leader string `json:"leader,omitempty"`
	Caveat string `json:"caveat,omitempty"` // for "detach": what the run could not check
	Notice string `json:"notice,omitempty"` // for "detach"
	Effect string `json:"effect,omitempty"` // for "act"
	State  string `json:"state,omitempty"`
	// Files repeats the field of that name of Claim or Command. encoding/json omits both of those, since they clash.
	Files any `json:"files,omitempty"`
	// Durable stands for the fields Durable and LosesWrites of Claim.
	Durable *bool `json:"durable,omitempty"`
}

// Main serves s on standard input and output. Log to standard error only.
func Main(s Store) {
	if info, err := os.Stdin.Stat(); err == nil && info.Mode()&os.ModeCharDevice != 0 {
		fmt.Fprintf(os.Stderr, "This is a Pinyon adapter. Use it with: pinyon run --target %s\n", os.Args[0])
		os.Exit(2)
	}
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400) // the heap is tiny, and the store needs the processor
	}
	// If Pinyon dies, writing a reply must not kill the adapter, since Serve still has to clean up.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	if err := Serve(s, os.Stdin, os.Stdout); err != nil {
		fmt.Fprintf(os.Stderr, "%s adapter: %v\n", s.Claim.Name, err)
		os.Exit(1)
	}
}

// Serve replies to requests until in ends, then cancels those in progress and
// removes what is left of an Attachment.
func Serve(store Store, in io.Reader, out io.Writer) (err error) {
	if store.Connect == nil || store.Attach == nil && (store.Command == nil || store.Ping == nil) {
		return errors.New("a Store needs Command, Ping and Connect, or Attach and Connect")
	}
	s := &server{Store: store, out: out}
	defer func() {
		ctx, cancel := context.WithTimeout(context.Background(), RemoveWithin)
		defer cancel()
		err = errors.Join(err, s.detach(ctx))
	}()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	// A goroutine that has served a request waits here for another, since growing a new stack is slow.
	idle := make(chan *Request)
	defer close(idle)
	for lines := json.NewDecoder(in); ; {
		request := new(Request)
		if err := lines.Decode(request); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		select {
		case idle <- request:
		default:
			go func() {
				for ; request != nil; request = <-idle {
					s.serve(ctx, request)
				}
			}()
		}
	}
}

// server is the state of Serve.
type server struct {
	Store
	clients sync.Map // the open clients, each a *lockedClient, by name

	writing sync.Mutex // guards out
	out     io.Writer

	mutex sync.Mutex // guards known
	known Cluster    // the nodes, and the node to which each address leads (owners), but no Routes

	attaching  sync.Mutex  // guards the fields below
	configured Claim       // the claim after Store.Configure
	attached   *Attachment // the result of Store.Attach, or nil
	created    bool        // Create has been called, and Remove has not
	disposable bool        // see Config.Disposable
}

// lockedClient is a client with a lock, which keeps Close from overlapping a Do that has outlasted its timeout.
type lockedClient struct {
	sync.Mutex
	Client
}

// serve handles one request within its timeout, and writes the reply.
func (s *server) serve(ctx context.Context, request *Request) {
	if request.TimeoutMS > 0 {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, time.Duration(request.TimeoutMS)*time.Millisecond)
		defer cancel()
	}
	r := reply{ID: request.ID}
	if err := s.dispatch(ctx, request, &r); err != nil {
		r.Error = err.Error()
		r.Never = errors.Is(err, ErrPermanent)
	}
	if r.Claim != nil && len(r.Claim.Files) > 0 {
		r.Files = r.Claim.Files
	} else if r.Command != nil && len(r.Command.Files) > 0 {
		r.Files = r.Command.Files
	}
	if r.Claim != nil && (r.Claim.Durable || r.LosesWrites) {
		r.Durable = new(!r.LosesWrites)
	}
	var message any = &r
	if request.Call == "do" { // by far the most frequent call, and much faster to encode without the other fields
		message = struct {
			ID int64 `json:"id"`
			Result
		}{r.ID, r.Result}
	}
	line, err := json.Marshal(message)
	if err != nil {
		line, _ = json.Marshal(reply{ID: request.ID, Result: Info(err)})
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	_, _ = s.out.Write(append(line, '\n')) // if Pinyon is gone, the input ends too
}

// dispatch calls the function that a request asks for, and puts its result into r.
func (s *server) dispatch(ctx context.Context, request *Request, r *reply) (err error) {
	switch request.Call {
	case "claim":
		r.Claim, err = s.claim(request.Config)
	case "command":
		if s.Command == nil {
			return errors.New("this adapter cannot start a store; give it a running one with --url")
		}
		s.noteAddresses(request)
		r.Command = new(Command)
		*r.Command, err = s.Command(Node{
			Name:    request.Node,
			Dir:     request.Dir,
			Nodes:   request.Nodes,
			Ports:   request.Ports,
			Restart: request.Restart,
			Rejoin:  request.Rejoin,
			Server:  request.Server,
		})
	case "ping":
		if s.Ping != nil {
			err = s.Ping(ctx, request.Address)
		}
	case "attach":
		err = s.attach(ctx, request, r)
	case "create":
		err = s.create(ctx)
	case "detach":
		err = s.detach(ctx)
		s.addRemarks(r)
	case "bootstrap":
		if s.Bootstrap != nil {
			err = s.Bootstrap(ctx, s.cluster(request))
		}
	case "recover":
		if s.Recover != nil {
			err = s.Recover(ctx, s.cluster(request))
		}
	case "act":
		r.Effect, err = s.act(ctx, request)
	case "leader":
		if s.Leader != nil {
			r.Leader, err = s.Leader(ctx, s.cluster(request))
		}
	case "state":
		if s.State != nil {
			r.State, err = s.State(ctx, request.Address)
			r.State = withTextDigest(r.State)
		}
	case "connect":
		err = s.connect(ctx, request)
	case "generate":
		r.Generated, err = s.generate(ctx, request.Draft)
	case "do", "close":
		r.Result, err = s.doOrClose(ctx, request)
	default:
		err = fmt.Errorf("unknown call %q", request.Call)
	}
	return err
}

// claim validates the user's options, lets Store.Configure adjust the claim, and returns it.
func (s *server) claim(config Config) (_ *Claim, err error) {
	s.attaching.Lock()
	defer s.attaching.Unlock()
	c := s.Claim
	c.Leaderless = c.Leaderless || s.Leader == nil
	c.Attaches = s.Attach != nil
	c.Recovers = s.Recover != nil
	c.HasState = s.State != nil
	if config.File == nil { // a file defines its own options, so Configure must validate them
		config.Options, err = c.Resolve(config.Options)
	}
	if err == nil && s.Configure != nil {
		err = s.Configure(config, &c)
	}
	s.configured = c
	s.disposable = config.Disposable
	return &c, err
}

// noteAddresses records the names of the nodes, and the node to which each address in the request leads. It replaces
// the map rather than change it, since earlier values of Cluster share it. A port has the address that its node binds
// (Listen), and those of proxies: one to each node that all nodes share, and one to each peer for this node alone.
func (s *server) noteAddresses(request *Request) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	owners := map[string]string{}
	maps.Copy(owners, s.known.owners)
	for _, p := range request.Ports {
		owners[p.Listen] = request.Node
		owners[p.Shared[request.Node]] = request.Node
		for node, address := range p.Peers {
			owners[address] = node
		}
	}
	s.known = Cluster{Nodes: request.Nodes, owners: owners}
}

// cluster returns the known nodes, with the routes of this request.
func (s *server) cluster(request *Request) Cluster {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return Cluster{Nodes: s.known.Nodes, Routes: request.Routes, owners: s.known.owners}
}

// connect opens a client, and keeps it under the name in the request.
func (s *server) connect(ctx context.Context, request *Request) error {
	c, err := s.Connect(ctx, Session{
		Cluster: s.cluster(request),
		Name:    request.Client,
		Node:    request.Node,
		Address: request.Address,
	})
	if err != nil {
		return err
	}
	if err := ctx.Err(); err != nil { // Pinyon has given up and will not close it
		c.Close()
		return err
	}
	s.clients.Store(request.Client, &lockedClient{Client: c})
	return nil
}

// doOrClose handles the request "do" or "close" for an open client.
func (s *server) doOrClose(ctx context.Context, request *Request) (Result, error) {
	found, ok := s.clients.Load(request.Client)
	if !ok {
		return Result{}, fmt.Errorf("unknown client %q", request.Client)
	}
	c := found.(*lockedClient)
	c.Lock()
	defer c.Unlock()
	if request.Call == "close" {
		s.clients.Delete(request.Client)
		c.Close()
		return Result{}, nil
	}
	op := Op{F: request.F, In: request.In}
	if json.Unmarshal(request.Key, &op.Key) != nil { // a key that is not a JSON string is passed on as its JSON text
		op.Key = string(request.Key)
	}
	return c.Do(ctx, op), nil
}

// Retry calls try until it succeeds or ctx ends, and returns its last error.
// Each attempt gets two seconds. It is meant for Store.Bootstrap.
func Retry(ctx context.Context, try func(context.Context) error) error {
	for {
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := try(attempt)
		cancel()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// withTextDigest returns a state in which a binary digest is in hexadecimal. JSON would replace all bytes that are not
// UTF-8 by one character, and so make different digests equal.
func withTextDigest(state string) string {
	position, digest, _ := strings.Cut(state, " ")
	if utf8.ValidString(digest) {
		return state
	}
	return fmt.Sprintf("%s %x", position, digest)
}
