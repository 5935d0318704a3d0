package httpadapter

// This file performs operations, and decides their outcomes. An operation has failed only if none of its requests was
// sent, or if a rule of the file says so. It is pending after every other kind of trouble.

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/harness/adapter"
)

// client performs one operation at a time, in one namespace.
type client struct {
	*store
	name        string
	space       *namespace
	own         *node            // every request goes there first
	routes      map[*node]string // the address that this client dials for each node
	connections map[*node]*connection
	wire        []byte // a buffer for requests
	// beforeRepeat, if set, is called before a write follows a redirect that only a rule makes it follow. An error
	// ends the operation.
	beforeRepeat func(context.Context) error
	// beforeSend, if set, is called when a request is ready to be written.
	beforeSend func()
	// afterSend, if set, is called when a request that was sent has its last reply, or has failed.
	afterSend func(*client, *exchange)
	// checkTarget, if set, is called for each request to a running store that must be confined. An error holds it back.
	checkTarget func(context.Context, *client, *operation, *exchange) error
	// resume says where the next operation begins. It is reset by that operation.
	resume resumption

	exchanges []*exchange // those of the latest operation
	cause     error       // why that operation did not succeed; unlike the result's error, it may quote secrets
	repliedAt time.Time   // when the wait for its last reply ended
}

// A resumption is a place in a chain of requests. The zero value is its start.
type resumption struct {
	step     int
	previous any       // the value of $previous there
	earlier  *exchange // the one that gave that value, or nil
}

// Close closes the client's connections.
func (c *client) Close() {
	for _, conn := range c.connections {
		_ = conn.Close()
	}
	clear(c.connections)
}

// connectTo returns a connection to a node that is fit for a request.
func (c *client) connectTo(ctx context.Context, n *node) (*connection, error) {
	if conn := c.connections[n]; conn != nil {
		if conn.isIdle() {
			return conn, nil
		}
		_ = conn.Close()
		delete(c.connections, n)
	}
	conn, err := dial(ctx, c.routes[n], n.tls)
	if err == nil {
		c.connections[n] = conn
	}
	return conn, err
}

// Do performs an operation of the workload.
func (c *client) Do(ctx context.Context, op adapter.Op) adapter.Result {
	described := c.operations[op.F]
	if described == nil {
		return adapter.Fail(fmt.Errorf("the cluster file has no operation %q", op.F))
	}
	var key, in any
	if op.Key != "" {
		key = c.space.qualify(op.Key)
	}
	if len(op.In) > 0 {
		in, _ = decodeJSON(op.In)
		in = c.space.qualifyKeysIn(in)
	}
	return c.perform(ctx, described, key, in)
}

// perform carries out the steps of an operation. key and in are the values of $key and $in.
func (c *client) perform(ctx context.Context, op *operation, key, in any) adapter.Result {
	c.exchanges = c.exchanges[:0]
	c.cause = nil
	start := c.resume
	c.resume = resumption{}
	previous := start.previous
	for i := start.step; ; i++ { // the last step has no rule with next
		x := &exchange{step: op.steps[i], space: c.space, earlier: start.earlier}
		x.values = c.variables(key, in, c.space.prefix, previous, c.space.kept)
		if i > start.step {
			x.earlier = c.lastExchange()
		}
		c.exchanges = append(c.exchanges, x)
		var err error
		x.request, err = x.step.build(ctx, slices.Concat(x.values, c.secretValues))
		mustConfine := !c.disposable && !c.onlyReadsState(op, x.step) && !(c.race != nil && op.onlyReads()) && !x.step.isUnguarded
		if err == nil && mustConfine {
			err = c.checkNamesTestData(ctx, x)
		}
		if err == nil && mustConfine && c.checkTarget != nil {
			err = c.checkTarget(ctx, c, op, x)
		}
		if err != nil {
			return c.unsuccessful(x, i == 0, err)
		}
		var result adapter.Result
		var sent bool
		result, previous, sent, err = c.send(ctx, x)
		if err != nil {
			neverSent := i == 0 && !sent
			refused := x.rule != nil && x.rule.outcome == "fail"
			// A default rule speaks only of one request, and an earlier request may have had an effect.
			return c.unsuccessful(x, neverSent || refused && (i == 0 || !x.rule.inherited), err)
		}
		c.keep(x)
		if x.rule.next == nil {
			return result
		}
	}
}

// variables returns the values of the variables that requests and rules have in common.
func (c *client) variables(key, in, prefix, previous any, kept []any) []any {
	return slices.Concat([]any{key, in, prefix, c.name, previous}, c.optionValues, kept)
}

// unsuccessful returns the result of an operation that ended with an error in the exchange x.
func (c *client) unsuccessful(x *exchange, hadNoEffect bool, err error) adapter.Result {
	c.cause = err
	if hadNoEffect {
		return adapter.Fail(c.safeError(x, err))
	}
	return adapter.Info(c.safeError(x, err))
}

