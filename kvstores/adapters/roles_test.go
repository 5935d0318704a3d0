//go:build unix

package adapters_test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/jackc/pgx/v5"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/redis/go-redis/v9"
	etcd "go.etcd.io/etcd/client/v3"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"pinyon/kvstores/catalog"
)

// These tests give Pinyon replicas, clusters and unrelated servers. Those of MariaDB and MySQL are in
// roles_mysql_test.go.

// shortRun are the flags of a run that ends soon, and does not time out on a busy machine.
var shortRun = []string{"--ops=100", "--rate=1000", "--duration=1m", "--timeout=20s"}

// probe runs pinyon probe, and expects an exit status and a pattern in the output.
func (c command) probe(want int, pattern string, arguments ...string) {
	c.t.Helper()
	cmd := exec.Command(filepath.Join(c.folder, "pinyon"), append([]string{"probe", "--duration=2s"}, arguments...)...)
	cmd.Dir = c.t.TempDir()
	cmd.Env = append(os.Environ(), "PATH=/bin") // without go, it takes the adapter beside it
	out, _ := cmd.CombinedOutput()
	c.t.Log(string(out))
	if strings.Contains(string(out), secret) {
		c.t.Error("the password is in the output of this probe")
	}
	if code := cmd.ProcessState.ExitCode(); code != want || !regexp.MustCompile(pattern).Match(out) {
		c.t.Errorf("probe %q: exit status %d, want %d and %q", arguments, code, want, pattern)
	}
}

// refuses expects both a probe and a run to stop before their first write.
func (c command) refuses(pattern string, urls ...string) {
	c.t.Helper()
	pattern = `^pinyon: cannot attach to .*(` + pattern + `)`
	c.probe(70, pattern, urls...)
	c.expect(70, pattern, urls)
}

// byName returns another URL for the same server.
func byName(url string) string { return strings.Replace(url, "127.0.0.1", "localhost", 1) }

func expectContents(t *testing.T, want string, contents ...func() string) {
	t.Helper()
	for i, read := range contents {
		if got := read(); got != want {
			t.Errorf("server %d holds %q, want %q", i+1, got, want)
		}
	}
}

func TestUnrelatedServersAreRefused(t *testing.T) {
	for name, start := range servers {
		t.Run(name, func(t *testing.T) {
			pinyon := build(t, name)
			first := start(t)
			second := start(t)
			firstHeld := first.contents()
			secondHeld := second.contents()
			pinyon.refuses("different stores|nothing shows that they are one cluster", first.urls[0], second.urls[0])
			twice := []string{first.urls[0], byName(first.urls[0])}
			flags := shortRun
			if name == "zookeeper" { // a standalone server has nothing by which to recognize it
				pinyon.refuses("--option writable=all", twice...)
				flags = append(flags, "--option=writable=all")
			}
			pinyon.expect(0, "consistent", twice, flags...)
			expectContents(t, firstHeld, first.contents)
			expectContents(t, secondHeld, second.contents)
		})
	}
}

