package statement

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

var (
	postgres = Dialect{}
	mysql    = Dialect{IsMySQL: true, BackslashEscapes: true, QuotesStrings: true}
)

func of(sql string, dialect Dialect) *Statement { return OfSQL([]byte(sql), dialect, false) }

var textCases = []struct {
	dialect   Dialect
	sql, want string
}{
	{postgres, "SELECT *\n\tFROM t WHERE a = 'it''s' AND b = $1;", "SELECT * FROM t WHERE a = ? AND b = $1"},
	{postgres, `SELECT 'a\', 'secret'`, "SELECT ?, ?"},
	{postgres, `SELECT E'a\' secret', B'01', x'ff', N'secret', U&'secret'`, "SELECT ?, ?, ?, ?, U&?"},
	{postgres, "SELECT E'a'\n'b\\' secret \\''", "SELECT ? ?"},
	{postgres, "SELECT $$secret$$, $a$ $$ secret $a$, a$b", "SELECT ?, ?, a$b"},
	{postgres, "SELECT 1, 2.5e-10, .5, 0x1F, 1_000, TRUE, NULL", "SELECT ?, ?, ?, ?, ?, ?, NULL"},
	{postgres, "/* a /* secret */ secret */ SELECT 1 -- secret\n+ t2.a", "SELECT ? + t2.a"},
	{postgres, `SELECT "it's" FROM "T"`, `SELECT "it's" FROM "T"`},
	{postgres, `SET app.token = secret; SET role TO "secret"`, "SET app.token = ?; SET role TO ?"},
	{postgres, "ALTER ROLE a PASSWORD 'secret", "ALTER ROLE a PASSWORD ?"},
	{postgres, `SELECT 'a\' secret ' FROM t`, "SELECT ?"}, // its quotes do not pair up
	{Dialect{BackslashEscapes: true}, `SELECT 'a\' secret ' FROM t`, "SELECT ? FROM t"},
	{postgres, "SELECT \"a\x1b[0m\"", `SELECT "a\x1b[0m"`},
	{postgres, "SELECT t.first_column, t.second_column, (SELECT max(a) FROM u) FROM t WHERE a", "SELECT ... FROM t WHERE a"},
	{mysql, "SELECT `a`, \"secret\", _binary'secret', 0xAB, 'a\\' secret' # secret", "SELECT `a`, ?, ?, ?, ?"},
	{mysql, "SELECT /* /* */ 1--1, $a -- secret", "SELECT ?--?, $a"},
	{mysql, "SELECT 1 # a\rsecret", "SELECT ?"},
	// The server may be in another mode than it has announced.
	{Dialect{IsMySQL: true}, `SELECT "secret" FROM t`, "SELECT ? FROM t"},
	{Dialect{IsMySQL: true}, `SELECT "a\" secret \"" FROM t`, "SELECT ? ..."},
	{Dialect{IsMySQL: true}, `SELECT 'a\' secret \'' FROM t`, "SELECT ? ..."},
	{mysql, `SELECT 'a\', ' secret ' -- '`, "SELECT ? ..."},
}

func TestTextHasNoValues(t *testing.T) {
	for _, c := range textCases {
		if got := of(c.sql, c.dialect).Text; got != c.want {
			t.Errorf("%q gives %q, want %q", c.sql, got, c.want)
		}
	}
}

func TestLongText(t *testing.T) {
	text := of("SELECT * FROM t WHERE "+strings.Repeat("größe = 1 AND ", 50)+"b FOR UPDATE", postgres).Text
	hasEnds := strings.HasPrefix(text, "SELECT * FROM t") && strings.HasSuffix(text, "FOR UPDATE")
	if len(text) > maxText || !hasEnds {
		t.Errorf("got %q", text)
	}
	if got := OfSQL([]byte("INSERT INTO t VALUES ('a', 'secr"), postgres, true).Text; got != "INSERT INTO t VALUES (?," {
		t.Errorf("the beginning of a statement gives %q", got)
	}
}

