package oracles

// keyVersion: every response carries the version of its key, which each write
// increases.
func keyVersion() builtin {
	const doc = `Orders the operations on each key by that key's version.
A write comes before the reads of its version. Two acknowledged writes of one version
are a violation.`
	return numberedBy("key-version", doc, []string{"version"}, document{
		orderBy: numberLine("version", "version"),
		unique:  anyParts([]string{"version"}),
		design:  design{}.withOwnPositions(),

		mayHaveUnseenWrites: true, // as Consul 1.7 has
	})
}
