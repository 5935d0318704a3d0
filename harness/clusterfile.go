package harness

// This file reads a cluster file: a short YAML document that says how to start each node of a store, and at which URL
// a client reaches it. docs/CLUSTERS.md describes the format. clusterfile_target.go runs what the file describes.

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon"
	"pinyon/engine/history/strictyaml"
	"pinyon/harness/adapter"
)

// ClusterFile is a cluster file that has been read and validated. ClusterTarget makes a Target of it.
type ClusterFile struct {
	name string
	dir  string   // the absolute path of the directory that holds the file
	keys []string // the keys that the file sets

	// The commands, as text for sh. All but start may be empty.
	setup, start, ready, bootstrap, recover, leader string

	oneByOne bool     // each node must be ready before the next is first started
	env      []string // NAME=VALUE, for all commands and the adapter

	// url and endpoint are templates that may contain $PINYON_IP and $PINYON_NODE. Usually url leads to each node,
	// and endpoint is empty. For a store such as S3, endpoint leads to each node, and url names the data, as in
	// s3://BUCKET.
	url, endpoint string

	// What the file says of the claim. A zero value stands for the default; see overrideClaim.
	claim    Claim
	workload string
	options  map[string]string

	primaryOnly, converges, durable *bool             // nil leaves that part of the claim to the adapter
	actions                         map[string]string // the command of each action, by its name
	settings                        []adapter.Option  // variables for the commands, each with several values
}

// clusterFileKeys are the keys of a cluster file, in the order in which an error lists them.
var clusterFileKeys = strings.Fields(`cluster version nodes setup start url endpoint env start_order ready bootstrap
	recover leader start_timeout failover timeout unprivileged allow_crashes workload options model level oracles keys
	rate recover_within allow_unavailable primary_only converges durable log_errors actions survives moments files
	settings`)

// Name returns the name of the store.
func (f *ClusterFile) Name() string { return f.name }

// Level returns the level that the file claims, or "" if it leaves that to the adapter.
func (f *ClusterFile) Level() string { return f.claim.Level }

// Options returns the adapter's options that the file sets. The caller may modify the result, which is never nil.
func (f *ClusterFile) Options() map[string]string { return maps.Clone(f.options) }

// Scheme returns the scheme of the file's URL, which selects the adapter.
func (f *ClusterFile) Scheme() string {
	scheme, _, _ := strings.Cut(f.url, "://")
	return strings.ToLower(scheme)
}