func TestTables(t *testing.T) {
	for _, c := range []struct {
		dialect             Dialect
		sql, names, changes string
	}{
		{postgres, `SELECT * FROM public."Users" u, b AS x LEFT JOIN c ON c.a = ANY(ARRAY[x, y]), d ORDER BY e, f`, "users b c d", ""},
		{postgres, "SELECT extract(day FROM a), b IS DISTINCT FROM c FROM t, unnest(a) JOIN u USING (id)", "t u", ""},
		{postgres, "SELECT (SELECT 1 FROM a) FROM (SELECT x, y FROM b) s, (c JOIN d ON e) WHERE f IN (g, h)", "a b c d", ""},
		{postgres, "SELECT t.from, t.update FROM tables FOR NO KEY UPDATE OF t, u SKIP LOCKED", "tables", ""},
		{postgres, "(SELECT a FROM t) FOR UPDATE NOWAIT", "t", ""},
		{postgres, "INSERT INTO t (a, b) SELECT a, b FROM u ON CONFLICT (a) DO UPDATE SET a = 1, b = 2", "t u", "t"},
		{postgres, "UPDATE ONLY t SET a = 1, b = (SELECT 1 FROM v) FROM u, w RETURNING a, b", "t v u w", "t"},
		{postgres, "DELETE FROM t USING u, v WHERE a", "t u v", "t"},
		{postgres, "WITH t AS (SELECT * FROM t), x (a) AS (DELETE FROM u RETURNING a) UPDATE v SET a = 1 FROM x", "t u v", "u v"},
		{postgres, "MERGE INTO t USING u ON a WHEN MATCHED THEN UPDATE SET a = 1 WHEN NOT MATCHED THEN INSERT VALUES (1)", "t u", "t"},
		{postgres, "COPY t (a) FROM STDIN; COPY u TO STDOUT; COPY (SELECT 1 FROM v) TO STDOUT", "t u v", "t"},
		{postgres, "TRUNCATE TABLE a, b; LOCK TABLE c IN EXCLUSIVE MODE", "a b c", "a b"},
		{mysql, "REPLACE INTO `db`.`T` SET a = replace(b, c, d), e = insert(f, 1, 1, g)", "t", "t"},
		{mysql, "REPLACE t VALUES (1); INSERT LOW_PRIORITY IGNORE u (a) VALUE (1), (2)", "t u", "t u"},
		{mysql, "INSERT INTO t (a) SELECT a FROM u ON DUPLICATE KEY UPDATE a = VALUES(a), b = 2", "t u", "t"},
		{mysql, "UPDATE IGNORE a JOIN b ON x SET a.x = 1, b.y = 2", "a b", "a b"},
		{mysql, "DELETE x FROM a x LEFT JOIN b ON c", "a b", "a b"},
		{mysql, "SELECT STRAIGHT_JOIN a, b INTO @a, @b FROM t FORCE INDEX (i, j) STRAIGHT_JOIN u LIMIT 1, 2", "t u", ""},
		{mysql, "SELECT 1 FROM DUAL; SHOW COLUMNS FROM t", "", ""},
		{mysql, "LOAD DATA LOCAL INFILE 'f' REPLACE INTO TABLE t (a, b)", "t", "t"},
		{mysql, "SELECT GET_LOCK('a', 1), release_lock FROM t; DO RELEASE_LOCK('a')", "t (advisory locks)", "(advisory locks)"},
		{postgres, "SELECT * FROM pg_catalog.pg_advisory_unlock(1)", "(advisory locks)", "(advisory locks)"},
		{mysql, `SELECT "a\" FROM u \"", 'b\' FROM v \'' FROM t`, "t", ""},
		{Dialect{IsMySQL: true}, `SELECT 'a\' FROM "t" WHERE a = 'b'`, "t", ""},
		{mysql, "LOCK TABLES a WRITE, b READ", "a b", ""},
		{mysql, "SET STATEMENT max_statement_time = 1 FOR UPDATE t SET a = 1", "t", "t"},
	} {
		s := of(c.sql, c.dialect)
		if strings.Join(s.Names, " ") != c.names || strings.Join(s.Changes, " ") != c.changes {
			t.Errorf("%s\nnames %q and changes %q, want %q and %q", c.sql, s.Names, s.Changes, c.names, c.changes)
		}
	}
}

