//go:build linux

package drivers

// This file compares the additions that the proxy takes for committed with those that a real server has kept.

import (
	"database/sql"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"

	"pinyon/internal/dbproxy"
)

const addOne = "UPDATE items SET stock = stock + 1"

func TestCommittedAdditions(t *testing.T) {
	pinyon := filepath.Join(t.TempDir(), "pinyon")
	run(t, exec.Command("go", "build", "-C", "../../..", "-o", pinyon, "./cmd/pinyon"))
	ctx := t.Context()
	common := []string{addOne, addOne, addOne, addOne + " WHERE stock < 0", "BEGIN", "BEGIN", "COMMIT", "ROLLBACK",
		"SAVEPOINT a", "SAVEPOINT b", "ROLLBACK TO SAVEPOINT a", "ROLLBACK TO b", "RELEASE SAVEPOINT a",
		"SELECT * FROM items", "SELECT * FROM missing"}
	t.Run("postgres", func(t *testing.T) {
		p := startProxy(t, pinyon, startPostgres(t))
		conn := must(pgx.Connect(ctx, postgresURL(p.port)))
		defer conn.Close(ctx)
		must(conn.Exec(ctx, "CREATE TABLE late (n int UNIQUE DEFERRABLE INITIALLY DEFERRED); INSERT INTO late VALUES (1), (2)"))
		pool := append(common, "UPDATE late SET n = 1", "COMMIT AND CHAIN")
		p.compare(t, pool, "ROLLBACK", func(batch []string) {
			if len(batch) == 1 && rand.N(2) == 0 {
				conn.Exec(ctx, batch[0]+"; SELECT 1")
				return
			}
			pipeline := conn.PgConn().StartPipeline(ctx)
			for _, query := range batch {
				pipeline.SendQueryParams(query, nil, nil, nil, nil)
			}
			pipeline.Sync()
			pipeline.Close()
		})
	})
	t.Run("mariadb", func(t *testing.T) {
		p := startProxy(t, pinyon, startMariaDB(t))
		db := must(sql.Open("mysql", mysqlURL(p.port)+"?multiStatements=true"))
		defer db.Close()
		conn := must(db.Conn(ctx))
		defer conn.Close()
		pool := append(common, "SET autocommit = 0", "SET autocommit = 1", "TRUNCATE extras", "COMMIT AND CHAIN")
		p.compare(t, pool, "ROLLBACK", func(batch []string) {
			for _, query := range batch {
				if prepared, err := conn.PrepareContext(ctx, query); err == nil && rand.N(2) == 0 {
					prepared.Exec()
					prepared.Close()
				} else {
					conn.ExecContext(ctx, query+"; SELECT 1")
				}
			}
		})

		check(p.Begin(0, 0, nil, nil))
		must(conn.ExecContext(ctx, "SET autocommit = 1; INSERT INTO notes VALUES ('a'), ('b'), ('c')"))
		must(conn.ExecContext(ctx, "SELECT note, 1 FROM notes"))
		for _, s := range must(p.Log(0, 0, nil)) {
			if s.Rows == nil || *s.Rows != 3 {
				t.Errorf("got %+v, want 3 rows", s)
			}
		}

		// Whichever of the two loses the deadlock, its COMMIT succeeds and commits nothing.
		check(p.Begin(0, 0, nil, nil))
		must(conn.ExecContext(ctx, "CREATE TABLE pair (id int PRIMARY KEY, n int); INSERT INTO pair VALUES (1, 0), (2, 0)"))
		other := must(db.Conn(ctx))
		defer other.Close()
		check(p.Begin(0, 0, nil, nil))
		const add = "UPDATE pair SET n = n + 1 WHERE id = "
		must(conn.ExecContext(ctx, "SET autocommit = 0; "+add+"1"))
		must(other.ExecContext(ctx, "SET autocommit = 0; "+add+"2"))
		done := make(chan error)
		go func() {
			_, err := other.ExecContext(ctx, add+"1")
			done <- err
		}()
		conn.ExecContext(ctx, add+"2")
		<-done
		must(conn.ExecContext(ctx, "COMMIT"))
		must(other.ExecContext(ctx, "COMMIT"))
		if got := dbproxy.CommittedAdditions(must(p.Log(0, 0, nil))); len(got) != 2 || got[0].Connection != got[1].Connection {
			t.Errorf("after a deadlock, the additions are %+v", got)
		}
	})
	t.Run("redis", func(t *testing.T) {
		p := startProxy(t, pinyon, startRedis(t))
		pool := []string{"INCR items", "INCR items", "MULTI", "MULTI", "EXEC", "EXEC", "DISCARD", "WATCH items",
			"LPUSH items a", "INCR", "MGET items a"}
		for _, protocol := range []int{2, 3} {
			client := redis.NewClient(&redis.Options{Addr: address(p.port), Password: secret, Protocol: protocol, PoolSize: 1})
			defer client.Close()
			p.compare(t, pool, "DISCARD", func(batch []string) {
				pipeline := client.Pipeline()
				for _, command := range batch {
					var words []any
					for word := range strings.FieldsSeq(command) {
						words = append(words, word)
					}
					pipeline.Do(ctx, words...)
				}
				pipeline.Exec(ctx)
			})
		}
	})
}

// compare sends random batches of statements from a pool, some of which fail.
func (p *proxy) compare(t *testing.T, pool []string, rollback string, send func(batch []string)) {
	total := 0
	for range 300 {
		check(p.Begin(0, 0, nil, nil))
		before := p.server.stock()
		var sent [][]string
		for range 8 {
			batch := make([]string, 1+rand.N(3))
			for i := range batch {
				batch[i] = pool[rand.N(len(pool))]
			}
			send(batch)
			sent = append(sent, batch)
		}
		got, want := len(dbproxy.CommittedAdditions(must(p.Log(0, 0, nil)))), p.server.stock()-before
		if got != want {
			t.Fatalf("got %d additions, want %d, after %q", got, want, sent)
		}
		total += want
		send([]string{rollback})
	}
	t.Logf("%d additions were committed", total)
}
