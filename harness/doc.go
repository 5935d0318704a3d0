// Package harness is Pinyon's test harness, behind "pinyon run" and "pinyon sweep". It starts a store, drives it
// with clients, injects faults, and records what the clients saw as a history, which is then checked against the
// level that the store claims.
//
// # How a run works
//
// Record (run.go) is the entry point, and the place to start reading. It takes a Config and a Target, which is the
// store under test (target.go). settings.go fills in what the Config leaves open.
// Record starts the nodes as a cluster, on a network in which every link can fail.
// Clients then perform operations while the nemesis carries out a schedule of faults. At the end the network is
// healed, each key gets a final read at each node, and a Summary is returned. The run's directory (Config.Dir) keeps
// history.jsonl, schedule.jsonl, faults.jsonl, summary.json and the nodes' logs.
//
// A Target is one of the example stores of package kvstores (fixture.go), or an adapter: a separate program that
// speaks JSON Lines (program.go, and package adapter). An adapter can also attach to a store that is already running
// (attach.go). The harness then starts no nodes and no proxies, and the only faults are the user's shell commands
// (commands.go). A run with Config.Endless is continuous, and is checked as it goes (endless.go).
//
// A Target can also come from a cluster file, in which a user gives the shell commands that start each node
// (clusterfile.go). The harness runs those commands, and then attaches an adapter to the nodes. That Target is a
// clusterFileTarget (clusterfile_target.go).
//
// # Faults
//
// schedule.go turns a Config into a faultnet.Request, from which package faultnet plans the schedule. support.go refuses
// faults that the store or the machine cannot take, and support.go lists them for "pinyon faults". Under the profile
// swarm the seed draws the faults, and swarm.go also draws the workload, the store's options and the load.
//
// The nemesis (nemesis.go) carries out each step, and narrate.go words it for the user. A step may first wait for a
// trigger (trigger.go); disktriggers.go holds a node's system call until the fault is in place. nodefaults.go says
// how a kind of fault begins, ends and is verified at a node. These files have the other kinds of step:
//
//	actions.go       the store's maintenance actions
//	replace.go       removing a node from the cluster, and adding it again without its data
//	upgrade.go       restarting a node with another server program
//	faults_disk.go   power failures, damaged files, and slow or failing system calls. outage.go gives the nodes
//	                 their simulated disks and cuts their power, and package internal/disk does the work.
//	faults_clock.go  wrong and drifting clocks; wallclock.go changes those of real servers
//	commands.go      the user's own faults
//
// # What a run checks besides its history
//
//	crash.go        No node may exit by itself, unless it is excused (excuse.go) or crashes are allowed.
//	unavailable.go  The store must recover: after the faults, some node must acknowledge a write, and each node
//	                that should be running must serve a read. service.go tracks when each last did.
//	converge.go     Final reads that differ between nodes are repeated. If the store or the user has promised
//	                convergence, a difference that remains fails the run.
//	lost.go         Acknowledged writes that no node has after recovery are counted. They fail the run if durability
//	                is promised. lost_ledger.go decides whether a final read accounts for a write.
//	                lost_probe.go keeps the write that tests recovery from hiding a loss.
//
// outcome.go saves these findings, so that the run has the same verdict when its directory is checked again.
//
// Statistics do not affect the verdict. An observer (observer.go) passes each operation, and each panic in a node's
// log (logerrors.go), to package runstats, which computes Summary.Statistics. A logFollower (logfollow.go) reads a
// log as it grows, for the observer and for triggers. nodelog.go holds a node's output in memory, and nodelog_file.go
// saves it without secrets (secrets.go).
//
// # The two kinds of network
//
// By default the nodes listen on loopback ports, and each link is a TCP proxy of package faultnet (ports.go).
//
// With Config.PrivateNetwork, and always for a cluster file, the run has a private network instead (private.go, and
// package privatenet). Each node then runs on a host of its own, which is a Linux network namespace with one IP
// address, and all clients share one more host. A switch in our process applies the faults to the packets, of UDP as
// well as TCP. Nothing outside can reach that network, so a run uses a copy of the Target whose clients are inside.
//
// # Rules that hold everywhere
//
//  1. A client knows three outcomes, and never claims more than it can prove: history.OK,
//     history.Fail (certainly no effect) and history.Info (pending: nobody knows). After a
//     pending operation it goes on as a new process.
//  2. What is recorded is written before anything is checked, line by line, as it happens.
//     Times are raw; the resolution of the clock is in the header.
//  3. Where the harness starts the nodes, the addresses that it gives to nodes and clients lead
//     over links that faults can hit. With proxies, the kernel's table of connections confirms
//     that no other address is dialed, unless the claim is Direct. On a private network, every
//     packet between hosts passes the switch. But a client that dials a node's own address, in
//     place of the one that it was given, is on no link and escapes the faults of links.
//  4. A fault counts only when it was seen to work. A run that asked for faults and shows
//     none has tested nothing: it is vacuous.
//  5. Processes, links and ports are released on every way out.
//  6. A node that exits by itself has crashed. One that the harness ended has not.
//
// Each node and adapter runs under a supervisor, which is the importing program executed again. This package's init
// takes it over before main starts, but the init functions of other imported packages may run in it.
//
// # Terms
//
//	node        one server of the store, named n1, n2, ...; clients are c1, c2, ...
//	cluster     the running nodes with their network and disks (cluster.go)
//	link        the connections that one node or client (From) opens to one node (To)
//	topology    the names of the nodes and of the clients, each of which has its own node;
//	            Topology(3, 6) makes one with 3 nodes and 6 clients
//	port        a node's ports have names; every node has adapter.ClientPort
//	routes      the addresses at which one client reaches all nodes, by node and port. They
//	            reach a Target in the context, under routesKey (ports.go).
//	placement   the simulated disk and the host on which a process runs (placement.go)
//	site        the URLs of a store to which an adapter attaches (site.go)
//	endpoint    one node of such a store; a replica is one that only copies another
//	load        the clients' operations, up to the final reads
//	admin       the name under which the harness itself talks to nodes; no fault hits its links
//	frozen      stopped in place after a violation, so that the user can inspect the nodes
//	claim       what a store promises (model, level, oracles) and which operations it has
//	model       the specification of the object, such as "kv" or "queue"; its traits are
//	            facts about it, such as its family or what its workload needs
//	level       the consistency level, such as "linearizable"
//	hint        an extra field of a result, such as a revision, that an oracle turns into order
//	definition  a model, level or oracle, given by its name or as a YAML file. Options.Resolve
//	            loads them; its argument is what a history says of itself, or nil.
//	Operation   has a name F (so f is always the name of an operation), a Key and an input In;
//	            its Result has an Outcome and an output Out, and Never if it can never succeed
//	Value       history.Value, a comparable JSON value; history.Absent means no value at all
//	mix         the weights with which operations are drawn: a list of Shares, each F and Parts
//	workload    the kind of operations in a run, such as "bank" (workloads.go, workload.go)
//	script      makes one client's operations for a workload (scripts*.go)
//	generator   one client's random source. Its methods draw keys and new values, and it
//	            embeds the workload, which has the counters that all clients share.
//	final read  the read of each key after the faults have healed; also "last read"
//	schedule    the planned faults, each a faultnet.Step that begins At a time and lasts For one
//	profile     a named way to plan a schedule from a seed, such as "kill"
//	swarm       the profile in which each seed draws a few other profiles, actions and settings
//	action      maintenance that an operator asks of a running store, such as a compaction. The
//	            store's adapter or cluster file declares it, and a step of the schedule starts it.
//	trigger     an event for which a step waits: a system call on a simulated disk, a line in a
//	            node's log, or the start of an action. The event that came is its Firing.
//	nemesis     carries out the schedule, and gathers each fault's Evidence (nemesis.go)
//	injection   a step that is being carried out, with actual nodes and links in place of placeholders
//	nodeFault   how one kind of fault begins, ends and is verified; a hit is one fault at one node
//	excused     said of a node that may stop or refuse to start, as after damage to its files
//	Evidence    says what a fault Hits, From when To when, whether it was Applied, whether it was
//	            Verified (seen to work), and how many operations succeeded Inside it
//	probe       a ping that shows whether a fault works; unrelated to the command "pinyon probe"
//	recovery    a step that some stores need after faults, such as forcing a quorum (recovery.go);
//	            not the same as the check of recovery, that the store serves again (unavailable.go)
//	scrub       a function that removes secrets from text; Site.scrubber makes one (site.go)
//	notice      a remark to the user that does not affect the verdict
//	caveat      a clause that says what a run that passed has not tested
//	campaign    a sweep: many runs, each described by a Case (campaign.go). campaign_draw.go
//	            records what swarm drew for each.
//	symptom     how a run failed, in words without the run's own numbers, by which a campaign
//	            groups its failures (campaign_symptom.go)
//
// The older files say "fixture" for an example store, "vain" for a run that could test nothing, and "bundle" or
// "folder" for the run's directory. Times of type int64 are nanoseconds since the start of the run. sleep(ctx, d)
// waits, and returns false if ctx ended first. Packages algo and phrase hold small helpers for slices and for
// English text.
//
// # Types and helpers that many files use
//
// A Claim (target.go) has, besides its definitions and defaults for the Config:
//
//	Ops, Read     the names of the store's operations, and of the one that serves as the final read
//	generates     the operations whose inputs the adapter makes, in place of a script
//	Initial       the initial state of the object
//	Startup       the time limit for starting the nodes; 0 stands for startWithin
//	Failover      how long the store needs to replace a lost leader
//	Leaderless    the store has no leader, or cannot name it
//	Direct        the nodes connect to each other without proxies, so no fault can hit their links
//	Recovers      the store has a recovery step
//	Unprivileged  the server refuses to run as root, so under root it runs as the user nobody
//	AllowCrashes  a crash does not fail the run
//	Ports         the names of each node's ports besides the client port
//
// These fields of a Claim are about recovery and faults:
//
//	RecoverWithin     how long the store may take to serve again after the last fault
//	AllowUnavailable  a store that does not recover does not fail the run
//	PrimaryOnly       only a primary serves reads, so the other nodes need not
//	Converges         once writes stop, all nodes come to return the same
//	Durable           no acknowledged write is ever lost
//	Actions           the store's actions
//	Survives          the kinds of fault that it promises to survive, beyond kills, pauses and those of the network
//	Moments, Files    patterns for the log lines and the files at which a fault is most likely to find a bug
//	LogErrors         patterns for the log lines that report a serious error, besides the usual words for panics
//
// A cluster has:
//
//	topo          its topology
//	nodes         by name, each node's spec (its ID, data directory and addresses), its log, its
//	              current process, and its incarnations: a record of each process that it has had
//	network       the proxies
//	private       the private network, which replaces the proxies; otherwise nil
//	attached      the store, if it was already running; otherwise nil
//	addresses()   each node's address on the admin's link
//
// An adapter's process has the type program. openProgram starts it, with a function of the type starter, and asks
// for its claim; program.call sends it a request. A process is stopped while it is paused by SIGSTOP.
//
// oneLine shortens text to one printable line. writeFile replaces a file atomically.
// linesOf(file, 0, -1) returns the nonblank lines from a file's start to its end. An error of the type unsupported
// matches errors.ErrUnsupported.
//
// # What the scripts use
//
// A script embeds its client's generator (workload.go), and through it the workload:
//
//	key(write)    draws one of the run's keys k0, k1, ...; write says that it will be written
//	value()       returns a value to write, which is new unless Config.Values limits them
//	element()     returns one of the values that were written recently
//	rng, keys     are the client's random source, and the number of keys in use
//	client        is the client's name
//	answers(f)    reports whether the store supports the operation f
//	name, role    give the model's name for an operation, and what it does (vocabulary.go)
//	seen          has, by key, the value that this client saw last
//	next, added   are the latest new value, and the number of values that were handed out
//	taken         counts the operations of final reads that found more
//	length        is the length of a log, as far as any client knows
//	first         is the lowest revision that any write has returned
//
// Most scripts embed basicScript, which makes an operation from its name alone. The methods of a script are
// nextOperation, observe (learns from a result), finalRead (makes the next operation of a final read) and progress
// (says whether that read has finished, has advanced, or has stalled and is retried after a pause).
//
// object(fields{...}) builds a JSON object. Of a Value, Elems gives the elements of an array, Get a member of an
// object, Str and Int64 its string or number, Text its JSON, and Label the text by which it serves as a key.
package harness
