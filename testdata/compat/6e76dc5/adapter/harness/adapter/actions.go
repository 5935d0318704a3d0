package adapter

import (
	"context"
	"errors"
)

// This file has what an adapter needs to offer actions: things that an operator does to a running store, such as
// compacting it or replacing a member. Pinyon schedules them like faults, and only on a store that it has started.

// Action is an action that a store declares in its claim. Store.Act performs it.
type Action struct {
	Name string `json:"name"` // lowercase letters, digits and hyphens, as in "move-leader"
	Doc  string `json:"doc,omitempty"`
}

// Two names of actions have a fixed meaning. A store that declares both can have a node replaced: Pinyon asks for
// RemoveMember, kills the node, empties its data directory, asks for AddMember, and starts the node with
// Node.Rejoin set. Neither is ever scheduled alone. Each is repeated until it succeeds, so it must also succeed if
// an earlier attempt has taken effect. AddMember must not return before the node can be started.
const (
	RemoveMember = "remove-member"
	AddMember    = "add-member"
)

// Act is a request to perform an action.
type Act struct {
	Cluster
	Action string // the name of one of the claim's actions
	Node   string // the node to which the action is done
	// Random is a number from 0 to 2^31-1 for any choice that the action makes, such as the revision at which to
	// compact. It is part of the schedule, so a replay makes the same choice.
	Random int64
}

// act handles the request "act".
func (s *server) act(ctx context.Context, request *Request) (effect string, err error) {
	if s.Act == nil {
		return "", errors.New("the claim has actions, but the adapter has no Store.Act")
	}
	return s.Act(ctx, Act{
		Cluster: s.cluster(request),
		Action:  request.Action,
		Node:    request.Node,
		Random:  request.Random,
	})
}
