package dbproxy

// This file accepts the connections of applications and of searches.

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/internal/dbproxy/wire"
)

const dialTimeout = 10 * time.Second

// A Proxy forwards the connections of its routes.
type Proxy struct {
	doors   []door
	gate    gate
	inUse   chan struct{} // has an element while a search is connected
	warner  warner
	clients atomic.Int64 // how many have connected
}

// A door is a listener, with the function that serves each of its connections.
type door struct {
	listener net.Listener
	serve    func(context.Context, net.Conn)
}

// Listen opens the port of each route on a host's address. warn gets the warnings, one at a time.
func Listen(host string, routes []Route, warn func(string)) (*Proxy, error) {
	p := &Proxy{inUse: make(chan struct{}, 1), warner: warner{print: warn, last: map[string]time.Time{}}}
	p.gate.pauseLimit = maxPause
	for _, route := range routes {
		if err := p.listen(host, route); err != nil {
			p.closeDoors()
			return nil, err
		}
	}
	return p, nil
}

func (p *Proxy) listen(host string, route Route) error {
	clients, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(route.Port)))
	if err != nil {
		return fmt.Errorf("cannot listen on port %d: %w", route.Port, cause(err))
	}
	w := &watcher{gate: &p.gate, warner: &p.warner, port: route.Port}
	serve := func(ctx context.Context, client net.Conn) {
		forward(ctx, route, client, connectionWatcher{watcher: w, number: int(p.clients.Add(1))})
	}
	p.doors = append(p.doors, door{listener: clients, serve: serve})
	searches, err := listenForOrders(route.Port)
	if err != nil {
		return err
	}
	p.doors = append(p.doors, door{listener: searches, serve: p.obey})
	return nil
}

// cause strips a network error of the operation and the addresses, which the caller words better.
func cause(err error) error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}

// Serve forwards until ctx ends. Then it closes all ports and connections, and removes its sockets.
func (p *Proxy) Serve(ctx context.Context) {
	var running sync.WaitGroup
	for _, d := range p.doors {
		running.Go(func() { p.accept(ctx, d, &running) })
	}
	<-ctx.Done()
	p.closeDoors()
	running.Wait()
}

func (p *Proxy) closeDoors() {
	for _, d := range p.doors {
		d.listener.Close()
	}
}

func (p *Proxy) accept(ctx context.Context, d door, running *sync.WaitGroup) {
	for {
		conn, err := d.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // such as too many open files, which may pass
			p.warner.warn(fmt.Sprintf("cannot accept a connection: %v", cause(err)))
			time.Sleep(50 * time.Millisecond)
			continue
		}
		running.Go(func() {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			context.AfterFunc(ctx, func() { conn.Close() })
			d.serve(ctx, conn)
		})
	}
}

func forward(ctx context.Context, route Route, client net.Conn, w connectionWatcher) {
	server, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", route.Server)
	if err != nil {
		if ctx.Err() == nil {
			w.Warn(fmt.Sprintf("cannot reach the server at %s: %v", route.Server, cause(err)))
		}
		return
	}
	context.AfterFunc(ctx, func() { server.Close() })
	wire.Relay(protocols[route.Protocol].wire, client, server, w)
}
