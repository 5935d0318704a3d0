package cmd

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/testkit/effort"
)

func TestToyOwnWorkload(t *testing.T) {
	effort.Slow(t)
	const run = "run --workload words --ops 40 --rate 500"
	together(t, map[string]func(*testing.T){
		"passes, and again": func(t *testing.T) {
			toy(t, run).want(0).pinyon("run", "runs/latest").want(0).file("history.jsonl").want(0, `"in":"c\d says \d+"`)
		},
		"in a sweep": func(t *testing.T) {
			r := toy(t, "sweep --workload words --option is=lies --seeds 1 --duration 100ms").want(cli.ExitViolation)
			r.pinyon("run", "sweep/toy-islies-none-rate100-seed1").want(cli.ExitViolation).file("run.yaml").want(0, "workload=words")
		},
		"cannot generate": func(t *testing.T) {
			toy(t, run+" --option is=uninspired").want(cli.ExitFailure, `could not generate "put": no idea`)
		},
		"not offered": func(t *testing.T) {
			toy(t, "run --workload bank").want(cli.ExitUsage, `--workload: .*"bank" for toy; it has register, words`)
		},
	})
}

// The adapter in the manual passes on Redis, and fails once it takes jobs from the wrong end.
// Attached to a running server, it leaves that as it was.
func TestPythonAdapter(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	if out, err := exec.Command("sh", "-c", `redis-server --version && python3 -c 'from asyncio import TaskGroup'`).CombinedOutput(); err != nil {
		t.Skipf("needs redis-server and Python 3.11: %s", out)
	}
	source, err := os.ReadFile("../docs/examples/adapter.py")
	must(err)
	code := string(source)
	r := toyRun{T: t, dir: t.TempDir()}
	run := func(code, workload string, more ...string) toyRun {
		must(os.WriteFile(filepath.Join(r.dir, "adapter.py"), []byte(code), 0o644))
		return r.pinyon(append([]string{"run", "--target", "python3 adapter.py", "--workload", workload, "--ops", "60", "--timeout", "20s", "--duration", "1m"}, more...)...)
	}
	for _, workload := range []string{"register", "set", "queue", "jobs"} {
		run(code, workload).want(0, "0 failed, 0 pending")
	}
	run(strings.Replace(code, "ZPOPMAX", "ZPOPMIN", 1), "jobs").want(cli.ExitViolation)

	port, cli := startRedis(t)
	cli("SET", "k0", "theirs")
	// A set, because a drained queue would vanish without the adapter's help.
	run(code, "set", "--url", "redis://:p%40ss@127.0.0.1:"+port).want(0, "0 failed, 0 pending", `!\n.*p(@|%40)ss`)
	if left := cli("KEYS", "*") + cli("GET", "k0"); left != "k0\ntheirs\n" {
		t.Errorf("the store holds %q after the run", left)
	}
}

// startRedis starts a server with the password p@ss. cli runs a command there.
func startRedis(t *testing.T) (port string, cli func(...string) string) {
	// A socket that is bound but does not listen keeps the port from other tests.
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	must(err)
	t.Cleanup(func() { must(syscall.Close(fd)) })
	must(syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1))
	must(syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	bound, err := syscall.Getsockname(fd)
	must(err)
	port = strconv.Itoa(bound.(*syscall.SockaddrInet4).Port)
	server := exec.CommandContext(t.Context(), "redis-server", "--bind", "127.0.0.1", "--port", port,
		"--dir", t.TempDir(), "--requirepass", "p@ss", "--save", "")
	must(server.Start())
	t.Cleanup(func() { _ = server.Wait() })
	cli = func(args ...string) string {
		out, _ := exec.Command("redis-cli", append([]string{"-p", port, "-a", "p@ss"}, args...)...).Output()
		return string(out)
	}
	for end := time.Now().Add(time.Minute); cli("PING") != "PONG\n"; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("redis-server does not answer")
		}
	}
	return port, cli
}
