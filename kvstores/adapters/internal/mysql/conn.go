package mysql

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/go-sql-driver/mysql"

	"pinyon/kvstores/adapters/internal/sqlstore"
)

// This file implements sqlstore.Conn on one connection of the Go MySQL driver. It uses the driver directly, because
// database/sql would repeat a failed statement on another connection, and an operation must never be applied twice.

// driverConn is the part of the driver's connection that is used. The driver never retries; it only closes a
// connection after an error.
type driverConn interface {
	driver.Conn
	driver.ConnPrepareContext
	driver.ExecerContext
	driver.QueryerContext
}

// conn is a sqlstore.Conn. It prepares each statement that has parameters once.
type conn struct {
	driverConn
	prepared map[string]driver.Stmt // by the text of the statement
}

func connect(ctx context.Context, config *mysql.Config) (sqlstore.Conn, error) {
	config.ClientFoundRows = true // count the rows that a write matched, changed or not
	config.Logger = &mysql.NopLogger{}
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return nil, err
	}
	c, err := connector.Connect(ctx)
	if err != nil {
		return nil, refusal(err)
	}
	return &conn{driverConn: c.(driverConn), prepared: map[string]driver.Stmt{}}, nil
}

func (c *conn) Close() { _ = c.driverConn.Close() }

// refusal converts an error that the server sent into a *sqlstore.Refusal, with the general state HY000 if it has
// none. It returns other errors unchanged.
func refusal(err error) error {
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
		return &sqlstore.Refusal{
			State:   cmp.Or(strings.Trim(string(e.SQLState[:]), "\x00"), "HY000"),
			Message: e.Message,
		}
	}
	return err
}

// Run sends a statement. It returns the rows of a query, or the number of rows that a write matched.
func (c *conn) Run(ctx context.Context, sql string, args ...any) (rows []sqlstore.Row, matched int64, err error) {
	var result driver.Result
	var cursor driver.Rows
	sql, values := positional(sql, args)
	stmt := c.prepared[sql]
	if stmt == nil && len(values) > 0 {
		if stmt, err = c.PrepareContext(ctx, sql); err != nil {
			return nil, 0, refusal(err)
		}
		c.prepared[sql] = stmt
	}
	switch isQuery := strings.HasPrefix(sql, "SELECT") || strings.HasPrefix(sql, "SHOW"); {
	case isQuery && stmt == nil:
		cursor, err = c.QueryContext(ctx, sql, nil)
	case isQuery:
		cursor, err = stmt.(driver.StmtQueryContext).QueryContext(ctx, values)
	case stmt == nil:
		result, err = c.ExecContext(ctx, sql, nil)
	default:
		result, err = stmt.(driver.StmtExecContext).ExecContext(ctx, values)
	}
	switch {
	case err != nil:
	case result != nil:
		matched, err = result.RowsAffected()
	default:
		rows, err = readRows(cursor)
	}
	return rows, matched, refusal(err)
}

// parameter matches a parameter such as $1.
var parameter = regexp.MustCompile(`\$\d+`)

// positional turns $1, $2, ... into MySQL's question marks, and returns the argument for each question mark.
func positional(sql string, args []any) (_ string, values []driver.NamedValue) {
	sql = parameter.ReplaceAllStringFunc(sql, func(p string) string {
		n, _ := strconv.Atoi(p[1:])
		values = append(values, driver.NamedValue{Ordinal: len(values) + 1, Value: args[n-1]})
		return "?"
	})
	return sql, values
}

// readRows reads and closes a result, and keeps only its columns of text. An error, such as a deadlock, may come
// after some rows.
func readRows(cursor driver.Rows) (rows []sqlstore.Row, _ error) {
	columns := cursor.Columns()
	values := make([]driver.Value, len(columns))
	for {
		if err := cursor.Next(values); err == io.EOF {
			return rows, cursor.Close()
		} else if err != nil {
			_ = cursor.Close()
			return nil, err
		}
		row := sqlstore.Row{}
		for i, value := range values {
			if text, ok := value.([]byte); ok {
				row[columns[i]] = string(text)
			}
		}
		rows = append(rows, row)
	}
}
