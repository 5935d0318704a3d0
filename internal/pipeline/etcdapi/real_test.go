package etcdapi_test

// This file compares the model etcd with a real etcd. It sends random requests through etcd's JSON gateway, one at a
// time, and records them. The history must be consistent, also if some answers are replaced by timeouts. It must be a
// violation if one answer is changed or lacks a field, or if a request that etcd refused is recorded as a success.

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/models"
)

var historyCount = flag.Int("etcd.n", 4, "how many histories to record from the real etcd")

// object is a JSON object.
type object = map[string]any

// gateway is the URL of etcd's JSON API.
type gateway string

func freeURL(t *testing.T) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	return "http://" + listener.Addr().String()
}

func startEtcd(t *testing.T) gateway {
	program := os.Getenv("PINYON_ETCD")
	if program == "" {
		t.Skip("it needs a real server; set PINYON_ETCD=etcd")
	}
	client := freeURL(t)
	peer := freeURL(t)
	server := exec.Command(program, "--data-dir", t.TempDir(), "--heartbeat-interval=10", "--election-timeout=100",
		"--listen-client-urls", client, "--advertise-client-urls", client,
		"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", "default="+peer)
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		server.Process.Kill()
		server.Wait()
	})
	g := gateway(client + "/v3/")
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		_, err := g.post("range", object{"key": "a"})
		if err == nil {
			return g
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}

// paths has the place of each operation in the gateway.
var paths = map[string]string{
	"range": "kv/range", "put": "kv/put", "delete": "kv/deleterange", "txn": "kv/txn", "compact": "kv/compaction",
	"lease-grant": "lease/grant", "lease-revoke": "lease/revoke",
}

