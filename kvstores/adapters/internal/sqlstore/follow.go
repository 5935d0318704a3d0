package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/endpoint"
	"pinyon/kvstores/adapters/internal/route"
)

// This file lets clients follow the primary through failovers, as an application does whose connection string names
// several hosts. A client keeps its primary for as long as that node answers and says that it takes writes, even if
// another has been promoted meanwhile, since that is where commits get lost. Otherwise it asks the other nodes in
// turn. It searches only before it sends an operation, so no operation is ever sent twice.
//
// In a user's store, a replica that takes writes may have been detached for some other purpose. So there, no node
// becomes the primary while a known primary still answers as one.

// trustRoleFor is how long a client relies on what a node has said of its role. A MySQL server keeps its connections
// when it becomes a replica, and may even go on accepting writes on them.
const trustRoleFor = time.Second

// searchPause is how long a client waits after it has found no primary, so that it does not flood the nodes.
const searchPause = 100 * time.Millisecond

// primaries is what the clients of a store have found out together about who takes writes.
type primaries struct {
	candidates []string // the nodes that may be the primary or become it

	mutex sync.Mutex
	// leads has an entry for each node that has been seen as a primary, which says whether it still was when last asked.
	leads      map[string]bool
	silent     map[string]bool // whether a node failed to answer when last asked
	newest     string          // the node that was last seen to become the primary
	promotions int             // how often a node was seen to become the primary
	// doubts has endpoint.Role.DoubtfulPromotion for each node to which that applied when it was last asked.
	doubts map[string]string
}

// followFailovers makes the clients follow the primary, if the store has one primary and replicas that could take
// over. If the user has named the nodes to write to, clients write nowhere else.
func (s *Store) followFailovers(nodes []string) {
	s.primaries = nil
	// Any other node, such as a second node of Galera, takes writes without a failover.
	candidates := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool {
		return !slices.Contains(s.Writable, node) && !s.rolesAtAttach[node].Replica
	})
	if s.writableIsNamed() || s.writers > 1 || len(candidates) == len(s.Writable) {
		return
	}
	s.primaries = &primaries{candidates: candidates, newest: s.Writable[0],
		leads: map[string]bool{}, silent: map[string]bool{}, doubts: map[string]string{}}
	for _, node := range s.Writable {
		s.primaries.leads[node] = true
	}
}

// note records whether a node has said that it is a primary.
func (p *primaries) note(node string, isPrimary bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.leads[node] == isPrimary {
		return
	}
	p.leads[node] = isPrimary
	if isPrimary {
		p.newest = node
		p.promotions++
	}
}

// noteSilence records whether a node has failed to answer.
func (p *primaries) noteSilence(node string, isSilent bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.silent[node] = isSilent
}

// noteDoubt records whether a node with this role may have been promoted, although it counts as a replica.
func (p *primaries) noteDoubt(node string, role endpoint.Role) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	delete(p.doubts, node)
	if role.FinishPromotion != "" {
		p.doubts[node] = role.DoubtfulPromotion(node)
	}
}

// whyNoneFound returns the error of a search that has found no primary, for the given reasons. If some node may be the
// primary after all, it is Pinyon that refuses, and not the store. The error then matches adapter.ErrPermanent.
func (p *primaries) whyNoneFound(reasons []string) error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	var doubts []string
	for _, node := range p.candidates {
		if p.doubts[node] != "" && !p.silent[node] {
			doubts = append(doubts, p.doubts[node])
		}
	}
	if doubts != nil {
		return adapter.Permanent(errors.New(strings.Join(doubts, ". ")))
	}
	return fmt.Errorf("found no primary: %s", strings.Join(reasons, "; "))
}

// whyNotPromote returns an error if a node is not known as a primary, and another has neither failed nor stepped down.
func (p *primaries) whyNotPromote(node string) error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, other := range p.candidates {
		if !p.leads[node] && p.leads[other] && !p.silent[other] {
			return fmt.Errorf("%s takes writes, but %s is still the primary", node, other)
		}
	}
	return nil
}

// hasLed reports whether a node has ever been seen as a primary.
func (p *primaries) hasLed(node string) bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	_, seen := p.leads[node]
	return seen
}

// latest returns the node that was last seen to become the primary, and the number of promotions so far.
func (p *primaries) latest() (node string, promotions int) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.newest, p.promotions
}

