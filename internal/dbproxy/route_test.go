package dbproxy

import (
	"strings"
	"testing"
)

func TestParseRoute(t *testing.T) {
	for text, want := range map[string]Route{
		"1=postgres://db:2":                         {Port: 1, Protocol: "postgres", Server: "db:2"},
		"1=postgresql://me@db/shop?sslmode=disable": {Port: 1, Protocol: "postgres", Server: "db:5432"},
		"1=mariadb://[::1]":                         {Port: 1, Protocol: "mysql", Server: "[::1]:3306"},
		"1=redis://db/0":                            {Port: 1, Protocol: "redis", Server: "db:6379"},
	} {
		if got, err := ParseRoute(text); got != want || err != nil {
			t.Errorf("%s gives %v and %v, want %v", text, got, err, want)
		}
	}
}

func TestBadRouteShowsNoPassword(t *testing.T) {
	for text, want := range map[string]string{
		"postgres://me:secret@db?a=b": "must begin with the port",
		"0=redis://db":                "must begin with the port",
		"1=rediss://:secret@db":       "must begin with postgres://",
		"1=redis://:secret":           "must have the server's host",
		"1=mysql://me:123/secret@db":  "must have the server's host",
		"1=mysql://me:a@secret/b@db":  "must have the server's host",
		"1=mysql://db:1000000":        "the server's port must be",

		"1=postgres://me:secret@db": "remove the user and the password",
		"1=redis://:secret@db":      "remove the user and the password",
		"1=redis://secret@db":       "remove the user and the password",

		"1=postgres://db?sslmode=verify-full":             "without TLS",
		"1=postgres://db?sslmode=prefer":                  "without TLS",
		"1=postgres://db?sslmode=disable&password=secret": "remove the parameters",
		"1=mysql://db/shop?useSSL=true":                   "remove the parameters",
		"1=mysql://db/shop;pwd=secret":                    "remove the parameters",
		"1=redis://db,password=secret":                    "remove the parameters",
		"1=redis://db#secret":                             "remove the parameters",
	} {
		_, err := ParseRoute(text)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s gives %v, want %q", text, err, want)
		}
	}
}
