package httpadapter

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"pinyon/harness/adapter"
	"pinyon/internal/testkit/effort"
)

func TestTrialFindsMistakes(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, c := range [][]string{
		{".value,", ".valeu,", "f.yaml:7: get returned null", "request:  GET /kv/run_trial", "reply:    200 OK",
			`"value":`, "is probably wrong"},
		{".value,", ".rev,", "f.yaml:7: get returned"},
		{".value,", ".value | tostring,", `f.yaml:7: get returned "`},
		{".value,", ".value.x,", "f.yaml:7: get at n1 did not succeed: the expression .value.x"},
		{"{rev: .rev}", "{rev: .rve}", "f.yaml:7: the hint rev of get was null every time"},
		{"404: {out: null}", "404: {out: 0}", "f.yaml:8: get returned 0", "at this point; it should have returned n"},
		{"404: {out: null}", "410: {out: null}", "status 404"},
		{"'{value: $in}'", "'{valeu: $in}'", "get returned null", "put ", "lags by more than", "it should have returned "},
		{"PUT /kv/", "PUT /kw/", "get returned"},
		{"expect:", "expcet:", "cas ["},
		{"{out: false}", "{out: true}", "f.yaml:19: cas [null,", "; it should have returned false"},
		{"{out: false}", "{out: '[]'}", "f.yaml:19: the model kv cannot use cas"},
	} {
		_, err := create(edited(t, c[0], c[1])+"  trial: 1ms", disposable, serve(t, newRegisters())...)
		expect(t, err, c[2:]...)
		if !errors.Is(err, adapter.ErrPermanent) {
			t.Errorf("%s: the harness would try again after: %v", c[1], err)
		}
	}
}

func TestTrialChecksOracles(t *testing.T) {
	for hint, passes := range map[string]bool{"{revision: .rev}": true, "{revision: (1000 - .rev)}": false} {
		text := strings.ReplaceAll(example, "{rev: .rev}", hint) + "  trial: 1ms\noracles: [etcd]"
		text = strings.Replace(text, "{out: true}", "{out: true, hints: "+hint+"}", 1)
		_, err := create(text, disposable, serve(t, newRegisters())...)
		if !passes {
			expect(t, err, "their hints contradict the oracles")
		} else if err != nil {
			t.Error(err)
		}
	}
}

func TestTrialLetsStoresThrough(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	lagging := newRegisters()
	lagging.lag = 3
	var requests atomic.Int64
	flawed := newRegisters()
	losesOneWrite := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == "PUT" && requests.Add(1) == 1 {
			replying(200, `{"rev":1}`)(w, r)
		} else {
			flawed.ServeHTTP(w, r)
		}
	})
	for name, nodes := range map[string][]http.Handler{
		"lagging":                 {lagging},
		"wrong once":              {losesOneWrite},
		"first node is no leader": {replying(503, "not the leader"), newRegisters()},
	} {
		if _, err := create(example+withDelete, disposable, serve(t, nodes...)...); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	// The effect of the setup may lag too.
	var sinceSetup atomic.Int64
	ready := newRegisters()
	slowSetup := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/tables/") {
			sinceSetup.Store(0)
		} else if sinceSetup.Add(1) < 3 {
			w.WriteHeader(400)
		} else {
			ready.ServeHTTP(w, r)
		}
	}))
	const setup = "  setup: {request: 'PUT /tables/{prefix}', responses: {200: ok}}"
	if _, err := create(example+setup, disposable, slowSetup...); err != nil {
		t.Error(err)
	}
	_, err := create(example+"  trial: 1ms", disposable, serve(t, replying(503, "starting"))...)
	if err == nil || errors.Is(err, adapter.ErrPermanent) {
		t.Errorf("the harness must try again at a store that is not ready, but got: %v", err)
	}
}

