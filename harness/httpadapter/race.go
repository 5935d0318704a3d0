package httpadapter

// This file plays the rounds of a search for races; see package race. Each round has a namespace of its own.

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/race"
	"pinyon/internal/algo"
	"pinyon/internal/dbproxy"
	"pinyon/internal/opname"
)

// RaceStore returns the adapter for harness.FindRaces. Like Store, it must be given a file in adapter.Config.
func RaceStore() adapter.Store {
	r := newRacer()
	return adapter.Store{
		Configure: r.configure,
		Attach:    r.attach,
		Connect: func(_ context.Context, session adapter.Session) (adapter.Client, error) {
			if session.Name == race.Monitor {
				return &r.monitor, nil
			}
			return r, nil
		},
	}
}

// racer is a race.Service, and the client of its adapter that does the work.
type racer struct {
	*store
	name    string // with which the prefix of each round begins
	timeout time.Duration
	clients [2]*client
	// rounds has the namespaces that may hold data.
	rounds map[int]*namespace
	// first is the namespace of round 0. twin is set up and removed beside it, to find namespace.common.
	first, twin *namespace
	guard       guard
	session     session
	monitor     monitor
	// earlierAddresses has the addressesOf all rounds so far, and reusesIDs says that a round has got one of them again.
	earlierAddresses map[string]bool
	reusesIDs        bool
	usualRedirects   map[*step]string // see isNewRedirect
	// isSilent says that a cleanup has got no reply, or only that the service is busy, since the latest setup.
	isSilent      bool
	failureOfRest error // see removeRest

	proxy            *dbproxy.Control // nil without one
	backgroundShapes []string         // see race.API
}

const defaultRaceTimeout = 10 * time.Second

func newRacer() *racer {
	return &racer{
		store: &store{},
		// Applications limit the length and the characters of names.
		name:    "pinyon" + strings.ToLower(rand.Text()[:7]),
		timeout: defaultRaceTimeout,
		rounds:  map[int]*namespace{},
		guard:   guard{passes: map[*step][]*namespace{}},
		session: session{isDone: map[*operation]bool{}, kept: map[int]*exchange{}},

		earlierAddresses: map[string]bool{},
		usualRedirects:   map[*step]string{},
	}
}

func (r *racer) configure(config adapter.Config, claim *adapter.Claim) (err error) {
	if config.File == nil {
		return errNoFile
	}
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(100) // unlike the adapter of a run, this one may hold large replies
	}
	if r.description, err = parseForRaces(*config.File); err != nil {
		return err
	}
	return r.adoptConfig(config, claim)
}

func (r *racer) attach(ctx context.Context, site adapter.Site, _ *adapter.Claim) (adapter.Attachment, error) {
	if !r.disposable {
		if err := r.checkRaceProtectsData(); err != nil {
			return adapter.Attachment{}, err
		}
	}
	if err := r.reachNodes(ctx, site); err != nil {
		return adapter.Attachment{}, err
	}
	for i := range r.clients {
		r.clients[i] = r.adminClient(r.nodes[0], nil)
		r.clients[i].name = fmt.Sprint("c", i+1)
		r.clients[i].checkTarget = r.checkTarget
	}
	return adapter.Attachment{
		Touches:  "under the prefix " + r.name,
		Removal:  "delete everything whose name begins with " + r.name,
		CreateMS: time.Minute.Milliseconds(),
		Create:   r.awaitService,
		Remove:   r.removeRest,
		Stays:    r.leavesData,
	}, nil
}

// awaitService returns an error while nodes that have just been started cannot serve a setup yet. Any other failure is
// left to the trial.
func (r *racer) awaitService(ctx context.Context) error {
	if !r.disposable {
		return nil
	}
	err := r.setUp(ctx, r.newRound("wait"))
	if problem, isTrouble := errors.AsType[*trouble](err); isTrouble && problem.kind == unavailable {
		return err
	}
	return nil
}

// Do calls the method of race.Service that op names.
func (r *racer) Do(ctx context.Context, op adapter.Op) adapter.Result {
	if op.F == "Play" && r.proxy != nil {
		// This process outlives a killed Pinyon, but the application must not stay paused meanwhile.
		stop := context.AfterFunc(ctx, func() { _ = r.proxy.Close() })
		defer stop()
	}
	// If Pinyon is killed, a setup must still get its reply, whose ids the cleanup needs.
	ctx = context.WithoutCancel(ctx)
	switch op.F {
	case "Describe":
		return serveCall(ctx, op, r.Describe)
	case "Play":
		return serveCall(ctx, op, func(ctx context.Context, p race.Plan) (race.Played, error) {
			return race.PlayedOf(r.Play(ctx, p))
		})
	case "Read":
		return serveCall(ctx, op, r.Read)
	case "Remove":
		return serveCall(ctx, op, r.Remove)
	case "Release":
		return serveCall(ctx, op, func(ctx context.Context, round int) (bool, error) { return true, r.Release(ctx, round) })
	}
	return adapter.Fail(fmt.Errorf("unknown operation %q", op.F))
}

