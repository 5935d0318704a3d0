package oracles

// redisRaft: a write knows its place in the log, a read the last entry that
// the server had applied; both count the same log.
func redisRaft() builtin {
	const doc = `Orders Redis Raft operations by their position in the log.
A write reports its position as logidx, and a read reports the last position that its
server had applied. A read comes after the writes up to that position, and before all
later ones. Two acknowledged writes with the same logidx are a violation.`
	return numberedBy("redisraft", doc, []string{"logidx", "applied"}, document{
		orderBy: numberLine("logidx", "applied"),
		unique:  anyParts([]string{"logidx"}),
		design:  oneLogDesign.withOwnPositions(),
	})
}
