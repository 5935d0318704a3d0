package levels

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// orderOnly says how monotonic-writes and writes-follow-reads differ from their source.
const orderOnly = "without the rule that a replica with a write also has those that must precede it"

// family is a named level, perhaps with parameters.
type family struct {
	name, params, doc, source, whyLocal string
	local                               bool
	build                               func(p params) (Level, error)
}

// params are what stands behind the colon of a level's name.
type params struct {
	k     int           // 0: not given
	t     time.Duration // when hasT
	hasT  bool
	words string // what is none of them, for levels that take words
}

// families are the levels, in the order in which lists show them.
var families = slices.Concat(singleFamilies, []family{eventualFamily}, isolationFamilies())

// singleFamilies are the levels of single operations.
var singleFamilies = []family{
	{
		name: "linearizable",
		doc: "All operations appear to run one at a time, in an order that respects real time. If one " +
			"operation returned before another started, it comes first. Each process's operations stay in their " +
			"order, and every result must match the model.",
		source: "Herlihy and Wing, \"Linearizability\", TOPLAS 1990", local: true,
		whyLocal: "real time is an interval order, so per-object orders can be merged (Herlihy and Wing, theorem 1). It includes session order unless ties or clock error blur it; then the history is not split",
		build:    withoutParameters(orderSessionAndRealTime),
	},
	{
		name: "sequential",
		doc: "All operations appear to run one at a time, in an order that keeps each process's own order. " +
			"Real time is ignored, so a read may be stale.",
		source:   "Lamport, \"How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs\", 1979",
		whyLocal: "sessions cross keys: c2 writes y then x, c1 reads the new x and then the old y; each key alone is fine",
		build:    withoutParameters(orderSession),
	},
	{
		name: "ordered-sequential",
		doc: "Like sequential, but writes also follow real time. If any operation returned before a write " +
			"started, it comes before that write. Reads may be stale. This is what ZooKeeper guarantees.",
		source:   "Lev-Ari, Bortnikov, Keidar, Shraer, \"Composing ordered sequential consistency\", IPL 2017, paraphrased: OSC(A), where A is the set of updates",
		whyLocal: "sessions cross keys as in sequential; composition needs a leading update",
		build:    withoutParameters(orderUpdates),
	},
	{
		name: "real-time-writes",
		doc: "Like sequential, but writes follow real time among themselves. If one write returned before " +
			"another started, it comes first. The Pine paper calls this ordered sequential, but it is weaker than " +
			"ordered-sequential: a read may see a write that started after the read returned.",
		source:   "Pine, arXiv 2608.17388, 2026",
		whyLocal: "sessions cross keys as in sequential",
		build:    withoutParameters(orderWrites),
	},
	{
		name: "regular-sequential",
		doc: "Like sequential, but a completed write is never missed. It comes before every write to any " +
			"key, and every read of the same key, that starts after it returned.",
		source: "Named after Helt, Burke, Levy, Lloyd, \"Regular Sequential Serializability and Regular " +
			"Sequential Consistency\", SOSP 2021",
		whyLocal: "sessions and writes of different keys are ordered; it composes only with real-time fences",
		build:    buildRegular(orderRegular, orderWrites),
	},
	{
		name: "bounded-staleness", params: ":k=K | :t=DURATION | :k=K,t=DURATION",
		doc: "Like linearizable, but reads may lag by under k versions, or by a time t. These are the " +
			"definitions from the research literature. To check a promise such as \"reads are at most 200 ms " +
			"behind\", use --max-staleness instead. With k (k-atomicity), a read may return any of the last k " +
			"versions of its key. The initial value counts as a version, and so does every write, even of an equal " +
			"value. With t (delta-atomicity), a read may take effect up to t before it started, so it must follow " +
			"only the operations that returned more than t earlier. All other pairs of operations follow real " +
			"time, and each process's writes stay in order. If you give both k and t, both relaxations apply.",
		source: "Aiyer, Alvisi, Bazzi, \"On the Availability of Non-strict Quorum Systems\", DISC 2005 (k); Golab, Li, Shah, \"Analyzing Consistency Properties for Fun and Profit\", PODC 2011 (t)", local: true,
		whyLocal: "moving the calls of reads keeps real time an interval order, and versions are counted by key",
		build:    buildStaleness,
	},
	{
		name: "single-order", params: ":GUARANTEE+GUARANTEE...",
		doc: "One order of all operations keeps the chosen session guarantees. Each guarantee keeps some " +
			"pairs of a process's operations in order: read-your-writes keeps a write before a later read, " +
			"monotonic-reads a read before a later read, monotonic-writes a write before a later write, and " +
			"writes-follow-reads a read before a later write. All four together are the same as sequential.",
		source:   "Terry et al., \"Session Guarantees for Weakly Consistent Replicated Data\", PDIS 1994, under a single order as in Burckhardt, \"Principles of Eventual Consistency\", 2014",
		whyLocal: "sessions cross keys as in sequential",
		build:    buildGuarantees,
	},
	{
		name: "prefix-sequential",
		doc: "Each read sees some prefix of one order of all writes. That order keeps each process's writes " +
			"in the order in which it made them.",
		source:   "Viotti and Vukolic, \"Consistency in Non-Transactional Distributed Storage Systems\", 2016 (single order and monotonic writes)",
		whyLocal: "the writes of a session cross keys, and compare-and-sets order those of a key",
		build:    withoutParameters(orderGuarantees(monotonicWrites)),
	},
	{
		name:   "prefix-linearizable",
		doc:    "The writes to each key follow real time, and a read may see any prefix of them.",
		source: "Viotti and Vukolic, 2016 (single order and real-time writes), taken per key", local: true,
		whyLocal: "defined per key",
		build:    withoutParameters(orderPrefix),
	},
	{
		name: "timeline",
		doc: "The writes to each key follow real time, and reads may be stale. A read may return an older " +
			"value than an earlier read did, but it cannot see a write that started after the read returned. PNUTS " +
			"calls this read-any.",
		source: "Cooper et al., \"PNUTS: Yahoo!'s Hosted Data Serving Platform\", VLDB 2008", local: true,
		whyLocal: "defined per record",
		build:    withoutParameters(orderTimeline),
	},
	{
		name: "regular",
		doc: "A read returns the latest completed write to its key, or a write that overlaps the read. Each " +
			"key has one order of operations, which all reads share. It respects real time between any two " +
			"operations, unless both are reads. The order of a process's own operations is ignored.",
		source: "Lamport, \"On Interprocess Communication\", 1986; for several writers with one order of the writes, Shao, Welch, Pierce, Lee, \"Multiwriter Consistency Conditions for Shared Memory Registers\", 2011 (write-order)", local: true,
		whyLocal: "defined per key",
		build:    buildRegular(orderRegularRegister, orderTimeline),
	},
	{
		name: "regular-weak",
		doc: "Like regular, but reads need not agree on an order of the writes. Each read is checked on its " +
			"own. It must return the initial value, or the value of a write to its key that did not start after " +
			"the read returned. No other write may lie entirely between that write and the read in real time. A " +
			"successful compare-and-set is also checked as a read.",
		source:   "Shao, Welch, Pierce, Lee, \"Multiwriter Consistency Conditions for Shared Memory Registers\", 2011 (weak); Lamport, \"On Interprocess Communication\", 1986, for one writer",
		local:    true,
		whyLocal: "each read is checked against the writes of its key only",
		build:    viewLevel(0, views.WeakRegular),
	},
	{
		name: "k-linearizability", params: ":k=K",
		doc: "A read misses fewer than k of the writes to its key that returned before it started. Each key " +
			"has one order of operations, in which every result matches the model. If an operation returned before " +
			"a write started, it comes before that write. The order of a process's own operations is ignored. With " +
			"k=1, this is the same as regular. k-atomicity (bounded-staleness:k) is stronger, because it also " +
			"counts writes that had not returned, and respects real time between reads.",
		source: "Viotti and Vukolic, 2016 (single order, real-time writes, K-real-time reads), taken per key and without sessions", local: true,
		whyLocal: "defined per key",
		build:    buildKLinearizability,
	},
	{
		name: "prefix-staleness", params: ":k=K | :t=DURATION | :k=K,t=DURATION",
		doc: "Like ordered-sequential, but with a bound on how far reads may lag. This combines bounded " +
			"staleness with a consistent prefix. With k, a read misses fewer than k of the writes to its key that " +
			"returned before it started. With t, a read comes after every write, to any key, that returned more " +
			"than t before it started. With both, a read misses fewer than k of the writes to its key that " +
			"returned more than t earlier, so meeting either bound is enough.",
		source:   "Viotti and Vukolic, 2016 (single order, sessions, timed visibility or K-real-time reads)",
		whyLocal: "sessions cross keys as in sequential",
		build:    buildPrefixStaleness,
	},
	{
		name: "cosmos-docs", params: ":k=K,t=DURATION",
		doc: "Azure Cosmos DB's bounded staleness, as its documentation describes it. Reads see a " +
			"consistent prefix, and lag by at most k versions of an item or by the time t, whichever is reached " +
			"first. Pinyon checks that prefix-staleness holds both with k+1 and with t. It treats the history as " +
			"one logical partition, whose items are the keys.",
		source:   "Microsoft Learn, \"Choose the right consistency level\", in the module on Azure Cosmos DB",
		whyLocal: "sessions cross keys as in sequential",
		build:    buildCosmosDocs,
	},
	{
		name: "cosmos-tla2018", params: ":k=K",
		doc: "Azure Cosmos DB's bounded staleness, based on Microsoft's first TLA+ specification. All " +
			"writes form one log, and each region has a prefix of it. The prefixes differ by at most k entries, so " +
			"a read misses at most k of the writes, to any key, that returned before it started. Reads within a " +
			"region are monotonic, and an operation's node is its region. If an operation returned before a write " +
			"started, it comes before that write. The specification also requires that clients read their own " +
			"writes, which this level does not check.",
		source: "Microsoft, the invariant BoundedStaleness in cosmos_client.tla, in the repository " +
			"Azure/azure-cosmos-tla",
		whyLocal: "entries of the log are counted over all keys",
		build:    buildCosmos2018,
	},
	{
		name: "cosmos-tla2022", params: ":k=K",
		doc: "Azure Cosmos DB's bounded staleness, as specified by Hackett, Rowe and Kuppe. All writes form " +
			"one log in real-time order, with fewer than k uncommitted entries at its end. A read takes effect " +
			"between its call and its return. It returns its key's value at the commit index or at any later " +
			"entry, that is, after any of the last k prefixes of the log. Reads need not be monotonic. Losing an " +
			"acknowledged write is a violation.",
		source:   "Hackett, Rowe, Kuppe, \"Understanding Inconsistency in Azure Cosmos DB with TLA+\", 2022",
		whyLocal: "entries of the log are counted over all keys",
		build:    buildCosmos2022,
	},
	{
		name:   "safe",
		doc:    "Like regular, but a read that overlaps a write to its key may return anything.",
		source: "Lamport, \"On Interprocess Communication\", 1986", local: true,
		whyLocal: "defined per key",
		build:    buildSafe,
	},
	{
		name: "pram",
		doc: "Each process sees every other process's writes in the order in which they were made. " +
			"Formally, each process has its own order of all writes and its own reads, which respects the order of " +
			"every process. Two processes may see the writes of different processes in different orders.",
		source:   "Lipton and Sandberg, \"PRAM: A Scalable Shared Memory\", 1988; each process's own order keeps all of its session (the Pine paper counts three session guarantees)",
		whyLocal: "sessions cross keys",
		build:    viewLevel(views.Views, views.Pram),
	},
	{
		name: "causal-memory",
		doc: "Each process sees operations in an order of its own that respects causality. That order " +
			"contains the process's reads and the writes in its causal past. The level causal defines these terms.",
		source:   "Ahamad, Neiger, Burns, Kohli, Hutto, \"Causal memory\", 1995; as CM in Bouajjani, Enea, Guerraoui, Hamza, POPL 2017",
		whyLocal: "causality crosses keys",
		build:    causalLevel(views.Memory, views.Views),
	},
	{
		name: "causal-convergence",
		doc: "Like causal, but all processes also agree on one order of the writes. That order respects " +
			"causality, and each read returns the last write to its key in its causal past. This is also called " +
			"causal+.",
		source:   "CCv in Bouajjani, Enea, Guerraoui, Hamza, POPL 2017",
		whyLocal: "causality crosses keys",
		build:    causalLevel(views.Convergence, views.Arbitration),
	},
	{
		name: "causal",
		doc: "No read returns a value that was overwritten in its causal past. An operation's causal past " +
			"contains the earlier operations of its process, the writes that those operations or the operation " +
			"itself read, and their causal pasts in turn. No operation may be in its own causal past.",
		source:   "CC in Bouajjani, Enea, Guerraoui, Hamza, \"On verifying causal consistency\", POPL 2017",
		whyLocal: "causality crosses keys",
		build:    causalLevel(views.Causal, 0),
	},
	{
		name: sessionName,
		doc: "All four session guarantees hold under the same order of all writes. They are " +
			"read-your-writes, monotonic-reads, monotonic-writes and writes-follow-reads. If you check them one by " +
			"one, each may use a different order. To check some of them together, join them with +, as in " +
			"monotonic-reads+monotonic-writes. An oracle constrains the order of the writes. If its positions are " +
			"exact, they also say what each read saw, and any model can be checked. " +
			"A client that sees a write to one key need not see any write to another key, so it " +
			"may see a reply and miss the post that it answers. To forbid that, check causal-convergence.",
		source:   "Terry et al., 1994, " + orderOnly,
		whyLocal: "the order of writes crosses keys",
		build:    sessionLevel(allGuarantees),
	},
	{
		name: "read-your-writes+monotonic-writes",
		doc: "No read returns a write older than its own process's last write to that key. Both guarantees " +
			"must hold under the same order of all writes.",
		source:   "Terry et al., 1994",
		whyLocal: "the order of writes crosses keys",
		build:    sessionLevel(readYourWrites | monotonicWrites),
	},
	{
		name: "read-your-writes",
		doc: "No read returns a write older than its own process's earlier writes to that key. \"Older\" " +
			"refers to one order of all writes, in which the last writer wins. That order ignores real time, so " +
			"check ordered-sequential if one leader orders the writes. It may even swap two writes of " +
			"the same process. No read sees a write that its own process makes later.",
		source:   "Terry et al., \"Session Guarantees for Weakly Consistent Replicated Data\", PDIS 1994, for a convergent store",
		whyLocal: "it is checked as a whole, although no constraint crosses keys",
		build:    sessionLevel(readYourWrites),
	},
	{
		name: "monotonic-reads",
		doc: "No read returns a write older than one that its process has already read from that key. As in " +
			"read-your-writes, \"older\" refers to one order of all writes.",
		source:   "Terry et al., 1994",
		whyLocal: "it is checked as a whole, although no constraint crosses keys",
		build:    sessionLevel(monotonicReads),
	},
	{
		name: "monotonic-writes",
		doc: "One order of all writes keeps each process's writes in the order in which it made them. Reads " +
			"may be arbitrarily stale. A client may see a write and miss an earlier write of the same process, " +
			"which pram forbids.",
		source:   "Terry et al., 1994, " + orderOnly,
		whyLocal: "the order of writes crosses keys",
		build:    sessionLevel(monotonicWrites),
	},
	{
		name: "writes-follow-reads",
		doc: "If a process reads a write, its own later writes come after that write. This must hold in one " +
			"order of all writes. Reads may be arbitrarily stale. A client may see a reply and miss the post that " +
			"it answers, which causal forbids.",
		source:   "Terry et al., 1994, " + orderOnly,
		whyLocal: "the order of writes crosses keys",
		build:    sessionLevel(writesFollowReads),
	},
	{
		name:   "per-key-sequential",
		doc:    "Each key on its own is sequential. This is also called coherence.",
		source: "Goodman, \"Cache Consistency and Sequential Consistency\", 1989", local: true,
		whyLocal: "defined per key",
		build:    withoutParameters(orderSessionPerKey),
	},
}

