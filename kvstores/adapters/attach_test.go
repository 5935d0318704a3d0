//go:build unix

// Package adapters_test runs pinyon run --url against real servers, which it starts on loopback:
//
//	PINYON_ATTACH=redis,etcd go test -C kvstores/adapters . -attach.runs 20
package adapters_test

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/kvstores/catalog"
)

var runs = flag.Int("attach.runs", 2, "runs against each store, two at a time")

// password has characters that a URL must escape. Every form of it begins with secret.
const secret, password, escaped = "sesame", "sesame/4@x", "sesame%2F4%40x"

// server is a store that has somebody else's data in it.
type server struct {
	urls     []string
	contents func() string // all of its data, or the names of it
}

func TestRunsLeaveTheStoreAsItWas(t *testing.T) {
	for name, start := range servers {
		t.Run(name, func(t *testing.T) {
			pinyon := build(t, name)
			s := start(t)
			before := s.contents()
			if !strings.Contains(before, "theirs") {
				t.Fatalf("the store holds %q", before)
			}
			var both sync.WaitGroup
			for first := range 2 {
				both.Go(func() {
					for seed := first; seed < *runs; seed += 2 {
						pinyon.expect(0, "consistent", s.urls, "--duration=1s", fmt.Sprint("--seed=", seed))
					}
				})
			}
			both.Wait()
			wrong := strings.Replace(s.urls[0], escaped, secret+"-wrong", 1)
			pinyon.expect(70, `pinyon: cannot (attach to|write) .*(?i:auth|password)`, []string{wrong})
			if after := s.contents(); after != before {
				t.Errorf("the store held\n%s\nand now holds\n%s", before, after)
			}
		})
	}
}

func TestHealthyReplicasPassEveryWorkload(t *testing.T) {
	const read, idle = `consistent: .* holds on \d+ keys(, with oracle \w+)? \(`, `vacuous: .*, but n2 served no operation`
	const lowered = `(?s)is a replica, the level is read-committed instead of serializable.*consistent: `
	short := []string{"--ops=150", "--rate=1000", "--duration=1m", "--timeout=20s"}
	t.Run("redis", func(t *testing.T) {
		pinyon, urls := build(t, "redis"), startRedis(t).urls
		for workload, want := range map[string]string{"register": read, "counter": read, "set": read, "queue": idle, "lock": idle, "lease": idle, "stream": idle} {
			pinyon.expect(map[string]int{read: 0, idle: 3}[want], want, urls, append(short, "--workload", workload)...)
		}
	})
	t.Run("postgres", func(t *testing.T) {
		pinyon, urls := build(t, "postgres"), postgresCluster(t, true).urls
		for workload, want := range map[string]string{"register": read, "set": read, "list-append": lowered, "rw-register": lowered, "scans": lowered} {
			pinyon.expect(0, want, urls, append(short, "--workload", workload, "--option=isolation=serializable")...)
		}
		pinyon.expect(70, "give only the primary", urls, "--workload=bank")
	})
}

func TestCutOffRedisReplica(t *testing.T) {
	pinyon := build(t, "redis")
	for _, workload := range []string{"counter", "set"} {
		urls := startRedis(t).urls
		cli := "REDISCLI_AUTH=" + password + " " + filepath.Join(filepath.Dir(installed(t, catalog.Redis)), "redis-cli") + " -p "
		port := regexp.MustCompile(`127.0.0.1:(\d+)`).FindAllStringSubmatch(strings.Join(urls, " "), -1)
		faults := filepath.Join(t.TempDir(), "faults.yaml")
		write(t, faults, fmt.Sprintf("faults:\n  - name: cut\n    start: %s config set masterauth x; %s client kill type replica\n    stop: exit 0\n", cli+port[1][1], cli+port[0][1]))
		pinyon.expect(1, "max-staleness|behind", urls, "--workload", workload, "--faults", faults, "--duration=3s", "--max-staleness=100ms")
		pinyon.expect(70, "the replica n2 has no link to its primary", urls)
	}
}