func redisClient(t *testing.T, url string) *redis.Client {
	host := regexp.MustCompile(`127.0.0.1:\d+`).FindString(url)
	client := redis.NewClient(&redis.Options{Addr: host, Password: password})
	t.Cleanup(func() { client.Close() })
	return client
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestWritableRedisReplica(t *testing.T) {
	pinyon := build(t, "redis")
	urls := startRedis(t).urls
	primary := redisClient(t, urls[0])
	replica := redisClient(t, urls[1])
	check(t, replica.ConfigSet(t.Context(), "replica-read-only", "no").Err())
	keys := func(client *redis.Client) func() string {
		return func() string { return fmt.Sprint(client.Keys(t.Context(), "*").Val()) }
	}

	pinyon.refuses("n1 is a replica", urls[1])
	pinyon.probe(0, `(?s)n1 is the replica.*timeline +held`, urls[1], urls[0]) // it only reads there
	expectContents(t, "[k0]", keys(primary), keys(replica))

	// The two change places during a run, and clients stay connected to the old primary.
	check(t, primary.ConfigSet(t.Context(), "replica-read-only", "no").Err())
	cli := "REDISCLI_AUTH=" + password + " " + filepath.Join(filepath.Dir(installed(t, catalog.Redis)), "redis-cli")
	_, port, _ := strings.Cut(primary.Options().Addr, ":")
	faults := filepath.Join(t.TempDir(), "faults.yaml")
	write(t, faults, fmt.Sprintf("faults:\n  - name: failover\n    start: %s -p %s failover\n"+
		"    stop: exit 0\n    verify: exit 0\n", cli, port))
	pinyon.expect(0, "consistent", urls, "--faults", faults, "--duration=3s", "--timeout=20s", "--mix=put=100",
		"--level=serializable")
	if role := primary.InfoMap(t.Context()).Item("Replication", "role"); role != "slave" {
		t.Errorf("after the failover, the old primary has the role %s", role)
	}
	expectContents(t, "[k0]", keys(primary), keys(replica))
}

func connectPostgres(t *testing.T, url string) *pgx.Conn {
	conn, err := pgx.Connect(t.Context(), url)
	check(t, err)
	t.Cleanup(func() { conn.Close(context.Background()) })
	return conn
}

func postgresTables(t *testing.T, conn *pgx.Conn) func() string {
	return func() (names string) {
		const query = `SELECT string_agg(tablename, ' ') FROM pg_tables WHERE schemaname = 'public'`
		check(t, conn.QueryRow(t.Context(), query).Scan(&names))
		return names
	}
}

func TestPostgreSQLStandby(t *testing.T) {
	pinyon := build(t, "postgres")
	urls := postgresCluster(t, true).urls
	primary := connectPostgres(t, urls[0])
	standby := connectPostgres(t, urls[1])

	pinyon.refuses("n1 is a replica", urls[1])
	pinyon.probe(3, "(?s)n1 is the replica.*n1 served no operation", urls[1], urls[0])
	expectContents(t, "theirs", postgresTables(t, primary), postgresTables(t, standby))

	// A promoted standby keeps the system identifier of its old primary.
	check(t, failure(standby.Exec(t.Context(), "SELECT pg_promote()")))
	pinyon.refuses("n1 and n2 both accept writes", urls...)
}

func TestPostgreSQLLogicalReplication(t *testing.T) {
	pinyon := build(t, "postgres")
	urls := []string{postgresCluster(t, false, "--wal_level=logical").urls[0], startPostgres(t).urls[0]}
	publisher := connectPostgres(t, urls[0])
	subscriber := connectPostgres(t, urls[1])
	execute := func(conn *pgx.Conn, sql string) { check(t, failure(conn.Exec(t.Context(), sql))) }
	execute(publisher, "CREATE PUBLICATION shop FOR TABLE theirs")
	execute(subscriber, "CREATE SUBSCRIPTION shop CONNECTION '"+urls[0]+"' PUBLICATION shop")

	pinyon.refuses("different stores", urls...)
	for _, url := range urls { // neither copies Pinyon's table
		pinyon.expect(0, "consistent", []string{url}, shortRun...)
	}
	for _, tables := range []string{"ALL TABLES", "TABLES IN SCHEMA public"} {
		execute(publisher, "CREATE PUBLICATION everything FOR "+tables)
		pinyon.refuses(`the publication "everything" covers all tables`, urls[0])
		execute(publisher, "DROP PUBLICATION everything")
	}

	execute(publisher, "INSERT INTO theirs VALUES ('new')")
	eventually(t, func(ctx context.Context) error {
		return subscriber.QueryRow(ctx, "SELECT k FROM theirs").Scan(new(string))
	})
	expectContents(t, "theirs", postgresTables(t, publisher), postgresTables(t, subscriber))
}

func etcdKeys(t *testing.T, host string) func() string {
	return func() (keys string) {
		withEtcd(t, host, func(ctx context.Context, c *etcd.Client) error {
			r, err := c.Get(ctx, "", etcd.WithPrefix())
			if err == nil {
				for _, pair := range r.Kvs {
					keys += string(pair.Key)
				}
			}
			return err
		})
		return keys
	}
}

func TestEtcdClusters(t *testing.T) {
	pinyon := build(t, "etcd")
	hosts, _ := etcdCluster(t, 2)
	pinyon.probe(0, "held", "etcd://"+strings.Join(hosts, ","))
	expectContents(t, "k0", etcdKeys(t, hosts[0]), etcdKeys(t, hosts[1]))

	// Two servers that advertise the same address, as in two containers, get the same cluster ID.
	var advertised string
	var twins []string
	for range 2 {
		host, _ := freePort(t)
		peer, _ := freePort(t)
		advertised = cmp.Or(advertised, peer)
		serve(t, exec.Command(installed(t, catalog.Etcd), "--listen-client-urls=http://"+host,
			"--advertise-client-urls=http://"+host, "--listen-peer-urls=http://"+peer,
			"--initial-advertise-peer-urls=http://"+advertised, "--initial-cluster=default=http://"+advertised), os.Kill)
		withEtcd(t, host, func(ctx context.Context, c *etcd.Client) error { return failure(c.Put(ctx, "k0", "theirs")) })
		twins = append(twins, host)
	}
	pinyon.probe(70, "n2: the endpoints belong to different stores", "etcd://"+strings.Join(twins, ","))
	expectContents(t, "k0", etcdKeys(t, twins[0]), etcdKeys(t, twins[1]))
}

func TestNATSCluster(t *testing.T) {
	pinyon := build(t, "nats")
	var hosts, routes []string
	for range 3 {
		host, _ := freePort(t)
		route, _ := freePort(t)
		hosts = append(hosts, host)
		routes = append(routes, "nats://"+route)
	}
	for i, host := range hosts {
		_, port, _ := strings.Cut(host, ":")
		serve(t, exec.Command(installed(t, catalog.NATS), "-a", "127.0.0.1", "-p", port, "-js", "-sd", ".", "-n", port,
			"--cluster_name=shop", "--cluster", routes[i], "--routes", strings.Join(routes, ",")), os.Kill)
	}
	var contents []func() string
	for _, host := range hosts {
		var js jetstream.JetStream
		eventually(t, func(ctx context.Context) error {
			conn, err := nats.Connect(host, nats.NoReconnect())
			if err != nil {
				return err
			}
			t.Cleanup(conn.Close)
			js, _ = jetstream.New(conn)
			return failure(js.CreateOrUpdateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: "theirs", Replicas: 3}))
		})
		contents = append(contents, func() (names string) {
			for name := range js.StreamNames(t.Context()).Name() {
				names += name
			}
			return names
		})
	}
	pinyon.expect(0, `(?s)replicas: 3.*consistent`, []string{"nats://" + strings.Join(hosts, ",")}, shortRun...)
	expectContents(t, "KV_theirs", contents...)
}

