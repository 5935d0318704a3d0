package clusterfile

// This file reads the part of a cluster file that the HTTP client needs. Package httpadapter reads the key http itself.

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/engine/history/strictyaml"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/workload"
	"pinyon/internal/redact"
)

// Client is what a file says about its HTTP client.
type Client struct {
	Source *strictyaml.File
	HTTP   *strictyaml.Node // the value of the key http
	Env    []string         // NAME=VALUE

	Claim    adapter.Claim    // without operations and workloads
	Workload adapter.Workload // without operations
	Options  map[string]string

	NamesWorkload bool // the file has the key workload
	NamesProgram  bool // it has the key model_command
}

// ParseClient reads a file that has the key http. The file need not say how to start a node, since the client also
// serves stores that are already running. Errors are *history.Error, with line and column.
func ParseClient(path string, data []byte) (*Client, error) {
	source := &strictyaml.File{Path: path, Data: data, What: "a cluster file", Has: "the key http", IntegerKeys: true, AllowsAnchors: true}
	root, err := source.Parse()
	if err != nil {
		return nil, err
	}
	if root.Form != strictyaml.Table || root.Get("http") == nil {
		return nil, source.At(root, "expected a mapping with the key http, which describes the client; "+
			"see docs/reference/http-clients.md")
	}
	if err := source.KnownKeys(root, source.What, KnownKeys...); err != nil {
		return nil, err
	}
	dir, err := filepath.Abs(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	r := &reader{source: source, root: root}
	file := &File{Dir: dir}
	r.readEnv(&file.Group)
	r.readClaim(file)
	r.readRecovery(file)
	r.readSettings(file)
	options := file.AdapterConfig(adapter.Config{}).Options // without the settings, which are for the file's commands
	client := &Client{Source: source, HTTP: root.Get("http"), Env: file.Env, Options: options}
	given := file.Claim
	client.NamesWorkload = file.Workload != ""
	client.NamesProgram = given.ModelCommand != ""
	isSet := func(promise *bool) bool { return promise != nil && *promise }
	client.Claim = adapter.Claim{
		Name:        cmp.Or(r.text("cluster"), "http"),
		Rate:        given.Rate,
		TimeoutMS:   given.Timeout.Milliseconds(),
		FailoverMS:  given.Failover.Milliseconds(),
		RecoverMS:   given.RecoverWithin.Milliseconds(),
		PrimaryOnly: isSet(given.PrimaryOnly),
		Converges:   isSet(given.Converges),
		Durable:     isSet(given.Durable),
		LosesWrites: given.Durable != nil && !*given.Durable,

		AllowUnavailable: given.AllowUnavailable,
		MovingClients:    given.MovingClients,
		Sessions:         given.Sessions,
	}
	// In a built-in workload, a store cannot tell one client at several nodes from several clients.
	if given.MovingClients == "" && client.HTTP.Get("workload") == nil {
		client.Claim.MovingClients = adapter.SessionPerNode
	}
	client.Workload = adapter.Workload{
		Name:    cmp.Or(file.Workload, workload.NameFor(given.Model)),
		Model:   given.Model,
		Level:   given.Level,
		Oracles: given.Oracles,
		Keys:    given.Keys,
	}
	if file.Workload != "" && given.Model == "" && !slices.Contains(workload.Names(), file.Workload) {
		r.reject("workload", "workload must be one of %s", strings.Join(workload.Names(), ", "))
	}
	if r.err != nil {
		return nil, r.err
	}
	return client, nil
}

// Variable returns the value of an environment variable, where the file's own variables env take precedence.
func Variable(env []string, name string) string {
	for _, variable := range env {
		if value, found := strings.CutPrefix(variable, name+"="); found {
			return value
		}
	}
	return os.Getenv(name)
}

// readHTTP notes what the harness itself must know of the key http.
func (r *reader) readHTTP(file *File) {
	section := r.root.Get("http")
	if section == nil {
		return
	}
	dialed := file.Dialed()
	scheme, _, _ := strings.Cut(strings.ToLower(dialed.URL), "://")
	isHTTP := scheme == "http" || scheme == "https"
	switch {
	case file.Through != "" && (!isHTTP || dialed.Endpoint != ""):
		r.reject("connect_through",
			"with the key http, this service needs a url that begins with http:// or https://, and no endpoint")
	case r.err != nil: // the key url may be missing
	case !isHTTP:
		r.reject("url", "with the key http, url must begin with http:// or https://")
	case dialed.Endpoint != "":
		r.reject("endpoint", "with the key http, url leads to each node; remove endpoint")
	}
	file.HTTP = &adapter.File{Path: r.source.Path, Text: string(r.source.Data)}
	file.Secrets = secretsOfClient(section, dialed.Env)
}

// Secrets lists what the file gives its client and must not be shown.
func (c *Client) Secrets() []string {
	return append(redact.Secrets(nil, c.Env), secretsOfClient(c.HTTP, c.Env)...)
}

// secretsOfClient lists the values of the variables that the key http declares as secrets, and the credentials that
// are written out in its headers. The client reports whatever is wrong with that key.
func secretsOfClient(section *strictyaml.Node, env []string) []string {
	list := credentialsIn(section)
	if secrets := section.Get("secrets"); secrets != nil {
		for _, name := range append([]*strictyaml.Node{secrets}, secrets.Items...) {
			if value := Variable(env, name.Text); value != "" {
				list = append(list, value)
			}
		}
	}
	return list
}

// credentialsIn lists the credentials in the headers below a node, except in those that have a placeholder.
func credentialsIn(node *strictyaml.Node) (list []string) {
	for i, item := range node.Items {
		if node.Form == strictyaml.Table && !strings.Contains(item.Text, "{") {
			if credential := redact.InHeader(node.Keys[i].Text, item.Text); credential != "" {
				list = append(list, credential)
			}
		}
		list = append(list, credentialsIn(item)...)
	}
	return list
}
