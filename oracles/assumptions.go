package oracles

// This file says what each built-in oracle assumes about a store's hints. "pinyon oracles NAME" prints these
// sentences. design.go adds those for which stores have other designs.

import (
	"strings"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// atomicRead is false if the hint is fetched by a request of its own, since a write may come in between.
const atomicRead = "A read gets its position together with its value, from one state of the replica."

// assumptionsOf returns the assumptions of the built-in oracle with this name, which may end in bounds.
func assumptionsOf(name string) []order.Assumption {
	const (
		oneLog     = "All keys share one log."
		hintOfRead = "A read reports the number stored with its value, not that of the whole store."

		executesByComponents = "Replicas execute the graph by components, each component by seq, and each batch by pos."
		breaksTiesAlike      = "All replicas break ties of seq alike."
	)
	switch base, _, _ := strings.Cut(name, ":"); base {
	case "applied-index", appliedName:
		return untestable(oneLog)
	case "commit-order":
		return untestable("One clock or counter orders the commits of all keys.")
	case "epaxos":
		return untestable(
			"An instance waits for every instance up to its deps, whatever the key.",
			executesByComponents, breaksTiesAlike)
	case "epaxos-pairs":
		return untestable("No three operations depend on each other in a cycle.")
	case "epaxos-revisited":
		return untestable(
			"An instance waits only for those instances up to its deps that conflict with it and contain a write.",
			"Dependencies never name a read.",
			executesByComponents, breaksTiesAlike,
			"The option -inffix is off.")
	case "erwin":
		return untestable(
			"seqIdx and idx count entries, not bytes, from the start of the log.",
			"An append reports the view in which it got its position, even if it was retried in a later one.")
	case "etcd":
		return untestable(
			"A transaction or a range delete is recorded as one operation, since its writes share a revision.",
			"The revision is never set back, as it is when the cluster is restored from a backup.")
	case "gryff":
		return untestable(
			"Carstamps order all writes of a key, and each read-modify-write gets a new one.",
			"A read reports the carstamp of its value.")
	case "holipaxos":
		return untestable("Every operation, reads included, is executed once, in the instance that it reports.")
	case "mongodb":
		return untestable(hintOfRead)
	case "nats":
		return untestable("The bucket is not deleted and created again.")
	case "postgres":
		return untestable(hintOfRead, "A write takes its lsn after it has locked the row.")
	case "raft":
		return untestable(oneLog,
			"A read reports the term of the last applied entry, not the server's current term.")
	case "redis":
		return untestable(hintOfRead, "A write takes its offset atomically with its effect, as a script does.")
	case "redisraft":
		return untestable(atomicRead,
			"A MULTI is recorded as one operation, since its commands share a log entry.",
			"No command blocks: a BLPOP that waits takes effect later than its log entry.")
	case "skyros":
		return untestable(atomicRead, "A write that is sent again reports the DIdx that it got first.")
	case "zookeeper":
		return untestable(
			"zxid comes from the header of the reply, not from the znode's Stat.",
			"A multi is recorded as one operation, since its writes share a zxid.")
	}
	return nil
}

// untestable returns assumptions without Alternatives. In a history, a store that breaks one of these looks like a
// store with a bug.
func untestable(texts ...string) []order.Assumption {
	return algo.Map(texts, func(text string) order.Assumption { return order.Assumption{Text: text} })
}
