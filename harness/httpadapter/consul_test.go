package httpadapter

// This file takes the manual's example of Consul's locks, with its model program, through the trial against a mock.
// .ci/stores runs it on the real server.

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path"
	"strings"
	"sync"
	"testing"

	"pinyon/internal/testkit/effort"
)

// consul is a mock of Consul's sessions and locks.
type consul struct {
	bug string

	mutex    sync.Mutex
	sessions map[string]bool // whether each is still valid
	locks    map[string]consulLock
}

type consulLock struct {
	Session   string `json:",omitempty"`
	LockIndex int
	Value     []byte
}

func (c *consul) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	name := path.Base(r.URL.Path)
	value, _ := io.ReadAll(r.Body)
	lock, exists := c.locks[name]
	if !c.sessions[lock.Session] && c.bug != "outlives its session" {
		lock.Session = ""
	}
	acquirer := r.URL.Query().Get("acquire")
	var reply any = true
	switch {
	case name == "register":
	case name == "create":
		id := fmt.Sprint("session", len(c.sessions))
		c.sessions[id] = true
		reply = map[string]string{"ID": id}
	case strings.HasPrefix(name, "session"):
		c.sessions[name] = false
	case r.Method == "GET" && !exists:
		w.WriteHeader(404)
	case r.Method == "GET":
		reply = []consulLock{lock}
	case acquirer != "" && !c.sessions[acquirer]:
		w.WriteHeader(500)
		reply = "invalid session"
	case acquirer != "" && acquirer == lock.Session:
		c.locks[name] = consulLock{acquirer, lock.LockIndex, value}
	case acquirer != "" && (lock.Session == "" || c.bug == "has two holders"):
		c.locks[name] = consulLock{acquirer, lock.LockIndex + 1, value}
	case acquirer == "" && r.URL.Query().Get("release") == lock.Session:
		c.locks[name] = consulLock{"", lock.LockIndex, value}
	default:
		reply = false
	}
	_ = json.NewEncoder(w).Encode(reply)
}

func TestConsulExample(t *testing.T) {
	effort.Slow(t)
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("needs Python 3:", err)
	}
	const example = "../../docs/examples/consul/locks"
	text, err := os.ReadFile(example + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	file := strings.Replace(string(text), "\nhttp:\n", "\nhttp:\n  trial: 1ms\n", 1)
	config := disposable
	config.Model = "program:consul-locks"
	config.ModelCommand = []string{"python3", example + ".py"}
	for bug, want := range map[string]string{
		"":                     "",
		"has two holders":      "returned true, which the model program:consul-locks does not allow",
		"outlives its session": `read returned {"grants":1,"holder":"session`,
	} {
		mock := &consul{bug: bug, sessions: map[string]bool{}, locks: map[string]consulLock{}}
		s, err := create(file, config, serve(t, mock)...)
		if bug == "" && err != nil {
			t.Fatal(err)
		}
		expect(t, err, want)
		expect(t, s.workload.Read, "read")
	}
}