// Names lists the names of the built-in levels, for help texts and shell completion.
func Names() []string {
	return phrase.Each(families, func(f family) string { return f.name })
}

// Info describes a level for lists and documents.
type Info struct {
	Name, Params, Doc, Source, WhyLocal string
	Local                               bool
}

// Levels describes all built-in levels.
func Levels() []Info {
	return algo.Map(families, func(f family) Info {
		return Info{f.name, f.params, f.doc, f.source, f.whyLocal, f.local}
	})
}

// LookupLevel implements consistency.LookupLevel.
func LookupLevel(name string) (Level, error) {
	if keyword, ok := strings.CutPrefix(name, ":"); ok && keyword != "" { // as Clojure writes it
		name = keyword
	}
	base, rest, hasParams := strings.Cut(name, ":")
	if base == maxStalenessName {
		return MaxStaleness(rest)
	}
	if guarantees, isJoined := strings.CutSuffix(base, "+"+maxStalenessName); isJoined {
		return Level{}, fmt.Errorf("level %q: write the bound first, as in %s:%s+%s", name, maxStalenessName, rest, guarantees)
	}
	if long, ok := aliases[strings.ToLower(base)]; ok {
		base = long
	}
	f, err := familyNamed(base)
	if err != nil {
		return Level{}, err
	}
	p, err := parseParams(rest)
	if err == nil && hasParams && f.params == "" {
		err = fmt.Errorf("it takes no parameters")
	}
	isOptional := !hasParams && strings.HasPrefix(f.params, "[")
	if err == nil && (!hasParams || rest == "") && f.params != "" && !isOptional {
		err = fmt.Errorf("it needs parameters: %s%s", f.name, f.params)
	}
	var l Level
	if err == nil {
		l, err = f.build(p)
	}
	if err != nil {
		return Level{}, fmt.Errorf("level %q: %w", name, err)
	}
	if l.Isolation = txn.LevelNamed(f.name); name == RepeatableRead {
		l.Notice = repeatableReadNotice
	}
	if !l.IsEventual() {
		l.TimeLimit = p.t
	}
	l.Prefix = l.Prefix || f.name == "linearizable"
	l.Name, l.Local, l.Doc, l.Source, l.WhyLocal = f.name+p.String(), f.local, f.doc, f.source, f.whyLocal
	if slices.Contains([]string{"linearizable", "strict-serializable", "bounded-staleness:k=1"}, l.Name) {
		l.linearizableAs = l.Name
	}
	return l, nil
}