// send sends the request of an exchange, follows its redirects, and interprets the last reply. next is the value for
// the next step. sent is false only if no byte of the request has been written.
func (c *client) send(ctx context.Context, x *exchange) (_ adapter.Result, next any, sent bool, _ error) {
	r := x.request
	at := hop{node: c.own, method: r.method, target: strings.TrimSuffix(c.own.url.EscapedPath(), "/") + r.target}
	var visited []hop
	defer func() {
		if sent && c.afterSend != nil {
			c.afterSend(c, x)
		}
	}()
	for {
		x.node = at.node
		conn, err := c.connectTo(ctx, at.node)
		if err == nil {
			err = ctx.Err()
		}
		if err != nil {
			return adapter.Result{}, nil, visited != nil, err
		}
		visited = append(visited, at)
		c.wire = c.withCookies(x, r, at.target).appendWire(c.wire[:0], at.node, at.target)
		var reusable bool
		x.rule = nil
		if c.beforeSend != nil {
			c.beforeSend()
		}
		x.sentAt = time.Now()
		x.reply, reusable, err = conn.exchange(ctx, r.method, c.wire)
		c.repliedAt = time.Now()
		if !reusable {
			delete(c.connections, at.node)
		}
		if err != nil {
			return adapter.Result{}, nil, true, err
		}
		c.keepCookies(x, r, at.target)
		result, next, err := c.interpret(ctx, x)
		if err != errRedirect {
			return result, next, true, err
		}
		if x.reply.status == http.StatusSeeOther || c.retrievesAfterFound(x) {
			r = r.asRetrieval()
			at.method = r.method
		}
		at.node, at.target, err = c.redirection(at, x.reply.header.Get("Location"))
		if err == nil && (slices.Contains(visited, at) || len(visited) > maxRedirects) {
			err = errors.New("the redirects go in a circle, or are too many")
		}
		if err == nil && c.beforeRepeat != nil && x.step.mayRepeatWrite(x.reply.status) {
			err = c.beforeRepeat(ctx)
		}
		if err != nil {
			return adapter.Result{}, nil, true, err
		}
	}
}

var (
	// errRedirect says that a reply is a redirect to follow.
	errRedirect = errors.New("redirect")
	// errNoRule is in the error about a reply that no rule covers.
	errNoRule = errors.New("no response in the cluster file matches")
)

// interpret finds the rule for the reply of an exchange, and applies it.
func (c *client) interpret(ctx context.Context, x *exchange) (_ adapter.Result, next any, err error) {
	if err := x.reply.decode(); err != nil {
		return adapter.Result{}, nil, err
	}
	s := c.replyScope(ctx, x)
	if x.rule, err = x.step.ruleFor(x.reply.status, s); err != nil {
		return adapter.Result{}, nil, err
	}
	if x.rule == nil && c.race != nil && x.step.suggestsSuccess(x.reply.status) {
		x.rule = &rule{outcome: "ok", inherited: true} // a search for races needs no responses
	}
	switch r := x.rule; {
	case r == nil && x.step.followsByDefault(x.reply.status):
		return adapter.Result{}, nil, errRedirect
	case r == nil && c.race != nil && x.reply.status >= http.StatusBadRequest:
		return adapter.Result{}, nil, fmt.Errorf("status %d", x.reply.status)
	case r == nil:
		return adapter.Result{}, nil, fmt.Errorf("status %d, which %w", x.reply.status, errNoRule)
	case r.outcome == "redirect":
		return adapter.Result{}, nil, cmp.Or(x.step.checkFollowable(x.reply.status), errRedirect)
	case r.outcome != "ok":
		return adapter.Result{}, nil, fmt.Errorf("status %d", x.reply.status)
	case r.next != nil:
		next, err = r.next.evaluate(s)
		return adapter.Result{}, next, err
	}
	result, err := c.resultOf(x, s)
	return result, nil, err
}

// replyScope returns the scope of the rules' expressions. Their input is the body as JSON, or else as a string. So
// an empty body is never null, which .value would take for an absent value.
func (c *client) replyScope(ctx context.Context, x *exchange) scope {
	var headers map[string]any
	if c.readsHeaders {
		headers = map[string]any{}
		for name, values := range x.reply.header {
			headers[strings.ToLower(name)] = strings.Join(values, ", ")
		}
	}
	input, _ := x.reply.value()
	values := slices.Concat(x.values, []any{x.reply.status, headers, string(x.reply.body)})
	if c.readsFields {
		values = append(values, x.reply.page().fields())
	}
	return scope{ctx: ctx, input: input, values: values}
}

// ruleFor returns the first rule that matches a reply, or nil. Those for its status come before those for its class.
func (s *step) ruleFor(status int, reply scope) (*rule, error) {
	code := strconv.Itoa(status)
	isListed := slices.ContainsFunc(s.rules[code], func(r *rule) bool { return !r.inherited })
	for _, key := range []string{code, code[:1] + "xx"} {
		for _, r := range s.rules[key] {
			// A request that says when a status means something does not leave the other cases to a default.
			if isListed && r.inherited && r.when == nil {
				continue
			}
			holds, err := r.when.holds(reply)
			if err != nil {
				return nil, err
			}
			if holds {
				return r, nil
			}
		}
	}
	return nil, nil
}

// resultOf evaluates the output and the hints of an exchange's rule. A hint that is null is left out.
func (c *client) resultOf(x *exchange, s scope) (adapter.Result, error) {
	r := x.rule
	result := adapter.OK(nil, adapter.Hints{})
	size := 0
	encode := func(value any) json.RawMessage {
		text := c.space.encodeUnqualified(value)
		size += len(text)
		return text
	}
	if r.out != nil {
		out, err := r.out.evaluate(s)
		if err != nil {
			return result, err
		}
		x.out = mapLeaves(out, asInteger)
		x.hasOut = true
		result.Out = encode(x.out)
	}
	for name, e := range r.hints {
		hint, err := e.evaluate(s)
		if err != nil {
			return result, err
		}
		if hint != nil {
			result.Hints[name] = encode(mapLeaves(hint, asInteger))
		}
	}
	if size > maxReplySize {
		return result, fmt.Errorf("out and hints are larger than the limit of %d MiB", maxReplySize>>20)
	}
	return result, nil
}
