package yamlkey

import "pinyon/internal/algo"

// Key is one key of a mapping. Doc and Default are Markdown, with links relative to docs/reference.
type Key struct {
	Name    string
	Doc     string
	Default string // what applies without the key; "" if there is nothing to say
}

// List has the keys of one kind of mapping, in the order in which errors and the manual list them.
type List []Key

// Names returns the names of the keys.
func (l List) Names() []string { return algo.Map(l, func(k Key) string { return k.Name }) }
