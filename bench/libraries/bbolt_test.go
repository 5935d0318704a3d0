package libraries

import (
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"

	"pinyon"
)

func TestBbolt(t *testing.T) {
	type txn = pinyon.Txn[[]byte, []byte]
	in := func(begin func(func(*bolt.Tx) error) error) func(func(txn) error) error {
		return func(body func(txn) error) error {
			return begin(func(tx *bolt.Tx) error {
				b := tx.Bucket([]byte("b"))
				get := func(k []byte) ([]byte, bool, error) { v := b.Get(k); return v, v != nil, nil }
				return body(txn{Get: get, Put: b.Put, Delete: b.Delete, Scan: func(from, to []byte, yield func(k, v []byte) bool) error {
					c := b.Cursor()
					for k, v := c.Seek(from); k != nil && string(k) < string(to) && yield(k, v); k, v = c.Next() {
					}
					return nil
				}})
			})
		}
	}
	pinyon.StressStore(t, func() pinyon.Store[[]byte, []byte] {
		db, _ := bolt.Open(filepath.Join(t.TempDir(), "db"), 0o600, &bolt.Options{NoSync: true, NoGrowSync: true})
		_ = db.Update(func(tx *bolt.Tx) error { _, err := tx.CreateBucket([]byte("b")); return err })
		return pinyon.Store[[]byte, []byte]{Update: in(db.Update), View: in(db.View), Close: db.Close}
	})
}

// One long history of 16 clients, with batches and scans.
func TestBboltRecorded(t *testing.T) {
	db, err := bolt.Open(filepath.Join(t.TempDir(), "db"), 0o600, &bolt.Options{NoSync: true})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	bucket, h := []byte("b"), pinyon.RecordStore[string, string](t)
	_ = db.Update(func(tx *bolt.Tx) error { _, err := tx.CreateBucket(bucket); return err })
	var wg sync.WaitGroup
	for client := range 16 {
		c := h.Client()
		wg.Go(func() {
			for i := range 200 {
				key := func(n int) string { return "k" + strconv.Itoa((client*7+i*n)%20) }
				value := strconv.Itoa(client*1000 + i)
				writes := []pinyon.Write[string, string]{{Key: key(1), Value: value}, {Key: key(3), Value: value + "b"}, {Key: key(11), Delete: true}}
				_ = c.Batch(writes, func() error {
					return db.Update(func(tx *bolt.Tx) error { return apply(tx.Bucket(bucket), writes) })
				})
				_ = c.Scan(pinyon.Range[string]{From: new(key(5))}, func(yield func(k, v string) bool) error {
					return db.View(func(tx *bolt.Tx) error {
						rows := tx.Bucket(bucket).Cursor()
						for k, v := rows.Seek([]byte(key(5))); k != nil && yield(string(k), string(v)); k, v = rows.Next() {
						}
						return nil
					})
				})
			}
		})
	}
	wg.Wait()
	start := time.Now()
	r := h.Result()
	t.Logf("%v, in %v", r.Kind, time.Since(start))
}

func apply(b *bolt.Bucket, writes []pinyon.Write[string, string]) (err error) {
	for _, w := range writes {
		if w.Delete {
			err = b.Delete([]byte(w.Key))
		} else {
			err = b.Put([]byte(w.Key), []byte(w.Value))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