// ParseClusterFile reads a cluster file whose contents are data. Errors are *history.Error, with line and column.
func ParseClusterFile(path string, data []byte) (*ClusterFile, error) {
	// What and Has are phrases for error messages. Package strictyaml calls a mapping a Table, and source.At makes
	// an error with the position of a YAML node.
	source := &strictyaml.File{Path: path, Data: data, What: "a cluster file",
		Has: "the keys cluster, version, start and url"}
	root, err := source.Parse()
	if err != nil {
		return nil, err
	}
	if root.Form != strictyaml.Table {
		return nil, source.At(root, "a cluster file must be a mapping with %s", source.Has)
	}
	if err := source.KnownKeys(root, source.What, clusterFileKeys...); err != nil {
		return nil, err
	}
	for _, key := range []string{"cluster", "version", "start", "url"} {
		if root.Get(key) == nil {
			return nil, source.At(root, "missing key %s; a cluster file needs %s", key, source.Has)
		}
	}
	dir, err := filepath.Abs(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	r := &clusterFileReader{source: source, root: root}
	file := &ClusterFile{dir: dir}
	for _, key := range root.Keys {
		file.keys = append(file.keys, key.Text)
	}
	r.readNodes(file)
	r.readURLs(file)
	r.readClaim(file)
	r.readRecovery(file)
	r.readFaults(file)
	r.readSettings(file)
	if r.err != nil {
		return nil, r.err
	}
	return file, nil
}

// clusterFileReader reads the values of a cluster file. Its methods return the zero value for a key that is absent or
// wrong, and the reader keeps the first error.
type clusterFileReader struct {
	source *strictyaml.File
	root   *strictyaml.Node
	err    error
}

var (
	storeName    = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_.-]*$`)
	variableName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)
)

// readNodes reads how the nodes are started.
func (r *clusterFileReader) readNodes(file *ClusterFile) {
	if r.text("version") != "1" {
		r.reject("version", "version must be 1; a later version needs a later release of Pinyon")
	}
	file.name = r.text("cluster")
	if !storeName.MatchString(file.name) || len(file.name) > 60 {
		r.reject("cluster",
			"cluster must be the store's name: at most 60 letters, digits, dots, hyphens or underscores")
	}
	file.setup = r.text("setup")
	file.start = r.text("start")
	file.ready = r.text("ready")
	file.bootstrap = r.text("bootstrap")
	file.recover = r.text("recover")
	file.leader = r.text("leader")
	file.oneByOne = r.choice("start_order", "together", "one-by-one") == "one-by-one"
	r.eachPair("env", func(name *strictyaml.Node, value string) {
		if !variableName.MatchString(name.Text) || strings.HasPrefix(name.Text, "PINYON_") {
			r.rejectAt(name, "env: expected a name of letters, digits and underscores that does not begin with PINYON_")
		}
		file.env = append(file.env, name.Text+"="+value)
	})
}

// readURLs reads how clients reach the nodes. No error quotes a URL, which may hold a password.
func (r *clusterFileReader) readURLs(file *ClusterFile) {
	file.url = r.text("url")
	file.endpoint = r.text("endpoint")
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
	if file.endpoint != "" {
		perNodeKey = "endpoint"
	}
	// Expand the templates for a made-up node, to see that the host is its IP address. A fixed host would send all
	// clients to one node. A node's name would resolve to the node's own address, which no link's faults affect.
	const trialIP = "10.255.254.253"
	site, err := file.site([]string{"n1"}, func(string) string { return trialIP })
	switch {
	case err != nil:
		r.reject(perNodeKey, "%v", err)
	case len(site.nodes()) != 1 || site.nodes()[0].Hostname() != trialIP:
		r.reject(perNodeKey, "the host in %s must be $PINYON_IP, so that each node has its own, as in %s", perNodeKey,
			map[string]string{"url": "redis://$PINYON_IP:6379; for S3, add the key endpoint",
				"endpoint": "http://$PINYON_IP:9000"}[perNodeKey])
	}
}

// readClaim reads what the store promises, and the defaults for a run.
func (r *clusterFileReader) readClaim(file *ClusterFile) {
	// The last argument of number says whether the number must be whole.
	file.claim = Claim{
		Nodes:        int(r.number("nodes", 99, true)),
		Keys:         int(r.number("keys", 10000, true)),
		Rate:         r.number("rate", 1e9, false),
		Startup:      r.duration("start_timeout"),
		Failover:     r.duration("failover"),
		Timeout:      r.duration("timeout"),
		Unprivileged: r.choice("unprivileged", "true", "false") == "true",
		AllowCrashes: r.choice("allow_crashes", "true", "false") == "true",
		Model:        r.text("model"),
		Level:        r.text("level"),
	}
	if oracles := r.root.Get("oracles"); oracles != nil && oracles.Form == strictyaml.List {
		file.claim.Oracles = []string{} // an empty list overrides the adapter's oracles too
		for _, item := range oracles.Items {
			file.claim.Oracles = append(file.claim.Oracles, r.textOf(item, "an oracle"))
		}
	} else if oracles != nil {
		r.reject("oracles", "oracles must be a list, such as [etcd] or []")
	}
	r.resolveDefinitions(file)
	file.workload = r.text("workload")
	file.options = map[string]string{}
	r.eachPair("options", func(name *strictyaml.Node, value string) { file.options[name.Text] = value })
}

// resolveDefinitions checks the model, level and oracles now, rather than after a run. One that is a YAML file is
// relative to the cluster file.
func (r *clusterFileReader) resolveDefinitions(file *ClusterFile) {
	locate := func(name string) string {
		if pinyon.IsFile(name) && !filepath.IsAbs(name) {
			return filepath.Join(file.dir, name)
		}
		return name
	}
	check := func(key string, options pinyon.Options) {
		if _, err := options.Resolve(nil); err != nil && r.root.Get(key) != nil {
			r.reject(key, "%v", err)
		}
	}
	claim := &file.claim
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
func (r *clusterFileReader) reject(key, format string, args ...any) {
	r.rejectAt(r.root.Get(key), format, args...)
}

func (r *clusterFileReader) rejectAt(node *strictyaml.Node, format string, args ...any) {
	r.err = cmp.Or(r.err, r.source.At(node, format, args...))
}

// text returns a single value as it is written, so that "ready: true" is the command true.
func (r *clusterFileReader) text(key string) string {
	if r.root.Get(key) == nil {
		return ""
	}
	return r.textOf(r.root.Get(key), key)
}

// textOf returns the text of a YAML node that must be a single value. what names the node in errors.
func (r *clusterFileReader) textOf(node *strictyaml.Node, what string) string {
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
func (r *clusterFileReader) choice(key string, allowed ...string) string {
	text := r.text(key)
	if text != "" && !slices.Contains(allowed, text) {
		r.reject(key, "%s must be %s", key, strings.Join(allowed, " or "))
	}
	return text
}

// number returns a positive number up to limit. If whole is true, it must be an integer.
func (r *clusterFileReader) number(key string, limit float64, whole bool) float64 {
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

func (r *clusterFileReader) duration(key string) time.Duration {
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
func (r *clusterFileReader) eachPair(key string, visit func(name *strictyaml.Node, value string)) {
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

// site returns the URLs of the given nodes. ipOf returns the address that stands for $PINYON_IP at a node.
func (f *ClusterFile) site(nodes []string, ipOf func(node string) string) (Site, error) {
	expand := func(template, node string) string {
		values := map[string]string{"PINYON_NODE": node, "PINYON_IP": ipOf(node)}
		return os.Expand(template, func(variable string) string { return values[variable] })
	}
	var perNode []string
	for _, node := range nodes {
		perNode = append(perNode, expand(cmp.Or(f.endpoint, f.url), node))
	}
	var site Site
	var err error
	if f.endpoint == "" {
		// ParseSite takes the store's URLs, and its endpoints if those are separate.
		site, err = ParseSite(perNode, nil)
	} else {
		site, err = ParseSite([]string{expand(f.url, nodes[0])}, perNode)
	}
	// The variables may hold secrets, which the site's scrubber must hide.
	site.env = f.env
	return site, err
}
