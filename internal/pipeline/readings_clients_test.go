package pipeline_test

// The law of clients: however a real client words the results of a store, a correct store gets no violation, and a
// faulty one does not pass without a warning. The flags that a message offers give the verdicts that it promises.

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

// plainCall is one call of a simulated store, before a client has worded its result.
type plainCall struct {
	process int
	f, in   string
	// says is "yes", "no", "done", "nothing" or "count" for a result that a client may word in its own way, and else
	// "".
	says    string
	plain   string // the result as the manual asks for it
	number  int    // a position, a length or a version that the client may return with a success
	pending bool
}

// simulatedStore returns the next call. If lies is set, the store may do the wrong thing.
type simulatedStore func(random *rand.Rand, lies bool) plainCall

func decision(process int, f, in string, yes bool, number int) plainCall {
	says := map[bool]string{true: "yes", false: "no"}[yes]
	return plainCall{process: process, f: f, in: in, says: says, plain: strconv.FormatBool(yes), number: number}
}

func lockStore(acquire string) func() simulatedStore {
	return func() simulatedStore {
		holder := -1
		stamp := 0
		return func(random *rand.Rand, lies bool) plainCall {
			process := random.IntN(3)
			if process == holder {
				holder = -1
				return plainCall{process: process, f: "unlock", says: "done"}
			}
			granted := holder < 0 != lies
			if granted {
				holder = process
				stamp += 256
			}
			return decision(process, cmp.Or(acquire, []string{"lock", "try-lock"}[process%2]), "", granted, stamp)
		}
	}
}

// queueStore refuses an element if it is full. With a capacity of 0, it never is.
func queueStore(capacity int) func() simulatedStore {
	return func() simulatedStore {
		var queue []string
		return func(random *rand.Rand, lies bool) plainCall {
			process := random.IntN(3)
			if random.IntN(5) < 3 {
				element := strconv.Itoa(random.IntN(6) * 7)
				c := decision(process, "enqueue", element, capacity == 0 || len(queue) < capacity != lies, len(queue))
				if c.says == "yes" {
					queue = append(queue, element)
				}
				return c
			}
			if len(queue) == 0 || lies {
				return plainCall{process: process, f: "dequeue", says: "nothing", plain: "null"}
			}
			front := queue[0]
			queue = queue[1:]
			return plainCall{process: process, f: "dequeue", plain: front}
		}
	}
}

// counterStore has increments that return the new count or, if statuses is set, only succeed.
func counterStore(statuses bool) func() simulatedStore {
	return func() simulatedStore {
		count := 0
		return func(random *rand.Rand, lies bool) plainCall {
			process := random.IntN(3)
			if count > 0 && random.IntN(3) == 0 {
				return plainCall{process: process, f: "get", says: "count", plain: strconv.Itoa(count), number: count}
			}
			c := plainCall{process: process, f: "incr", plain: strconv.Itoa(count + 1)}
			if statuses {
				c = plainCall{process: process, f: "incr", says: "done"}
			}
			if !lies {
				count++
			}
			return c
		}
	}
}

func versionedStore() simulatedStore {
	version := 0
	return func(random *rand.Rand, lies bool) plainCall {
		process := random.IntN(3)
		if version > 0 && random.IntN(3) == 0 {
			return plainCall{process: process, f: "get", plain: fmt.Sprintf(`["v",%d]`, version)}
		}
		expected := max(0, version-random.IntN(4)/3)
		stored := expected == version != lies
		if stored {
			version++
		}
		return decision(process, "put", fmt.Sprintf(`["v",%d]`, expected), stored, version)
	}
}

func swapStore() simulatedStore {
	value := "null"
	return func(random *rand.Rand, lies bool) plainCall {
		process := random.IntN(3)
		values := []string{"null", "5", "6"}
		if random.IntN(3) == 0 {
			return plainCall{process: process, f: "get", says: map[string]string{"null": "nothing"}[value], plain: value}
		}
		from, to := values[random.IntN(3)], values[1+random.IntN(2)]
		swapped := from == value != lies
		if swapped {
			value = to
		}
		return decision(process, "cas", "["+from+","+to+"]", swapped, 0)
	}
}

// client is how a library words results. In words, N stands for the number of the call, and M for N plus one.
// The entry "value" is the wrapper, with a %s, around any other plain result.
type client struct {
	name, model string
	store       func() simulatedStore
	words       map[string]string
	answers     string // what its user would state
}

