package kvstores

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"sync"
)

// journal is an append-only file of JSON records (see framing): what a node must
// still know after a kill. A record counts once sync has returned for its end.
// A nil journal keeps nothing.
type journal struct {
	path    string
	spare   int        // records beyond what is needed before it is worth writing anew
	syncing sync.Mutex // one fsync at a time, which serves all who wait; guards file, with mutex
	mutex   sync.Mutex // guards what follows
	file    *os.File
	records int   // in the file
	written int64 // bytes handed to the system, ever
	synced  int64 // bytes that survive
	broken  error // the first failure; nothing is acknowledged after it
}

// spareRecords is how much a journal may hold that is not needed any more.
const spareRecords = 8192

var journalFraming = framing{binary.LittleEndian}

// openJournal opens the journal dir/name, giving what it holds to replay,
// record by record. An empty dir gives nil.
func openJournal(dir, name string, replay func([]byte) error) (*journal, error) {
	if dir == "" {
		return nil, nil
	}
	j := &journal{path: filepath.Join(dir, name), spare: spareRecords}
	file, end, err := journalFraming.open(j.path, func(record []byte) error {
		j.records++
		return replay(record)
	})
	if err != nil {
		return nil, err
	}
	j.file, j.written, j.synced = file, end, end
	return j, nil
}

// decoding is a replay for records of one type.
func decoding[T any](replay func(T) error) func([]byte) error {
	return func(text []byte) error {
		var record T
		if err := json.Unmarshal(text, &record); err != nil {
			return err
		}
		return replay(record)
	}
}

// applying is decoding for a replay that cannot fail.
func applying[T any](replay func(T)) func([]byte) error {
	return decoding(func(record T) error {
		replay(record)
		return nil
	})
}

// append adds a record, as JSON, and returns its end, for sync. Records are in
// the file in the order of the calls.
func (j *journal) append(record any) (end int64, err error) {
	if j == nil {
		return 0, nil
	}
	line, err := framed(nil, record)
	if err != nil {
		return 0, err
	}
	j.mutex.Lock()
	defer j.mutex.Unlock()
	if j.broken == nil {
		_, j.broken = j.file.Write(line)
		j.written += int64(len(line))
		j.records++
	}
	return j.written, j.broken
}

// framed appends a record to b as the file has it.
func framed(b []byte, record any) ([]byte, error) {
	text, err := json.Marshal(record)
	if err != nil {
		return nil, err
	}
	return journalFraming.append(b, text), nil
}

// full reports whether the file holds many more records than the needed ones.
func (j *journal) full(needed int) bool {
	if j == nil {
		return false
	}
	j.mutex.Lock()
	defer j.mutex.Unlock()
	return j.broken == nil && j.records > 2*needed+j.spare
}

// rewrite puts records in the place of all that was appended; the caller lets
// nobody append meanwhile. After a kill either the old file is there or the new.
func (j *journal) rewrite(records []any) (err error) {
	if j == nil {
		return nil
	}
	var text []byte
	for _, r := range records {
		if text, err = framed(text, r); err != nil {
			return err
		}
	}
	j.syncing.Lock()
	defer j.syncing.Unlock()
	file, err := replaceFile(j.path, text)
	j.mutex.Lock()
	defer j.mutex.Unlock()
	if err != nil {
		j.broken = errors.Join(j.broken, err)
		return err
	}
	_ = j.file.Close() // all that counts is in the new one
	j.file, j.records, j.synced = file, len(records), j.written
	return nil
}

// end is where the last record ends.
func (j *journal) end() int64 {
	if j == nil {
		return 0
	}
	j.mutex.Lock()
	defer j.mutex.Unlock()
	return j.written
}

// sync returns once all records up to end survive a kill.
func (j *journal) sync(end int64) error {
	if j == nil {
		return nil
	}
	if done, err := j.survives(end); done || err != nil {
		return err
	}
	j.syncing.Lock()
	defer j.syncing.Unlock()
	if done, err := j.survives(end); done || err != nil {
		return err // whoever synced before brought ours along
	}
	upTo := j.end()
	err := j.file.Sync()
	j.mutex.Lock()
	defer j.mutex.Unlock()
	if err != nil {
		j.broken = errors.Join(j.broken, err)
		return err
	}
	j.synced = upTo
	return nil
}

func (j *journal) survives(end int64) (bool, error) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	return j.synced >= end, j.broken
}

// note is append and sync.
func (j *journal) note(record any) error {
	end, err := j.append(record)
	if err != nil {
		return err
	}
	return j.sync(end)
}

func (j *journal) close() error {
	if j == nil {
		return nil
	}
	j.mutex.Lock()
	defer j.mutex.Unlock()
	return j.file.Close()
}
