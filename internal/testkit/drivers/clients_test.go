//go:build linux

package drivers

// This file has the clients for Go's drivers, and for MySQL's shell.

import (
	"context"
	"crypto/tls"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"
)

const largeSize = 100_000_000

func postgresURL(port int) string {
	return "postgres://app:" + secret + "@" + address(port) + "/postgres"
}
func mysqlURL(port int) string { return "app:" + secret + "@tcp(" + address(port) + ")/shop" }

// catch turns the panic of check or must into a client's error.
func catch(err *error) {
	if r := recover(); r != nil {
		*err = fmt.Errorf("%v", r)
	}
}

func checkLarge(value string) {
	if len(value) != largeSize || strings.Trim(value, "x") != "" {
		panic("the large reply has changed")
	}
}

// usePgx first asks for TLS, and connects again without it.
func usePgx(ctx context.Context, port int) (err error) {
	defer catch(&err)
	conn := must(pgx.Connect(ctx, postgresURL(port)+"?sslmode=prefer"))
	defer conn.Close(ctx)
	must(conn.CopyFrom(ctx, pgx.Identifier{"extras"}, []string{"extra"}, pgx.CopyFromRows([][]any{{secret}})))
	must(conn.PgConn().CopyTo(ctx, io.Discard, "COPY extras TO STDOUT"))
	var large string
	check(conn.QueryRow(ctx, "SELECT repeat('x', $1)", largeSize).Scan(&large))
	checkLarge(large)

	time.AfterFunc(300*time.Millisecond, func() { conn.PgConn().CancelRequest(ctx) })
	if _, err := conn.Exec(ctx, "SELECT pg_sleep(30)"); !strings.Contains(fmt.Sprint(err), "57014") {
		return fmt.Errorf("a cancel gives %v", err)
	}
	var batch pgx.Batch
	for _, divisor := range []int{1, 0, 1} {
		batch.Queue("SELECT 1 / $1", divisor)
	}
	if conn.SendBatch(ctx, &batch).Close() == nil {
		return errors.New("the pipeline has not failed")
	}

	must(conn.Exec(ctx, "SELECT stock FROM items WHERE name <> $1", secret))
	must(conn.Exec(ctx, "UPDATE items SET stock = stock + 1 WHERE name <> $1", secret))
	tx := must(conn.Begin(ctx))
	must(tx.Exec(ctx, "INSERT INTO notes VALUES ($$"+secret+"$$)"))
	return tx.Commit(ctx)
}

func useGoSQLDriver(ctx context.Context, port int) (err error) {
	defer catch(&err)
	db := must(sql.Open("mysql", mysqlURL(port)+"?multiStatements=true&tls=preferred&compress=true"))
	defer db.Close()
	conn := must(db.Conn(ctx))
	defer conn.Close()
	mysql.RegisterReaderHandler("file", func() io.Reader { return strings.NewReader(strings.Repeat(secret+"\n", 9)) })
	must(conn.ExecContext(ctx, "LOAD DATA LOCAL INFILE 'Reader::file' INTO TABLE extras"))
	must(conn.ExecContext(ctx, "SELECT 1; CALL two(); DO 1"))
	var large string
	check(conn.QueryRowContext(ctx, "SELECT repeat('x', ?)", largeSize).Scan(&large))
	checkLarge(large)
	must(conn.ExecContext(ctx, "DO length('"+large[:largeSize/5]+"')"))

	must(conn.ExecContext(ctx, "SELECT stock FROM items WHERE name <> ?", secret))
	must(conn.ExecContext(ctx, "UPDATE items SET stock = stock + 1 WHERE name <> ?", secret))
	tx := must(conn.BeginTx(ctx, nil))
	must(tx.Exec(`INSERT IGNORE notes VALUES ("` + secret + `")`))
	return tx.Commit()
}

// useGoRedis speaks RESP3.
func useGoRedis(ctx context.Context, port int) (err error) {
	defer catch(&err)
	client := redis.NewClient(&redis.Options{Addr: address(port), Password: secret, ReadTimeout: time.Minute})
	defer client.Close()
	checkLarge(must(client.Get(ctx, "extras").Result()))
	subscription := client.Subscribe(ctx, "a", "b")
	defer subscription.Close()
	must(subscription.Receive(ctx))
	check(client.Publish(ctx, "a", secret).Err())
	must(subscription.ReceiveMessage(ctx))

	check(client.Get(ctx, "items").Err())
	check(client.Incr(ctx, "items").Err())
	must(client.TxPipelined(ctx, func(tx redis.Pipeliner) error { return tx.Set(ctx, "notes", secret, 0).Err() }))
	return nil
}

// useMySQLShell sends query attributes, which few drivers do.
func useMySQLShell(program string) client {
	return func(ctx context.Context, port int) error {
		command := exec.CommandContext(ctx, program, "--no-defaults", "--commands", "--get-server-public-key",
			"--compress", "-h", "127.0.0.1", "-P", strconv.Itoa(port), "-u", "app", "-p"+secret, "shop")
		const attributes = "query_attributes a " + secret + " b " + secret + "\n"
		command.Stdin = strings.NewReader("SELECT stock FROM items;\n" + attributes +
			"UPDATE items SET stock = stock + 1;\nBEGIN;\n" + attributes + "REPLACE notes VALUES ('a');\nCOMMIT;\n")
		return runClient(command)
	}
}

// insistingClients has clients that insist on TLS, by the name of the server.
var insistingClients = map[string][]struct {
	connect client
	warning string
}{
	"postgres": {
		{connect: pingSQL("pgx", postgresURL, "?sslmode=require"), warning: "a client insists on TLS"},
		{connect: pingSQL("pgx", postgresURL, "?sslmode=require&sslnegotiation=direct"), warning: "began with TLS"},
	},
	"mariadb": {{connect: insistOnCompression, warning: "a client insists on compression"}},
	"mysql":   {{connect: pingSQL("mysql", mysqlURL, "?tls=true"), warning: "left when it was offered no TLS"}},
	"redis":   {{connect: pingRedisWithTLS, warning: "began with TLS"}},
}

func pingSQL(driver string, url func(port int) string, options string) client {
	return func(ctx context.Context, port int) error {
		db := must(sql.Open(driver, url(port)+options))
		defer db.Close()
		return db.PingContext(ctx)
	}
}

func insistOnCompression(ctx context.Context, port int) error {
	const code = "mysqli_init()->real_connect('127.0.0.1', 'app', '" + secret + "', 'shop', %d, null, MYSQLI_CLIENT_COMPRESS);"
	return runClient(exec.CommandContext(ctx, "php", "-r", fmt.Sprintf(code, port)))
}

func pingRedisWithTLS(ctx context.Context, port int) error {
	client := redis.NewClient(&redis.Options{Addr: address(port), TLSConfig: &tls.Config{}, MaxRetries: -1})
	defer client.Close()
	return client.Ping(ctx).Err()
}
