package harness

// This file lets a fixture store take the faults that need an operator: actions, and upgrades.

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"pinyon/harness/internal/faultsupport"
)

// Act implements Actor. A node performs its own maintenance. A change of the membership is announced to each of the
// other nodes instead, since the node itself may be down.
func (f *fixture) Act(ctx context.Context, nodes map[string]string, action, node string, _ int64) (string, error) {
	asked := []string{node}
	if faultsupport.ChangesMembers(action) {
		asked = slices.DeleteFunc(slices.Sorted(maps.Keys(nodes)), func(id string) bool { return id == node })
	}
	path := "/act/" + url.PathEscape(action) + "?node=" + url.QueryEscape(node)
	var effect []byte
	for _, id := range asked {
		var err error
		if effect, err = f.exchange(ctx, http.MethodPost, nodes[id], path, ""); err != nil {
			return "", err
		}
	}
	return string(effect), nil
}

// upgrades returns the programs with which upgrades restart a node. The next version of a fixture is the same program,
// which fixture.Command starts with other options.
func (c *Config) upgrades() []string {
	if f, ok := c.Target.(*fixture); ok && f.store.Upgraded != nil {
		return []string{f.program}
	}
	return c.Upgrades
}
