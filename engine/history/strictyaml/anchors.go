package strictyaml

// This file has the limit on aliases, and applies merge keys, for a file that allows them.

import "slices"

// maxAliasedNodes limits what the aliases of a file may add to it. Each level of nested aliases can multiply that.
const maxAliasedNodes = 10_000

// expansion is the state of File.Parse while it expands aliases.
type expansion struct {
	open  []*Node // the aliases that have led to the current node; the text of each is the name of its anchor
	count int     // of the nodes that all aliases have added
}

// expandAlias returns the value of an alias, which convert makes.
func (f *File) expandAlias(alias *Node, convert func() (*Node, error)) (*Node, error) {
	if slices.ContainsFunc(f.expansion.open, func(open *Node) bool { return open.Line == alias.Line && open.Col == alias.Col }) {
		return nil, f.At(alias, "*%s stands inside the value that it names; move it out of there", alias.Text)
	}
	f.expansion.open = append(f.expansion.open, alias)
	defer func() { f.expansion.open = f.expansion.open[:len(f.expansion.open)-1] }()
	return convert()
}

// countNode is called for each node, and returns an error once the aliases have added too many.
func (f *File) countNode() error {
	if len(f.expansion.open) == 0 {
		return nil
	}
	f.expansion.count++
	if alias := f.expansion.open[0]; f.expansion.count > maxAliasedNodes {
		return f.At(alias, "the aliases up to *%s repeat more than the limit of %d keys and values; use fewer", alias.Text, maxAliasedNodes)
	}
	return nil
}

// merge adds the entries that the value of a merge key names to a mapping. The mapping's own keys win, and then the first.
func (f *File) merge(mapping, key, value *Node) error {
	sources := []*Node{value}
	if value.Form == List {
		sources = value.Items
	}
	for _, source := range sources {
		if source.Form != Table {
			return f.At(key, "<< must name a mapping, or a list of mappings, as in <<: *name")
		}
		for i, name := range source.Keys {
			if mapping.Get(name.Text) == nil {
				mapping.Keys = append(mapping.Keys, name)
				mapping.Items = append(mapping.Items, source.Items[i])
			}
		}
	}
	return nil
}
