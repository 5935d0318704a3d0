package httpadapter

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/engine/spec"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/race"
	"pinyon/internal/dbproxy"
	"pinyon/internal/dbproxy/statement"
	"pinyon/internal/testkit/effort"
)

func unusedPort(t *testing.T) int {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	return listener.Addr().(*net.TCPAddr).Port
}

// redisAt is a port at which Redis answers.
type redisAt int

// do sends a command on a new connection. It returns the reply without its type, which is "" for nil or an error.
func (port redisAt) do(format string, args ...any) string {
	conn, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		return ""
	}
	defer conn.Close()
	fmt.Fprintf(conn, format+"\r\n", args...)
	lines := bufio.NewScanner(conn)
	if !lines.Scan() || lines.Text() == "$-1" {
		return ""
	}
	if !strings.HasPrefix(lines.Text(), "$") {
		return lines.Text()[1:]
	}
	lines.Scan()
	return lines.Text()
}

// redisBehindProxy starts both, and returns the port of the proxy, with a function that stops it.
func redisBehindProxy(t *testing.T) (redisAt, context.CancelFunc) {
	effort.Slow(t)
	if _, err := exec.LookPath("redis-server"); err != nil {
		t.Skip("needs redis-server")
	}
	direct := redisAt(unusedPort(t))
	server := exec.CommandContext(t.Context(), "redis-server", "--bind", "127.0.0.1", "--port", fmt.Sprint(direct), "--save", "")
	server.Dir = t.TempDir()
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() })
	for start := time.Now(); direct.do("PING") != "PONG"; time.Sleep(10 * time.Millisecond) {
		if time.Since(start) > time.Minute {
			t.Fatal("Redis does not answer")
		}
	}
	route := dbproxy.Route{Port: unusedPort(t), Protocol: "redis", Server: fmt.Sprint("127.0.0.1:", direct)}
	proxy, err := dbproxy.Listen("127.0.0.1", []dbproxy.Route{route}, func(text string) { t.Log(text) })
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { proxy.Serve(ctx) })
	t.Cleanup(running.Wait)
	return redisAt(route.Port), stop
}

const fileOfLikes = `http:
  secrets: [SESSION]
  defaults: {headers: {Session: '{SESSION}'}}
  cleanup: {request: 'DELETE /{prefix}'}
  like: {request: 'POST /{prefix}'}
  likes: {request: 'GET /{prefix}'}
`

// likesIn returns a service that counts likes in Redis. like adds one. If hasCache is set, the read keeps a copy.
func likesIn(redis redisAt, hasCache bool, like func(name string)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := r.URL.Path[1:]
		switch r.Method {
		case http.MethodPost:
			like(name)
			if hasCache {
				redis.do("DEL cache:%s", name)
			}
		case http.MethodDelete:
			redis.do("DEL likes:%s cache:%[1]s", name)
		default:
			likes := ""
			if hasCache {
				likes = redis.do("GET cache:%s", name)
			}
			if likes == "" {
				count, _ := strconv.Atoi(redis.do("GET likes:%s", name))
				likes = strconv.Itoa(count)
				if hasCache {
					redis.do("SET cache:%s %s", name, likes)
				}
			}
			fmt.Fprintf(w, `{"likes": %s}`, likes)
		}
	})
}

func TestPausesInARealRedis(t *testing.T) {
	redis, _ := redisBehindProxy(t)
	// A poller never lets the database be quiet.
	var polling sync.WaitGroup
	t.Cleanup(polling.Wait)
	polling.Go(func() {
		for ; t.Context().Err() == nil; time.Sleep(5 * time.Millisecond) {
			redis.do("RPOP jobs")
		}
	})
	const password, session = "correct-horse", "opensesame"
	t.Setenv("SESSION", session+":42") // the proxy masks only the number
	readThenWrite := func(name string) {
		count, _ := strconv.Atoi(redis.do("GET likes:%s", name))
		redis.do("SET password %s", password)
		redis.do("GET session:%s:42", session)
		redis.do("SET likes:%s %d", name, count+1)
	}
	increment := func(name string) { redis.do("INCR likes:%s", name) }
	withLock := func(name string) {
		for redis.do("SET lock:%s 1 NX", name) == "" {
			time.Sleep(time.Millisecond)
		}
		defer redis.do("DEL lock:%s", name)
		readThenWrite(name)
	}
	for _, c := range []struct {
		service http.Handler
		want    spec.Kind
		says    []string
	}{
		{likesIn(redis, false, readThenWrite), spec.Violation,
			[]string{"B does harm (5 of 5 times) if it comes", "after  A's GET likes:?", "before A's SET likes:?", `"operation": "like"`}},
		{likesIn(redis, false, withLock), spec.Consistent, []string{"4 pauses, at 4 of which the other call had to wait for a lock"}},
		{likesIn(redis, true, increment), spec.Violation,
			[]string{"like+likes: violation", "A does harm", "after  B's GET likes:?", "before B's SET cache:?"}},
	} {
		result, shown := searchRaces(t.Context(), fileOfLikes, race.Options{Proxy: int(redis)}, serve(t, c.service)...)
		if result == nil || result.Verdict() != c.want || result.Warnings() != nil || strings.Contains(shown, password) ||
			strings.Contains(shown, session) {
			t.Errorf("want %v, got %s", c.want, shown)
		}
		expect(t, shown, c.says...)
	}
}

