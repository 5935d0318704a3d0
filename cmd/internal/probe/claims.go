package probe

import (
	"cmp"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// This file holds what the manuals of S3 and of the key-value stores promise. A broken guarantee fails the probe
// only if it was promised, so the report cites these claims with their sources. The claims of SQL servers come from
// their adapter instead.

// Claim is a promise in a store's own manual.
type Claim struct {
	Store string `json:"-"`  // the adapter's name for the store, such as "etcd"
	Of    string `json:"of"` // the part or feature of the store that the promise is about
	// Level is the promise as one of Pinyon's levels. It is empty for a key-value store, whose level depends on the
	// options in force; see promisedLevel.
	Level  string `json:"level,omitempty"`
	Says   string `json:"says"`   // the manual's statement, paraphrased
	Source string `json:"source"` // the URL of that statement
}

const (
	s3Guide  = "https://docs.aws.amazon.com/AmazonS3/latest/userguide/"
	redisDoc = "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/"
)

// claims lists the promises of each store, in the columns Store, Of, Level, Says and Source. Any server that speaks
// S3 is checked against Amazon's manual for the requests that it accepts, since its clients cannot tell it from
// Amazon's service.
var claims = []Claim{
	{"s3", "reads and listings", "", "a read or listing that begins after a write or delete has returned shows it",
		s3Guide + "Welcome.html#ConsistencyModel"},
	{"s3", "bodies", "", "an update of one key is atomic: a read during a write gets the old object or the new one",
		s3Guide + "Welcome.html#ConsistencyModel"},
	{"s3", "multipart uploads", "", "a completed upload becomes the object, " +
		"unless another write of its key arrived since it began", s3Guide + "mpuoverview.html"},
	{"s3", "conditional writes", "", "a put or a multipart completion whose condition fails is refused, " +
		"and of concurrent ones the first wins", s3Guide + "conditional-writes.html"},
	{"s3", "conditional deletes", "", "a delete whose If-Match is not the object's ETag is refused",
		s3Guide + "conditional-deletes.html"},
	{"etcd", "every member", "", "all operations but watches are linearizable by default; " +
		"serializable reads may be stale", "https://etcd.io/docs/v3.5/learning/api_guarantees/"},
	{"consul", "consistent reads", "", "they are strongly consistent without caveats; default reads may be stale " +
		"after a change of leader, and stale reads at any time",
		"https://developer.hashicorp.com/consul/api-docs/features/consistency"},
	{"redis", "the primary", "", "it runs each script atomically, and nothing else meanwhile",
		"https://redis.io/docs/latest/develop/programmability/eval-intro/"},
	{"redis", "a failover", "", "it can lose acknowledged writes, even with WAIT", redisDoc},
	{"redis", "replicas", "", "they apply the primary's stream of commands, asynchronously", redisDoc},
	{"valkey", "a failover", "", "it can lose acknowledged writes, even with WAIT",
		"https://valkey.io/topics/replication/"},
	{"valkey", "replicas", "", "they apply the primary's stream of commands, asynchronously",
		"https://valkey.io/topics/replication/"},
	{"zookeeper", "every server", "", "writes are linearizable; reads are sequentially consistent, and may be stale",
		"https://zookeeper.apache.org/doc/current/zookeeperInternals.html"},
	{"mongodb", "the primary", "", "a document is linearizable with read concern linearizable and write concern " +
		"majority", "https://www.mongodb.com/docs/manual/core/read-isolation-consistency-recency/"},
	{"nats", "direct gets", "", "a follower may serve them, so a client need not read its own writes",
		"https://docs.nats.io/nats-concepts/jetstream/key-value-store"},
	{"nats", "gets from the leader", "", "they may be stale after a change of leader",
		"https://github.com/nats-io/nats-architecture-and-design/blob/main/adr/ADR-56.md"},
}

// citeManual copies the claims of the named store into the report.
func (p *probe) citeManual(store string) {
	p.report.Claims = algo.Filter(claims, func(c Claim) bool { return c.Store == store })
}

// promisedLevel returns the level that a key-value store's manual promises, as the user has configured the store.
//
// An adapter claims linearizability even with an option that gives it up, so that pinyon run can show what the
// option costs. A probe checks the store only against what the manual says, which is then that writes are ordered
// and reads may be stale. A level that the user has declared overrides all this.
func (p *probe) promisedLevel() string {
	if p.DeclaredLevel != "" {
		return p.DeclaredLevel
	}
	// differs reports whether a store option is set, and to another value than its strongest, which is the default.
	differs := func(option, strongest string) bool { return cmp.Or(p.Options[option], strongest) != strongest }
	readsMayBeStale := false
	switch p.Claim.Name {
	case "etcd":
		readsMayBeStale = differs("reads", "linearizable")
	case "consul":
		readsMayBeStale = differs("reads", "consistent")
	case "mongodb":
		readsMayBeStale = differs("read-concern", "linearizable") || differs("write-concern", "majority")
	// A get may be stale after a change of leader, and the probe cannot tell whether the leader changed.
	case "nats":
		readsMayBeStale = len(p.Endpoints) > 1
	}
	if readsMayBeStale {
		return "timeline"
	}
	return cmp.Or(p.Claim.Level, "linearizable")
}

// detectFailover looks for a failover of Redis or Valkey in the hints of an operation on key. Their adapter gives each
// write the hint "replid", the replication ID of the primary, and a new primary takes a new ID.
func (p *probe) detectFailover(key history.Value, hints []history.Hint) {
	if p.Claim.Name != "redis" && p.Claim.Name != "valkey" {
		return
	}
	shard := ""
	if p.MayBeSharded { // each shard has its own primary, so only IDs of the same key can be compared
		shard = key.Text()
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, hint := range hints {
		if hint.Name == "replid" {
			id := hint.Value.Text()
			p.firstReplicationID[shard] = cmp.Or(p.firstReplicationID[shard], id)
			p.failedOver = p.failedOver || id != p.firstReplicationID[shard]
		}
	}
}

// disclaimAfterFailover marks the broken guarantees as not claimed if detectFailover has seen a failover,
// in which the manual allows acknowledged writes to be lost. A level that the user has declared stays claimed.
func (p *probe) disclaimAfterFailover() {
	if !p.failedOver || p.DeclaredLevel != "" {
		return
	}
	for i, f := range p.report.Findings {
		if f.State == Broken {
			p.report.Findings[i].Claimed = false
		}
	}
	p.report.Notes = append(p.report.Notes, "The primary changed or restarted during the probe. "+
		"The store's manual says that this can lose acknowledged writes, "+
		"so the violations do not count against its claims.")
}
