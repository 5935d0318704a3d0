package httpadapter

// This file keeps the data of a run apart from all other data: it adds a prefix to every key, and removes the data
// afterwards.

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/adapter"
	"pinyon/internal/lazyregexp"
)

// requestWithin is the time limit of an operation outside the load: in the setup, the trial or the cleanup.
const requestWithin = 5 * time.Second

// namespace is the set of keys that begin with a prefix and an underscore.
type namespace struct {
	prefix string
	// keys is the set of the keys that have been used and not yet removed. It is nil if nothing will be removed.
	keys *sync.Map
	// wholeKeys says that a string in an input or a result counts as a key only if it is nothing else. In a custom
	// workload, any other string may be the store's own, such as a token, and must go back to it unchanged.
	wholeKeys bool

	// The other fields are for a round of a search for races.

	kept      []any        // the value of each of the description's keptNames, or nil
	keptFrom  []*exchange  // the one that gave each of those values, or nil
	keptTexts [][]keptText // those of each value
	jar       *cookieJar   // nil unless the file asks for cookies
	// common is like kept, but has only the values that two rounds have both got, such as the id of the owner of a new
	// project. Those do not name test data.
	common []any
	// isSetUp says that the whole setup has succeeded, and mayBeGone that a later request may have removed its data.
	isSetUp, mayBeGone bool
	addresses          []string // see racer.addressesOf
	hasLostID          bool     // the service has given one of its ids to a later round
	ownPaths           sync.Map // the paths whose items a read has shown to be the round's
	hasBegunWriting    bool     // the setup has come to a part with a write
	isRemoved          bool     // the cleanup has been sent, apart from its logout
	notFound           string   // the first failure of the cleanup that had the status 404 or 410
	// lostVariable is the variable whose request of the setup may have taken effect without a usable reply, or "".
	// setupFailure describes that request.
	lostVariable, setupFailure string
}

// newNamespace returns a namespace, which the store will remove unless it is disposable.
func (s *store) newNamespace(prefix string) *namespace {
	space := &namespace{prefix: prefix, wholeKeys: s.isCustom}
	if !s.disposable {
		space.keys = new(sync.Map)
	}
	return space
}

// qualify returns the name that a key of the workload has in the store.
func (n *namespace) qualify(key string) string {
	key = n.prefix + "_" + key
	if n.keys != nil {
		n.keys.Store(key, true)
	}
	return key
}

// workloadKey matches the keys that workloads put into an input, such as k3 and k0/a, and their common prefix k. No
// other string in an input looks like that.
var workloadKey = lazyregexp.New(`^k(\d|$)`)

// wholeKey matches the key of an operation.
var wholeKey = lazyregexp.New(`^k\d+$`)

// hasKeys reports whether an operation's input has keys inside it.
func hasKeys(in history.Value) bool {
	// In JSON, the strings are among the pieces between quotation marks.
	return slices.ContainsFunc(strings.Split(string(in.AppendText(nil)), `"`), workloadKey().MatchString)
}

// qualifyKeysIn qualifies the keys inside an operation's input, such as the steps of a transaction, in place.
func (n *namespace) qualifyKeysIn(value any) any {
	switch value := value.(type) {
	case string:
		if workloadKey().MatchString(value) && (!n.wholeKeys || wholeKey().MatchString(value)) {
			return n.qualify(value)
		}
	case []any:
		for i, item := range value {
			value[i] = n.qualifyKeysIn(item)
		}
	case map[string]any:
		for name, item := range value {
			value[name] = n.qualifyKeysIn(item)
		}
	}
	return value
}

// encodeUnqualified returns a value as JSON, with the workload's names of the keys.
func (n *namespace) encodeUnqualified(value any) []byte {
	text := encodeJSON(value)
	if len(text) <= len(n.prefix) {
		return text
	}
	pieces := bytes.Split(text, []byte(`"`))
	for i, piece := range pieces {
		if key, found := bytes.CutPrefix(piece, []byte(n.prefix+"_")); found && (!n.wholeKeys || wholeKey().Match(key)) {
			pieces[i] = key
		}
	}
	return bytes.Join(pieces, []byte(`"`))
}

// administer performs the setup or the cleanup, and returns a *trouble unless it succeeds. op may be nil.
func (c *client) administer(ctx context.Context, op *operation, key any) error {
	if op == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, requestWithin)
	defer cancel()
	if result := c.perform(ctx, op, key, nil); result.Outcome != "ok" {
		return c.troubleWith(op, result)
	}
	return nil
}

// cleanUp removes the client's namespace. The cleanup is performed for each key if it uses $key, and otherwise once.
func (c *client) cleanUp(ctx context.Context) error {
	if !c.cleanup.steps[0].uses("$key") {
		return c.administer(ctx, c.cleanup, nil)
	}
	for key := range c.space.keys.Range {
		if err := c.administer(ctx, c.cleanup, key); err != nil {
			return err
		}
		c.space.keys.Delete(key)
	}
	return nil
}

// remove removes all namespaces that may hold data. It tries the node at which the trial has passed, and then each.
func (s *store) remove(ctx context.Context) error {
	if s.leavesData {
		return nil
	}
	for len(s.written) > 0 {
		var first error
		removed := false
		for _, n := range append([]*node{s.writable}, s.nodes...) {
			c := s.adminClient(n, s.written[0])
			err := c.cleanUp(ctx)
			c.Close()
			if removed = err == nil; removed {
				break
			}
			first = cmp.Or(first, err)
		}
		if !removed {
			return first
		}
		s.written = s.written[1:]
	}
	return nil
}

// leaveDataOption lets a file without a cleanup be used on a running store.
var leaveDataOption = adapter.Option{
	Name:    "leave-data",
	Default: "false",
	Values:  []string{"false", "true"},
	Doc:     "with a URL: do not remove the test data afterwards",
}

// checkProtectsData returns an error if the file is unfit for a store that holds other data.
func (s *store) checkProtectsData() error {
	operations := []*operation{s.setup, s.cleanup}
	for _, op := range s.operations {
		operations = append(operations, op)
	}
	err := s.checkConfined(operations, false, "it could touch other data in a store that is already running")
	var remedy string
	switch {
	case s.leavesData:
		return err
	case s.setup != nil && s.cleanup == s.operations["delete"]:
		remedy = "nothing removes what setup creates, so add cleanup under http"
	case s.cleanup == nil:
		remedy = "add delete or cleanup under http"
	case s.cleanup.steps[0].uses("$key") && !s.workloadHasKeys():
		remedy = "the workload " + s.workload.Name + " has no keys, so write a cleanup with $prefix and without $key"
	default:
		return err
	}
	return errors.Join(err, fmt.Errorf("%s does not say how to remove the test data from a running store; "+
		"%s, or give --option leave-data=true", s.source.Path, remedy))
}

// workloadHasKeys reports whether some operation has a key, or keys in its input.
func (d *description) workloadHasKeys() bool {
	samples := d.trialWorkload().Generator(0, "c1")
	return slices.ContainsFunc(d.workload.Ops, func(f string) bool {
		sample := samples.Named(f)
		key, _ := sample.Key.Str()
		return key != "" || hasKeys(sample.In)
	})
}
