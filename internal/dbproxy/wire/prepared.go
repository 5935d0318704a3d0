package wire

import "pinyon/internal/dbproxy/statement"

// maxPrepared bounds the statements that are remembered for one connection. The bound is needed because SQL such as
// DEALLOCATE can drop statements unnoticed.
const maxPrepared = 1 << 15

// prepared maps the names or ids of a connection's prepared statements to their descriptions.
type prepared[K comparable] map[K]*statement.Statement

func (p prepared[K]) put(key K, s *statement.Statement) {
	if len(p) >= maxPrepared {
		for arbitrary := range p {
			delete(p, arbitrary)
			break
		}
	}
	p[key] = s
}

// get returns nil for an empty statement.
func (p prepared[K]) get(key K) *statement.Statement {
	if s, ok := p[key]; ok {
		return s
	}
	return statement.Unknown
}