// lists is a store of lists, with a request for each kind of operation on them.
func lists() http.HandlerFunc {
	var mutex sync.Mutex
	data := map[string][]any{}
	return func(w http.ResponseWriter, r *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		var in, out any
		_ = json.NewDecoder(r.Body).Decode(&in)
		verb, key, _ := strings.Cut(r.URL.Path[1:], "/")
		switch verb {
		case "push":
			data[key] = append(data[key], in)
		case "all":
			out = append([]any{}, data[key]...)
		case "pop", "clear":
			if len(data[key]) > 0 {
				out = data[key][0]
				data[key] = data[key][1:]
			}
		case "claim":
			out = len(data[key]) == 0
			data[key] = []any{true}
		case "txn":
			for _, item := range in.([]any) {
				step := item.([]any)
				if key := step[1].(string); step[0] == "r" {
					step[2] = append([]any{}, data[key]...)
				} else {
					data[key] = append(data[key], step[2])
				}
			}
			out = in
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"result": out})
	}
}

func TestOtherWorkloads(t *testing.T) {
	t.Parallel()
	const push = ": {request: 'POST /push/{key}', json: $in, responses: {200: ok}}\n  "
	out := func(path, filter string) string {
		return ": {request: 'POST " + path + "', json: $in, responses: {200: {out: '.result" + filter + "'}}}\n  "
	}
	for name, operations := range map[string]string{
		"set":         "add" + push + "read" + out("/all/{key}", ""),
		"counter":     "add" + push + "read" + out("/all/{key}", " | add // 0"),
		"log":         "append" + push + "get" + out("/all/{key}", "[$in]"),
		"queue":       "enqueue" + push + "dequeue" + out("/pop/{key}", ""),
		"list-append": "txn" + out("/txn", ""),
		"lock":        "try-lock" + out("/claim/{key}", "") + "unlock: {request: 'POST /clear/{key}', responses: {200: ok}}\n  ",
	} {
		text := "workload: " + name + "\nhttp:\n  " + operations + "trial: 1ms"
		if _, err := create(text, disposable, serve(t, lists())...); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		_, err := create(strings.Replace(text, ".result", ".reslut", 1), disposable, serve(t, lists())...)
		if !errors.Is(err, adapter.ErrPermanent) {
			t.Errorf("%s: a misspelled field gives: %v", name, err)
		}
	}
}

func TestRunningStore(t *testing.T) {
	t.Parallel()
	data := newRegisters()
	data.values["k0"] = "the user's"
	urls := serve(t, data, data)
	s, err := create(example+withDelete, adapter.Config{}, urls...)
	if err != nil {
		t.Fatal(err)
	}
	expect(t, do(connect(t, s, urls...), "put", "1"), ok)
	expect(t, data.values, "map[k0:the user's run_k0:1]")
	if err := s.remove(context.Background()); err != nil {
		t.Error(err)
	}
	expect(t, data.values, "map[k0:the user's]")

	for text, want := range map[string]string{
		example: "does not say how to remove",
		example + "  cleanup: {request: DELETE /all, responses: {200: ok}}": "cleanup uses neither $key nor $prefix",
		edited(t, "PUT /kv/{key}", "PUT /kv/k0") + withDelete + noTrial:     "put uses neither $key nor $prefix",
	} {
		_, err := create(text, adapter.Config{}, urls...)
		expect(t, err, want)
	}
	expect(t, data.values, "map[k0:the user's]")

	_, err = create(example+"  cleanup: {request: 'DELETE /kv/{key}', responses: {204: ok}}", adapter.Config{}, urls...)
	expect(t, err, "cleanup at n1 did not succeed")
	_, err = create(example+withDelete+"  trial: 1ms", adapter.Config{}, serve(t, newRegisters(), newRegisters())...)
	expect(t, err, "may be separate stores")
	if _, err := create(example, adapter.Config{Options: map[string]string{"leave-data": "true"}},
		serve(t, newRegisters())...); err != nil {
		t.Error(err)
	}
}

