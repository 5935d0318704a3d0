package segments

// This file names the files of a directory of segments, and reads them back as one stream of lines. It must cope
// with a writer that is still running, or that was killed in the middle of a line.

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"pinyon/engine/history"
)

// Pattern matches the segments of a folder.
const Pattern = "history-*.jsonl.gz"

const headFile = "history-head.gz"

func segmentPath(dir string, n int) string {
	return filepath.Join(dir, strings.Replace(Pattern, "*", fmt.Sprintf("%08d", n), 1))
}

// Cut says what was dropped. If anything was, the objects start in an unknown state, and an
// operation that was called by Until may have come before a dropped one.
type Cut struct {
	Segments int           `json:"segments"`          // how many were dropped; the first that is left has the next number
	Lines    int64         `json:"lines"`             // how many lines they had
	Until    int64         `json:"until"`             // the latest time of a dropped call or return
	Carried  int           `json:"carried"`           // how many of those lines the head keeps
	Expires  time.Duration `json:"expires,omitempty"` // if pending updates were dropped for their age, that age
}

// head is the content of the head file: a Cut as JSON on the first line, and then text, which is the header and
// the carried lines.
type head struct {
	Cut
	text []byte
}

// In reports whether dir is a folder of segments.
func In(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, headFile))
	return err == nil
}

// Open returns the header, the carried lines and the complete lines of the segments in dir.
func Open(dir string) (r io.Reader, cut Cut, err error) {
	// A missing file may be a segment that the writer dropped after the head was read, so try again.
	for range 3 {
		if r, cut, err = open(dir); !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	return r, cut, err
}

// open is one attempt of Open. It reads all files into memory at once, most of them still compressed, so that the
// writer may drop them afterward.
func open(dir string) (io.Reader, Cut, error) {
	var cut Cut
	text, err := unpack(filepath.Join(dir, headFile))
	first, text, _ := bytes.Cut(text, []byte("\n"))
	if err == nil {
		err = json.Unmarshal(first, &cut)
	}
	if err != nil {
		return nil, cut, &history.Error{Path: filepath.Join(dir, headFile), Msg: err.Error()}
	}
	names, _ := fs.Glob(os.DirFS(dir), Pattern)
	if len(names) == 0 {
		return nil, cut, &fs.PathError{Op: "open", Path: filepath.Join(dir, Pattern), Err: fs.ErrNotExist}
	}
	parts := []io.Reader{bytes.NewReader(text)}
	for n := cut.Segments + 1; ; n++ {
		path := segmentPath(dir, n)
		// The last segment may be cut off anywhere, so only its complete lines count.
		if filepath.Base(path) >= names[len(names)-1] {
			last, err := unpack(path)
			if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF) {
				last = last[:bytes.LastIndexByte(last, '\n')+1]
				err = nil
			}
			return io.MultiReader(append(parts, bytes.NewReader(last))...), cut, asDamagedFile(path, err)
		}
		packed, err := os.ReadFile(path)
		if err != nil {
			return nil, cut, err
		}
		z, err := gzip.NewReader(bytes.NewReader(packed))
		if err != nil {
			return nil, cut, asDamagedFile(path, err)
		}
		parts = append(parts, z)
	}
}

// asDamagedFile turns an error in unpacking path into an error about a malformed history. It leaves nil, and an
// error in opening the file, as they are.
func asDamagedFile(path string, err error) error {
	if _, unopened := errors.AsType[*fs.PathError](err); err == nil || unopened {
		return err
	}
	return &history.Error{Path: path, Msg: err.Error()}
}

// unpack returns the content of a gzip file. If the file is truncated, it returns what there is, with the error.
func unpack(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	z, err := gzip.NewReader(file)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(z)
}