func TestShapes(t *testing.T) {
	// The statements of one row have one shape, which no other row has.
	rows := [][]string{
		{"INSERT INTO t (a, b) VALUES (1, 'x')", "insert into t (b, a) values (NULL, $1), (DEFAULT, true) -- id=7"},
		{"SELECT a FROM t WHERE b IN ($1)", "SELECT a FROM t WHERE b IN (1, -2, 3)"},
		{"UPDATE t SET a = 1 WHERE b", "UPDATE t SET a = 1, t.updated_on = '' WHERE b"},
		{"UPDATE t SET total = total + 1", "UPDATE t SET total=total+-2"},
		{"UPDATE t SET total = total - 1", "UPDATE t SET total = total - $1"},
		{"UPDATE t SET total = 49", "UPDATE t SET total = -49"},
		{"UPDATE t SET n = 0 WHERE n < 0 AND id > 0", "UPDATE t SET n = NULL WHERE id > -1 AND n < 5"},
		{"UPDATE t SET n = 8 WHERE id = 1 AND n > 0"},
		{"UPDATE t SET id = 8 WHERE id = 1 AND n > 0"},
		{"UPDATE updated_orders SET a = 1"},
		{"UPDATE modified_items SET a = 1"},
		{"UPDATE t SET a = 1 WHERE updated_at = 1"},
		{"UPDATE t SET a = 1 WHERE modified_at = 1"},
		{"UPDATE t SET a = (SELECT c FROM u WHERE d), b = 1", "UPDATE t SET b = 1, a = (SELECT c FROM u WHERE d)"},
		{"UPDATE t SET a = CASE WHEN b THEN -1 END, c = 1", "UPDATE t SET c = 2, a = CASE WHEN b THEN 1 WHEN b THEN 2 END"},
		{"SELECT U0.a AS col1 FROM t U0 ORDER BY col1", "SELECT V7.a AS col2 FROM t V7 ORDER BY col2"},
		{"SELECT t.line1 FROM t"},
		{"SELECT t.line2 FROM t"},
		{"SELECT t1.a FROM t1"},
		{"SELECT t2.a FROM t2"},
		{`DECLARE "c_1" CURSOR FOR SELECT a FROM t`, `DECLARE "c_2" CURSOR FOR SELECT a FROM t`},
		{"SELECT a FROM t1"},
		{"SELECT a FROM t2"},
		{"SAVEPOINT active_record_1", `SAVEPOINT "s1402_x2"`},
		{"ROLLBACK TO SAVEPOINT a1", "ROLLBACK TO SAVEPOINT b2"},
		{"DEALLOCATE pdo_stmt_0000000a", "DEALLOCATE pdo_stmt_00000011"},
	}
	seen := map[string]bool{}
	for _, row := range rows {
		shape := of(row[0], postgres).Shape
		if seen[shape] || shape != of(row[len(row)-1], postgres).Shape {
			t.Errorf("%q must have one shape of their own", row)
		}
		seen[shape] = true
	}
}

func TestEffects(t *testing.T) {
	for want, queries := range map[string][]string{
		"adds insert": {
			"INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING", "COPY t FROM STDIN",
			"WITH a AS (SELECT 1) INSERT INTO t SELECT * FROM a", "BEGIN; INSERT INTO t VALUES (1); COMMIT",
			"INSERT INTO t VALUES (1) ON CONFLICT (a) DO UPDATE SET n = excluded.n + t.n",
			"INSERT INTO t VALUES (1) ON DUPLICATE KEY UPDATE n = n + VALUES(n)",
		},
		"insert": {
			"REPLACE INTO t VALUES (1)", "INSERT INTO t VALUES (1) ON CONFLICT (a) DO UPDATE SET n = excluded.n + 1",
			"INSERT INTO t VALUES (1) ON DUPLICATE KEY UPDATE n = VALUES(n) + 1",
		},
		"adds": {
			"UPDATE t SET n=n-1", `UPDATE t SET a = 1, "n" = ("t"."n" + $1)`, "UPDATE t SET t.n = 1 + t.n",
			"UPDATE t SET n = COALESCE(t.n, 0) + 1", "UPDATE t SET n = GREATEST(n - 1, 0)",
			"UPDATE t SET n = CASE WHEN a = 1 THEN n + 2 ELSE n END",
		},
		"delete":             {"DELETE FROM t"},
		"insert delete":      {"DELETE FROM t; INSERT INTO t VALUES (1)"},
		"adds insert delete": {"DELETE FROM u; INSERT INTO t VALUES (1)"},
		"": {
			"UPDATE t SET n = 49 WHERE n + 1 > 0", "UPDATE t SET n = m + 1, m = n + 1", "UPDATE t SET n = -1",
			"UPDATE t SET n = COALESCE(n, -1)", "UPDATE t SET a = insert(a, 1, 1, b)", "SET n = n + 1",
			"EXPLAIN INSERT INTO t VALUES (1)", "COPY t TO STDOUT", "SELECT n + 1 FROM t FOR UPDATE",
		},
	} {
		for _, sql := range queries {
			s := of(sql, postgres)
			if s.AddsUp != strings.Contains(want, "adds") || s.IsInsert != strings.Contains(want, "insert") ||
				s.IsDelete != strings.Contains(want, "delete") {
				t.Errorf("got %+v, want %q", s, want)
			}
		}
	}
}

