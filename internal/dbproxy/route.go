package dbproxy

// This file reads the arguments of "pinyon proxy".

import (
	"cmp"
	"errors"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"pinyon/internal/dbproxy/wire"
)

// A Route leads from a port of the proxy to a server.
type Route struct {
	Port     int
	Protocol string // "postgres", "mysql" or "redis"
	Server   string // its host and port
}

var protocols = map[string]struct {
	wire        wire.Protocol
	defaultPort string
}{
	"postgres": {wire: wire.Postgres, defaultPort: "5432"},
	"mysql":    {wire: wire.MySQL, defaultPort: "3306"},
	"redis":    {wire: wire.Redis, defaultPort: "6379"},
}

// otherSchemes are further names of the protocols.
var otherSchemes = map[string]string{"postgresql": "postgres", "mariadb": "mysql", "valkey": "redis"}

// plainParameters are the queries that a route may have, in lower case. They ask only for what the proxy does anyway.
// Drivers have too many names for encryption and for passwords to list the others.
var plainParameters = []string{"", "sslmode=disable", "sslmode=disabled", "ssl-mode=disabled", "ssl=false", "tls=false"}

// ParseRoute reads PORT=PROTOCOL://HOST[:PORT]. It ignores a user and a database, and refuses whatever else the proxy
// would not use. Its errors quote nothing, since any part of a bad address may be a password.
func ParseRoute(text string) (Route, error) {
	portText, address, _ := strings.Cut(text, "=")
	port, isPort := parsePort(portText)
	if !isPort {
		return Route{}, errors.New("it must begin with the port for the proxy, from 1 to 65535, and =")
	}
	scheme, rest, _ := strings.Cut(address, "://")
	name := cmp.Or(otherSchemes[scheme], scheme)
	protocol, isKnown := protocols[name]
	if !isKnown {
		return Route{}, errors.New("the address must begin with postgres://, mysql:// or redis://, none of which uses TLS")
	}
	parsed, err := url.Parse("//" + rest)
	// If a password has a / or a ? in it, its first part looks like the host, and the @ comes later.
	if err != nil || parsed.Hostname() == "" || strings.Contains(parsed.Path+parsed.RawQuery+parsed.Fragment, "@") {
		return Route{}, errors.New("the address must have the server's host and port, and needs no user or password")
	}
	_, hasPassword := parsed.User.Password()
	if hasPassword || parsed.User != nil && name == "redis" { // redis-cli takes a single word there for the password
		return Route{}, errors.New("remove the user and the password, which other users can see in the list of processes; " +
			"the application logs in by itself")
	}
	// Some drivers put their parameters after a semicolon or a comma.
	hasOtherParameters := strings.ContainsAny(parsed.User.Username()+parsed.Host+parsed.Path, ";,=") || parsed.Fragment != ""
	if hasOtherParameters || !slices.Contains(plainParameters, strings.ToLower(parsed.RawQuery)) {
		return Route{}, errors.New("remove the parameters, since the proxy would obey none: whatever sslmode or tls says, " +
			"it connects to the server without TLS, and it needs no password")
	}
	serverPort := cmp.Or(parsed.Port(), protocol.defaultPort)
	if _, isPort := parsePort(serverPort); !isPort {
		return Route{}, errors.New("the server's port must be from 1 to 65535")
	}
	return Route{Port: port, Protocol: name, Server: net.JoinHostPort(parsed.Hostname(), serverPort)}, nil
}

func parsePort(text string) (port int, ok bool) {
	number, err := strconv.ParseUint(text, 10, 16)
	return int(number), err == nil && number > 0
}
