package httpadapter

// This file sends one request over one connection, in HTTP/1.1. It does without http.Transport, which sends a request
// again if a reused connection breaks, obeys proxy variables, and does not tell whether a request has left.

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
)

// maxReplySize limits a reply, with its headers.
const maxReplySize = 8 << 20

var errTooLarge = fmt.Errorf("the reply is larger than the limit of %d MiB", maxReplySize>>20)

// reply is a complete response.
type reply struct {
	status int
	header http.Header
	body   []byte

	// These keep the results of value and page, which are costly for a large body.
	decodeOnce, parseOnce sync.Once
	decoded               any
	isJSON                bool
	parsed                *page
}

// connection is an open connection to a node.
type connection struct {
	net.Conn
	limited io.LimitedReader
	reader  *bufio.Reader
	// readable gets a value once the server has sent something or closed the connection. Between two requests, either
	// makes the connection useless. Until then, a goroutine owns the reader.
	readable chan error
}

// dial opens a connection. If config is not nil, it also completes the handshake of TLS.
func dial(ctx context.Context, address string, config *tls.Config) (*connection, error) {
	open := new(net.Dialer).DialContext
	if config != nil {
		open = (&tls.Dialer{Config: config}).DialContext
	}
	conn, err := open(ctx, "tcp", address)
	if err != nil {
		return nil, explainTLS(err)
	}
	c := &connection{Conn: conn, limited: io.LimitedReader{R: conn}, readable: make(chan error, 1)}
	c.reader = bufio.NewReader(&c.limited)
	c.watch()
	return c, nil
}

// watch waits in the background for the first byte of the next reply.
func (c *connection) watch() {
	c.limited.N = maxReplySize
	go func() {
		_, err := c.reader.Peek(1)
		c.readable <- err
	}()
}

// isIdle reports whether the connection can take a request, as far as is known.
func (c *connection) isIdle() bool { return len(c.readable) == 0 }

// exchange writes a request and reads its reply. Unless it reports that the connection is reusable, it has closed it.
func (c *connection) exchange(ctx context.Context, method string, request []byte) (_ *reply, reusable bool, _ error) {
	stop := context.AfterFunc(ctx, func() { _ = c.Close() })
	r, closes, err := c.roundTrip(method, request)
	if stop() && err == nil && !closes && c.reader.Buffered() == 0 {
		c.watch()
		return r, true, nil
	}
	_ = c.Close()
	switch {
	case err != nil && ctx.Err() != nil:
		err = fmt.Errorf("no reply: %w", ctx.Err())
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		err = errors.New("the server closed the connection before its reply was complete")
	}
	return r, false, explainTLS(err) // in TLS 1.3, the server refuses a client only after the handshake
}

// roundTrip does the work of exchange. closes says that the server takes no further request on this connection.
func (c *connection) roundTrip(method string, request []byte) (_ *reply, closes bool, err error) {
	if _, err := c.Write(request); err != nil {
		// The connection is broken, so the reader ends too. It may have got the server's reason.
		if reason, isKnown := errors.AsType[tlsError](explainTLS(<-c.readable)); isKnown {
			return nil, true, reason
		}
		return nil, true, err
	}
	if err := <-c.readable; err != nil {
		return nil, true, err
	}
	var response *http.Response
	for err == nil && (response == nil || response.StatusCode < http.StatusOK) { // a status 1xx precedes the reply
		response, err = http.ReadResponse(c.reader, &http.Request{Method: method})
		if err == nil && response.StatusCode == http.StatusSwitchingProtocols { // what follows is not HTTP
			err = errors.New("status 101: the server has switched to another protocol than HTTP/1.1")
		}
	}
	var body []byte
	if err == nil {
		body, err = io.ReadAll(response.Body)
	}
	if c.limited.N <= 0 {
		err = errTooLarge
	}
	if err != nil {
		return nil, true, err
	}
	return &reply{status: response.StatusCode, header: response.Header, body: body}, response.Close, nil
}
