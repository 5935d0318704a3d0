//go:build unix

package adapters_test

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"pinyon/kvstores/catalog"
)

// mysqlServer is a MariaDB or MySQL with the database shop. The user ann may use only that
// database, and the user monitor may also read the replication state.
type mysqlServer struct {
	t    *testing.T
	port string
	db   *sql.DB // of an administrator
}

// startMySQLServer starts a server of the store mariadb or mysql. It has a binary log and the
// flags given, and otherwise the defaults: in particular, read_only is OFF.
func startMySQLServer(t *testing.T, store string, flags ...string) mysqlServer {
	host, port := freePort(t)
	dir := t.TempDir()
	common := []string{"--no-defaults", "--datadir=" + filepath.Join(dir, "data")}
	if os.Geteuid() == 0 {
		common = append(common, "--user=root")
	}
	program := os.Getenv("PINYON_MYSQLD") // Debian's mysqld is MariaDB
	monitoring := "REPLICATION CLIENT"
	if store == "mariadb" {
		program = installed(t, catalog.MariaDB)
		monitoring = "REPLICA MONITOR"
		common = append(common, "--innodb-log-file-size=8M")
		must(t, exec.Command("mariadb-install-db", append(common, "--skip-test-db", "--force")...))
	} else if program == "" {
		t.Skip("it needs MySQL 8.0.23 or later; set PINYON_MYSQLD to the path of its mysqld")
	} else {
		common = append(common, "--mysqlx=OFF")
		must(t, exec.Command(program, append(common, "--initialize-insecure")...))
	}
	script := []string{"SET sql_log_bin = 0", "CREATE DATABASE shop", "CREATE TABLE shop.theirs (k int PRIMARY KEY)"}
	if slices.Contains(flags, "--wsrep-on=ON") {
		script = slices.Insert(script, 0, "SET wsrep_on = OFF")
	}
	for _, user := range []string{"admin", "ann", "monitor"} {
		script = append(script, fmt.Sprintf("CREATE USER %s IDENTIFIED BY '%s'", user, password),
			"GRANT ALL ON shop.* TO "+user)
	}
	script = append(script, "GRANT ALL ON *.* TO admin WITH GRANT OPTION", "GRANT "+monitoring+" ON *.* TO monitor")
	write(t, filepath.Join(dir, "init.sql"), strings.Join(script, ";\n")+";\n")
	serve(t, exec.Command(program, slices.Concat(common, flags, []string{"--init-file=" + filepath.Join(dir, "init.sql"),
		"--socket=", "--skip-name-resolve", "--bind-address=127.0.0.1", "--port=" + port, "--log-bin=log",
		"--server-id=" + port, "--innodb-flush-log-at-trx-commit=0", "--sync-binlog=0"})...), os.Kill)
	db, err := sql.Open("mysql", "admin:"+password+"@tcp("+host+")/shop")
	check(t, err)
	t.Cleanup(func() { db.Close() })
	server := mysqlServer{t: t, port: port, db: db}
	server.await("SELECT 1", "1")
	return server
}

func (s mysqlServer) url(store, user string) string {
	return fmt.Sprintf("%s://%s:%s@127.0.0.1:%s/shop", store, user, escaped, s.port)
}

func (s mysqlServer) execute(statements ...string) {
	s.t.Helper()
	for _, statement := range statements {
		check(s.t, failure(s.db.ExecContext(s.t.Context(), statement)))
	}
}

// await waits until a query has an answer.
func (s mysqlServer) await(query, want string) {
	s.t.Helper()
	eventually(s.t, func(ctx context.Context) error {
		var got string
		err := s.db.QueryRowContext(ctx, query).Scan(&got)
		if err == nil && got != want {
			err = fmt.Errorf("%s: got %s, want %s", query, got, want)
		}
		return err
	})
}

func (s mysqlServer) tables() (names string) {
	const query = "SELECT group_concat(table_name) FROM information_schema.tables WHERE table_schema = 'shop'"
	check(s.t, s.db.QueryRowContext(s.t.Context(), query).Scan(&names))
	return names
}

// expectCleanAndReplicating checks that Pinyon has left nothing, and that the application's rows still arrive.
func expectCleanAndReplicating(t *testing.T, source, replica mysqlServer) {
	t.Helper()
	expectContents(t, "theirs", source.tables, replica.tables)
	source.execute("INSERT INTO theirs VALUES (1)")
	replica.await("SELECT count(*) FROM theirs", "1")
}