func familyNamed(name string) (family, error) {
	if i := slices.IndexFunc(families, func(f family) bool { return f.name == name }); i >= 0 {
		return families[i], nil
	}
	if strings.Contains(name, "+") {
		return conjunction(name)
	}
	return family{}, unknownLevel(name)
}

// maxK is the greatest bound in versions.
const maxK = 1000

func parseParams(text string) (p params, err error) {
	if text == "" {
		return p, nil
	}
	for _, part := range strings.Split(text, ",") {
		name, value, _ := strings.Cut(part, "=")
		switch {
		case name == "k" && p.k > 0, name == "t" && p.hasT:
			return p, fmt.Errorf("duplicate %s", name)
		case name == "k":
			if p.k, err = strconv.Atoi(value); err != nil || p.k < 1 || p.k > maxK {
				return p, fmt.Errorf("k=%s: must be an integer from 1 to %d", value, maxK)
			}
		case name == "t":
			if p.t, err = time.ParseDuration(value); err != nil || p.t < 0 {
				return p, fmt.Errorf("t=%s: expected a duration such as 100ms", value)
			}
			p.hasT = true
		case strings.Contains(part, "=") || p.words != "":
			return p, unknownParameter(part)
		default:
			p.words = part
		}
	}
	return p, nil
}

