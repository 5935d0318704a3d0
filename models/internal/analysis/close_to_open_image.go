package analysis

// This file has what the analysis close-to-open knows of a file's contents. Its cost depends on how many bytes were
// written, and not on their offsets.

import "sort"

// fileChange is a write, or a truncation, which has no data and leaves zeros from its offset on.
type fileChange struct {
	op     int
	offset int64
	data   string
}

func (c *fileChange) byteAt(at int64) byte {
	if c.data == "" {
		return 0
	}
	return c.data[at-c.offset]
}

// imageBlock is how many bytes of a file share an entry of fileImage.writes.
const imageBlock = 64

// fileImage says which change each byte of a file comes from. Changes are numbered from 1, in their order.
type fileImage struct {
	changes []fileChange
	writes  map[int64]*[imageBlock]int32 // the latest write of each byte, or 0
	// truncations are those after which none was to a smaller size. So their sizes increase.
	truncations []int32

	size    int64 // the least that the file can have; exact once it has been truncated
	sizedBy int   // the operation that made it so

	// The entry of writes that was last looked up, which saves a lookup for most bytes.
	block       *[imageBlock]int32
	blockNumber int64
}

// newFileImage returns the image of a file about which nothing is known.
func newFileImage() *fileImage {
	return &fileImage{changes: make([]fileChange, 1), writes: map[int64]*[imageBlock]int32{}}
}

// blockAt returns the entry of writes for an offset, or nil.
func (m *fileImage) blockAt(at int64) *[imageBlock]int32 {
	if m.block == nil || m.blockNumber != at/imageBlock {
		m.blockNumber = at / imageBlock
		m.block = m.writes[m.blockNumber]
	}
	return m.block
}

func (m *fileImage) write(op int, offset int64, data string) {
	end := offset + int64(len(data))
	for at := offset; at < end; at++ {
		if m.blockAt(at) == nil {
			m.writes[at/imageBlock] = new([imageBlock]int32)
		}
		m.blockAt(at)[at%imageBlock] = int32(len(m.changes))
	}
	m.changes = append(m.changes, fileChange{op: op, offset: offset, data: data})
	if data != "" && end > m.size {
		m.size = end
		m.sizedBy = op
	}
}

func (m *fileImage) truncate(op int, size int64) {
	m.truncations = append(m.truncations[:m.truncationsUpTo(size-1)], int32(len(m.changes)))
	m.changes = append(m.changes, fileChange{op: op, offset: size})
	m.size = size
	m.sizedBy = op
}

// truncationsUpTo counts those of m.truncations that were to at most the given size.
func (m *fileImage) truncationsUpTo(size int64) int {
	return sort.Search(len(m.truncations), func(k int) bool { return m.changes[m.truncations[k]].offset > size })
}

// truncation returns the operation that last truncated the file, or noIndex.
func (m *fileImage) truncation() int {
	if len(m.truncations) == 0 {
		return noIndex
	}
	return m.changes[m.truncations[len(m.truncations)-1]].op
}

// changeAt returns the latest change of a byte, or nil if it is unknown.
func (m *fileImage) changeAt(at int64) *fileChange {
	var latest int32
	if block := m.blockAt(at); block != nil {
		latest = block[at%imageBlock]
	}
	if n := m.truncationsUpTo(at); n > 0 {
		latest = max(latest, m.truncations[n-1])
	}
	if latest == 0 {
		return nil
	}
	return &m.changes[latest]
}
