package httpadapter

// This file sends the request "state", by which the harness compares the replicas.

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// askState returns the state of the node that has the URL address, in the form of adapter.Store.State.
func (s *store) askState(ctx context.Context, address string) (string, error) {
	wanted, err := url.Parse(address)
	i := slices.IndexFunc(s.nodes, func(n *node) bool { return err == nil && n.url.String() == wanted.String() })
	if i < 0 || s.state == nil {
		return "", errors.New("the HTTP client has no request state for this node")
	}
	c := s.adminClient(s.nodes[i], s.load)
	defer c.Close()
	result := c.perform(ctx, s.state, nil, nil)
	if result.Error != "" {
		return "", errors.New(result.Error)
	}
	if slices.ContainsFunc(c.exchanges, func(x *exchange) bool { return x.node != c.own }) {
		return "", errors.New("the request state was redirected, but each node must answer for itself")
	}
	out, _ := result.Out.(json.RawMessage)
	value, _ := decodeJSON(out)
	if value == nil {
		return "", errors.New("the out of state is missing or null; expected a position, or [POSITION, DIGEST]")
	}
	return stateText(value), nil
}

// stateText converts the output of the request to a text such as "1042 9f3c". The harness refuses what is malformed.
func stateText(out any) string {
	pair, _ := out.([]any)
	if len(pair) != 2 {
		return asText(out)
	}
	digest := asText(pair[1])
	if len(strings.Fields(digest)) != 1 || strings.ContainsAny(digest, "[{") { // it is the data itself
		digest = fmt.Sprintf("%.8x", sha256.Sum256([]byte(digest)))
	}
	return asText(pair[0]) + " " + digest
}

// onlyReadsState reports whether a step asks for a node's state and cannot change data. Such a request need not name
// the run's prefix.
func (s *store) onlyReadsState(op *operation, request *step) bool {
	return op == s.state && request.method == http.MethodGet
}
