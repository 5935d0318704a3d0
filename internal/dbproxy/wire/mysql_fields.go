package wire

// This file reads the fields in a payload of MySQL's protocol.

// fields is what is left of a payload. A read beyond its end gives zero, and sets isBroken.
type fields struct {
	rest     []byte
	isBroken bool
}

// skip returns the next n bytes, or nil if there are fewer.
func (f *fields) skip(n uint64) []byte {
	if n > uint64(len(f.rest)) {
		f.rest = nil
		f.isBroken = true
		return nil
	}
	skipped := f.rest[:n]
	f.rest = f.rest[n:]
	return skipped
}

// fixed reads an integer of n bytes, the lowest first.
func (f *fields) fixed(n uint64) (value uint64) {
	for i, b := range f.skip(n) {
		value |= uint64(b) << (8 * i)
	}
	return value
}

// varying reads what the protocol calls a length-encoded integer.
func (f *fields) varying() uint64 {
	switch first := f.fixed(1); first {
	case 0xfc:
		return f.fixed(2)
	case 0xfd:
		return f.fixed(3)
	case 0xfe:
		return f.fixed(8)
	default:
		return first
	}
}

// fixedSizes has the size of a value of each type whose values do not begin with their length: the integers, the
// floating-point numbers, the year and NULL.
var fixedSizes = map[byte]uint64{0x01: 1, 0x02: 2, 0x03: 4, 0x04: 4, 0x05: 8, 0x06: 0, 0x08: 8, 0x09: 4, 0x0d: 2}

// skipAttributes skips the named values that a client of MySQL 8 puts before the text of a query.
func (f *fields) skipAttributes() {
	count := f.varying()
	f.varying() // the number of sets, which is 1
	if count == 0 {
		return
	}
	if count > uint64(len(f.rest)) {
		f.skip(count) // which fails
		return
	}
	isNull := f.skip((count + 7) / 8)
	f.skip(1) // says that the types follow, as they always do
	types := make([]byte, count)
	for i := range types {
		types[i] = byte(f.fixed(2)) // the higher byte says whether it is unsigned
		f.skip(f.varying())         // the name
	}
	for i, valueType := range types {
		if f.isBroken || isNull[i/8]&(1<<(i%8)) != 0 {
			continue
		}
		size, isFixed := fixedSizes[valueType]
		if !isFixed {
			size = f.varying()
		}
		f.skip(size)
	}
}