func serveCall[In, Out any](ctx context.Context, op adapter.Op, method func(context.Context, In) (Out, error)) adapter.Result {
	var in In
	if err := json.Unmarshal(op.In, &in); err != nil {
		return adapter.Fail(err)
	}
	out, err := method(ctx, in)
	if err != nil {
		return adapter.Info(err)
	}
	return adapter.OK(out, nil)
}

// Close lets go of the proxy, and closes the connections.
func (r *racer) Close() {
	if r.proxy != nil {
		_ = r.proxy.Close() // it has nothing left to send
	}
	r.closeConnections()
}

// closeConnections closes those to the service, which a later request opens again.
func (r *racer) closeConnections() {
	for _, c := range r.clients {
		c.Close()
	}
}

// Describe implements race.Service.
func (r *racer) Describe(ctx context.Context, s race.Settings) (race.API, error) {
	if s.Proxy != 0 {
		if err := r.connectToProxy(ctx, s.Proxy); err != nil {
			return race.API{}, err
		}
	}
	r.timeout = cmp.Or(s.Timeout, time.Duration(r.claim.TimeoutMS)*time.Millisecond, defaultRaceTimeout)
	for _, c := range r.clients {
		if s.ListsRequests {
			c.afterSend = r.monitor.noteRequest
		}
	}
	api := race.API{Unused: r.race.unused, Reads: algo.Map(r.race.reads, func(op *operation) string { return op.name.Text })}
	api.RemovesData = !r.disposable && !r.leavesData
	api.Prefix = r.name
	api.BackgroundShapes = r.backgroundShapes
	for _, op := range r.race.writes {
		// The defaults count too, since they may give each client its own credentials.
		dependsOnClient := op.uses("$in") || strings.Contains(string(r.source.Data), "$client") ||
			strings.Contains(string(r.source.Data), "{client}")
		api.Writes = append(api.Writes, race.Write{Name: op.name.Text, DependsOnClient: dependsOnClient})
	}
	return api, nil
}

func (r *racer) newRound(suffix string) *namespace {
	count := len(r.keptNames)
	space := &namespace{
		prefix: r.name + suffix, kept: make([]any, count), keptFrom: make([]*exchange, count), keptTexts: make([][]keptText, count),
	}
	if r.race.keepsCookies {
		space.jar = newCookieJar()
	}
	r.session.join(space)
	if r.first != nil {
		space.common = r.first.common
	}
	return space
}

// perform has a client perform an operation on the data of a round, at the node with this index.
func (r *racer) perform(ctx context.Context, client, node int, space *namespace, op *operation) adapter.Result {
	c := r.clients[client]
	c.space = space
	c.own = r.nodes[node%len(r.nodes)]
	// With these values of $key and $in, the file of a key-value store works as it is.
	var in any = client + 1
	if opname.KindOf(op.name.Text) == opname.Cas {
		in = []any{nil, in}
	}
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	return c.perform(ctx, op, space.roundKey(), in)
}

// setUp performs the setup in one namespace. Given two, it takes each step in both, and notes what their replies have
// in common before any request can use it.
func (r *racer) setUp(ctx context.Context, spaces ...*namespace) error {
	r.isSilent = false
	for _, op := range r.race.setups {
		for _, space := range spaces {
			result := r.performSetup(ctx, space, op)
			if len(spaces) == 2 {
				spaces[0].common = commonPart(spaces[0].kept, spaces[1].kept)
				spaces[1].common = spaces[0].common
			}
			if result.Outcome == "ok" {
				continue
			}
			c := r.clients[0]
			failure := c.troubleWith(op, result)
			x := c.lastExchange()
			if !x.sentAt.IsZero() && !x.step.onlyReads && !x.isRefused() && !x.isThrottled() {
				space.lostVariable = x.step.keptAs
				space.setupFailure = failure.Error()
			}
			if space != spaces[0] && x.isRefused() {
				return fmt.Errorf("a request worked once, but not twice, so check that each unique field uses $prefix, "+
					"and that any quota allows the data of two rounds: %w", failure)
			}
			return failure
		}
	}
	for _, space := range spaces {
		space.isSetUp = true
	}
	return nil
}