func TestFilesThatAreUnfitForARunningStore(t *testing.T) {
	const deleteAll = "  cleanup: {request: DELETE /all, responses: {200: ok}}\n"
	const setup = "  setup: {request: 'PUT /{prefix}', responses: {200: ok}}\n"
	const bank = `workload: bank
http:
  defaults: {responses: {200: ok}}
  transfer: {request: 'POST /{prefix}'}
  read: {request: 'GET /{prefix}'}
  cleanup: {request: 'DELETE /{key}'}
`
	var requests atomic.Int64
	urls := serve(t, counting(&requests, replying(200, "")))
	for _, c := range [][2]string{
		{example + deleteAll + "  defaults: {headers: {X-Run: '{prefix}'}}\n", "cleanup uses neither $key nor $prefix"},
		{example + deleteAll + "  defaults: {query: {run: '{prefix}'}}\n", "cleanup uses neither $key nor $prefix"},
		{example + withDelete + setup, "nothing removes what setup creates"},
		{bank, "the workload bank has no keys"},
	} {
		_, err := create(c[0]+noTrial, adapter.Config{}, urls...)
		expect(t, err, c[1])
	}
	if requests.Load() != 0 {
		t.Errorf("%d requests were sent", requests.Load())
	}
	leaving := adapter.Config{Options: map[string]string{"leave-data": "true"}}
	for _, text := range []string{example + withDelete + setup, bank} {
		if _, err := create(text+noTrial, leaving, urls...); err != nil {
			t.Error(err)
		}
	}
}

func TestANullDoesNotWidenARequestToARunningStore(t *testing.T) {
	const start = `http:
  trial: false
  defaults: {responses: {200: ok}}
  cleanup: {request: 'DELETE /{prefix}'}
  get: {request: 'GET /{key}'}
  put:
    - {request: 'GET /{key}', responses: {200: {next: $in}}}
    - `
	var deletes atomic.Int64
	urls := serve(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == "DELETE" {
			deletes.Add(1)
		}
	}))
	const byID = "{request: DELETE /items, query: {id: '{previous}'}}"
	for _, c := range []struct {
		step, previous string
		config         adapter.Config
		sent           bool
	}{
		{step: byID, previous: "null"},
		{step: byID, previous: `""`},
		{step: "{request: DELETE /items, headers: {X-Id: '{$previous.id}'}}", previous: "{}"},
		{step: "{request: DELETE /items, json: '{id: $previous}'}", previous: "null"},
		{step: "{request: 'DELETE /items/{$previous.id}'}", previous: `{"id":"","rev":3}`},
		{step: "{request: DELETE /items, json: '{id: $previous.id, force: 1}'}", previous: `{"rev":3}`},
		{step: "{request: DELETE /items, json: '{ids: $previous}'}", previous: "[]"},
		{step: "{request: DELETE /items, query: {q: 'id:{$previous.id}'}}", previous: `{"id":""}`},
		{step: `{request: DELETE /items, json: '{key: "$key"}'}`, previous: "7"},
		{step: "{request: 'DELETE /items/{$key[-2:]}'}", previous: "7"},
		{step: "{request: DELETE /items, json: '{key: ($key | @base64)}'}", previous: "7", sent: true},
		{step: "{request: DELETE /items, json: '{ids: $previous}'}", previous: "[0]", sent: true},
		{step: `{request: 'DELETE /{$previous | split("/")[1]}'}`, previous: `"a/b/c"`, sent: true},
		{step: "{request: 'DELETE /{$previous.id}?rev={$previous.rev}'}", previous: `{"id":"","rev":3}`},
		{step: "{request: 'DELETE /{$previous | fromjson | .id}'}", previous: `"{\"id\":\"\"}"`},
		{step: byID, previous: "7", sent: true},
		{step: byID, previous: "null", config: disposable, sent: true},
		{step: "{request: 'DELETE /{key}', query: {rev: '{previous}'}}", previous: "null", sent: true},
	} {
		s, err := create(start+c.step, c.config, urls...)
		if err != nil {
			t.Fatal(err)
		}
		result := do(connect(t, s, urls...), "put", c.previous)
		if sent := deletes.Swap(0) > 0; sent != c.sent {
			t.Errorf("%s after %s: sent is %v; %s", c.step, c.previous, sent, result)
		}
	}
	_, err := create(start+byID+"\n  setup: {request: DELETE /items, query: {id: '{key}'}}", adapter.Config{}, urls...)
	expect(t, err, "setup at n1 did not succeed: the request was not sent")
	if deletes.Load() != 0 {
		t.Error("the setup was sent without a key")
	}
}
