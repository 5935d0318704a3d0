package harness

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/clusterfile"
)

// sampleFields has a value for each field of a claim or a workload for which the plain sample of its type would only
// be refused.
var sampleFields = map[string]string{
	"Model": `"cas-register"`, "Level": `"sequential"`, "Oracles": `["etcd"]`, "Ops": `["get","put","delete"]`,
	"Read": `"put"`, "Initial": `5`, "Mix": `"get=9,put=1"`, "Generates": `["put"]`, "Survives": `["power"]`,
	"Links": `false`, "Workloads": `["register","set"]`, "Options": `[{"name":"sample"}]`,
	"Actions": `[{"name":"sample"}]`, "MovingClients": `"never"`,
}

// setSample gives a field of a struct a value other than zero.
func setSample(t *testing.T, object any, name string) {
	field := reflect.ValueOf(object).Elem().FieldByName(name)
	text, ok := sampleFields[name]
	if !ok {
		text = map[reflect.Kind]string{reflect.Bool: `true`, reflect.Int: `7`, reflect.Int64: `7`,
			reflect.Float64: `7`, reflect.String: `"sample"`, reflect.Slice: `["sample"]`}[field.Kind()]
	}
	field.SetZero()
	if err := json.Unmarshal([]byte(text), field.Addr().Interface()); err != nil {
		t.Fatalf("add a value for %s to sampleFields: %v", name, err)
	}
}

// Each field of a claim and of a workload, set by itself, changes the claim that a run uses, or is refused.
func TestEveryFieldOfAClaimHasAnEffect(t *testing.T) {
	for _, shape := range []string{
		`{"name":"s","workloads":["register"]}`,
		`{"name":"s","workloads":[{"name":"register","model":"kv"}]}`,
		`{"name":"s","model":"kv","ops":["get","put"]}`,
		`{"name":"s","model":"kv","ops":["get","put"],"workloads":["register"]}`,
	} {
		for _, workload := range []string{"", "register"} {
			var plain adapter.Claim
			must(t, json.Unmarshal([]byte(shape), &plain))
			before, err := claimOf(plain, workload)
			must(t, err)
			before.origins = nil
			check := func(field string, changed adapter.Claim) {
				after, err := claimOf(changed, workload)
				after.origins = nil
				if err == nil && reflect.DeepEqual(before, after) {
					t.Errorf("%s has no effect on %s under --workload %q", field, shape, workload)
				}
			}
			for _, field := range reflect.VisibleFields(reflect.TypeFor[adapter.Claim]()) {
				changed := plain
				setSample(t, &changed, field.Name)
				check("Claim."+field.Name, changed)
			}
			// Without --workload, a claim with a model runs its own workload, and not one of the list.
			if plain.Workloads == nil || plain.Model != "" && workload == "" {
				continue
			}
			for _, field := range reflect.VisibleFields(reflect.TypeFor[adapter.Workload]()) {
				changed := plain
				changed.Workloads = slices.Clone(plain.Workloads)
				setSample(t, &changed.Workloads[0], field.Name)
				if field.Name != "Name" || plain.Model == "" {
					check("Workload."+field.Name, changed)
				}
			}
		}
	}
}

// Each key of a cluster file, set by itself, changes the run's claim, the adapter's configuration or the way in which
// the nodes are started, or is refused.
func TestEveryKeyOfAClusterFileHasAnEffect(t *testing.T) {
	plain := map[string]string{"cluster": "s", "version": "1", "start": "server", "url": "redis://$PINYON_IP:1"}
	effect := func(keys map[string]string) (string, error) {
		var text strings.Builder
		for key, value := range keys {
			fmt.Fprintf(&text, "%s: %s\n", key, value)
		}
		f, err := ParseClusterFile("cluster.yaml", []byte(text.String()))
		if err != nil {
			return "", err
		}
		claim := f.overrideClaim(Claim{Claim: adapter.Claim{Model: "kv"}})
		claim.origins = nil
		config := f.parsed.AdapterConfig(adapter.Config{})
		p := f.parsed
		nodes := []any{p.Setup, p.Start, p.Ready, p.Bootstrap, p.OneByOne, p.Env, p.URL, p.Endpoint, p.Services,
			p.Through, f.ModelCommand(), f.AlsoAllows(nil)}
		return fmt.Sprintf("%#v %#v %#v", claim, config, nodes), nil
	}
	// These keys are accepted only beside others.
	needs := map[string]map[string]string{
		"http":            {"url": "http://$PINYON_IP:1"},
		"connect_through": {"services": `{proxy: {start: x, url: "redis://$PINYON_IP:2"}}`},
	}
	samples := []string{"7", "7s", "true", "one-by-one", "set", "sequential", "[etcd]", "[power]", "{sample: x}",
		"{SAMPLE: [1, 2]}", "redis://$PINYON_IP:2", "{sample: {start: x}}", "proxy", "never", "[gaps-unchecked]",
		"client"}
	for _, key := range clusterfile.KnownKeys {
		base := maps.Clone(plain)
		maps.Copy(base, needs[key])
		before, err := effect(base)
		must(t, err)
		accepted := 0
		for _, sample := range samples {
			keys := maps.Clone(base)
			keys[key] = sample
			after, err := effect(keys)
			if err != nil {
				continue
			}
			accepted++
			if after == before {
				t.Errorf("%s: %s has no effect", key, sample)
			}
		}
		// There is only one version, and endpoint needs another kind of url.
		if accepted == 0 && !slices.Contains([]string{"version", "endpoint"}, key) {
			t.Errorf("%s accepts none of the samples; add one", key)
		}
	}
}

func TestSettingsNameTheirSources(t *testing.T) {
	claim, err := claimOf(adapter.Claim{Name: "s", Rate: 50, Keys: 9, Level: "sequential", Durable: true,
		Workloads: []adapter.Workload{{Name: "queue", Keys: 3}}}, "")
	must(t, err)
	file, err := ParseClusterFile("cluster.yaml",
		[]byte("cluster: s\nversion: 1\nstart: x\nurl: redis://$PINYON_IP:1\nnodes: 5\ntimeout: 3s\ndurable: false\n"))
	must(t, err)
	var got []string
	target := &clusterFileTarget{file: file, claim: file.overrideClaim(claim)}
	for _, s := range (Config{Target: target, Nodes: 2}).Settings() {
		got = append(got, s.Name+" "+s.Value+" "+s.Source)
	}
	for _, want := range []string{"nodes 2 config", "timeout 3s cluster file", "durable false cluster file",
		"keys 3 workload", "rate 50 claim", "level sequential claim", "clients 4 default"} {
		if !slices.Contains(got, want) {
			t.Errorf("no %q among %q", want, got)
		}
	}
}