// performSetup performs one part of the setup, unless that has "once" and has been performed before.
func (r *racer) performSetup(ctx context.Context, space *namespace, op *operation) adapter.Result {
	if r.session.isDone[op] {
		r.session.join(space) // the twin was made before that
		return adapter.OK(nil, nil)
	}
	space.hasBegunWriting = space.hasBegunWriting || !op.onlyReads()
	cookiesBefore := space.cookieChanges()
	result := r.performWithinLimit(ctx, 0, space, op)
	if op.isOnce() && result.Outcome == "ok" {
		r.session.adopt(op, space, cookiesBefore)
	}
	return result
}

// Play implements race.Service.
func (r *racer) Play(ctx context.Context, p race.Plan) ([]race.Reply, error) {
	if r.rounds[p.Round] == nil {
		if err := r.makeData(ctx, p.Round); err != nil {
			return nil, err
		}
	}
	return r.playCalls(ctx, p)
}

// makeData performs the setup of a round.
func (r *racer) makeData(ctx context.Context, round int) error {
	// All suffixes are equally long, so that no prefix begins with another.
	space := r.newRound(fmt.Sprintf("%04s", strconv.FormatInt(int64(round), 36)))
	r.rounds[round] = space
	spaces := []*namespace{space}
	if round == 0 {
		r.first = space
		r.twin = r.newRound("twin")
		spaces = append(spaces, r.twin)
	}
	err := r.setUp(ctx, spaces...)
	for _, space := range spaces {
		r.noteReusedIDs(ctx, space) // half a setup can take an id too
	}
	if err != nil && !isHeldBack(r.clients[0].cause) {
		return race.SetupError(err.Error())
	}
	return err
}

// playCalls makes the calls of a round whose setup has been performed.
func (r *racer) playCalls(ctx context.Context, p race.Plan) ([]race.Reply, error) {
	space := r.rounds[p.Round]
	space.mayBeGone = len(p.Calls) > 0
	results := make([]adapter.Result, len(p.Calls))
	call := func(i int, c race.Call) {
		// The clients are at different nodes, since a mutex protects only one process.
		results[i] = r.perform(ctx, c.Client, p.Round+c.Client, space, r.operations[c.Write])
		// Some servers, such as Puma, keep a worker waiting for the next request on a connection, and so delay the others.
		if p.IsConcurrent || c.Client == 1 {
			r.clients[c.Client].Close()
		}
	}
	began := time.Now()
	seen := &trace{}
	err := r.makeCalls(ctx, p, seen, call)
	if err == nil && r.proxy != nil && len(p.Calls) > 0 {
		err = r.finishTrace(p, seen)
	}
	if err != nil {
		return nil, proxyError(err)
	}
	if len(seen.Statements) >= dbproxy.MaxLog {
		return nil, fmt.Errorf("a round has filled the proxy's log of %d statements; see that nobody else uses the service", dbproxy.MaxLog)
	}
	var replies []race.Reply
	for i, call := range p.Calls {
		c := r.clients[call.Client]
		// A later request may lack a value because of the other call, but the first one depends only on the file.
		if c.exchanges[0].request == nil || isHeldBack(c.cause) {
			return nil, c.troubleWith(r.operations[call.Write], results[i])
		}
		reply := c.raceReply(results[i], began)
		if r.proxy != nil {
			seen.addTo(&reply, p, i)
		}
		if c.lastExchange().leadsToLogin() && reply.Error == "" {
			reply.Error = fmt.Sprintf("status %d, which leads to a login. If that is a success, add responses: {%[1]d: ok}", reply.Status)
			reply.IsRefusal = !c.hasWrittenEarlier()
		}
		// That is how the file of a key-value store says that a compare-and-set was refused.
		if reply.Out != "" && reply.Value == false && !r.operations[call.Write].onlyReads() {
			reply.Error = fmt.Sprintf("status %d, with the result false", reply.Status)
			reply.IsRefusal = !c.hasWrittenEarlier()
		}
		replies = append(replies, reply)
	}
	return replies, nil
}