func TestReplicaThatAcceptsWrites(t *testing.T) {
	for store, dialect := range map[string]struct{ follow, channel, privilege string }{
		"mariadb": {"CHANGE MASTER 'named' TO MASTER_HOST = '127.0.0.1', MASTER_PORT = %s, MASTER_USER = 'admin', " +
			"MASTER_PASSWORD = '%s'", "REPLICA 'named'", "REPLICA MONITOR"},
		"mysql": {"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %s, SOURCE_USER = 'admin', " +
			"SOURCE_PASSWORD = '%s', GET_SOURCE_PUBLIC_KEY = 1", "REPLICA", "REPLICATION CLIENT"},
	} {
		t.Run(store, func(t *testing.T) {
			pinyon := build(t, store)
			primary := startMySQLServer(t, store)
			replica := startMySQLServer(t, store)
			replica.execute(fmt.Sprintf(dialect.follow, primary.port, password), "START "+dialect.channel)
			urls := []string{primary.url(store, "monitor"), replica.url(store, "monitor")}

			pinyon.probe(3, "(?s)n2 is the replica.*n2 served no operation", urls...)
			pinyon.expect(0, `(?s)n1 is the replica.*consistent`, []string{urls[1], urls[0]}, shortRun...)
			pinyon.refuses("n1 is a replica", urls[1])
			for _, mistake := range []string{"--option=writable=n2", "--option=writable=all"} {
				pinyon.expect(70, "n2 is a replica, and a write there could stop its replication", urls, mistake)
			}

			unprivileged := []string{primary.url(store, "ann"), replica.url(store, "ann")}
			pinyon.refuses("cannot read the role of n1.*GRANT "+dialect.privilege+".*--option writable=", unprivileged...)
			pinyon.expect(0, `(?s)n2 is the replica.*consistent`, unprivileged, append(shortRun, "--option=writable=n1")...)
			if store == "mariadb" { // MySQL shows nothing of its replication to such a user
				pinyon.expect(70, "n2 is a replica, and a write there", unprivileged, "--option=writable=n2")
			}

			replica.execute("STOP " + dialect.channel)
			pinyon.refuses("the replica n2 has stopped replicating", urls...)
			pinyon.refuses("n1 is a replica", urls[1])
			replica.execute("START " + dialect.channel)
			expectCleanAndReplicating(t, primary, replica)

			// In a circle, each server is the other's replica.
			primary.execute(fmt.Sprintf(dialect.follow, replica.port, password))
			pinyon.refuses("n1 is a replica, n2 is a replica.*--option writable=", urls...)
			pinyon.expect(0, "consistent", urls, append(shortRun, "--option=writable=n1")...)
			expectContents(t, "theirs", primary.tables, replica.tables)
		})
	}
}

func TestGaleraIsOneCluster(t *testing.T) {
	pinyon := build(t, "mariadb")
	const provider = "/usr/lib/galera/libgalera_smm.so"
	if _, err := os.Stat(provider); err != nil {
		t.Skip("it needs Galera: sudo apt-get install galera-4")
	}
	const status = "SELECT variable_value FROM information_schema.global_status WHERE variable_name = "
	start := func(seed string, flags ...string) (node mysqlServer, address string) {
		address, _ = freePort(t)
		transfers, _ := freePort(t)
		node = startMySQLServer(t, "mariadb", append(flags, "--binlog-format=ROW", "--wsrep-on=ON",
			"--wsrep-provider="+provider, "--wsrep-node-address="+address, "--wsrep-sst-method=skip",
			"--wsrep-cluster-address=gcomm://"+seed,
			"--wsrep-provider-options=gcache.size=8M;gmcast.listen_addr=tcp://"+address+";ist.recv_addr="+transfers)...)
		node.await(status+"'wsrep_local_state_comment'", "Synced")
		return node, address
	}
	first, seed := start("")
	apart, _ := start("")
	// Each node makes its own users and tables. So the second may claim the first's position, and
	// needs no copy of its data.
	var uuid, position string
	check(t, first.db.QueryRow(status+"'wsrep_cluster_state_uuid'").Scan(&uuid))
	check(t, first.db.QueryRow(status+"'wsrep_last_committed'").Scan(&position))
	home := t.TempDir()
	write(t, filepath.Join(home, "grastate.dat"), "version: 2.1\nuuid: "+uuid+"\nseqno: "+position+"\n")
	second, _ := start(seed, "--wsrep-data-home-dir="+home, "--wsrep-start-position="+uuid+":"+position)
	urls := []string{first.url("mariadb", "monitor"), second.url("mariadb", "monitor")}

	pinyon.refuses("nothing shows that they are one cluster", urls[0], apart.url("mariadb", "monitor"))
	pinyon.probe(3, `(?s)writing at only one node of Galera.*\n +serializable +held.*n2 served no operation`, urls...)
	pinyon.expect(0, `(?s)n2 is the replica.*consistent: read-committed`, urls, shortRun...)
	pinyon.expect(0, `(?s)can stall every commit.*n2 is mariadb:.*consistent: read-committed`, urls,
		append(shortRun, "--option=writable=all", "--clients=2")...)
	pinyon.expect(0, `(?s)n2 is the replica.*consistent`, urls, append(shortRun, "--workload=register")...)
	expectCleanAndReplicating(t, second, first)
}