func TestPausedEtcdMember(t *testing.T) {
	pinyon := build(t, "etcd")
	hosts, members := etcdCluster(t, 3)
	urls := []string{"etcd://" + strings.Join(hosts, ",")}
	faults := filepath.Join(t.TempDir(), "faults.yaml")
	write(t, faults, fmt.Sprintf("faults:\n  - name: pause\n    start: kill -STOP %d\n    stop: kill -CONT %[1]d\n    for: 1500ms\n", members[1].Pid))
	flags := []string{"--faults", faults, "--duration=3s", "--timeout=500ms"}
	pinyon.expect(0, `(?s)effect +of pause .*n2 served \d+ operations instead of about.*consistent`, urls, flags...)
	// Whether a read comes before the member has caught up is chance.
	flags = append(flags, "--option=reads=serializable", "--clients=18", "--keys=1")
	for range 9 {
		if code, out := pinyon.run(urls, flags...); code == 1 {
			t.Log(out)
			return
		}
	}
	pinyon.expect(1, "not linearizable", urls, flags...)
}

// command is pinyon, in a folder with its adapters.
type command struct {
	t      *testing.T
	folder string
}

var programs string

func TestMain(m *testing.M) {
	programs, _ = os.MkdirTemp("", "pinyon-")
	defer os.RemoveAll(programs)
	m.Run()
}

// build skips the test unless it was asked for.
func build(t *testing.T, store string) command {
	if !slices.Contains(strings.Split(os.Getenv("PINYON_ATTACH"), ","), store) {
		t.Skipf("it needs a real server; set PINYON_ATTACH=%s", store)
	}
	for module, pkg := range map[string]string{"../..": "./cmd/pinyon", ".": "./pinyon-" + store} {
		must(t, exec.Command("go", "build", "-C", module, "-buildvcs=false", "-o", programs, pkg))
	}
	return command{t, programs}
}

// run also searches all that the run prints or writes for the password.
func (c command) run(urls []string, flags ...string) (code int, output string) {
	cmd := exec.Command(filepath.Join(c.folder, "pinyon"), append([]string{"run"}, flags...)...)
	for _, u := range urls {
		cmd.Args = append(cmd.Args, "--url", u)
	}
	cmd.Dir = c.t.TempDir()
	cmd.Env = append(os.Environ(), "PATH=/bin") // without go, it takes the adapter beside it
	out, _ := cmd.CombinedOutput()
	written := out
	filepath.WalkDir(cmd.Dir, func(path string, _ fs.DirEntry, _ error) error {
		text, _ := os.ReadFile(path)
		written = slices.Concat(written, []byte(path), text)
		return nil
	})
	if bytes.Contains(written, []byte(secret)) {
		c.t.Errorf("the password is in the output or the folder of this run:\n%s", out)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

func (c command) expect(want int, pattern string, urls []string, flags ...string) {
	code, out := c.run(urls, flags...)
	if c.t.Log(out); code != want || !regexp.MustCompile(pattern).MatchString(out) {
		c.t.Errorf("%q: exit status %d, want %d and %q", flags, code, want, pattern)
	}
}

func must(t *testing.T, cmd *exec.Cmd) {
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}

func write(t *testing.T, path, text string) {
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// freePort returns a port that nobody had a moment ago, with and without its host.
func freePort(t *testing.T) (address, port string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, port, _ = net.SplitHostPort(l.Addr().String())
	return l.Addr().String(), port
}

// serve runs a server until the test ends.
func serve(t *testing.T, cmd *exec.Cmd, end os.Signal) *os.Process {
	if cmd.Dir == "" {
		cmd.Dir = t.TempDir()
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cmd.Process.Signal(end)
		cmd.Wait()
	})
	return cmd.Process
}

// eventually repeats something until the server is ready for it.
func eventually(t *testing.T, try func(context.Context) error) {
	t.Helper()
	for until := time.Now().Add(2 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		err := try(ctx)
		if cancel(); err == nil {
			return
		} else if time.Now().After(until) {
			t.Fatal(err)
		}
	}
}
