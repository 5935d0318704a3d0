// Package yamlkey describes the keys of Pinyon's YAML files, such as cluster files and oracles. A parser accepts the
// names in a List, and the manual's table of keys is generated from the same List, so no key can be missing there.
package yamlkey
