//go:build linux

package drivers

// This file starts the servers and the proxy.

import (
	"context"
	"database/sql"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/redis/go-redis/v9"
)

// secret is the password of the user "app", and the value in the clients' statements.
const secret = "hunter"

// A server is running, and has the tables of an order.
type server struct {
	protocol string
	port     int
	stock    func() int // asks the server directly
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func missing(t *testing.T, what string) {
	t.Helper()
	if os.Getenv("PINYON_DRIVERS") == "all" {
		t.Fatalf("%s is missing", what)
	}
	t.Skipf("%s is missing; .ci/stores proxy installs it", what)
}

// find returns the first program that exists. Each candidate is a name on the PATH, or a pattern of paths.
func find(t *testing.T, candidates ...string) string {
	t.Helper()
	for _, candidate := range candidates {
		for _, name := range append(must(filepath.Glob(candidate)), candidate) {
			if path, err := exec.LookPath(name); err == nil {
				return path
			}
		}
	}
	missing(t, candidates[0])
	return ""
}

func freePort() int {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	return listener.Addr().(*net.TCPAddr).Port
}

func address(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

// serverDirectory returns a directory that any user can write to.
func serverDirectory(t *testing.T) string {
	directory := must(os.MkdirTemp("", "drivers"))
	t.Cleanup(func() { os.RemoveAll(directory) })
	check(os.Chmod(directory, 0o777))
	return directory
}

// unprivileged returns a command that does not run as root, which the servers refuse.
func unprivileged(directory, program string, arguments ...string) *exec.Cmd {
	const nobody = 65534
	command := exec.Command(program, arguments...)
	command.Dir = directory
	if os.Geteuid() == 0 {
		command.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	return command
}

func run(t *testing.T, command *exec.Cmd) {
	t.Helper()
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, output)
	}
}

// launch starts a program for the length of a test, and waits until isReady gives no error. It returns a function
// that reads the program's standard error.
func launch(t *testing.T, command *exec.Cmd, isReady func() error) (stderr func() string) {
	t.Helper()
	log := must(os.Create(filepath.Join(t.TempDir(), "stderr")))
	defer log.Close()
	stderr = func() string { return string(must(os.ReadFile(log.Name()))) }
	command.Stderr = log
	check(command.Start())
	t.Cleanup(func() {
		command.Process.Signal(syscall.SIGTERM)
		command.Wait()
	})
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		err := isReady()
		if err == nil {
			return stderr
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s: %v\n%s", command, err, stderr())
		}
	}
}

// launchSQL starts a server, and runs some statements and those that make the tables.
func launchSQL(t *testing.T, command *exec.Cmd, db *sql.DB, statements ...string) (stock func() int) {
	launch(t, command, db.Ping)
	t.Cleanup(func() { db.Close() })
	db.SetMaxOpenConns(1)
	for _, statement := range append(statements,
		"CREATE TABLE items (name varchar(20), stock int)", "INSERT INTO items VALUES ('nail', 0)",
		"CREATE TABLE notes (note varchar(20))", "CREATE TABLE extras (extra varchar(20))") {
		must(db.Exec(statement))
	}
	return func() (stock int) {
		check(db.QueryRow("SELECT stock FROM items").Scan(&stock))
		return stock
	}
}

func startPostgres(t *testing.T) server {
	program := find(t, "postgres", "/usr/lib/postgresql/*/bin/postgres")
	directory, port := serverDirectory(t), freePort()
	check(os.WriteFile(directory+"/password", []byte(secret), 0o644))
	run(t, unprivileged(directory, filepath.Dir(program)+"/initdb",
		"-U", "app", "-A", "scram-sha-256", "--pwfile", "password", "-E", "UTF8", "--locale", "C", "--no-sync", "data"))
	command := unprivileged(directory, program,
		"-D", "data", "-h", "127.0.0.1", "-p", strconv.Itoa(port), "-k", "", "-c", "fsync=off")
	db := must(sql.Open("pgx", postgresURL(port)))
	return server{protocol: "postgres", port: port, stock: launchSQL(t, command, db)}
}

func startMariaDB(t *testing.T) server {
	program, install := find(t, "mariadbd", "/usr/sbin/mariadbd"), find(t, "mariadb-install-db")
	directory := serverDirectory(t)
	run(t, unprivileged(directory, install,
		"--no-defaults", "--datadir="+directory+"/data", "--auth-root-authentication-method=normal", "--skip-test-db"))
	return launchMySQL(t, directory, program)
}

// startMySQL starts a server that offers TLS, and uses caching_sha2_password.
func startMySQL(t *testing.T) server {
	program := find(t, filepath.Join(mysqlDirectory(), "mysqld"))
	directory := serverDirectory(t)
	run(t, unprivileged(directory, program, "--no-defaults", "--datadir="+directory+"/data", "--initialize-insecure"))
	return launchMySQL(t, directory, program, "--mysqlx=off", "--skip-log-bin")
}

func mysqlDirectory() string {
	if directory := os.Getenv("PINYON_MYSQL"); directory != "" {
		return directory
	}
	return "$PINYON_MYSQL" // for the message that it is missing
}

func launchMySQL(t *testing.T, directory, program string, more ...string) server {
	port, socket := freePort(), directory+"/socket"
	arguments := []string{"--no-defaults", "--datadir=" + directory + "/data", "--socket=" + socket,
		"--bind-address=127.0.0.1", fmt.Sprint("--port=", port), "--max-allowed-packet=256M", "--local-infile=1"}
	stock := launchSQL(t, unprivileged(directory, program, append(arguments, more...)...),
		must(sql.Open("mysql", "root@unix("+socket+")/")),
		"CREATE USER app IDENTIFIED BY '"+secret+"'", "GRANT ALL ON shop.* TO app", "CREATE DATABASE shop", "USE shop",
		"CREATE PROCEDURE two() BEGIN SELECT 1; SELECT 2; END")
	return server{protocol: "mysql", port: port, stock: stock}
}

func startRedis(t *testing.T) server {
	program, port := find(t, "redis-server"), freePort()
	client := redis.NewClient(&redis.Options{Addr: address(port), Password: secret})
	command := unprivileged(serverDirectory(t), program,
		"--bind", "127.0.0.1", "--port", strconv.Itoa(port), "--save", "", "--requirepass", secret)
	launch(t, command, func() error { return connect(port) })
	t.Cleanup(func() { client.Close() })
	ctx := context.Background()
	check(client.MSet(ctx, "items", 0, "extras", strings.Repeat("x", largeSize)).Err())
	stock := func() int { return must(client.Get(ctx, "items").Int()) }
	return server{protocol: "redis", port: port, stock: stock}
}

func connect(port int) error {
	conn, err := net.Dial("tcp", address(port))
	if err == nil {
		conn.Close()
	}
	return err
}
