package httpadapter

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/harness/adapter"
)

// example is the client of docs/reference/http-clients.md.
const example = `url: http://$PINYON_IP:8080
level: linearizable
http:
  get:
    request: GET /kv/{key}
    responses:
      200: {out: .value, hints: {rev: .rev}}
      404: {out: null}
  put:
    request: PUT /kv/{key}
    json: '{value: $in}'
    responses:
      200: {hints: {rev: .rev}}
  cas:
    request: POST /kv/{key}
    json: '{expect: $in[0], value: $in[1]}'
    responses:
      200: {out: true}
      409: {out: false}
`

// withETags is the example with the cas of the manual that uses ETags.
var withETags = example[:strings.Index(example, "  cas:")] + `  cas:
    - request: GET /kv/{key}
      responses:
        200: [{when: '.value == $in[0]', next: $headers.etag}, {out: false}]
        404: [{when: '$in[0] == null', next: null}, {out: false}]
    - request: PUT /kv/{key}
      headers:
        If-Match: '{previous}'
        If-None-Match: '{if $previous then null else "*" end}'
      json: '{value: $in[1]}'
      responses: {2xx: {out: true}, 412: fail}
`

const (
	noTrial    = "  trial: false\n"
	withDelete = "  delete:\n    request: DELETE /kv/{key}\n    responses: {200: ok}\n"
)

// edited returns the example with one replacement.
func edited(t testing.TB, old, replacement string) string {
	t.Helper()
	if !strings.Contains(example, old) {
		t.Fatalf("the example lacks %q", old)
	}
	return strings.Replace(example, old, replacement, 1)
}

// registers is the store that the example describes.
type registers struct {
	lag int // after each change, this many reads still get the earlier value

	mutex      sync.Mutex
	values     map[string]any
	earlier    map[string]any
	staleReads int
	revision   int
}

func newRegisters() *registers {
	return &registers{values: map[string]any{}, earlier: map[string]any{}}
}

func (s *registers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var in struct{ Expect, Value any }
	_ = json.NewDecoder(r.Body).Decode(&in)
	key := strings.TrimPrefix(r.URL.Path, "/kv/")
	s.mutex.Lock()
	defer s.mutex.Unlock()
	value := s.values[key]
	switch {
	case r.Method == "GET":
		if s.staleReads > 0 {
			s.staleReads--
			value = s.earlier[key]
		}
		if value == nil {
			w.WriteHeader(404)
		}
	case r.Method == "POST" && in.Expect != value:
		w.WriteHeader(409)
	default:
		s.earlier[key] = value
		s.staleReads = s.lag
		s.revision++
		s.values[key] = in.Value
		if r.Method == "DELETE" {
			delete(s.values, key)
		}
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"value": value, "rev": s.revision})
}

// serve starts a server for each handler, and returns their URLs.
func serve(t testing.TB, handlers ...http.Handler) (urls []string) {
	for _, handler := range handlers {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		urls = append(urls, server.URL)
	}
	return urls
}

// clusterAt names the URLs n1, n2, ...
func clusterAt(urls ...string) adapter.Cluster {
	cluster := adapter.Cluster{Routes: map[string]map[string]string{}}
	for i, url := range urls {
		name := fmt.Sprint("n", i+1)
		cluster.Nodes = append(cluster.Nodes, name)
		cluster.Routes[name] = map[string]string{adapter.ClientPort: url}
	}
	return cluster
}

// create takes an adapter as far as the start of the load. Its prefix is "run".
func create(text string, config adapter.Config, urls ...string) (*store, error) {
	s := &store{}
	config.File = &adapter.File{Path: "f.yaml", Text: text}
	if err := s.configure(config, new(adapter.Claim)); err != nil {
		return s, err
	}
	attachment, err := s.attach(context.Background(), adapter.Site{Cluster: clusterAt(urls...), Name: "run"}, nil)
	if err != nil {
		return s, err
	}
	return s, attachment.Create(context.Background())
}

var disposable = adapter.Config{Disposable: true}

// open returns a client of the first node.
func open(t testing.TB, text string, urls ...string) *client {
	t.Helper()
	s, err := create(text, disposable, urls...)
	if err != nil {
		t.Fatal(err)
	}
	return connect(t, s, urls...)
}

func connect(t testing.TB, s *store, routes ...string) *client {
	t.Helper()
	c, err := s.connect(context.Background(), adapter.Session{Cluster: clusterAt(routes...), Name: "c1.0", Node: "n1"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c.(*client)
}

// do performs an operation on the key k0, and returns its result as JSON.
func do(c *client, f, in string) string {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	text, _ := json.Marshal(c.Do(ctx, adapter.Op{F: f, Key: "k0", In: json.RawMessage(in)}))
	return string(text)
}

// expect fails the test unless got, which may be an error, has all the parts.
func expect(t *testing.T, got any, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(fmt.Sprint(got), part) {
			t.Errorf("expected %s in:\n%v", part, got)
		}
	}
}

// tagged is a store for withETags, which evaluates conditions as RFC 9110 says. Each value is its own ETag. Its
// requests must come one at a time.
type tagged struct {
	prefix string // of each ETag; W/ makes it weak, so that If-Match never holds
	values sync.Map
}

func (s *tagged) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	value, exists := s.values.Load(r.URL.Path)
	etag := fmt.Sprintf(`"%v"`, value)
	ifMatch := r.Header.Get("If-Match")
	switch {
	case r.Method == "GET" && !exists:
		w.WriteHeader(404)
	case r.Method == "GET":
		replying(200, fmt.Sprintf(`{"value": %v, "rev": 1}`, value), "ETag", s.prefix+etag)(w, r)
	case ifMatch != "" && ifMatch != etag, r.Header.Get("If-None-Match") == "*" && exists:
		w.WriteHeader(412)
	default:
		var in struct{ Value json.Number }
		_ = json.NewDecoder(r.Body).Decode(&in)
		s.values.Store(r.URL.Path, in.Value)
		fmt.Fprint(w, `{"rev": 1}`)
	}
}
