//go:build linux

package drivers

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pinyon/internal/dbproxy"
)

// maxProxyMemory is well below the size of the large reply. About 35 MiB are the program itself.
const maxProxyMemory = 64 << 20

// A client does what the package's comment says, on the server at a port.
type client func(ctx context.Context, port int) error

var goClients = map[string]client{"pgx": usePgx, "go-sql-driver": useGoSQLDriver, "go-redis": useGoRedis}

// scripts has the command for the scripts of each language.
var scripts = map[string][]string{
	"node":   {"node", "testdata/client.js"},
	"python": {"/usr/bin/python3", "testdata/client.py"}, // this one finds Debian's packages
	"php":    {"php", "-d", "memory_limit=1G", "-d", "mysqli.allow_local_infile=1", "testdata/client.php"},
}

func TestDrivers(t *testing.T) {
	pinyon := filepath.Join(t.TempDir(), "pinyon")
	run(t, exec.Command("go", "build", "-C", "../../..", "-o", pinyon, "./cmd/pinyon"))
	const mysqlDrivers = "go-sql-driver node-mysql2 node-mariadb python-pymysql php-mysqli php-pdo_mysql"
	for _, c := range []struct {
		name    string
		start   func(*testing.T) server
		drivers string
	}{
		{"postgres", startPostgres, "pgx node-pg python-psycopg python-asyncpg php-pdo_pgsql"},
		{"mariadb", startMariaDB, mysqlDrivers},
		{"mysql", startMySQL, mysqlDrivers + " shell"},
		{"redis", startRedis, "go-redis node-ioredis python-redis php-redis"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := c.start(t)
			for name := range strings.FieldsSeq(c.drivers) {
				t.Run(name, func(t *testing.T) { startProxy(t, pinyon, s).checkClient(t, clientOf(t, name)) })
			}
			t.Run("insisting", func(t *testing.T) { startProxy(t, pinyon, s).checkInsisting(t, c.name) })
		})
	}
}

// clientOf returns the client with a name, which is LANGUAGE-DRIVER for a script.
func clientOf(t *testing.T, name string) client {
	if name == "shell" {
		return useMySQLShell(find(t, filepath.Join(mysqlDirectory(), "mysql")))
	}
	if c, ok := goClients[name]; ok {
		return c
	}
	language, driver, _ := strings.Cut(name, "-")
	program, arguments := find(t, scripts[language][0]), append(slices.Clone(scripts[language][1:]), driver)
	if exec.Command(program, arguments...).Run() != nil { // without a port, a script only loads its driver
		missing(t, name)
	}
	return func(ctx context.Context, port int) error {
		return runClient(exec.CommandContext(ctx, program, append(arguments, strconv.Itoa(port))...))
	}
}

func runClient(command *exec.Cmd) error {
	var stderr strings.Builder
	command.Stderr = &stderr
	if err := command.Run(); err != nil {
		return fmt.Errorf("%w\n%s", err, &stderr)
	}
	return nil
}

// A proxy is a running "pinyon proxy", with a search connected.
type proxy struct {
	*dbproxy.Control
	server    server
	port, pid int
	warnings  func() string
}

func startProxy(t *testing.T, pinyon string, s server) *proxy {
	p := &proxy{server: s, port: freePort()}
	command := exec.Command(pinyon, "proxy", fmt.Sprintf("%d=%s://%s", p.port, s.protocol, address(s.port)))
	p.warnings = launch(t, command, func() (err error) {
		p.Control, err = dbproxy.Dial(t.Context(), p.port)
		return err
	})
	t.Cleanup(func() { p.Close() })
	p.pid = command.Process.Pid
	return p
}

// steps returns the steps of the order that are in the log, and the statement of the second.
func (p *proxy) steps() (text string, second dbproxy.Statement) {
	var steps []string
	for _, s := range must(p.Log(0, 0, nil)) {
		name := strings.Join(s.Names, " ")
		if s.IsRedis { // its names are hashes, but the text shows a key that has no id
			_, name, _ = strings.Cut(s.Text, " ")
		}
		switch {
		case s.IsCommit && len(steps) > 0:
			steps = append(steps, "commit")
		case (name == "items" || name == "notes") && s.Changes == nil:
			steps = append(steps, "read "+name)
		case name == "items" || name == "notes":
			steps = append(steps, "change "+name)
		default:
			continue
		}
		if len(steps) == 2 {
			second = s
		}
	}
	return strings.Join(steps, ", "), second
}

func (p *proxy) checkClient(t *testing.T, c client) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if err := c(ctx, p.port); err != nil {
		t.Fatalf("%v\n%s", err, p.warnings())
	}
	for _, s := range must(p.Log(0, 0, nil)) {
		isLast := s.Text == "QUIT" || strings.HasPrefix(s.Text, "DEALLOCATE") // a client may not wait for these
		if strings.Contains(fmt.Sprint(s), secret) || s.Shape == "unknown" || !s.IsAnswered && !isLast {
			t.Errorf("the log has %+v", s)
		}
	}
	steps, second := p.steps()
	if steps != "read items, change items, change notes, commit" {
		t.Fatalf("the steps are: %s", steps)
	}
	p.checkPause(ctx, t, c, dbproxy.Point{Shape: second.Shape}, 0)
	p.checkPause(ctx, t, c, dbproxy.Point{Shape: second.Shape, HoldsReply: true}, 1)
	if p.warnings() != "" {
		t.Error(p.warnings())
	}
	status := must(os.ReadFile(fmt.Sprintf("/proc/%d/status", p.pid)))
	peak := must(strconv.Atoi(string(regexp.MustCompile(`VmHWM:\s*(\d+) kB`).FindSubmatch(status)[1]))) << 10
	t.Logf("the proxy has used at most %d MiB", peak>>20)
	if peak > maxProxyMemory {
		t.Error("that is too much")
	}
}

// checkPause requires that the client stops at the point, when the stock has grown by so much.
func (p *proxy) checkPause(ctx context.Context, t *testing.T, c client, point dbproxy.Point, growth int) {
	before := p.server.stock()
	check(p.Begin(0, 0, nil, &point))
	done := make(chan error, 1)
	go func() { done <- c(ctx, p.port) }()
	if !must(p.AwaitHold(ctx)) {
		t.Fatalf("%+v is not reached: %v", point, <-done)
	}
	time.Sleep(100 * time.Millisecond) // in which a client that is not held would go on
	steps, second := p.steps()
	grown := p.server.stock() - before
	if steps != "read items, change items" || grown != growth || second.IsAnswered != point.HoldsReply {
		t.Errorf("at %+v, the stock has grown by %d, and the steps are: %s; %+v", point, grown, steps, second)
	}
	check(p.Release())
	if err := <-done; err != nil || p.server.stock() != before+1 {
		t.Errorf("after %+v, the stock has grown by %d: %v", point, p.server.stock()-before, err)
	}
}

func (p *proxy) checkInsisting(t *testing.T, serverName string) {
	for _, c := range insistingClients[serverName] {
		if c.connect(t.Context(), p.port) == nil {
			t.Errorf("a client connects, although the proxy should say: %s", c.warning)
		}
		for deadline := time.Now().Add(10 * time.Second); !strings.Contains(p.warnings(), c.warning); {
			if time.Now().After(deadline) {
				t.Fatalf("the warnings are %q, want %q", p.warnings(), c.warning)
			}
			time.Sleep(20 * time.Millisecond)
		}
	}
}