func TestGroupReplication(t *testing.T) {
	pinyon := build(t, "mysql")
	firstAddress, _ := freePort(t)
	secondAddress, _ := freePort(t)
	join := func(address, bootstrap string) mysqlServer {
		member := startMySQLServer(t, "mysql", "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--report-host=127.0.0.1",
			"--plugin-load-add=group_replication.so", "--group-replication-start-on-boot=OFF",
			"--group-replication-group-name=aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee",
			"--group-replication-local-address="+address, "--group-replication-group-seeds="+firstAddress,
			"--group-replication-communication-stack=XCOM", "--group-replication-ip-allowlist=127.0.0.1",
			"--group-replication-recovery-get-public-key=ON")
		member.execute("SET GLOBAL group_replication_bootstrap_group = "+bootstrap,
			"START GROUP_REPLICATION USER = 'admin', PASSWORD = '"+password+"'")
		member.await("SELECT MEMBER_STATE FROM performance_schema.replication_group_members "+
			"WHERE MEMBER_ID = @@server_uuid", "ONLINE")
		return member
	}
	first := join(firstAddress, "ON")
	second := join(secondAddress, "OFF")
	urls := []string{first.url("mysql", "monitor"), second.url("mysql", "monitor")}
	pinyon.refuses("GRANT SELECT ON performance_schema.replication_group_members", urls...)

	first.execute("GRANT SELECT ON performance_schema.replication_group_members TO monitor")
	second.await("SELECT count(*) FROM mysql.tables_priv WHERE user = 'monitor'", "1")
	second.execute("SET GLOBAL read_only = OFF")
	pinyon.refuses("n1 is a replica", urls[1])
	pinyon.expect(0, `(?s)n2 is the replica.*consistent`, urls, shortRun...)

	first.execute("SELECT group_replication_switch_to_multi_primary_mode()")
	second.await("SELECT count(*) FROM performance_schema.replication_group_members WHERE MEMBER_ROLE = 'PRIMARY'", "2")
	// With several primaries, the group refuses serializable writes.
	pinyon.expect(0, `(?s)n2 is mysql:.*consistent`, urls,
		append(shortRun, "--option=writable=all", "--option=isolation=repeatable-read")...)
	expectCleanAndReplicating(t, second, first)
}

// MySQL's manual promotes a replica without removing its channel, so that it looks like one that was only stopped.
func TestPromotionThatLeavesTheChannel(t *testing.T) {
	pinyon := build(t, "mariadb")
	old := startMySQLServer(t, "mariadb")
	promoted := startMySQLServer(t, "mariadb")
	promoted.execute(fmt.Sprintf("CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = %s, "+
		"MASTER_USER = 'admin', MASTER_PASSWORD = '%s'", old.port, password), "START SLAVE")
	urls := []string{old.url("mariadb", "monitor"), promoted.url("mariadb", "monitor")}

	var code int
	var output string
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { code, output = pinyon.run(urls, "--rate=50", "--duration=5s", "--recover-within=1s") })
	promoted.await("SELECT count(*) FROM information_schema.tables WHERE table_schema = 'shop'", "2")
	table := strings.Trim(strings.Replace(promoted.tables(), "theirs", "", 1), ",")
	promoted.await("SELECT count(*) > 1 FROM "+table, "1") // the load has begun
	old.execute("SET GLOBAL read_only = 1", "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = "+promoted.port)
	promoted.execute("STOP SLAVE", "RESET MASTER")
	running.Wait()

	for _, want := range []string{"run RESET SLAVE ALL there", "DROP TABLE IF EXISTS " + table} {
		if code != 70 || !strings.Contains(output, want) || strings.Contains(output, "unavailable") {
			t.Fatalf("exit status %d, want 70 and %q, and no blame for the store:\n%s", code, want, output)
		}
	}
	promoted.await("SELECT @@gtid_binlog_pos", "") // Pinyon has written nothing there

	promoted.execute("RESET SLAVE ALL", "DROP TABLE "+table)
	pinyon.expect(0, "consistent", urls[1:], shortRun...)
	expectContents(t, "theirs", promoted.tables)
}
