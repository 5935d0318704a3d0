package history

// This file lets an oracle replace hints by what they mean, such as a time by its nanoseconds, while explanations go on
// showing them as they were recorded.

// Len returns the number of operations in c, with or without the hint. It is 0 for a nil Column.
func (c *Column) Len() int {
	if c == nil {
		return 0
	}
	return c.n
}

// WithInts returns a column in which each hint of c is the integer that meaning returns for its operation, or is
// missing if meaning returns false. Its Text is that of c.
func (c *Column) WithInts(meaning func(i int32) (int64, bool)) *Column {
	if c == nil {
		return nil
	}
	d := newColumn(c.Name, c.Len())
	d.recorded = c
	for i := range int32(c.Len()) {
		if n, ok := meaning(i); ok && c.Has(i) {
			d.put(int(i), KindInt, n)
		}
	}
	return d
}

// WithStrings is like WithInts, for strings.
func (c *Column) WithStrings(meaning func(i int32) (string, bool)) *Column {
	if c == nil {
		return nil
	}
	d := newColumn(c.Name, c.Len())
	d.recorded = c
	for i := range int32(c.Len()) {
		if s, ok := meaning(i); ok && c.Has(i) {
			d.put(int(i), KindString, int64(len(d.strings)))
			d.strings = append(d.strings, s)
		}
	}
	return d
}