// String writes the parameters as in a level's name.
func (p params) String() string {
	var parts []string
	if p.k > 0 {
		parts = append(parts, "k="+strconv.Itoa(p.k))
	}
	if p.hasT {
		parts = append(parts, "t="+p.t.String())
	}
	if p.words != "" {
		parts = append(parts, p.words)
	}
	if parts == nil {
		return ""
	}
	return ":" + strings.Join(parts, ",")
}

// only refuses parameters that a level does not take, and missing ones that it
// needs.
func (p params) only(k, t bool) error {
	switch {
	case p.words != "":
		return unknownParameter(p.words)
	case p.k > 0 == k && p.hasT == t:
		return nil
	case k && t:
		return errors.New("it takes both k=K and t=DURATION")
	case k:
		return errors.New("it takes k=K alone")
	}
	return errors.New("it takes t=DURATION alone")
}

func unknownParameter(text string) error {
	return fmt.Errorf("unknown parameter %q; expected k=K or t=DURATION", text)
}

// withoutParameters builds a level without parameters.
func withoutParameters(o func(v *history.View, r *order.Rules) error) func(params) (Level, error) {
	return func(params) (Level, error) { return Level{Order: o}, nil }
}

// buildRegular builds a level whose whole order consists of orderCompletedWrites and the rest.
func buildRegular(whole, rest orderFunc) func(params) (Level, error) {
	return func(params) (Level, error) { return Level{Order: whole}.withConflicts(rest, orderCompletedWrites), nil }
}

