package mysql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/harness/adapter"
)

// This file starts a MariaDB server for "pinyon run --store mariadb": it creates the data directory, gives the
// server's command line, and tells when the server is up.

// serverFlags suit a small, short-lived server. Its writes pass through the page cache, so that a simulated power
// failure can undo those that are not synced.
const serverFlags = `--socket= --skip-name-resolve --max-connections=300 --table-open-cache=100
	--log-warnings=1 --innodb-log-file-size=8M
	--innodb-buffer-pool-size=32M --innodb-use-native-aio=0 --innodb-flush-method=fsync --loose-innodb-log-file-buffering=ON
	--loose-innodb-log-file-mmap=OFF --key-buffer-size=1M --aria-pagecache-buffer-size=1M`

// binaryLogFlags make a commit durable before others can see it. Without a binary log, InnoDB shows it first, so a crash
// may undo a write that a client has read.
const binaryLogFlags = "--log-bin=binlog --sync-binlog=1 --server-id=1"

// createScript is a shell script that makes the data directory $2 with the server program $1, whose flags follow. It
// creates the user pinyon with the password $MYSQL_PWD, and runs the statement $TABLE. Of the system tables, it
// makes only those that the server needs to check a password.
const createScript = `server=$1 data=$2
shift 2
for share in "${server%/*}"/../share/mariadb "${server%/*}"/../share/mysql; do
	for tables in "$share"/mariadb_system_tables.sql "$share"/mysql_system_tables.sql; do
		[ -f "$tables" ] && break 2
	done
done
[ -f "$tables" ] || { echo "no share/mysql/mysql_system_tables.sql belongs to $server"; exit 1; }
umask 077
mkdir "$data"
"$server" "$@" --bootstrap <<END
CREATE DATABASE mysql;
USE mysql;
$(cat "$tables")
FLUSH PRIVILEGES;
CREATE USER pinyon IDENTIFIED BY '$MYSQL_PWD';
GRANT ALL ON pinyon.* TO pinyon;
CREATE DATABASE pinyon;
USE pinyon;
$TABLE;
END
find "$data" -exec sync {} +`

// command returns the command that starts the server, with the setup that comes before its first start.
func (s *store) command(n adapter.Node) (adapter.Command, error) {
	if len(n.Nodes) > 1 {
		return adapter.Command{}, errors.New("MariaDB runs without replicas; use --nodes 1")
	}
	// config.Server is the server program that the user named, if any.
	server, err := exec.LookPath(cmp.Or(s.config.Server, "mariadbd"))
	if err == nil {
		server, err = filepath.EvalSymlinks(server)
	}
	if err != nil {
		return adapter.Command{}, err
	}
	host, port, _ := net.SplitHostPort(n.Ports[adapter.ClientPort].Listen)
	data := filepath.Join(n.Dir, "mariadb")
	args := append([]string{"--no-defaults", "--datadir=" + data, "--tmpdir=" + n.Dir}, strings.Fields(serverFlags)...)
	setup := adapter.Process{
		Path: "sh",
		Args: append([]string{"-ec", createScript, "sh", server, data}, args...),
		Env:  []string{"MYSQL_PWD=" + s.password, "TABLE=" + s.SQL(s.Table)},
	}
	return adapter.Command{
		Path:  server,
		Setup: []adapter.Process{setup},
		Args: slices.Concat(args, []string{"--bind-address=" + host, "--port=" + port},
			strings.Fields(binaryLogFlags), strings.Fields(s.config.Options["flags"])),
	}, nil
}

// bootstrap gives the table the rows that the workload starts with.
func (s *store) bootstrap(ctx context.Context, cluster adapter.Cluster) error {
	return s.Fill(ctx, cluster, s.dial)
}

// ping succeeds if the server sends its greeting, which needs no login.
func ping(ctx context.Context, address string) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	const protocol = 10
	var greeting [5]byte // a length, a sequence number, and the version of the protocol
	_, err = io.ReadFull(conn, greeting[:])
	if err == nil && greeting[4] != protocol {
		err = fmt.Errorf("unexpected greeting % x", greeting)
	}
	return err
}