// makeCalls makes the calls of a round as it is planned. It notes in seen how far the proxy's log had come at each step,
// and returns only the errors of the proxy.
func (r *racer) makeCalls(ctx context.Context, p race.Plan, seen *trace, call func(int, race.Call)) (err error) {
	if p.IsConcurrent { // a call that waits for the other's lock may take as long as both
		defer func(usual time.Duration) { r.timeout = usual }(r.timeout)
		r.timeout *= 2
	}
	if p.Pause != nil {
		return r.pauseCall(ctx, p, seen, call)
	}
	if p.IsConcurrent {
		if r.proxy != nil {
			err = r.beginLog(nil)
		}
		r.together(p, call)
		return err
	}
	if p.Job != nil {
		// If the held statement is the call's own after all, or the job has a lock, the hold must end by itself.
		release := time.AfterFunc(2*longestQuietWait+mostLooks*p.Job.Patience, func() { _ = r.proxy.Release() })
		defer func() {
			release.Stop()
			err = cmp.Or(err, r.proxy.Release())
		}()
	}
	for i, c := range p.Calls {
		r.clients[1-c.Client].Close() // for the reason given in playCalls
		if r.proxy == nil {
			call(i, c)
		} else if err := r.traceCall(ctx, p, i, seen, call); err != nil {
			return err
		}
		// The status 202 says that a job will do the work. The jobs of two calls could race as well as the calls.
		if i+1 < len(p.Calls) && p.Job == nil && r.clients[c.Client].lastExchange().status() == http.StatusAccepted {
			time.Sleep(p.Settle)
		}
	}
	return nil
}

// noteReusedIDs marks the earlier rounds that make the same request for their data as the new round space.
// It also sets reusesIDs.
func (r *racer) noteReusedIDs(ctx context.Context, space *namespace) {
	for i, address := range r.addressesOf(ctx, space) {
		isSameInAllRounds := r.addressesOf(ctx, r.first)[i] == r.addressesOf(ctx, r.twin)[i]
		if address == "" || isSameInAllRounds {
			continue
		}
		r.reusesIDs = r.reusesIDs || r.earlierAddresses[fmt.Sprint(i, address)]
		r.earlierAddresses[fmt.Sprint(i, address)] = true
		for _, earlier := range r.rounds {
			if earlier != space && slices.Contains(r.addressesOf(ctx, earlier), address) {
				earlier.hasLostID = true
			}
		}
	}
}

// addressesOf returns the target and the body of the first request of each operation, for the data of a round.
func (r *racer) addressesOf(ctx context.Context, space *namespace) []string {
	if space.addresses == nil {
		values := r.clients[0].variables(space.roundKey(), nil, space.prefix, nil, space.kept)
		space.addresses = algo.Map(slices.Concat(r.race.writes, r.race.reads, r.race.cleanups), func(op *operation) string {
			built, err := op.steps[0].build(ctx, slices.Concat(values, r.secretValues))
			if err != nil {
				return "" // the operation reports that when it is performed
			}
			return built.target + " " + string(built.body)
		})
	}
	return space.addresses
}

// roundKey returns the value of $key in a round.
func (n *namespace) roundKey() string { return n.prefix + "_k0" }

// together makes two calls at once. Both have built their requests and opened their connections before either sends.
func (r *racer) together(p race.Plan, call func(int, race.Call)) {
	// A server gives a connection to one of its processes. Two old ones might both belong to the same, in every round,
	// and a mutex of that process would then hide the race.
	r.closeConnections()
	var ready sync.WaitGroup
	ready.Add(len(p.Calls))
	delays := []time.Duration{-p.Offset, p.Offset}
	async.Each(p.Calls, func(i int, one race.Call) {
		c := r.clients[one.Client]
		arrive := sync.OnceFunc(ready.Done)
		defer arrive() // a call that fails early must not keep the other waiting
		c.beforeSend = sync.OnceFunc(func() {
			arrive()
			ready.Wait()
			time.Sleep(delays[i])
		})
		call(i, one)
		c.beforeSend = nil
	})
}

// Read implements race.Service.
func (r *racer) Read(ctx context.Context, round int) (replies []race.Reply, _ error) {
	space := r.rounds[round]
	if round == race.Unmade {
		space = r.newRound("none")
		space.kept = r.first.kept
		space.keptTexts = r.first.keptTexts
		space.jar = r.first.jar
	}
	if space.hasLostID {
		return []race.Reply{}, nil
	}
	for _, op := range r.race.reads {
		if round == race.Unmade && r.needsIDs(ctx, op) {
			replies = append(replies, race.Reply{})
			continue
		}
		result := r.performWithinLimit(ctx, 0, space, op)
		replies = append(replies, r.clients[0].raceReply(result, time.Now()))
	}
	return replies, nil
}

// needsIDs reports whether a read names something by an id that the setup has made.
func (r *racer) needsIDs(ctx context.Context, read *operation) bool {
	withIDsOfTwin := &namespace{prefix: r.first.prefix, kept: r.twin.kept}
	at := len(r.race.writes) + slices.Index(r.race.reads, read)
	return r.addressesOf(ctx, r.first)[at] != r.addressesOf(ctx, withIDsOfTwin)[at]
}