func answering(yes, no string, more ...string) map[string]string {
	words := map[string]string{"yes": yes, "no": no}
	for i := 0; i < len(more); i += 2 {
		words[more[i]] = more[i+1]
	}
	return words
}

const bounded = "queue:capacity=2"

var clients = []client{
	{"Redis SET NX", "mutex", lockStore("lock"), answering(`"OK"`, "null"), "lock:null=refused,*=ok"},
	{"StampedLock", "mutex", lockStore("lock"), answering("N", "0"), "lock:0=refused,*=ok"},
	{"StampedLock's try", "mutex", lockStore(""), answering("N", "0"), "lock:0=refused,*=ok,try-lock:0=refused,*=ok"},
	{"pthread", "mutex", lockStore("try-lock"), answering("0", "16", "done", "0"), "*:0=ok,*=refused"},
	{"pthread, both calls", "mutex", lockStore(""), answering("0", "16", "done", "0"), "*:0=ok,*=refused"},
	{"flock(2)", "mutex", lockStore("try-lock"), answering("0", "-1", "done", "0"), "*:0=ok,*=refused"},
	{"flock(1)", "mutex", lockStore("lock"), answering("0", "1"), "lock:0=ok,*=refused"},
	{"GET_LOCK", "mutex", lockStore("lock"), answering("1", "0"), "lock:1=ok,0=refused"},
	{"WaitForSingleObject", "mutex", lockStore("lock"), answering("0", "258"), "lock:0=ok,*=refused"},
	{"Redisson's script", "mutex", lockStore("lock"), answering("null", "29500"), "lock:null=ok,*=refused"},
	{"lock over HTTP", "mutex", lockStore("lock"), answering("202", "429"), "lock:202=ok,400..=refused"},
	{"lock with its own words", "mutex", lockStore("lock"), answering(`"MINE"`, `"THEIRS"`), "lock:MINE=ok,*=refused"},
	{"202 and 429", bounded, queueStore(2), answering("202", "429"), "enqueue:202=ok,*=refused"},
	{"positions", bounded, queueStore(2), answering("N", "false"), "enqueue:*=ok"},
	{"positions, never full", "queue:capacity=99", queueStore(99), answering("N", "false"), "enqueue:*=ok"},
	{"counts", bounded, queueStore(2), answering("1", "0"), "enqueue:1=ok,0=refused"},
	{"new length or 0", bounded, queueStore(2), answering("M", "0"), "enqueue:0=refused,*=ok"},
	{"mq_send", bounded, queueStore(2), answering("0", "-1", "nothing", "-1"), "enqueue:0=ok,-1=refused,dequeue:-1=null"},
	{"EAGAIN", bounded, queueStore(2), answering("0", "11"), "enqueue:0=ok,*=refused"},
	{"always 0", "queue:capacity=99", queueStore(99), answering("0", "false"), "enqueue:0=ok"},
	{"RPUSH and -1", "queue", queueStore(0), answering("M", "", "nothing", "-1"), "dequeue:-1=null"},
	{"Python's None", "queue", queueStore(0), answering("null", "", "nothing", `"None"`), "dequeue:None=null"},
	{"PHP's false", "queue", queueStore(0), answering("M", "", "nothing", "false"), "dequeue:false=null"},
	{"SQS", "queue", queueStore(0), answering("M", "", "nothing", "{}"), "dequeue:{}=null"},
	{"queue over HTTP", "queue", queueStore(0), answering("201", "", "nothing", "204"), "dequeue:204=null"},
	{"mq_receive", "queue", queueStore(0), answering("0", "", "nothing", `"EAGAIN"`), "dequeue:EAGAIN=null"},
	{"increment over HTTP", "counter", counterStore(true), map[string]string{"done": "200"}, "incr:*=ignored"},
	{"row count of an increment", "counter", counterStore(true), map[string]string{"done": "1"}, "incr:*=ignored"},
	{"exit status of an increment", "kv", counterStore(true), map[string]string{"done": "0"}, "incr:*=ignored"},
	{"INCR and GET", "kv", counterStore(false), map[string]string{"count": `"N"`}, "get:*=number,incr:*=value"},
	{"JDBC", "versioned-kv", versionedStore, answering("1", "0"), "put:1=ok,0=refused"},
	{"version or 0", "versioned-kv", versionedStore, answering("N", "0"), "put:0=refused,*=value"},
	{"conditional PUT", "versioned-kv", versionedStore, answering("200", "412"), "put:200=ok,412=refused"},
	{"swap's exit status", "kv", swapStore, answering("0", "1"), "cas:0=ok,1=refused"},
	{"redis-cli", "kv", swapStore, answering("1", "0", "nothing", `"(nil)"`), "cas:1=ok,0=refused,get:(nil)=null"},
	{"memcached", "kv", swapStore, answering(`"STORED"`, `"EXISTS"`, "nothing", "false"), "get:false=null"},
	{"sync.Map", "kv", swapStore, wrapping("[%s,true]", "[0,false]"), "get:[0,false]=null,*=.0"},
	{"ets:lookup", "kv", swapStore, wrapping(`[["k",%s]]`, "[]"), "get:*=.0.1"},
	{"Rust's Option", "kv", swapStore, wrapping(`{"Some":%s}`, `"None"`), "get:None=null,*=.Some"},
	{"CouchDB", "kv", swapStore, wrapping("%s", `{"error":"not_found"}`), "get:*=.value"},
	{"TryDequeue", "queue", queueStore(0), wrapping("[true,%s]", "[false,0]"), "dequeue:[false,0]=null,*=.1"},
	{"try_recv", "queue", queueStore(0), wrapping(`{"Ok":%s}`, `{"Err":"Empty"}`), "dequeue:*=.Ok"},
}

