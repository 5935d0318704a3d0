package harness

// This file has the public form of a cluster file, and merges what the file says into the claim of its adapter.
// Package internal/clusterfile reads the file and runs its commands.

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/clusterfile"
	"pinyon/internal/redact"
	"pinyon/internal/remark"
)

// ClusterFile is a cluster file that has been read and validated. ClusterTarget makes a Target of it.
type ClusterFile struct{ parsed clusterfile.File }

// ParseClusterFile reads a cluster file whose contents are data. Errors are *history.Error, with line and column.
// From then on, the process hides the file's secrets.
func ParseClusterFile(path string, data []byte) (*ClusterFile, error) {
	file, err := clusterfile.Parse(path, data, func(urls, endpoints []string) ([]*url.URL, error) {
		site, err := ParseSite(urls, endpoints)
		return site.nodes(), err
	})
	if err != nil {
		return nil, err
	}
	redact.Learn(secretsOfCluster(file)...)
	return &ClusterFile{parsed: *file}, nil
}

// Name returns the name of the store.
func (f *ClusterFile) Name() string { return f.parsed.Name }

// Level returns the level that the file claims, or "" if it leaves that to the adapter.
func (f *ClusterFile) Level() string { return f.parsed.Claim.Level }

// ModelCommand returns the command line of the file's model program, or "". A caller that uses the file must pass it to
// [StartModelProgram], and name that model in its [Config]. The HTTP client gets both from adapter.Config.
func (f *ClusterFile) ModelCommand() string { return f.parsed.Claim.ModelCommand }

// AlsoAllows returns the codes that the file's key allow adds to those that a check allows already. A [Campaign] adds
// them by itself.
func (f *ClusterFile) AlsoAllows(allow []string) []string {
	isGiven := func(code string) bool { return slices.Contains(remark.SplitCodes(allow), code) }
	return slices.DeleteFunc(slices.Clone(f.parsed.Allow), isGiven)
}

// Options returns the adapter's options that the file sets. The caller may modify the result, which is never nil.
func (f *ClusterFile) Options() map[string]string { return maps.Clone(f.parsed.Options) }

// Scheme returns the scheme of the URL to which the clients connect, which selects the adapter.
func (f *ClusterFile) Scheme() string {
	scheme, _, _ := strings.Cut(f.parsed.Dialed().URL, "://")
	return strings.ToLower(scheme)
}

// HasHTTPClient reports whether the file has the key http. Its adapter is then that of package httpadapter, which also
// validates that key.
func (f *ClusterFile) HasHTTPClient() bool { return f.parsed.HTTP != nil }

// overrideClaim returns an adapter's claim with the file's settings. The adapter knows the operations and what they
// promise, but how the nodes behave is for the file alone to say.
func (f *ClusterFile) overrideClaim(c Claim) Claim {
	c.Name = f.parsed.Name
	c.Nodes = cmp.Or(f.parsed.Claim.Nodes, clusterfile.DefaultNodes)
	c.Startup = cmp.Or(f.parsed.Claim.Startup, clusterfile.DefaultStartup)
	c.Unprivileged = f.parsed.Claim.Unprivileged
	c.AllowCrashes = f.parsed.Claim.AllowCrashes
	c.Leaderless = f.parsed.Leader == ""
	c.Recovers = f.parsed.Recovers()
	// An adapter that connects through a service cannot ask the store's own nodes.
	c.HasState = f.parsed.State != "" || c.HasState && f.parsed.Through == ""
	// On a private network, faults reach the links whatever addresses the nodes use. The file's commands choose
	// the ports, so the harness assigns no further ones.
	c.Direct = false
	c.Ports = nil
	// Faults that aim at the leader are then allowed even if the store is Leaderless, since a node stands in.
	c.fromClusterFile = true

	c.Failover = cmp.Or(f.parsed.Claim.Failover, c.Failover)
	c.Timeout = cmp.Or(f.parsed.Claim.Timeout, c.Timeout)
	c.Keys = cmp.Or(f.parsed.Claim.Keys, c.Keys)
	c.Rate = cmp.Or(f.parsed.Claim.Rate, c.Rate)
	c.Model = cmp.Or(f.parsed.Claim.Model, c.Model)
	// What the adapter promises clients that move or time out is about its own level.
	hasOtherLevel := f.Level() != "" && f.Level() != c.Level
	if hasOtherLevel && c.MovingClients != adapter.NoMoves {
		c.MovingClients = ""
	}
	if hasOtherLevel {
		c.Sessions = ""
	}
	c.MovingClients = cmp.Or(f.parsed.Claim.MovingClients, c.MovingClients)
	c.Sessions = cmp.Or(f.parsed.Claim.Sessions, c.Sessions)
	c.Level = cmp.Or(f.parsed.Claim.Level, c.Level)
	if f.parsed.Claim.Oracles != nil {
		c.Oracles = f.parsed.Claim.Oracles
	}
	f.overridePromises(&c)
	c.origins = f.overrideOrigins(c.origins)
	return c
}

// overridePromises gives an adapter's claim what the file says of recovery and faults. Whatever the adapter knows of
// its own server's actions, files and log does not apply, since the file may start another server.
func (f *ClusterFile) overridePromises(c *Claim) {
	// An adapter may ask for more time than the default, as for the caches of its clients.
	if f.parsed.Claim.RecoverWithin != 0 || c.RecoverWithin < DefaultRecoverWithin {
		c.RecoverWithin = f.parsed.Claim.RecoverWithin
	}
	c.pendingExpires = f.parsed.Claim.PendingExpires
	c.AllowUnavailable = f.parsed.Claim.AllowUnavailable
	if f.parsed.Claim.PrimaryOnly != nil {
		c.PrimaryOnly = *f.parsed.Claim.PrimaryOnly
	}
	if f.parsed.Claim.Converges != nil {
		c.Converges = *f.parsed.Claim.Converges
	}
	if f.parsed.Claim.Durable != nil {
		c.Durable = *f.parsed.Claim.Durable
		c.LosesWrites = !c.Durable
	}
	c.LogErrors = f.parsed.Claim.LogErrors
	c.Actions = f.parsed.Claim.Actions
	c.Survives = f.parsed.Claim.Survives
	c.Moments = f.parsed.Claim.Moments
	c.Files = f.parsed.Claim.Files

	c.Options = slices.Clone(c.Options)
	for i, option := range c.Options {
		if _, fixedByFile := f.parsed.Options[option.Name]; option.Server || fixedByFile {
			c.Options[i].Vary = nil
		}
	}
	c.Options = append(c.Options, f.parsed.Settings...)
}

// overrideOrigins returns the origins of an adapter's claim, with the file as the origin of whatever it sets.
func (f *ClusterFile) overrideOrigins(ofClaim map[string]string) map[string]string {
	origins := map[string]string{"nodes": FromDefault} // the adapter's number of nodes does not apply
	maps.Copy(origins, ofClaim)
	settingOfKey := strings.NewReplacer("_", "-", "oracles", "oracle", "converges", "converge")
	for _, key := range f.parsed.Keys {
		origins[settingOfKey.Replace(key)] = FromClusterFile
	}
	delete(origins, "moving-clients") // the key says what holds for such clients, and not whether a run has them
	return origins
}

// site returns the URLs of the given nodes. placeOf is as for clusterfile.Group.URLs.
func (f *ClusterFile) site(nodes []string, placeOf func(node string) string) (Site, error) {
	return ParseSite(f.parsed.Dialed().URLs(nodes, placeOf))
}
