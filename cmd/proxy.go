package cmd

// This file defines "pinyon proxy", which lets "pinyon race" see and pause an application's statements.

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/dbproxy"
	"pinyon/internal/phrase"
)

func (a *app) proxyCommand() *cobra.Command {
	var bind string
	cmd := &cobra.Command{
		Use:   "proxy PORT=URL...",
		Short: "Let pinyon race pause an application's database statements",
		Example: `  pinyon proxy 6543=postgres://127.0.0.1:5432
  pinyon proxy 3307=mysql://127.0.0.1:3306 6380=redis://127.0.0.1:6379`,
		Long: `Forwards each PORT to the PostgreSQL, MySQL, MariaDB or Redis server at its URL,
until it is stopped. Point the application at these ports, without TLS. Then
pinyon race --proxy PORT can see its statements, and pause a call between two.

The proxy encrypts nothing and needs no password, so a URL may have neither TLS
settings nor a password. It keeps no value from a statement, and takes orders
only from the user who started it. See docs/reference/proxy.md.`,
		RunE: func(cmd *cobra.Command, arguments []string) error { return a.proxy(cmd.Context(), bind, arguments) },
	}
	cmd.Flags().StringVar(&bind, "bind", "127.0.0.1", "listen on this IP address, such as one that a container can reach")
	return cmd
}

// proxy forwards until ctx ends, which is how it is meant to stop.
func (a *app) proxy(ctx context.Context, bind string, arguments []string) error {
	address, err := netip.ParseAddr(bind)
	if err != nil {
		return cli.Usagef("--bind must be an IP address, such as 127.0.0.1 or 0.0.0.0")
	}
	routes, err := parseRoutes(address, arguments)
	if err != nil {
		return err
	}
	proxy, err := dbproxy.Listen(bind, routes, a.warnOfProxy)
	if err != nil {
		return cli.Failure(ctx, err)
	}
	a.announceProxy(address, routes)
	proxy.Serve(ctx)
	return nil
}

// parseRoutes reads the arguments. Its errors give a route's number, since its text may have a password in it.
func parseRoutes(bind netip.Addr, arguments []string) ([]dbproxy.Route, error) {
	const example = "6543=postgres://127.0.0.1:5432"
	if len(arguments) == 0 {
		return nil, cli.Usagef("pinyon proxy takes at least one route, such as %s; see pinyon proxy --help", example)
	}
	var routes []dbproxy.Route
	for i, argument := range arguments {
		route, err := dbproxy.ParseRoute(argument)
		if err != nil {
			return nil, cli.Usagef("route %d: %v; a route looks like %s", i+1, err, example)
		}
		if slices.ContainsFunc(routes, func(other dbproxy.Route) bool { return other.Port == route.Port }) {
			return nil, cli.Usagef("two routes have port %d; give each its own", route.Port)
		}
		routes = append(routes, route)
	}
	for i, route := range routes {
		if slices.ContainsFunc(routes, func(other dbproxy.Route) bool { return isListener(route.Server, bind, other.Port) }) {
			return nil, cli.Usagef("route %d leads to the proxy itself; before the =, put a port that is free", i+1)
		}
	}
	return routes, nil
}

// isListener reports whether a server's address is plainly that of the proxy's own port.
func isListener(server string, bind netip.Addr, port int) bool {
	host, serverPort, _ := net.SplitHostPort(server)
	if host == "localhost" {
		host = "127.0.0.1"
	}
	address, err := netip.ParseAddr(host)
	isSameHost := err == nil && (address == bind || address.IsLoopback() && bind.IsUnspecified())
	return isSameHost && serverPort == strconv.Itoa(port)
}

// plainSettings says how a client of each protocol does without encryption and compression.
var plainSettings = map[string]string{
	"postgres": "with sslmode=disable",
	"mysql":    "without TLS or compression",
	"redis":    "without TLS",
}

// announceProxy says what to put into the application's settings.
func (a *app) announceProxy(bind netip.Addr, routes []dbproxy.Route) {
	if !bind.IsLoopback() {
		a.warnOfProxy("whoever can reach these ports can reach the servers, which will take them for this machine")
	}
	host := bind.String()
	if bind.IsUnspecified() {
		host = "THIS-MACHINE"
	}
	text := "The proxy is running. Change the application's settings, but keep its user and password:\n"
	for _, route := range routes {
		text += fmt.Sprintf("  %s: instead of %s, use %s %s\n", route.Protocol, phrase.Printable(route.Server),
			net.JoinHostPort(host, strconv.Itoa(route.Port)), plainSettings[route.Protocol])
	}
	text += "Restart the application, and leave the proxy running; Ctrl-C stops it. Then search with:\n"
	fmt.Fprintf(a.Stdout, "%s  pinyon race FILE --url URL --disposable --proxy %d\n", text, routes[0].Port)
}

func (a *app) warnOfProxy(text string) {
	fmt.Fprintf(a.Stderr, "warning: %s\n", phrase.Printable(text))
}
