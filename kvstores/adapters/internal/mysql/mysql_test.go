package mysql

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/sqlstore"
)

func TestTLSIsVerifiedOrOff(t *testing.T) {
	for address, want := range map[string]bool{
		"mysql://u@127.0.0.1/d": false, "mysql://u@localhost/d?ssl-mode=REQUIRED": true, "mysql://u@[::1]/d?tls=true": true,
		"mysql://u@db.example/d": true, "mysql://u@db.example/d?ssl-mode=PREFERRED": true,
		"mysql://u@db.example/d?tls=false": false, "mysql://u@db.example/d?ssl-mode=disabled": false,
	} {
		e, err := parse(address, false)
		if err != nil || e.TLS != nil != want || want && (e.TLS.InsecureSkipVerify || e.TLS.ServerName == "") {
			t.Errorf("%s: TLS %v, want %v; %v", address, e.TLS != nil, want, err)
		}
	}
	// The driver would put an unknown parameter into a SET statement.
	for _, address := range []string{"mysql://u@h/d?tls=skip-verify", "mysql://u@h/d?sql_mode=x", "mysql://h/d"} {
		if _, err := parse(address, false); err == nil {
			t.Errorf("%s was accepted", address)
		}
	}
}

func TestADisposableServerHasTLSOnlyIfItsURLAsks(t *testing.T) {
	for query, wantTLS := range map[string]bool{"": false, "?tls=true": true, "?ssl-mode=REQUIRED": true} {
		e, err := parse("mysql://u@10.0.0.1/d"+query, true)
		if err != nil || (e.TLS != nil) != wantTLS {
			t.Errorf("%q: TLS %v, want %v; %v", query, e.TLS != nil, wantTLS, err)
		}
	}
}

func TestOnlyKnownServersGetTheirClaims(t *testing.T) {
	for _, c := range []struct{ version, comment, on, want string }{
		{"10.11.19-MariaDB-0+deb12u1", "Debian 12", "", sqlstore.MariaDB},
		{"11.8.2-MariaDB", "mariadb.org binary distribution", snapshotIsolation, sqlstore.MariaDBSnapshot},
		{"11.8.2-MariaDB", "mariadb.org binary distribution", "wsrep_on", sqlstore.Unknown},
		{"8.4.3", "MySQL Community Server - GPL", "", sqlstore.MySQL},
		{"8.0.11-TiDB-v8.5.1", "TiDB Server (Apache License 2.0) Community Edition, MySQL 8.0 compatible", "", sqlstore.Unknown},
		{"8.0.30-Vitess", "Source distribution", "", sqlstore.Unknown},
		{"8.0.33", "Dolt", "", sqlstore.Unknown},
	} {
		if got := serverOf(map[string]string{"version": c.version, "version_comment": c.comment, c.on: "ON"}); got.Product != c.want {
			t.Errorf("%+v: %s", c, got.Product)
		}
	}
}

func TestParametersMayRepeat(t *testing.T) {
	sql, values := positional("SET v = $2 WHERE k = $1 AND v < $2", []any{"k", "$1"})
	if got, want := fmt.Sprint(sql, values), "SET v = ? WHERE k = ? AND v < ?[{ 1 $1} { 2 k} { 3 $1}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// identified returns what identify makes of a server with these settings, such as "log_bin=ON sync_binlog=1". The
// server tells only the variables for which it is asked.
func identified(t *testing.T, settings string) sqlstore.Server {
	others := scripted{"SHOW": nil, "SELECT": {{"MEMBER_STATE": "ONLINE"}}}
	server, err := identify(t.Context(), answering(func(sql string) (rows []sqlstore.Row, err error) {
		if !strings.HasPrefix(sql, "SHOW VARIABLES") {
			rows, _, err = others.Run(t.Context(), sql)
			return rows, err
		}
		for setting := range strings.FieldsSeq(settings) {
			if name, value, _ := strings.Cut(setting, "="); strings.Contains(sql, "'"+name+"'") {
				rows = append(rows, sqlstore.Row{"Variable_name": name, "Value": value})
			}
		}
		return rows, nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	return server
}

// answering is a connection whose function answers each statement.
type answering func(sql string) ([]sqlstore.Row, error)

func (answer answering) Run(_ context.Context, sql string, _ ...any) ([]sqlstore.Row, int64, error) {
	rows, err := answer(sql)
	return rows, 0, err
}

func (answering) Close() {}

func TestSettingsSayWhatACrashCanUndo(t *testing.T) {
	const (
		mariaDB = "version=10.11.19-MariaDB "
		mySQL   = "version=9.6.0 version_comment=Homebrew "
		early   = "MariaDB shows a commit before it is on disk"
		lost    = "a crash can undo acknowledged writes"
	)
	for settings, want := range map[string]string{
		mariaDB + "log_bin=OFF sync_binlog=1":                        early,
		mariaDB + "log_bin=ON sync_binlog=0":                         early,
		mariaDB + "log_bin=ON sync_binlog=100":                       early,
		mariaDB + "log_bin=ON sync_binlog=1":                         "",
		mariaDB + "log_bin=ON sync_binlog=1 " + flushAtCommit + "=2": lost,
		mariaDB + "wsrep_on=ON " + flushAtCommit + "=0":              "",
		mySQL + "log_bin=OFF " + flushAtCommit + "=1":                "",
		mySQL + flushAtCommit + "=0":                                 lost,
		"version=8.0.11-TiDB " + flushAtCommit + "=0":                "",
	} {
		s := identified(t, settings)
		if !strings.Contains(s.CrashRisk, want) || (s.CrashRisk == "") != (want == "") ||
			s.LosesWrites != (want == lost) {
			t.Errorf("%s: got %q, loses writes: %v; want %q", settings, s.CrashRisk, s.LosesWrites, want)
		}
	}
}

func TestWhatEachKindOfClusterPromises(t *testing.T) {
	const group = "group_replication_group_name=g "
	for settings, want := range map[string]struct{ oneOrder, refuses bool }{
		"wsrep_on=ON":                       {oneOrder: true},
		group + multiPrimaryChecks + "=ON":  {refuses: true},
		group + multiPrimaryChecks + "=OFF": {},
		multiPrimaryChecks + "=ON":          {},
	} {
		s := identified(t, settings)
		refuses := strings.Contains(s.RefusesSerializable, multiPrimaryChecks)
		if s.CommitsInOneOrder != want.oneOrder || refuses != want.refuses {
			t.Errorf("%s: got %+v", settings, s)
		}
	}
}

func TestOnlyALostConnectionFailsToStopChaining(t *testing.T) {
	for _, answer := range []error{nil, &sqlstore.Refusal{State: "HY000"}, io.EOF} {
		sent := ""
		err := stopChaining(t.Context(), answering(func(sql string) ([]sqlstore.Row, error) {
			sent = sql
			return nil, answer
		}))
		if sent != "SET completion_type = 0" || (err != nil) != (answer == io.EOF) {
			t.Errorf("after %v: sent %q, got %v", answer, sent, err)
		}
	}
}

func TestMariaDBStartsWithASyncedBinaryLogUnlessFlagsOverrideIt(t *testing.T) {
	s := &store{config: adapter.Config{Server: "sh", Options: map[string]string{"flags": "--sync-binlog=0"}}}
	command, err := s.command(adapter.Node{Dir: t.TempDir()})
	args := strings.Join(command.Args, " ")
	if err != nil || !strings.Contains(args, " --log-bin=binlog --sync-binlog=1 ") ||
		!strings.HasSuffix(args, " --sync-binlog=0") {
		t.Errorf("got %s; %v", args, err)
	}
}
