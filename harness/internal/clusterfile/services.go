package clusterfile

// This file reads the services of a cluster file. A service is a further group of nodes, such as a coordinator or a
// proxy. It has the same commands as the store's nodes, and may take them from a cluster file that comes with Pinyon.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history/strictyaml"
	"pinyon/faultnet"
	"pinyon/harness/internal/cluster"
	"pinyon/internal/lazyregexp"
	"pinyon/kvstores/catalog"
)

// Service is a service of a cluster file.
type Service struct {
	Name string
	Group
	cluster.Service
	Nodes  int
	Spared bool // the file says "faults: false"
}

// storeGroup takes the place of a service's name in the variables that list the store's own nodes.
const storeGroup = "store"

// serviceName matches the names that can be part of both a host name and the name of a variable.
var serviceName = lazyregexp.New(`^[a-z][a-z0-9]*(-[a-z0-9]+)*$`)

// readServices reads the services, and which of them the clients connect through.
func (r *reader) readServices(file *File) {
	if services := r.root.Get("services"); services != nil {
		if services.Form != strictyaml.Table {
			r.reject("services", "services must be a mapping of names to services, such as {etcd: {cluster: etcd}}")
			return
		}
		for i, name := range services.Keys {
			r.readService(file, name, services.Items[i])
		}
	}
	file.Through = r.text("connect_through")
	if file.Through == "" {
		return
	}
	switch service := file.service(file.Through); {
	case service == nil:
		r.reject("connect_through", "connect_through must be the name of one of the file's services")
	case service.URL == "":
		r.reject("connect_through", "the service %s needs a url, since the clients connect through it", service.Name)
	}
}

// readService adds one service to the file.
func (r *reader) readService(file *File, name, keys *strictyaml.Node) {
	switch {
	case !serviceName().MatchString(name.Text) || len(name.Text) > 30:
		r.rejectAt(name, "a service's name must be at most 30 lowercase letters, digits and single hyphens, "+
			"and begin with a letter")
	case name.Text == storeGroup:
		r.rejectAt(name, "choose another name for this service; PINYON_STORE_NODES lists the store's own nodes")
	case keys.Form != strictyaml.Table:
		r.rejectAt(keys, "the service %s must be a mapping with the key start or cluster, such as {cluster: etcd}",
			name.Text)
	}
	for _, key := range keys.Keys {
		if slices.Contains(KnownKeys, key.Text) && !slices.Contains(serviceKeys.Names(), key.Text) {
			r.rejectAt(key, "%s belongs at the top level of the file; the keys of a service are %s", key.Text,
				strings.Join(serviceKeys.Names(), ", "))
		}
	}
	r.err = cmp.Or(r.err, r.source.KnownKeys(keys, "a service", serviceKeys.Names()...))
	if r.err != nil {
		return
	}

	own := &reader{source: r.source, root: keys, parseURLs: r.parseURLs}
	service := Service{Name: name.Text, Nodes: 1, Group: Group{Env: slices.Clone(file.Env)}}
	own.copyShippedFile(file, &service)
	own.readGroup(&service.Group)
	service.Nodes = cmp.Or(int(own.number("nodes", 99, true)), service.Nodes)
	service.Unprivileged = own.boolOr("unprivileged", service.Unprivileged)
	service.AllowCrashes = own.boolOr("allow_crashes", service.AllowCrashes)
	service.AfterNodes = own.boolOr("after_nodes", false)
	service.Spared = !own.boolOr("faults", true)
	if service.Start == "" {
		own.rejectAt(name, "the service %s needs the key start, or cluster with the name of a built-in cluster file",
			name.Text)
	}
	r.err = own.err
	file.Services = append(file.Services, service)
}

// copyShippedFile fills in a service from the cluster file that its key cluster names, if it has that key.
func (r *reader) copyShippedFile(file *File, service *Service) {
	name := r.text("cluster")
	if name == "" {
		return
	}
	text, found := catalog.ClusterFile(name)
	if !found {
		r.reject("cluster", "a service's cluster must be one of the built-in cluster files: %s",
			strings.Join(catalog.ClusterNames(), ", "))
		return
	}
	shipped, err := Parse(name+".yaml", text, r.parseURLs)
	if err != nil {
		r.reject("cluster", "%v", err)
		return
	}
	if len(shipped.Services) > 0 {
		r.reject("cluster", "%s has services of its own, so it cannot be a service; to copy its parts, see "+
			"pinyon stores --cluster %s", name, name)
		return
	}
	// Of two variables with one name, the later counts. So the user's file can set the shipped file's settings.
	env := slices.Concat(shipped.settingVariables(nil), service.Env, shipped.Env)
	service.Group = shipped.Group
	service.Env = env
	service.Nodes = cmp.Or(shipped.Claim.Nodes, DefaultNodes)
	service.Unprivileged = shipped.Claim.Unprivileged
	service.AllowCrashes = shipped.Claim.AllowCrashes
	if !slices.Contains(file.Keys, "start_timeout") && shipped.Claim.Startup > DefaultStartup {
		file.Claim.Startup = max(file.Claim.Startup, shipped.Claim.Startup)
	}
}

// service returns the service with the given name, or nil.
func (f *File) service(name string) *Service {
	if i := slices.IndexFunc(f.Services, func(s Service) bool { return s.Name == name }); i >= 0 {
		return &f.Services[i]
	}
	return nil
}

// group returns the commands of the named service, or for "" those of the store's nodes.
func (f *File) group(name string) *Group {
	if service := f.service(name); service != nil {
		return &service.Group
	}
	return &f.Group
}

// Dialed returns the group of nodes to which the clients connect.
func (f *File) Dialed() *Group { return f.group(f.Through) }

// Recovers reports whether the store or a service has a recover command.
func (f *File) Recovers() bool {
	return f.Recover != "" || slices.ContainsFunc(f.Services, func(s Service) bool { return s.Recover != "" })
}

// ServiceSettings returns what a cluster needs to know of each service, by its name.
func (f *File) ServiceSettings() map[string]cluster.Service {
	settings := map[string]cluster.Service{}
	for _, service := range f.Services {
		settings[service.Name] = service.Service
	}
	return settings
}

// AddServices returns a topology with the file's services, whose nodes are named NAME-1, NAME-2 and so on. If the
// clients connect through a service, they go round its nodes instead of the store's.
func (f *File) AddServices(t faultnet.Topology) faultnet.Topology {
	for _, service := range f.Services {
		added := faultnet.Service{Name: service.Name, Spared: service.Spared}
		for i := range service.Nodes {
			added.Nodes = append(added.Nodes, fmt.Sprintf("%s-%d", service.Name, i+1))
		}
		t.Services = append(t.Services, added)
		if service.Name == f.Through {
			t.Clients = slices.Clone(t.Clients)
			for i := range t.Clients {
				t.Clients[i].Node = added.Nodes[i%len(added.Nodes)]
			}
		}
	}
	return t
}
