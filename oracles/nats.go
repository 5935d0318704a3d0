package oracles

// nats: a put returns its sequence in the bucket's stream, a get that of the value.
func nats() builtin {
	const doc = `NATS JetStream: by the stream sequence of each key's value
Hard, per key: a.sequence < b.sequence orders a before b, and a write precedes the
reads of its sequence. A read reports the sequence of its value, not how far the
stream had grown, so nothing is ordered across keys.
Two acknowledged writes of a key with the same sequence are a violation.`
	return native("nats", doc, false, []string{"sequence"}, numberLine("sequence", "sequence"), unique(false, "sequence"))
}
