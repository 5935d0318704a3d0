package planted

import (
	"errors"
	"maps"
	"sync"

	"pinyon"
)

// rows are the contents of a store. Keys are small, and values are not 0.
type rows map[int]int

func (r rows) get(key int) (int, bool, error) { return r[key], r[key] != 0, nil }

func (r rows) scan(from, to int, yield func(k, v int) bool) error {
	for key := from; key < to; key++ {
		if r[key] != 0 && !yield(key, r[key]) {
			break
		}
	}
	return nil
}

// store runs a transaction on a snapshot, and commits it if what it read is unchanged.
type store struct {
	mu   sync.Mutex
	rows rows
	// These reads are not validated.
	ownKeys bool // of keys that the transaction writes
	gaps    bool // of keys that a scan did not find
}

func (s *store) snapshot() rows {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.rows)
}

func (s *store) write(writes rows) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.Copy(s.rows, writes)
}

func (s *store) update(body func(pinyon.Txn[int, int]) error) error {
	before, writes, read := s.snapshot(), rows{}, map[int]bool{}
	own := maps.Clone(before)
	put := func(key, value int) error { own[key], writes[key] = value, value; return nil }
	err := body(pinyon.Txn[int, int]{
		Get: func(key int) (int, bool, error) { read[key] = true; return own.get(key) },
		Put: put, Delete: func(key int) error { return put(key, 0) },
		Scan: func(from, to int, yield func(k, v int) bool) error {
			for key := from; key < to; key++ {
				read[key] = read[key] || !s.gaps || before[key] != 0
			}
			return own.scan(from, to, yield)
		},
	})
	if err != nil || len(writes) == 0 {
		return err
	}
	gap()
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, was := range read {
		if _, written := writes[key]; was && s.rows[key] != before[key] && !(written && s.ownKeys) {
			return pinyon.Failed(errors.New("conflict"))
		}
	}
	maps.Copy(s.rows, writes)
	return nil
}

func (s *store) face() pinyon.Store[int, int] {
	s.rows = rows{}
	return pinyon.Store[int, int]{
		Get:  func(key int) (int, bool, error) { return s.snapshot().get(key) },
		Put:  func(key, value int) error { s.write(rows{key: value}); return nil },
		Scan: func(from, to int, yield func(k, v int) bool) error { return s.snapshot().scan(from, to, yield) },
	}
}

// tornBatch releases the lock between the writes of a batch.
func tornBatch(t pinyon.TB, buggy bool, o pinyon.StressOptions) {
	pinyon.StressStore(t, func() pinyon.Store[int, int] {
		s := &store{}
		face := s.face()
		face.Batch = func(batch []pinyon.Write[int, int]) error {
			writes := rows{}
			for _, w := range batch {
				if writes[w.Key] = w.Value; buggy {
					s.write(writes)
					clear(writes)
				}
				gap()
			}
			s.write(writes)
			return nil
		}
		return face
	}, o)
}

// lostUpdate does not notice that a key changed between its read and its write.
func lostUpdate(t pinyon.TB, buggy bool, o pinyon.StressOptions) {
	transactions(t, func() *store { return &store{ownKeys: buggy} }, o)
}

// phantom does not notice a new key in a range that it scanned.
func phantom(t pinyon.TB, buggy bool, o pinyon.StressOptions) {
	transactions(t, func() *store { return &store{gaps: buggy} }, o)
}

func transactions(t pinyon.TB, fresh func() *store, o pinyon.StressOptions) {
	pinyon.StressStore(t, func() pinyon.Store[int, int] {
		s := fresh()
		face := s.face()
		face.Update = s.update
		return face
	}, o)
}