// The like makes its two commands in Redis, where nothing goes wrong, but counts in memory.
func TestTimingFindsWhatNoPauseShows(t *testing.T) {
	redis, _ := redisBehindProxy(t)
	b := newBlog()
	urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/like/") {
			redis.do("GET visits")
			redis.do("INCR visits")
		}
		b.ServeHTTP(w, r)
	}))
	_, shown := searchRaces(t.Context(), blogFile, race.Options{Proxy: int(redis)}, urls...)
	expect(t, shown, "like+like: violation", "Timing showed this race, but no pause did")
}

// The call that waits for the lock takes the pause, the rest of the other call and its own time, which exceeds the limit.
func TestAPauseMakesNoCallHang(t *testing.T) {
	redis, _ := redisBehindProxy(t)
	t.Setenv("SESSION", "unused")
	const length = 400 * time.Millisecond
	service := likesIn(redis, false, func(name string) {
		for redis.do("SET lock:%s 1 NX", name) == "" {
			time.Sleep(5 * time.Millisecond)
		}
		defer redis.do("DEL lock:%s", name)
		time.Sleep(length)
		redis.do("INCR likes:%s", name)
	})
	_, shown := searchRaces(t.Context(), fileOfLikes, race.Options{Proxy: int(redis), Timeout: 7 * length / 2}, serve(t, service)...)
	expect(t, shown, "consistent: no race")
}

// When Pinyon is killed, its adapter cancels the context of each call, and lives on to clean up.
func TestAKilledSearchEndsItsPause(t *testing.T) {
	redis, _ := redisBehindProxy(t)
	t.Setenv("SESSION", "unused")
	ctx, kill := context.WithCancel(t.Context())
	defer kill()
	var mutex sync.Mutex
	service := likesIn(redis, false, func(string) {
		if !mutex.TryLock() { // the other call is paused
			kill()
			mutex.Lock()
		}
		defer mutex.Unlock()
		redis.do("INCR likes")
	})
	r := newRacer()
	configureErr := r.configure(adapter.Config{File: &adapter.File{Path: "api.yaml", Text: fileOfLikes}}, &adapter.Claim{})
	_, attachErr := r.attach(ctx, adapter.Site{Cluster: clusterAt(serve(t, service)...)}, nil)
	defer r.Close()
	_, describeErr := r.Describe(ctx, race.Settings{Proxy: int(redis), Timeout: time.Hour})
	point := dbproxy.Point{Shape: statement.OfRedis([][]byte{[]byte("INCR"), []byte("likes")}).Shape}
	plan, planErr := json.Marshal(race.Plan{
		Calls: []race.Call{{Write: "like"}, {Write: "like", Client: 1}},
		Pause: &race.Pause{Point: point, Patience: time.Hour},
	})
	if err := errors.Join(configureErr, attachErr, describeErr, planErr); err != nil {
		t.Fatal(err)
	}
	// Otherwise the proxy would end the pause after a minute, and the round would succeed.
	result := r.Do(ctx, adapter.Op{F: "Play", In: plan})
	expect(t, result.Error, "the connection to the proxy has failed")
}

func TestASearchEndsIfItsProxyDoes(t *testing.T) {
	redis, stopProxy := redisBehindProxy(t)
	b := newBlog()
	urls := serve(t, b)
	options := race.Options{Proxy: int(redis), Progress: func(text string) {
		if strings.Contains(text, "pairs begun") {
			stopProxy()
		}
	}}
	_, shown := searchRaces(t.Context(), blogFile, options, urls...)
	expect(t, shown, "stopped early", "the connection to the proxy has failed")
	b.wantUntouched(t)
}

func TestAFullLogEndsTheSearch(t *testing.T) {
	effort.Slow(t)
	t.Setenv("SESSION", "opensesame")
	redis, _ := redisBehindProxy(t)
	flood := func(name string) {
		connection, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", int(redis)))
		if err != nil {
			t.Error(err)
			return
		}
		defer connection.Close()
		go func() { _, _ = io.WriteString(connection, strings.Repeat("GET none\r\n", dbproxy.MaxLog)) }()
		_, _ = io.CopyN(io.Discard, connection, int64(len("$-1\r\n")*dbproxy.MaxLog))
	}
	_, shown := searchRaces(t.Context(), fileOfLikes, race.Options{Proxy: int(redis)}, serve(t, likesIn(redis, false, flood))...)
	expect(t, shown, "has filled the proxy's log")
}
