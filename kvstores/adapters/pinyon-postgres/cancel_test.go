package main

import (
	"context"
	"io"
	"net"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"
)

// hangingServer lets one client log in, calls received at its first statement, and never answers it.
func hangingServer(c net.Conn, received func()) {
	defer c.Close()
	backend := pgproto3.NewBackend(c, c)
	if _, err := backend.ReceiveStartupMessage(); err != nil {
		return
	}
	backend.Send(&pgproto3.AuthenticationOk{})
	backend.Send(&pgproto3.BackendKeyData{ProcessID: 1, SecretKey: []byte("key1")}) // without it, nothing can be cancelled
	backend.Send(&pgproto3.ReadyForQuery{TxStatus: 'I'})
	_ = backend.Flush()
	_, _ = backend.Receive()
	received()
	_, _ = backend.Receive() // the client's farewell
}

func TestATimeoutCancelsTheCommitOnlyOnRequest(t *testing.T) {
	for option, want := range map[string]bool{"off": false, "on": true} {
		config, err := pgx.ParseConfig("postgres://u@127.0.0.1/d?sslmode=disable")
		if err != nil {
			t.Fatal(err)
		}
		ctx, timeOut := context.WithCancel(t.Context())
		dials := 0
		config.DialFunc = func(context.Context, string, string) (net.Conn, error) {
			dials++
			if dials > 1 { // this is for the request to cancel
				return nil, io.EOF
			}
			client, server := net.Pipe()
			go hangingServer(server, timeOut)
			return client, nil
		}
		s := new(store)
		s.config.Options = map[string]string{"cancel": option}
		session, err := s.open(t.Context(), config, false)
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err := session.Run(ctx, "COMMIT"); err == nil {
			t.Fatal("the commit succeeded")
		}
		<-session.(*conn).pg.PgConn().CleanupDone()
		timeOut()
		if cancelled := dials > 1; cancelled != want {
			t.Errorf("cancel=%s: the driver connected %d times", option, dials)
		}
	}
}
