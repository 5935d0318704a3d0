// Package leader finds the leader of a replicated store whose nodes may be down or paused. Pinyon's test harness
// asks an adapter for the leader (adapter.Store.Leader) when a fault is to hit it. A term is the number of an
// election, as in Raft; a later leader has a higher term.
package leader
