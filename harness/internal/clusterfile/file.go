package clusterfile

import (
	"cmp"
	"fmt"
	"math"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon"
	"pinyon/engine/history/strictyaml"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/faultsupport"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/remark"
)

// The defaults of the keys nodes and start_timeout.
const (
	DefaultNodes   = 3
	DefaultStartup = time.Minute
)

// File is a cluster file that has been read and validated.
type File struct {
	Name string
	Dir  string   // the absolute path of the directory that holds the file
	Keys []string // the keys that the file sets

	Group         // the store's own nodes
	Leader string // the command that names their leader, or ""
	State  string // the command that prints a node's position and digest, or ""

	Services []Service
	Through  string // the service through which the clients connect, or ""

	HTTP    *adapter.File // the whole file, if it has the key http; see client.go
	Secrets []string      // those that the key http declares, or has in its headers

	Claim    Overrides
	Allow    []string // the codes of the warnings that --require complete accepts
	Workload string
	Options  map[string]string // of the adapter

	Actions  map[string]string // the command of each action, by its name
	Settings []adapter.Option  // variables for the commands, each with several values
}

// Group says how to run the nodes of the store, or those of a service.
type Group struct {
	// The commands, as text for sh. All but Start may be empty.
	Setup, Start, Ready, Bootstrap, Recover string

	OneByOne bool     // each node must be ready before the next is first started
	Env      []string // NAME=VALUE, for the group's commands, and for the adapter if it dials this group

	// URL and Endpoint are templates that may contain $PINYON_IP and $PINYON_NODE. Usually URL leads to each node,
	// and Endpoint is empty. For a store such as S3, Endpoint leads to each node, and URL names the data, as in
	// s3://BUCKET. URL may be empty if no client connects to the group.
	URL, Endpoint string
	port          string // on which each node listens, according to these; "" if they name none
}

// Overrides are what a file says of its store's claim. A zero value stands for the default.
type Overrides struct {
	Nodes, Keys                                  int
	Rate                                         float64
	Startup, Failover, Timeout, RecoverWithin    time.Duration
	PendingExpires                               time.Duration
	Unprivileged, AllowCrashes, AllowUnavailable bool
	Model, ModelCommand, Level                   string
	Oracles                                      []string

	MovingClients, Sessions         string
	PrimaryOnly, Converges, Durable *bool // nil leaves that part of the claim to the adapter

	faultsupport.Declarations
}

// ParseURLs validates a store's URLs, and its endpoints if those are separate. It returns the URL of each node.
type ParseURLs func(urls, endpoints []string) ([]*url.URL, error)