func buildGuarantees(p params) (Level, error) {
	chosen, err := parseGuarantees(p.words)
	return Level{Order: orderGuarantees(chosen)}, err
}

func buildSafe(params) (Level, error) {
	return Level{Order: orderRegularRegister, FreeReads: readsOverlappingWrites, Validity: spec.Validity{Name: "safe",
		EagerReads: true,
		Over: func(m spec.Machine, v *history.View) (spec.Machine, error) {
			f := &freeReads{m, readsOverlappingWrites(v)}
			switch can := spec.CapabilitiesOf(m); {
			case can.Nondeterministic != nil:
				return &freeReadSets{f, can.Nondeterministic}, nil
			case can.Tokens != nil && can.Replayer != nil:
				return &freeRegister{f, can.Tokens, can.Replayer}, nil
			}
			return f, nil
		}}}, nil
}

func buildStaleness(p params) (Level, error) {
	if p.words != "" {
		return Level{}, unknownParameter(p.words)
	}
	l := Level{Order: orderSessionAndRealTime, Prefix: true, Bound: p.lagBound()}
	if p.hasT {
		l.Order, l.timed = orderEarlyReads(p.t), true
	}
	if p.k > 0 {
		l.Validity = spec.KStale(p.k)
	}
	if p.k > 1 {
		l.countsVersions = true
		l.Window = &VersionWindow{Versions: p.k, Age: p.t, Aged: p.hasT}
	}
	return l, nil
}

// decideViews decides a level that has no single order of all operations.
type decideViews func(p views.Problem) (spec.Part, error)

// viewLevel builds a level whose passes have the evidence e; 0 if a linearization is not
// worth turning into it.
func viewLevel(e views.Evidence, d decideViews) func(params) (Level, error) {
	return func(params) (Level, error) { return Level{Views: d, Evidence: e}, nil }
}

func causalLevel(s views.Strength, e views.Evidence) func(params) (Level, error) {
	decide := func(p views.Problem) (spec.Part, error) { return views.CausalLevel(p, s) }
	var implied guaranteeBits
	if s == views.Convergence {
		implied = allGuarantees
	}
	return func(params) (Level, error) {
		return Level{Views: decide, Evidence: views.Saw | e, Guarantees: new(implied.guarantees()), Causal: &s}, nil
	}
}
