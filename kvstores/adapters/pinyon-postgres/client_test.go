package main

import (
	"context"
	"io"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestOnlyARollbackIsAFailure(t *testing.T) {
	for err, want := range map[error]string{
		&pgconn.PgError{Code: "40001"}: "fail",
		&pgconn.PgError{Code: "40P01"}: "fail",
		&pgconn.PgError{Code: "40003"}: "info", // statement completion unknown
		&pgconn.PgError{Code: "57P01"}: "info", // shutdown, perhaps after the commit
		io.ErrUnexpectedEOF:            "info",
		context.DeadlineExceeded:       "info",
	} {
		if got := commitError(err).Outcome; got != want {
			t.Errorf("%v: got %s, want %s", err, got, want)
		}
	}
}