func wrapping(value, nothing string) map[string]string {
	return map[string]string{"value": value, "nothing": nothing}
}

// recorded writes the calls as a native history in which neighbors may overlap. Without words, the results are plain.
func (c client) recorded(calls []plainCall, words map[string]string, overlap int) string {
	var text strings.Builder
	fmt.Fprintf(&text, `{"pinyon":"history","version":1,"model":%q}`+"\n", c.model)
	for i, call := range calls {
		fmt.Fprintf(&text, `{"process":%d,"f":%q,"key":"k","invoke":%d`, call.process, call.f, 10*i)
		if call.in != "" {
			text.WriteString(`,"in":` + call.in)
		}
		if call.pending {
			text.WriteString(`,"outcome":"info"}` + "\n")
			continue
		}
		out := cmp.Or(words[call.says], call.plain)
		if call.says == "" && words["value"] != "" {
			out = fmt.Sprintf(words["value"], out)
		}
		numbers := map[string]int{"N": call.number, "M": call.number + 1}
		if n, isNumber := numbers[strings.Trim(out, `"`)]; isNumber {
			out = strings.Replace(out, strings.Trim(out, `"`), strconv.Itoa(n), 1)
		}
		if out != "" {
			text.WriteString(`,"out":` + out)
		}
		end := 10*i + 5
		if i+1 < len(calls) && calls[i+1].process != call.process {
			end += overlap
		}
		fmt.Fprintf(&text, `,"return":%d,"outcome":"ok"}`+"\n", end)
	}
	return text.String()
}

func checkNative(t *testing.T, text string, o pinyon.Options) (*pinyon.Result, error) {
	t.Helper()
	h, err := history.ParseNative(t.Context(), "h.jsonl", text)
	if err != nil {
		t.Fatal(err)
	}
	return checkRawAllowing(t.Context(), h, o)
}

var offeredAnswer = regexp.MustCompile(`there is (a|no) violation: --answer '?([^'\n]+)`)

// followOffers checks that each --answer in an error gives the verdict that the error promises.
func followOffers(t *testing.T, text string, offer error) {
	t.Helper()
	for _, m := range offeredAnswer.FindAllStringSubmatch(offer.Error(), -1) {
		r, err := checkNative(t, text, pinyon.Options{Answers: m[2]})
		// Another guess may still be open.
		if err != nil && !offeredAnswer.MatchString(err.Error()) || err == nil && (r.Kind == spec.Violation) != (m[1] == "a") {
			t.Fatalf("%v\nbut --answer %s gives %v, %v\n%s", offer, m[2], r.Kind, err, text)
		}
	}
}

func TestClientsNeverDecideTheVerdict(t *testing.T) {
	effort.Slow(t)
	for n, c := range clients {
		t.Run(c.name, func(t *testing.T) {
			faultsFound := 0
			// Not every lie shows, so go on until one has.
			for seed := 0; seed < effort.Cases(6, 120) || faultsFound == 0 && seed < 200; seed++ {
				random := rand.New(rand.NewPCG(uint64(n), uint64(seed)))
				store := c.store()
				lieAt := -1
				if seed%2 == 1 {
					lieAt = seed / 2 % 8
				}
				var calls []plainCall
				for i := range 10 {
					calls = append(calls, store(random, i == lieAt))
					if random.IntN(12) == 0 && calls[i].f != "unlock" {
						calls[i].pending = true
						calls[i].process = 10 + i
					}
					faultsFound += c.checkLaw(t, calls, seed%3/2*10, lieAt < 0 || i < lieAt)
				}
			}
			if faultsFound == 0 {
				t.Error("no fault was planted")
			}
		})
	}
}