// mongoReplicaSet starts a replica set with the name rs0, whose first member is the primary.
func mongoReplicaSet(t *testing.T, size int) (urls []string, contents []func() string) {
	var members bson.A
	var clients []*mongo.Client
	for i := range size {
		host, port := freePort(t)
		serve(t, exec.Command(installed(t, catalog.MongoDB), "--bind_ip=127.0.0.1", "--port", port, "--dbpath=.",
			"--nounixsocket", "--replSet=rs0", "--oplogSize=64"), os.Kill)
		client, err := mongo.Connect(options.Client().SetHosts([]string{host}).SetDirect(true))
		check(t, err)
		t.Cleanup(func() { client.Disconnect(t.Context()) })
		members = append(members, bson.M{"_id": i, "host": host, "priority": max(0, 1-i)})
		clients = append(clients, client)
		urls = append(urls, "mongodb://"+host+"/shop")
		contents = append(contents, func() string {
			return fmt.Sprint(client.Database("shop").ListCollectionNames(t.Context(), bson.M{}))
		})
	}
	eventually(t, func(ctx context.Context) error {
		config := bson.M{"_id": "rs0", "members": members}
		_ = clients[0].Database("admin").RunCommand(ctx, bson.M{"replSetInitiate": config}) // it fails if repeated
		return failure(clients[0].Database("shop").Collection("theirs").InsertOne(ctx, bson.M{}))
	})
	return urls, contents
}

func TestMongoDBReplicaSets(t *testing.T) {
	pinyon := build(t, "mongodb")
	urls, contents := mongoReplicaSet(t, 2)
	others, otherContents := mongoReplicaSet(t, 1)
	pinyon.refuses("only a primary takes writes", urls[1])
	pinyon.refuses("different stores", urls[0], others[0])
	pinyon.probe(3, "(?s)held.*n1 served no operation", urls[1], urls[0])
	eventually(t, func(context.Context) error { // a secondary applies the drop after it has acknowledged it
		if held := contents[1](); strings.Contains(held, "pinyon") {
			return fmt.Errorf("the secondary holds %s", held)
		}
		return nil
	})
	expectContents(t, "[theirs] <nil>", append(contents, otherContents...)...)
}

