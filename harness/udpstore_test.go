package harness

// This file is a small store that the TCP proxies cannot test, and its adapter. The test binary plays both.
//
// The store uses only UDP, on fixed ports. n1 holds the data. Every node passes its clients' requests on to n1, and
// repeats them until n1 replies. n1 remembers its replies, so that it applies each request once. With the argument
// "stale", a node that gets no reply answers a get from its cache, which is wrong during a partition.

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"pinyon/harness/adapter"
)

const (
	udpClientPort  = "4000"
	udpPrimaryPort = "4001"
)

func init() {
	helpers["udpstore"] = runUDPStore
	helpers["udpadapter"] = runUDPAdapter
}

// udpMessage is a request, or the reply with the same ID.
type udpMessage struct{ ID, F, Key, Value string }

// serveUDP answers each datagram in a goroutine of its own. It sends no reply if answer fails.
func serveUDP(socket net.PacketConn, answer func(udpMessage) (udpMessage, error)) error {
	for {
		buffer := make([]byte, 512)
		length, from, err := socket.ReadFrom(buffer)
		if err != nil {
			return err
		}
		go func() {
			var request udpMessage
			_ = json.Unmarshal(buffer[:length], &request)
			if reply, err := answer(request); err == nil {
				text, _ := json.Marshal(reply)
				_, _ = socket.WriteTo(text, from)
			}
		}()
	}
}

// askUDP sends a request once, and waits for the reply until the deadline.
func askUDP(address string, request udpMessage, deadline time.Time) (reply udpMessage, err error) {
	socket, err := net.Dial("udp4", address)
	if err != nil {
		return reply, err
	}
	defer socket.Close()
	_ = socket.SetDeadline(deadline)
	err = json.NewEncoder(socket).Encode(request)
	for replies := json.NewDecoder(socket); err == nil && reply.ID != request.ID; {
		err = replies.Decode(&reply) // it may be a late reply to an earlier user of this port
	}
	return reply, err
}

// udpPrimary is the state of n1.
type udpPrimary struct {
	mutex   sync.Mutex
	values  map[string]string
	replies map[string]udpMessage // by ID
}

func (p *udpPrimary) apply(request udpMessage) (udpMessage, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if _, repeated := p.replies[request.ID]; !repeated {
		if request.F == "put" {
			p.values[request.Key] = request.Value
		}
		p.replies[request.ID] = udpMessage{ID: request.ID, Value: p.values[request.Key]}
	}
	return p.replies[request.ID], nil
}

// runUDPStore is a node. Its argument is "correct" or "stale". BIND, if set, is where it listens for clients.
func runUDPStore(args []string) error {
	if path := os.Getenv("PID_FILE"); path != "" {
		if err := os.WriteFile(path, fmt.Append(nil, os.Getpid()), 0o644); err != nil {
			return err
		}
	}
	if name, _ := os.Hostname(); name == "n1" {
		socket, err := net.ListenPacket("udp4", "n1:"+udpPrimaryPort)
		if err != nil {
			return err
		}
		primary := &udpPrimary{values: map[string]string{}, replies: map[string]udpMessage{}}
		go func() { exit(serveUDP(socket, primary.apply)) }()
	}
	fmt.Println("the store starts")
	address := os.Getenv("BIND")
	if address == "" {
		address = ":" + udpClientPort
	}
	socket, err := net.ListenPacket("udp4", address)
	if err != nil {
		return err
	}
	var cache sync.Map
	return serveUDP(socket, func(request udpMessage) (udpMessage, error) {
		for attempt := range 5 {
			reply, err := askUDP("n1:"+udpPrimaryPort, request, time.Now().Add(10*time.Millisecond<<attempt))
			if err == nil {
				cache.Store(request.Key, reply.Value)
				return reply, nil
			}
			if value, ok := cache.Load(request.Key); ok && args[0] == "stale" && request.F == "get" && attempt == 2 {
				return udpMessage{ID: request.ID, Value: value.(string)}, nil
			}
		}
		return udpMessage{}, errors.New("n1 does not reply")
	})
}

// udpClient is a client of the node at this address.
type udpClient string

// udpClientAt returns the client for a URL, or for an address with any port.
func udpClientAt(address string) udpClient {
	host, _, _ := net.SplitHostPort(address[strings.LastIndexAny(address, "/@")+1:])
	return udpClient(net.JoinHostPort(host, udpClientPort))
}

func (c udpClient) Do(ctx context.Context, op adapter.Op) adapter.Result {
	deadline, _ := ctx.Deadline()
	reply, err := askUDP(string(c), udpMessage{ID: rand.Text(), F: op.F, Key: op.Key, Value: string(op.In)}, deadline)
	switch {
	case err != nil:
		return adapter.Info(err)
	case op.F == "put":
		return adapter.OK(nil, nil)
	}
	return adapter.OK(adapter.Value(reply.Value), nil)
}

func (udpClient) Close() {}

func pingUDPStore(ctx context.Context, address string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	if result := udpClientAt(address).Do(ctx, adapter.Op{F: "get"}); result.Error != "" {
		return errors.New(result.Error)
	}
	return nil
}

// runUDPAdapter is the adapter. It can attach to the store, or start it on a private network. Its argument is a file,
// which its recovery step creates. If REFUSE is set, attaching fails with that text.
func runUDPAdapter(args []string) error {
	nothing := func(context.Context) error { return nil }
	return adapter.Serve(adapter.Store{
		Claim: adapter.Claim{Name: "udpstore", Model: "kv", Level: "linearizable", Ops: []string{"get", "put"},
			Read: "get", StartMS: 60_000, Workloads: []adapter.Workload{{Name: "counter"}}},
		Command: func(adapter.Node) (adapter.Command, error) {
			return adapter.Command{Path: os.Args[0], Args: []string{"udpstore", "correct"}}, nil
		},
		Ping:    pingUDPStore,
		Recover: func(context.Context, adapter.Cluster) error { return os.WriteFile(args[0], nil, 0o644) },
		Attach: func(ctx context.Context, site adapter.Site, c *adapter.Claim) (adapter.Attachment, error) {
			c.Workloads = nil // as if it had found that this server cannot count
			if text := os.Getenv("REFUSE"); text != "" {
				return adapter.Attachment{}, errors.New(text)
			}
			return adapter.Attachment{Create: nothing, Remove: nothing}, pingUDPStore(ctx, site.Addr("n1"))
		},
		Connect: func(_ context.Context, session adapter.Session) (adapter.Client, error) {
			return udpClientAt(session.Address), nil
		},
	}, os.Stdin, os.Stdout)
}
