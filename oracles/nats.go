package oracles

// This file is the built-in oracle nats, for the key-value store of NATS JetStream. That store keeps each bucket of
// keys as one stream of messages, in which every put gets the next sequence number.

// nats returns the oracle. In the hint "sequence", a put reports its own number, and a get the number of the put whose
// value it returned.
func nats() builtin {
	const doc = `Orders NATS JetStream values by their stream sequence.
A write comes before the reads of its sequence. A read reports the sequence of its
value, not how far the stream had grown, so nothing is ordered across keys.
Two acknowledged writes of a key with the same sequence are a violation.`
	return numberedBy("nats", doc, []string{"sequence"}, document{
		orderBy: numberLine("sequence", "sequence"),
		unique:  anyParts([]string{"sequence"}),
		design:  storedPositionDesign.withOwnPositions(),
	})
}
