package clusterfile

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"pinyon/engine/history"
)

const shortestClusterFile = "cluster: mine\nversion: 1\nstart: serve\nurl: redis://$PINYON_IP:6379\n"

func TestClusterFileErrors(t *testing.T) {
	with := func(line string) string { return shortestClusterFile + line + "\n" }
	replaced := func(old, new string) string { return strings.Replace(shortestClusterFile, old, new, 1) }
	for _, c := range []struct {
		text string
		line int
		want string
	}{
		{"- a list\n", 1, "must be a mapping"},
		{replaced("start: serve\n", ""), 1, "missing key start"},
		{with("bootstap: x"), 5, "did you mean"},
		{with("start: again"), 5, "start"},
		{with("actions: {Compact: x}"), 5, "lowercase"},
		{with("actions: {add-member: x}"), 5, "work only together"},
		{replaced("redis", "http") + "state: x\nhttp: {state: {}}\n", 5, "both a command and a request"},
		{with("survives: [fire]"), 5, "unknown fault"},
		{with("survives: power"), 5, "must be a list"},
		{with("moments: ['(']"), 5, "missing closing )"},
		{with("files: ['[']"), 5, "invalid pattern"},
		{with("settings: {batch: [1]}"), 5, "capital letters"},
		{with("settings: {BATCH: []}"), 5, "at least one value"},
		{with("converges: maybe"), 5, "true or false"},
		{replaced("version: 1", "version: 2"), 2, "a later release of Pinyon"},
		{replaced("mine", "../mine"), 1, "must be the store's name"},
		{replaced("serve", "[ -d data ]"), 3, "in quotes"},
		{with("ready:"), 5, "ready is empty"},
		{with("nodes: 2.5"), 5, "a whole number from 1 to 99"},
		{with("nodes: 100"), 5, "a whole number from 1 to 99"},
		{with("rate: NaN"), 5, "a positive number"},
		{with("start_timeout: 30"), 5, "with its unit"},
		{with("start_order: random"), 5, "together or one-by-one"},
		{with("unprivileged: yes"), 5, "true or false"},
		{with("env: [A]"), 5, "must be a mapping"},
		{with("env:\n  A: b\n  PINYON_IP: c"), 7, "does not begin with PINYON_"},
		{with("level: linearisable"), 5, "linearizable"},
		{with("oracles: etcd"), 5, "must be a list"},
		{replaced("//", "//:hunter2$x@"), 4, "write a dollar sign as %24"},
		{replaced("$PINYON_IP", ":hunter2@localhost"), 4, "must be $PINYON_IP"},
		{replaced("$PINYON_IP", "n1"), 4, "must be $PINYON_IP"},
		{replaced("$PINYON_IP", "10.0.0.1"), 4, "must be $PINYON_IP"},
		{replaced("$PINYON_IP", "$PINYON_NODE"), 4, "must be $PINYON_IP"},
		{with("endpoint: http://localhost:9000"), 5, "the host in endpoint"},
		{with("services: [etcd]"), 5, "services must be a mapping"},
		{with("services: {etcd: etcd}"), 5, "such as {cluster: etcd}"},
		{with("services: {my_etcd: {start: x}}"), 5, "lowercase letters"},
		{with("services: {store: {start: x}}"), 5, "PINYON_STORE_NODES"},
		{with("services:\n  a:\n    nodes: 2"), 6, "needs the key start"},
		{with("services:\n  a:\n    start: x\n    leader: y"), 8, "leader belongs at the top level"},
		{with("services:\n  a:\n    start: x\n    fault: false"), 8, "did you mean faults"},
		{with("services:\n  a:\n    start: x\n    faults: no"), 8, "true or false"},
		{with("services:\n  a:\n    start: x\n    url: tcp://:hunter2@a-1:1"), 8, "must be $PINYON_IP"},
		{with("services: {a: {start: x, endpoint: 'http://$PINYON_IP:1'}}"), 5, "needs the key url"},
		{with("services: {a: {cluster: ./etcd.yaml}}"), 5, "built-in cluster files: consul, "},
		{with("connect_through: a"), 5, "one of the file's services"},
		{with("services: {a: {start: x}}\nconnect_through: a"), 6, "the service a needs a url"},
	} {
		_, err := Parse("mine.yaml", []byte(c.text), parseFirstURL)
		located, ok := errors.AsType[*history.Error](err)
		if !ok || located.Line != c.line || !strings.Contains(err.Error(), c.want) ||
			strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%sgives %v\nwant %q at line %d, and no password", c.text, err, c.want, c.line)
		}
	}
}

// parseFirstURL is enough of a ParseURLs for one node.
func parseFirstURL(urls, endpoints []string) ([]*url.URL, error) {
	node, err := url.Parse(append(endpoints, urls...)[0])
	return []*url.URL{node}, err
}

func TestURLsOfEachNode(t *testing.T) {
	file := &Group{URL: "redis://$PINYON_IP/$PINYON_NODE"}
	urls, endpoints := file.URLs([]string{"n1", "n2"}, func(node string) string { return "10.0.0." + node[1:] })
	if got := strings.Join(urls, " "); got != "redis://10.0.0.1/n1 redis://10.0.0.2/n2" || endpoints != nil {
		t.Errorf("got %s, and the endpoints %v", got, endpoints)
	}
}