func TestCommits(t *testing.T) {
	for sql, want := range map[string]bool{
		"commit": true, "END;": true, "BEGIN; DELETE FROM t; COMMIT": true,
		"UNLOCK TABLES": true, "SET autocommit = 1": true, "SET names = utf8": false,
		"ROLLBACK": false, "SELECT CASE WHEN a THEN b END": false, "SELECT '; COMMIT'": false,
	} {
		if of(sql, postgres).IsCommit != want {
			t.Errorf("%s: IsCommit is not %v", sql, want)
		}
	}
	if s := of("; -- ping", postgres); s != nil {
		t.Errorf("an empty query gives %v", s)
	}
}

func TestCacheIsBounded(t *testing.T) {
	if first := of("SELECT 1", postgres); first != of("SELECT 1", postgres) {
		t.Error("a repeated text is described again")
	}
	for i := range 2 * maxCached {
		of(fmt.Sprint("SELECT ", i), postgres)
	}
	if len(cache) > maxCached {
		t.Errorf("the cache has %d entries", len(cache))
	}
}

func checkLimits(t *testing.T, s *Statement) {
	if len(s.Text) > maxText || len(s.Shape) > maxText || len(s.Names) > maxNames || s.Shape == "" ||
		!utf8.ValidString(s.Text+s.Shape) || strings.ContainsAny(s.Text, "\n\r\x1b") {
		t.Errorf("%+v breaks a limit", s)
	}
	for _, name := range s.Changes {
		if !slices.Contains(s.Names, name) {
			t.Errorf("%+v changes %q without naming it", s, name)
		}
	}
}

func FuzzSQL(f *testing.F) {
	for _, c := range textCases {
		f.Add(c.sql, c.dialect.IsMySQL, c.dialect.BackslashEscapes, c.dialect.QuotesStrings, false)
	}
	f.Add("WITH a AS (DELETE FROM b USING c) INSERT INTO d.e SELECT * FROM a JOIN f", false, false, false, true)
	f.Fuzz(func(t *testing.T, sql string, isMySQL, escapes, quotes, isCut bool) {
		dialect := Dialect{IsMySQL: isMySQL, BackslashEscapes: escapes, QuotesStrings: quotes}
		if s := describeSQL(sql, dialect, isCut); s != nil {
			checkLimits(t, s)
		}
	})
}

// However a value is quoted, and whatever is in it, the description stays the same.
func FuzzValuesLeaveNoTrace(f *testing.F) {
	f.Add(`a' OR "b" \ $q$ */ --`)
	f.Fuzz(func(t *testing.T, value string) {
		doubled := strings.ReplaceAll(value, "'", "''")
		escaped := strings.NewReplacer(`\`, `\\`, `'`, `\'`, `"`, `\"`).Replace(value)
		for dialect, literals := range map[Dialect][]string{
			postgres: {"'" + doubled + "'", "E'" + escaped + "'", "$q$" + strings.ReplaceAll(value, "$q", "") + " $q$"},
			mysql:    {"'" + escaped + "'", `"` + escaped + `"`, "_utf8'" + escaped + "'"},
		} {
			want := fmt.Sprint(describeSQL("UPDATE t SET a = 0 WHERE b", dialect, false))
			for _, literal := range literals {
				if strings.Count(literal, "$q$") > 2 && literal[0] == '$' {
					continue
				}
				s := describeSQL("UPDATE t SET a = "+literal+" WHERE b", dialect, false)
				if dialect.IsMySQL && s.Text == "UPDATE t SET a = ? ..." { // the string has an escaped quote
					s.Text = "UPDATE t SET a = ? WHERE b"
				}
				if got := fmt.Sprint(s); got != want {
					t.Errorf("with %q: got %s, want %s", literal, got, want)
				}
			}
		}
	})
}