// post sends a request that is written as in a history, and returns etcd's answer. That is nil if etcd refused.
func (g gateway) post(f string, in object) (answer object, err error) {
	body, _ := json.Marshal(toEtcd(f, in))
	response, err := http.Post(string(g)+paths[f], "application/json", bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	err = json.NewDecoder(response.Body).Decode(&answer)
	switch {
	case response.StatusCode == http.StatusOK:
		return answer, err
	case response.StatusCode < 500 && err == nil:
		return nil, nil
	}
	return nil, fmt.Errorf("%s %s: %s %v", f, body, response.Status, answer)
}

// toEtcd translates a request, or a comparison (f is "compare"), for the gateway.
func toEtcd(f string, in object) object {
	request := object{}
	for name, v := range in {
		switch name {
		case "key", "value":
			request[name] = []byte(v.(string))
		case "end":
			request["range_end"] = []byte(v.(string))
		case "from_key":
			request["range_end"] = []byte{0}
		case "prefix":
			end := []byte(in["key"].(string))
			end[len(end)-1]++
			request["range_end"] = end
		case "op":
		case "compare", "then", "else":
			var list []object
			for _, part := range v.([]object) {
				if name == "compare" {
					list = append(list, toEtcd(name, part))
					continue
				}
				step := part["op"].(string)
				kind := "request_" + strings.Replace(step, "delete", "delete_range", 1)
				list = append(list, object{kind: toEtcd(step, part)})
			}
			request[map[string]string{"compare": "compare", "then": "success", "else": "failure"}[name]] = list
		default:
			request[name] = v
		}
	}
	switch f {
	case "compare":
		request["result"] = slices.Index(operators, in["op"].(string))
		request["target"] = slices.IndexFunc(targets, func(name string) bool { return in[name] != nil })
	case "lease-grant", "lease-revoke":
		request = object{"ID": in["lease"], "TTL": 3600}
	}
	return request
}

// These are in the order of etcd's enumerations.
var (
	operators = []string{"=", ">", "<", "!="}
	targets   = []string{"version", "create_revision", "mod_revision", "value", "lease"}
)

// number reads a number of the gateway, which writes it as a string, and leaves out 0.
func number(v any) int64 {
	text, _ := v.(string)
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

// decodeBytes replaces the base64 of all keys and values in a part of an answer by their text. Apart from that and its
// header, an answer is recorded as etcd sent it, without the fields that are empty.
func decodeBytes(part any) {
	switch part := part.(type) {
	case []any:
		for _, element := range part {
			decodeBytes(element)
		}
	case object:
		for name, v := range part {
			if name == "key" || name == "value" {
				text, _ := base64.StdEncoding.DecodeString(v.(string))
				part[name] = string(text)
			}
			decodeBytes(v)
		}
	}
}

// branchOf returns the steps that a transaction took.
func branchOf(in, out object) []object {
	if out["succeeded"] == true {
		return in["then"].([]object)
	}
	return in["else"].([]object)
}

// generator makes the requests of one history.
type generator struct {
	*rand.Rand
	start, revision int64 // of the store: before the history, and now
	leases          []int64
}

func pick[T any](g *generator, choices ...T) T { return choices[g.IntN(len(choices))] }

func (g *generator) oneIn(n int) bool { return g.IntN(n) == 0 }

func (g *generator) key() string { return pick(g, "/", "/a", "/a/1", "/a/2", "/b", "0", "c") }

// someRevision may be one past the store's.
func (g *generator) someRevision() int64 { return g.start + g.Int64N(g.revision-g.start+2) }

func (g *generator) keys() object {
	in := object{"key": g.key()}
	switch g.IntN(5) {
	case 0:
		in["end"] = g.key()
	case 1, 2:
		in["prefix"] = true
	case 3:
		in["from_key"] = true
	}
	return in
}

func (g *generator) step(f string) object {
	in := g.keys()
	maybe := func(oneIn int, name string, v any) {
		if g.oneIn(oneIn) {
			in[name] = v
		}
	}
	switch f {
	case "range":
		maybe(3, "revision", g.someRevision())
		maybe(3, "limit", 1+g.IntN(2))
		maybe(8, "keys_only", true)
		maybe(8, "count_only", true)
		maybe(3, pick(g, "min_", "max_")+pick(g, "mod_revision", "create_revision"), g.someRevision())
		if g.oneIn(3) {
			in["sort_order"] = pick(g, "ASCEND", "DESCEND")
			in["sort_target"] = pick(g, "KEY", "VERSION", "CREATE", "MOD")
		}
	case "put":
		in = object{"key": g.key(), "value": fmt.Sprint(g.IntN(4))}
		switch g.IntN(20) {
		case 0:
			in = object{"key": g.key(), "ignore_value": true}
		case 1:
			in["ignore_lease"] = true
		case 2, 3, 4, 5, 6, 7:
			in["lease"] = pick(g, g.leases...)
		}
		maybe(2, "prev_kv", true)
	case "delete":
		maybe(2, "prev_kv", true)
	}
	return in
}

func (g *generator) request() (f string, in object) {
	f = pick(g, "put", "put", "put", "put", "put", "range", "range", "range", "delete", "txn", "txn", "txn", "other")
	switch {
	case f == "txn":
		branch := func() (steps []object) {
			for range 1 + g.IntN(3) {
				f := pick(g, "put", "range", "range", "delete")
				step := g.step(f)
				step["op"] = f
				// etcd can crash if a put needs a key that its own transaction has deleted.
				needsKey := step["ignore_value"] != nil || step["ignore_lease"] != nil
				if needsKey && slices.ContainsFunc(steps, func(s object) bool { return s["op"] == "delete" }) {
					continue
				}
				steps = append(steps, step)
			}
			return steps
		}
		comparison := g.keys()
		comparison["op"] = pick(g, operators...)
		values := []any{g.IntN(3), g.someRevision(), g.someRevision(), fmt.Sprint(g.IntN(4)), pick(g, g.leases...)}
		target := g.IntN(len(targets))
		comparison[targets[target]] = values[target]
		return f, object{"compare": []object{comparison}, "then": branch(), "else": branch()}
	case f != "other":
		return f, g.step(f)
	case g.oneIn(4):
		return "compact", object{"revision": g.someRevision()}
	case g.oneIn(3) && len(g.leases) > 1:
		return "lease-revoke", object{"lease": pick(g, g.leases[1:]...)}
	}
	return "lease-grant", object{}
}

// exchange is a request with its answer, which is nil if etcd refused the request.
type exchange struct {
	f       string
	in, out object
}

// line writes the exchange for historyOf. outcome, unless it is "", replaces the answer.
func (e exchange) line(outcome string) string {
	in, _ := json.Marshal(e.in)
	out, _ := json.Marshal(e.out)
	switch {
	case outcome != "":
		out = []byte(outcome)
	case e.out == nil:
		out = []byte("fail")
	}
	return fmt.Sprintf("%s %s %s", e.f, in, out)
}

// record empties the store, and sends it random requests.
func record(t *testing.T, server gateway, g *generator) (exchanges []exchange) {
	send := func(f string, in object) exchange {
		answer, err := server.post(f, in)
		if err != nil {
			t.Fatal(err)
		}
		if answer == nil {
			return exchange{f: f, in: in}
		}
		decodeBytes(answer)
		answer["revision"] = answer["header"].(object)["revision"]
		delete(answer, "header")
		g.revision = number(answer["revision"])
		if f == "lease-grant" {
			g.leases = append(g.leases, number(answer["ID"]))
		}
		return exchange{f, in, answer}
	}
	send("put", object{"key": "a", "value": ""}) // so that the delete makes a revision that was not compacted
	send("delete", object{"key": "\x00", "from_key": true})
	g.start = g.revision
	g.leases = []int64{0}
	for range 40 {
		exchanges = append(exchanges, send(g.request()))
	}
	return exchanges
}

// lackOf begins the kinds of wrong result that consist in leaving fields out.
const lackOf = "lack of "

// wrongResults calls yield with each kind of wrong result for a step that is no transaction. It changes out for each
// call, and then restores it.
func wrongResults(f string, in, out object, yield func(kind string)) {
	try := func(kind string, part object, change func()) {
		right := maps.Clone(part)
		change()
		yield(kind)
		clear(part)
		maps.Copy(part, right)
	}
	plant := func(kind string, part object, name string, wrong any) { try(kind, part, func() { part[name] = wrong }) }
	// omit leaves out the first of the fields, if the part has it, and the others with it.
	omit := func(part object, names ...string) {
		if part[names[0]] != nil {
			try(lackOf+names[0], part, func() {
				maps.DeleteFunc(part, func(name string, _ any) bool { return slices.Contains(names, name) })
			})
		}
	}
	kvs, _ := out["kvs"].([]any)
	switch f {
	case "delete":
		if in["end"] != nil || in["prefix"] != nil || in["from_key"] != nil {
			plant("count of a delete of a range", out, "deleted", number(out["deleted"])+1)
		}
		if previous, _ := out["prev_kvs"].([]any); len(previous) > 0 {
			plant("prev_kvs", out, "prev_kvs", previous[1:])
		}
		omit(out, "deleted", "prev_kvs")
	case "put":
		if previous, _ := out["prev_kv"].(object); previous != nil {
			plant("value of prev_kv", previous, "value", "wrong")
			plant("null for prev_kv", out, "prev_kv", nil)
			omit(out, "prev_kv")
		}
	case "range":
		plant("more", out, "more", out["more"] != true)
		omit(out, "more")
		omit(out, "count", "kvs", "more")
		if len(kvs) == 0 {
			return
		}
		for _, option := range []string{"revision", "sort_order", "min_mod_revision", "max_create_revision"} {
			if in[option] != nil {
				plant("keys of a range with "+option, out, "kvs", kvs[1:])
			}
		}
		if first := kvs[0].(object); in["keys_only"] == nil {
			plant("lease of a key", first, "lease", number(first["lease"])^1)
			omit(first, "lease")
			omit(first, "value")
		}
		if len(kvs) > 1 && (in["sort_target"] == nil || in["sort_target"] == "KEY") {
			plant("order of keys", out, "kvs", slices.Concat(kvs[1:], kvs[:1]))
		}
	}
}

// wrongAnswers is wrongResults for any request.
func (e *exchange) wrongAnswers(yield func(kind string)) {
	switch {
	case e.out == nil && (e.f == "range" || e.f == "put" || e.f == "lease-revoke"):
		e.out = object{"revision": -1}
		yield("success of a refused " + e.f)
		e.out = nil
	case e.out == nil:
	case e.f == "txn":
		for i, step := range branchOf(e.in, e.out) {
			for _, result := range e.out["responses"].([]any)[i].(object) { // it has one field, which names its kind
				wrongResults(step["op"].(string), step, result.(object), func(kind string) { yield(kind + " in a txn") })
			}
		}
		right := e.out
		e.out = object{"succeeded": right["succeeded"] != true}
		yield("outcome of a comparison")
		if right["succeeded"] == true {
			e.out = object{"revision": right["revision"]}
			yield(lackOf + "succeeded")
		}
		e.out = right
	default:
		wrongResults(e.f, e.in, e.out, yield)
	}
}

func load(t *testing.T, text string) *history.Raw {
	h, _, err := importers.Load("-", importers.Options{Stdin: strings.NewReader(text)})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// isViolation checks a history of a store that starts at the given revision. It skips the explanation, which would take
// most of the test's time.
func isViolation(t *testing.T, text, modelName string, start int64) bool {
	model, _ := models.Lookup(modelName)
	s, err := model.Bind(load(t, text), models.Options{Initial: history.Int(start)})
	if err != nil {
		t.Fatal(err)
	}
	level, _ := consistency.LookupLevel("linearizable")
	verdict, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{Mute: true})
	if err != nil {
		t.Fatal(err)
	}
	return verdict.Kind == pinyon.Violation
}

func TestModelAgreesWithRealEtcd(t *testing.T) {
	server := startEtcd(t)
	counts := map[string]int{}
	for seed := range *historyCount {
		g := &generator{Rand: rand.New(rand.NewPCG(uint64(seed), 1))}
		exchanges := record(t, server, g)
		expectPass := func(what string, lines []string, engine string) {
			const want = "consistent"
			counts[want+": "+what]++
			text := historyOf(lines)
			o := pinyon.Options{Init: history.Int(g.start), Engine: engine, NoAdvice: true}
			if verdict, report := check(t, text, o); verdict != want {
				t.Fatalf("seed %d, %s: got %s, want %s, from revision %d\n%s\n%s", seed, what, verdict, want, g.start,
					report, text)
			}
		}
		var lines, withTimeouts []string
		for _, e := range exchanges {
			counts[fmt.Sprintf("requests: %s, refused: %t", e.f, e.out == nil)]++
			lines = append(lines, e.line(""))
			if e.f == "lease-grant" || !g.oneIn(5) {
				withTimeouts = append(withTimeouts, e.line(""))
			} else {
				withTimeouts = append(withTimeouts, e.line("info"))
			}
			if g.oneIn(10) { // a request that was lost on its way
				f, in := g.request()
				withTimeouts = append(withTimeouts, exchange{f: f, in: in}.line("info"))
			}
		}
		for _, engine := range []string{"", "search"} {
			expectPass("as recorded", lines, engine)
			expectPass("with timeouts", withTimeouts, engine)
		}
		planted := map[string]bool{} // each kind is planted once in a history, as late as possible
		for i := range slices.Backward(exchanges) {
			exchanges[i].wrongAnswers(func(kind string) {
				if !planted[kind] {
					planted[kind] = true
					counts["violation: "+kind]++
					text := historyOf(append(slices.Clone(lines[:i]), exchanges[i].line("")))
					model := "etcd"
					if strings.HasPrefix(kind, lackOf) {
						model = "etcd:json"
					}
					if !isViolation(t, text, model, g.start) {
						t.Fatalf("seed %d: a wrong %s was missed, from revision %d\n%s", seed, kind, g.start, text)
					}
				}
			})
		}
	}
	for _, what := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%5d %s", counts[what], what)
	}
}