// Parse reads a cluster file whose contents are data. Errors are *history.Error, with line and column.
func Parse(path string, data []byte, parseURLs ParseURLs) (*File, error) {
	// What and Has are phrases for error messages. Package strictyaml calls a mapping a Table, and source.At makes
	// an error with the position of a YAML node.
	source := &strictyaml.File{Path: path, Data: data, What: "a cluster file",
		Has: "the keys cluster, version, start and url", IntegerKeys: true, AllowsAnchors: true}
	root, err := source.Parse()
	if err != nil {
		return nil, err
	}
	if root.Form != strictyaml.Table {
		return nil, source.At(root, "a cluster file must be a mapping with %s", source.Has)
	}
	if err := source.KnownKeys(root, source.What, KnownKeys...); err != nil {
		return nil, err
	}
	for _, key := range []string{"cluster", "version", "start", "url"} {
		urlOfService := key == "url" && root.Get("connect_through") != nil
		if root.Get(key) == nil && !urlOfService {
			return nil, source.At(root, "missing key %s; a cluster file needs %s", key, source.Has)
		}
	}
	dir, err := filepath.Abs(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	r := &reader{source: source, root: root, parseURLs: parseURLs}
	file := &File{Dir: dir}
	file.Keys = algo.Map(root.Keys, func(key *strictyaml.Node) string { return key.Text })
	r.readNodes(file)
	r.readClaim(file)
	r.readAllow(file)
	r.readRecovery(file)
	r.readFaults(file)
	r.readSettings(file)
	r.readServices(file)
	r.readHTTP(file)
	r.readState(file)
	if r.err != nil {
		return nil, r.err
	}
	return file, nil
}

// reader reads the values of a cluster file. Its methods return the zero value for a key that is absent or
// wrong, and the reader keeps the first error.
type reader struct {
	source    *strictyaml.File
	root      *strictyaml.Node // the mapping of the whole file, or of one service
	parseURLs ParseURLs
	err       error
}

var (
	storeName    = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9_.-]*$`)
	variableName = lazyregexp.New(`^[A-Za-z_][A-Za-z0-9_]*$`)
)

// readNodes reads how the nodes are started.
func (r *reader) readNodes(file *File) {
	if r.text("version") != "1" {
		r.reject("version", "version must be 1; a later version needs a later release of Pinyon")
	}
	file.Name = r.text("cluster")
	if !storeName().MatchString(file.Name) || len(file.Name) > 60 {
		r.reject("cluster",
			"cluster must be the store's name: at most 60 letters, digits, dots, hyphens or underscores")
	}
	file.Leader = r.text("leader")
	r.readGroup(&file.Group)
}

// readGroup reads the keys that the store's nodes and a service have in common. An absent key leaves its field as it
// is, and env adds to the group's variables.
func (r *reader) readGroup(group *Group) {
	group.Setup = cmp.Or(r.text("setup"), group.Setup)
	group.Start = cmp.Or(r.text("start"), group.Start)
	group.Ready = cmp.Or(r.text("ready"), group.Ready)
	group.Bootstrap = cmp.Or(r.text("bootstrap"), group.Bootstrap)
	group.Recover = cmp.Or(r.text("recover"), group.Recover)
	if order := r.choice("start_order", "together", "one-by-one"); order != "" {
		group.OneByOne = order == "one-by-one"
	}
	r.readEnv(group)
	switch {
	case r.root.Get("url") != nil:
		r.readURLs(group)
	case r.root.Get("endpoint") != nil:
		r.reject("endpoint", "endpoint needs the key url beside it, such as s3://BUCKET")
	}
}

func (r *reader) readEnv(group *Group) {
	r.eachPair("env", func(name *strictyaml.Node, value string) {
		if !variableName().MatchString(name.Text) || strings.HasPrefix(name.Text, "PINYON_") {
			r.rejectAt(name, "env: expected a name of letters, digits and underscores that does not begin with PINYON_")
		}
		group.Env = append(group.Env, name.Text+"="+value)
	})
}

// readURLs reads how clients reach the nodes. No error quotes a URL, which may hold a password.
func (r *reader) readURLs(group *Group) {
	group.URL = r.text("url")
	group.Endpoint = r.text("endpoint")
	if group.Mounts() {
		r.checkMountURL(group)
		return
	}
	// os.Expand serves only to visit each variable.
	for _, key := range []string{"url", "endpoint"} {
		os.Expand(r.text(key), func(variable string) string {
			if variable != "PINYON_IP" && variable != "PINYON_NODE" {
				r.reject(key,
					"%s may use only the variables $PINYON_IP and $PINYON_NODE; write a dollar sign as %%24", key)
			}
			return ""
		})
	}
	perNodeKey := "url"
	if group.Endpoint != "" {
		perNodeKey = "endpoint"
	}
	// Expand the templates for a made-up node, to see that the host is its IP address. A fixed host would send all
	// clients to one node. A node's name would resolve to the node's own address, which no link's faults affect.
	const trialIP = "10.255.254.253"
	nodes, err := r.parseURLs(group.URLs([]string{"n1"}, func(string) string { return trialIP }))
	switch {
	case err != nil:
		r.reject(perNodeKey, "%v", err)
	case len(nodes) != 1 || nodes[0].Hostname() != trialIP:
		r.reject(perNodeKey, "the host in %s must be $PINYON_IP, so that each node has its own, as in %s", perNodeKey,
			map[string]string{"url": "redis://$PINYON_IP:6379; for S3, add the key endpoint",
				"endpoint": "http://$PINYON_IP:9000"}[perNodeKey])
	default:
		group.port = nodes[0].Port()
	}
}

// readClaim reads what the store promises, and the defaults for a run.
func (r *reader) readClaim(file *File) {
	// The last argument of number says whether the number must be whole.
	file.Claim = Overrides{
		Nodes:        int(r.number("nodes", 99, true)),
		Keys:         int(r.number("keys", 10000, true)),
		Rate:         r.number("rate", 1e9, false),
		Startup:      r.duration("start_timeout"),
		Failover:     r.duration("failover"),
		Timeout:      r.duration("timeout"),
		Unprivileged: r.choice("unprivileged", "true", "false") == "true",
		AllowCrashes: r.choice("allow_crashes", "true", "false") == "true",
		Model:        r.text("model"),
		ModelCommand: r.text("model_command"),
		Level:        r.text("level"),
	}
	if file.Claim.Model != "" && file.Claim.ModelCommand != "" {
		r.reject("model_command", "specify either model or model_command")
	}
	if oracles := r.root.Get("oracles"); oracles != nil && oracles.Form == strictyaml.List {
		file.Claim.Oracles = []string{} // an empty list overrides the adapter's oracles too
		for _, item := range oracles.Items {
			file.Claim.Oracles = append(file.Claim.Oracles, r.textOf(item, "an oracle"))
		}
	} else if oracles != nil {
		r.reject("oracles", "oracles must be a list, such as [etcd] or []")
	}
	r.resolveDefinitions(file)
	file.Workload = r.text("workload")
	file.Options = map[string]string{}
	r.eachPair("options", func(name *strictyaml.Node, value string) { file.Options[name.Text] = value })
}

// resolveDefinitions checks the model, level and oracles now, rather than after a run. One that is a YAML file is
// relative to the cluster file.
func (r *reader) resolveDefinitions(file *File) {
	locate := func(name string) string {
		if pinyon.IsFile(name) && !filepath.IsAbs(name) {
			return filepath.Join(file.Dir, name)
		}
		return name
	}
	check := func(key string, options pinyon.Options) {
		if _, err := options.Resolve(nil); err != nil && r.root.Get(key) != nil {
			r.reject(key, "%v", err)
		}
	}
	claim := &file.Claim
	claim.Model = locate(claim.Model)
	claim.Level = locate(claim.Level)
	for i, name := range claim.Oracles {
		claim.Oracles[i] = locate(name)
	}
	check("model", pinyon.Options{Model: claim.Model})
	check("level", pinyon.Options{Level: claim.Level})
	check("oracles", pinyon.Options{Oracles: claim.Oracles})
}

// reject notes an error at the value of a key, which must be present.
func (r *reader) reject(key, format string, args ...any) {
	r.rejectAt(r.root.Get(key), format, args...)
}

func (r *reader) rejectAt(node *strictyaml.Node, format string, args ...any) {
	r.err = cmp.Or(r.err, r.source.At(node, format, args...))
}

// text returns a single value as it is written, so that "ready: true" is the command true.
func (r *reader) text(key string) string {
	if r.root.Get(key) == nil {
		return ""
	}
	return r.textOf(r.root.Get(key), key)
}

// textOf returns the text of a YAML node that must be a single value. what names the node in errors.
func (r *reader) textOf(node *strictyaml.Node, what string) string {
	switch {
	case node.Form != strictyaml.Scalar:
		r.rejectAt(node, "%s must be a single value, not %s; put a command that begins with [ or { in quotes, "+
			"and one of several lines after \"|\"", what, node.Form)
	case node.Tag == "!!null" || strings.TrimSpace(node.Text) == "":
		r.rejectAt(node, "%s is empty; give it a value, or remove it", what)
	case strings.ContainsRune(node.Text, 0):
		r.rejectAt(node, "%s contains a zero byte", what)
	default:
		return node.Text
	}
	return ""
}

// choice returns the value of a key that must be one of allowed.
func (r *reader) choice(key string, allowed ...string) string {
	text := r.text(key)
	if text != "" && !slices.Contains(allowed, text) {
		r.reject(key, "%s must be %s", key, strings.Join(allowed, " or "))
	}
	return text
}

// number returns a positive number up to limit. If whole is true, it must be an integer.
func (r *reader) number(key string, limit float64, whole bool) float64 {
	text := r.text(key)
	if text == "" {
		return 0
	}
	value, err := strconv.ParseFloat(text, 64)
	if err == nil && value > 0 && value <= limit && (!whole || value == math.Trunc(value)) {
		return value
	}
	expected := "a positive number"
	if whole {
		expected = fmt.Sprintf("a whole number from 1 to %.0f", limit)
	}
	r.reject(key, "%s must be %s", key, expected)
	return 0
}

func (r *reader) duration(key string) time.Duration {
	text := r.text(key)
	if text == "" {
		return 0
	}
	value, err := time.ParseDuration(text)
	if err != nil || value < time.Millisecond || value > time.Hour {
		r.reject(key, "%s must be a duration from 1ms to 1h, with its unit, such as 30s", key)
	}
	return value
}

// eachPair calls visit for each entry of a mapping of single values.
func (r *reader) eachPair(key string, visit func(name *strictyaml.Node, value string)) {
	mapping := r.root.Get(key)
	if mapping == nil {
		return
	}
	if mapping.Form != strictyaml.Table {
		r.reject(key, "%s must be a mapping, such as {NAME: VALUE}", key)
		return
	}
	for i, name := range mapping.Keys {
		visit(name, r.textOf(mapping.Items[i], key+": "+name.Text))
	}
}

// URLs returns the URLs of the given nodes, and their endpoints if those are separate. placeOf returns what stands for
// $PINYON_IP at a node or, in the URL of a directory, for $TMPDIR.
func (g *Group) URLs(nodes []string, placeOf func(node string) string) (urls, endpoints []string) {
	expand := func(template, node string) string {
		values := map[string]string{"PINYON_NODE": node, "PINYON_IP": placeOf(node), "TMPDIR": placeOf(node)}
		return os.Expand(template, func(variable string) string { return values[variable] })
	}
	perNode := algo.Map(nodes, func(node string) string { return expand(cmp.Or(g.Endpoint, g.URL), node) })
	if g.Endpoint == "" {
		return perNode, nil
	}
	return []string{expand(g.URL, nodes[0])}, perNode
}

// readAllow reads the codes of the warnings that are expected of the store.
func (r *reader) readAllow(file *File) {
	file.Allow = r.list("allow")
	for i, code := range file.Allow {
		if err := remark.ValidateCode(code); err != nil {
			r.rejectAt(r.root.Get("allow").Items[i], "allow: %v", err)
		}
	}
}
