package follow

// This file deals with operations of a key-value store that span keys. They are recorded under the key "". The
// model splits a listing of all keys, or a clear, into one operation for each key: history.Raw.Parts is then set,
// and View.PartOf leads from each piece to the recorded operation. For a range scan, the model instead joins all
// keys into one object.
//
// Lines are discarded key by key, so a stream discards nothing more once it has seen such an operation. What it
// discarded before usually does no harm. The cut of a key holds for any operation that is called after the key's
// horizon, and a key never loses its last line, so a listing still finds every key. noteSpanning, which runs after
// every check, finds the exceptions.

// joinsKeys reports whether the model of c has made one object of several keys.
func joinsKeys(c *windowCheck) bool {
	names := c.plainSubject.View.KeyName
	return !c.plainSubject.Separable && len(names) == 1 && names[0] == "" && c.Report.Raw.KeyCount() > 1
}

// noteSpanning records whether c has operations that span keys. It says why their check cannot be
// trusted, or returns "".
func (s *stream) noteSpanning(c *windowCheck) (why string) {
	joined := joinsKeys(c)
	if c.Report.Raw.Parts == nil && !joined {
		return ""
	}
	s.spansKeys = true
	s.keysJoined = joined
	const needsDiscarded = "an operation that spans keys needs earlier ones that were discarded"
	horizon := int64(longAgo)
	for _, k := range s.keys {
		if k.name != "" {
			horizon = max(horizon, k.horizon)
		}
		// Keys that start in an unknown state are checked apart from the others.
		if k.restart != nil || k.unknownStart != s.unknownStart {
			return needsDiscarded
		}
		// The joined object cannot start from the states that the cuts of its keys left. And its staleness would
		// be measured against the writes of all keys, which the cuts did not allow for.
		if joined && (k.starts != nil || k.guessed || k.lastCutReturn != longAgo && s.level.Bound != nil) {
			return needsDiscarded
		}
	}
	// No operation that spans keys may have been called before the horizon of any key.
	for i := range c.window.Len() {
		if c.window.Key(i) == "" && c.window.call(i) < horizon {
			return needsDiscarded
		}
	}
	return ""
}

// windowOp returns the operation of the window that operation x of c's View is, or is a piece of.
func (c *windowCheck) windowOp(x int32) int {
	v := c.plainSubject.View
	if v.PartOf != nil {
		return int(c.joinedOps[v.PartOf[x]])
	}
	return int(c.joinedOps[v.Ops[x]])
}