// roleCheck records that a node has said, on a connection that is still open, whether it is a primary.
type roleCheck struct {
	at         time.Time
	promotions int   // primaries.promotions just before the question
	notPrimary error // why the node must not be written to, or nil
}

// follow chooses the node and the connection for an operation. After an error, nothing of the operation has been sent.
func (c *client) follow(ctx context.Context, reads bool) error {
	known := c.store.primaries
	// A former primary may show commits that no other node has, until it has been rewound. No replica promises
	// that, so the clients of such a node read at the primary instead.
	if reads && !known.hasLed(c.Node) {
		notPrimary, err := c.visit(ctx, c.Node, trustRoleFor)
		c.atReplica = notPrimary != nil
		if err == nil && !c.atReplica {
			c.primary = c.Node
		}
		return err
	}
	c.atReplica = false
	if c.primary == "" {
		c.primary, _ = known.latest()
		if known.hasLed(c.Node) {
			c.primary = c.Node
		}
	}
	var reasons []string
	trust := trustRoleFor
	for range known.candidates {
		notPrimary, err := c.visit(ctx, c.primary, trust)
		switch {
		case err != nil:
			reasons = append(reasons, fmt.Sprintf("%s: %v", c.primary, err))
		case notPrimary != nil:
			reasons = append(reasons, notPrimary.Error())
		default:
			return nil
		}
		// A node that does not answer uses up the operation's time. The next operation then begins with the next node.
		c.primary = known.candidates[(slices.Index(known.candidates, c.primary)+1)%len(known.candidates)]
		trust = searchPause
		if ctx.Err() != nil {
			break
		}
	}
	route.Pause(ctx, searchPause)
	return known.whyNoneFound(reasons)
}

// visit makes a node the one at which the operation runs, and returns why it must not be written to, if so. It asks
// the node again unless the last answer is younger than trust. The error says that the node did not answer.
func (c *client) visit(ctx context.Context, node string, trust time.Duration) (notPrimary, err error) {
	c.node = node
	c.conn, err = c.To(ctx, node)
	if err != nil {
		c.store.primaries.noteSilence(node, true)
		return nil, err
	}
	// After a promotion, every client asks again. So once a write has gone to the new primary, no operation begins at
	// an old one that has stepped down, where a read would be stale through no fault of the store.
	_, promotions := c.store.primaries.latest()
	if last, ok := c.checks[node]; ok && last.promotions == promotions && time.Since(last.at) < trust {
		return last.notPrimary, nil
	}
	server, err := c.store.Identify(ctx, c.conn)
	c.store.primaries.noteSilence(node, err != nil)
	if err != nil {
		c.Drop(node)
		return nil, err
	}
	notPrimary = c.store.whyNotFollow(node, server)
	c.store.primaries.note(node, notPrimary == nil)
	c.store.primaries.noteDoubt(node, server.Role)
	c.checks[node] = roleCheck{at: time.Now(), promotions: promotions, notPrimary: notPrimary}
	return notPrimary, nil
}

// whyNotFollow returns why clients must not write to a node that describes itself as server, or nil if they may.
func (s *Store) whyNotFollow(node string, server Server) error {
	role := server.Role
	if s.disposable {
		role = endpoint.AsOneCluster([]endpoint.Role{role})[0]
	}
	switch {
	case role.Replica:
		return fmt.Errorf("%s is a replica now", node)
	case role.ReadOnly: // the first step of a switchover, which does not stop a privileged user
		return fmt.Errorf("%s is read-only", node)
	case role.Unreadable != nil || !slices.Contains(s.primaries.candidates, node):
		return fmt.Errorf("%s is not known to be the primary", node)
	}
	if server.Hazard != nil || s.disposable {
		return server.Hazard
	}
	return s.primaries.whyNotPromote(node)
}

// promotionNotice says which replicas have become the primary, or "". The level that lets the clients of a replica
// read stale values is fixed before the run, so it still applies to them afterwards.
func (s *Store) promotionNotice() string {
	promoted := slices.DeleteFunc(slices.Clone(s.primaries.candidates), func(node string) bool {
		return slices.Contains(s.Writable, node) || !s.primaries.hasLed(node)
	})
	if len(promoted) == 0 {
		return ""
	}
	return strings.Join(promoted, " and ") + " became the primary during the run, but the default level " +
		"still allows stale reads there, as at a replica"
}