func TestResultsOfUpdatesThatClientsMeanOtherwise(t *testing.T) {
	const put, deletes = `put "a" null;get - "a";`, "delete - true;delete - true"
	for _, c := range []struct{ model, calls, answers, want string }{
		{"set", `add "a" true;add "a" true`, "", "add:true=ignored"},
		{"set", `add "a" true;add "a" true`, "add:true=value", "violation"},
		{"set", `add "a" true;add "a" true;remove "b" false`, "", "add:true=ignored"},
		{"set", `add "a" true;add "a" true;add "a" false`, "", "violation"},
		{"counter", "inc - 0;inc - 1;get - 2", "", "op.inc=get-and-add"},
		{"kv", "inc - 0;inc - 1;get - 2", "", "inc:*=ignored"},
		{"log", "append 1 0;append 2 1;append 3 1", "", "violation"},
		{"counter", "inc - 1;inc - 2;inc - 2", "", "violation"},
		{"kv", `get-or-put "a" "a";get-or-put "b" "a"`, "", "get-or-put:*=ignored"},
		{"kv", `get-or-put "a" null;get-or-put "b" "b"`, "", "violation"},
		{"fenced-mutex", "try-lock - 1;try-lock - 0", "", "try-lock:0=refused,*=value"},
		{"kv", put + "delete - 0;delete - 0", "delete:0=ok,*=refused", "violation"},
		{"kv", put + deletes, "", "warning"},
		{"kv", "delete - 0;" + put + `get - "a"`, "", "pass"},
		{"kv", put + deletes, "delete:true=value", "violation"},
		{"kv", put + deletes + ";get - null", "delete:true=ignored", "pass"},
		{"kv", put + `swap "b" {"Some":"a"}`, "", "swap:*=.Some"},
		{"kv", `put "a" null;get - ["a",true];get - ["z",true]`, "", "violation"},
		{"kv", put + `get - ["a","z"]`, "", "violation"},
	} {
		var calls []plainCall
		for i, call := range strings.Split(c.calls, ";") {
			words := strings.Fields(call)
			calls = append(calls, plainCall{process: i, f: words[0], in: strings.Trim(words[1], "-"), plain: words[2]})
		}
		text := client{model: c.model}.recorded(calls, nil, 0)
		r, err := checkNative(t, text, pinyon.Options{Answers: c.answers})
		got := "pass"
		switch {
		case err != nil:
			got = err.Error()
			followOffers(t, text, err)
		case r.Kind == spec.Violation:
			got = "violation"
		case len(r.Report.Verdict.Warnings()) > 0:
			got = "warning"
		}
		if got != c.want && !(strings.Contains(c.want, "=") && strings.Contains(got, c.want)) {
			t.Errorf("%s with --answer %q: want %s, got %s", c.calls, c.answers, c.want, got)
		}
	}
}

// checkLaw checks one history, and returns 1 if it shows a fault.
func (c client) checkLaw(t *testing.T, calls []plainCall, overlap int, isCorrect bool) int {
	t.Helper()
	truth, err := checkNative(t, c.recorded(calls, nil, overlap), pinyon.Options{Answers: "*:*=value"})
	if err != nil || isCorrect && truth.Kind == spec.Violation {
		t.Fatalf("with plain results: %v\n%s", truth, c.recorded(calls, nil, overlap))
	}
	isFaulty := truth.Kind == spec.Violation
	text := c.recorded(calls, c.words, overlap)
	stated, err := checkNative(t, text, pinyon.Options{Answers: c.answers})
	if err != nil || isFaulty != (stated.Kind == spec.Violation) {
		t.Fatalf("with --answer %s: want %v, got %v\n%s", c.answers, truth.Kind, stated, text)
	}
	r, err := checkNative(t, text, pinyon.Options{})
	switch {
	case err != nil:
		followOffers(t, text, err)
	case !isFaulty && r.Kind == spec.Violation:
		t.Fatalf("a correct store was blamed: %v\n%s", r, text)
	case isFaulty && r.Kind == spec.Consistent && len(r.Report.Verdict.Warnings()) == 0:
		t.Fatalf("a fault passed without a warning:\n%s", text)
	}
	if isFaulty {
		return 1
	}
	return 0
}