// mongoRouters starts a sharded cluster, whose configuration server is its only shard. It needs MongoDB 8.
func mongoRouters(t *testing.T, count int) (urls []string, contents func() string) {
	connect := func(host string) *mongo.Client {
		client, err := mongo.Connect(options.Client().SetHosts([]string{host}).SetDirect(true))
		check(t, err)
		t.Cleanup(func() { client.Disconnect(t.Context()) })
		return client
	}
	mongod := installed(t, catalog.MongoDB)
	configHost, port := freePort(t)
	serve(t, exec.Command(mongod, "--bind_ip=127.0.0.1", "--port", port, "--dbpath=.", "--nounixsocket",
		"--configsvr", "--replSet=config", "--oplogSize=64"), os.Kill)
	config := connect(configHost)
	eventually(t, func(ctx context.Context) error {
		set := bson.M{"_id": "config", "configsvr": true, "members": bson.A{bson.M{"_id": 0, "host": configHost}}}
		return config.Database("admin").RunCommand(ctx, bson.M{"replSetInitiate": set}).Err()
	})
	var router *mongo.Client
	for range count {
		host, port := freePort(t)
		serve(t, exec.Command(filepath.Join(filepath.Dir(mongod), "mongos"), "--bind_ip=127.0.0.1", "--port", port,
			"--nounixsocket", "--configdb=config/"+configHost), os.Kill)
		router = connect(host)
		eventually(t, func(ctx context.Context) error {
			return router.Database("admin").RunCommand(ctx, bson.M{"transitionFromDedicatedConfigServer": 1}).Err()
		})
		urls = append(urls, "mongodb://"+host+"/shop")
	}
	eventually(t, func(ctx context.Context) error { return router.Database("shop").CreateCollection(ctx, "theirs") })
	return urls, func() string { return fmt.Sprint(router.Database("shop").ListCollectionNames(t.Context(), bson.M{})) }
}

func TestMongoDBRouters(t *testing.T) {
	pinyon := build(t, "mongodb")
	urls, contents := mongoRouters(t, 2)
	others, otherContents := mongoRouters(t, 1)
	pinyon.refuses("nothing shows that they are one cluster", urls[0], others[0])
	pinyon.expect(0, "consistent", urls, shortRun...)
	expectContents(t, "[theirs] <nil>", contents, otherContents)
}

type silentLogger struct{}

func (silentLogger) Printf(string, ...any) {}

func TestZooKeeperEnsemble(t *testing.T) {
	pinyon := build(t, "zookeeper")
	var hosts []string
	shared := "tickTime=2000\ninitLimit=30\nsyncLimit=30\nadmin.enableServer=false\npreAllocSize=1024\n"
	for id := 1; id <= 2; id++ {
		host, _ := freePort(t)
		quorum, _ := freePort(t)
		_, election := freePort(t)
		hosts = append(hosts, host)
		shared += fmt.Sprintf("server.%d=%s:%s;%s\n", id, quorum, election, host)
	}
	var contents []func() string
	for i, host := range hosts {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "myid"), fmt.Sprint(i+1))
		write(t, filepath.Join(dir, "zoo.cfg"), shared+"dataDir="+dir)
		serve(t, exec.Command("java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
			"-cp", installed(t, catalog.ZooKeeper), "org.apache.zookeeper.server.quorum.QuorumPeerMain",
			filepath.Join(dir, "zoo.cfg")), os.Kill)
		conn, _, err := zk.Connect([]string{host}, 30*time.Second, zk.WithLogger(silentLogger{}))
		check(t, err)
		t.Cleanup(conn.Close)
		contents = append(contents, func() string {
			eventually(t, func(context.Context) error { return failure(conn.Sync("/")) })
			names, _, err := conn.Children("/")
			return fmt.Sprint(names, err)
		})
	}
	expectContents(t, "[zookeeper] <nil>", contents...) // this waits for the servers
	pinyon.expect(0, "consistent", []string{"zookeeper://" + strings.Join(hosts, ",")}, shortRun...)
	expectContents(t, "[zookeeper] <nil>", contents...)
}
