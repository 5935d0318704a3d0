package main

// This file sends requests to the HTTP API of one Consul agent, and says which errors show that a write had no effect.

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"

	"pinyon/kvstores/adapters/internal/endpoint"
	"pinyon/kvstores/adapters/internal/route"
)

// Two of the consistency modes of a read, as its URL names them. A read that names neither has the mode "default".
const (
	consistentMode = "consistent"
	staleMode      = "stale"
)

const maxReplyBytes = 1 << 20

var errNotConsul = errors.New("the reply is not one of Consul's HTTP API; check the port, which is usually 8500")

// agent is a connection to one agent, which is opened when it is needed.
type agent struct {
	base  url.URL // only the scheme and the host, so that an error may quote it
	token string
	http  *http.Client
}

// entry is what Consul stores under a key. The zero value stands for an absent key.
type entry struct {
	Value       []byte
	ModifyIndex uint64
}

// change is an operation of Consul's transaction API.
type change struct {
	Verb  string
	Key   string
	Value []byte `json:",omitempty"`
	// Flags is a number that Consul stores with the value, without giving it a meaning.
	Flags uint64 `json:",omitempty"`
	Index uint64 `json:",omitempty"` // for the verb cas, the expected ModifyIndex
}

// reply is an agent's response to a request.
type reply struct {
	status int
	header http.Header
	body   []byte
}

// Error describes a reply whose status is not the expected one.
func (r *reply) Error() string {
	reason := string(bytes.TrimSpace(r.body))
	var rollback struct{ Errors []struct{ What string } }
	if json.Unmarshal(r.body, &rollback) == nil && len(rollback.Errors) > 0 {
		reason = rollback.Errors[0].What
	}
	text := fmt.Sprintf("HTTP status %d: %.200q", r.status, reason)
	// A transaction that lacks a permission is rolled back, and so has the status Conflict.
	if r.status == http.StatusForbidden || strings.HasPrefix(reason, "Permission denied") {
		text += "; put a token in PINYON_PASSWORD, and if it may only write under some prefix, " +
			"end the URL with ?prefix=PREFIX"
	}
	return text
}

// parse parses an agent's URL, which may have the parameter prefix.
func parse(address string) (endpoint.Endpoint, error) {
	e, err := endpoint.Parse(address, "8500", "prefix")
	if err == nil && e.Path != "" {
		err = errors.New("a Consul URL has no path; to write under a prefix, add ?prefix=PREFIX")
	}
	return e, err
}

// openAgent prepares requests to the agent at a URL. The token is the URL's password, or else its user part.
func openAgent(_ context.Context, address string) (*agent, error) {
	e, err := parse(address)
	if err != nil {
		return nil, err
	}
	base := url.URL{Scheme: "http", Host: e.Host}
	if e.TLS != nil {
		base.Scheme = "https"
	}
	// The client uses no proxy and follows no redirect, so the token goes only to the endpoint that was given.
	client := &http.Client{
		Transport:     &http.Transport{TLSClientConfig: e.TLS, DisableCompression: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return &agent{base: base, token: cmp.Or(e.Password, e.User), http: client}, nil
}

func (a *agent) Close() error {
	a.http.CloseIdleConnections()
	return nil
}

// send makes one request. Package http does not repeat a PUT once it has sent any part of it.
func (a *agent) send(ctx context.Context, method, path, query string, body []byte) (*reply, error) {
	target := a.base
	target.Path = path
	target.RawQuery = query
	request, err := http.NewRequestWithContext(ctx, method, target.String(), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	if a.token != "" {
		request.Header.Set("X-Consul-Token", a.token)
	}
	response, err := a.http.Do(request)
	if couldNotConnect(err) {
		route.Pause(ctx, route.RefusedPause)
	}
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxReplyBytes))
	return &reply{status: response.StatusCode, header: response.Header, body: text}, err
}

// peers returns the Raft addresses of the servers in the agent's datacenter.
func (a *agent) peers(ctx context.Context) (addresses []string, _ error) {
	r, err := a.send(ctx, http.MethodGet, "/v1/status/peers", "", nil)
	switch {
	case err != nil:
		return nil, err
	case r.status != http.StatusOK && r.status != http.StatusNotFound:
		return nil, r
	case r.status == http.StatusNotFound || json.Unmarshal(r.body, &addresses) != nil:
		return nil, errNotConsul
	}
	return addresses, nil
}

// read returns a key's entry, in a consistency mode.
func (a *agent) read(ctx context.Context, key, mode string) (entry, error) {
	query := ""
	if mode == consistentMode || mode == staleMode {
		query = mode
	}
	r, err := a.send(ctx, http.MethodGet, "/v1/kv/"+key, query, nil)
	if err != nil {
		return entry{}, err
	}
	// Without the header, the status may come from a proxy, and says nothing about the key.
	if r.status == http.StatusNotFound && r.header.Get("X-Consul-Index") != "" {
		return entry{}, nil
	}
	if r.status != http.StatusOK {
		return entry{}, r
	}
	var entries []entry
	if json.Unmarshal(r.body, &entries) != nil || len(entries) != 1 {
		return entry{}, errNotConsul
	}
	return entries[0], nil
}

// write makes a change, and returns the key's new entry without its value. It sends a transaction of one operation,
// because the reply to a plain write lacks the index.
func (a *agent) write(ctx context.Context, wanted change) (entry, error) {
	body, _ := json.Marshal([]map[string]change{{"KV": wanted}}) // strings, bytes and integers always encode
	r, err := a.send(ctx, http.MethodPut, "/v1/txn", "", body)
	if err != nil {
		return entry{}, err
	}
	if r.status != http.StatusOK {
		return entry{}, r
	}
	var outcome struct{ Results []struct{ KV entry } }
	if json.Unmarshal(r.body, &outcome) != nil {
		return entry{}, errNotConsul
	}
	if len(outcome.Results) == 0 { // as after a delete
		return entry{}, nil
	}
	return outcome.Results[0].KV, nil
}

// hadNoEffect reports whether the error of a write shows that Consul did not apply the write, and never will. The
// status Conflict means that a transaction was rolled back. After a server error, such as "leadership lost", the write
// may still commit.
func hadNoEffect(err error) bool {
	if r, ok := errors.AsType[*reply](err); ok {
		return r.status == http.StatusConflict || r.status == http.StatusForbidden
	}
	return couldNotConnect(err)
}

func couldNotConnect(err error) bool {
	var failure *net.OpError
	return errors.As(err, &failure) && failure.Op == "dial"
}
