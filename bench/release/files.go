package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// archiveTime is the date of every archived file, so that archives are reproducible.
var archiveTime = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

type file struct {
	name       string // relative, with slashes
	data       []byte
	executable bool
}

func (f file) mode() fs.FileMode {
	if f.executable {
		return 0o755
	}
	return 0o644
}

func writeFiles(dir string, files ...file) error {
	for _, f := range files {
		path := filepath.Join(dir, f.name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, f.data, f.mode()); err != nil {
			return err
		}
	}
	return nil
}

// zipped returns a zip archive with the files under dir. It has no entries for
// directories, which would change a module's checksum.
func zipped(dir string, files []file) []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, f := range files {
		header := &zip.FileHeader{Name: dir + "/" + f.name, Method: zip.Deflate, Modified: archiveTime}
		header.SetMode(f.mode())
		w := orFail(z.CreateHeader(header))
		orFail(w.Write(f.data))
	}
	check(z.Close())
	return b.Bytes()
}

// tarred returns a gzipped tar archive with the files under dir.
func tarred(dir string, files []file) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	w := tar.NewWriter(z)
	for _, f := range files {
		header := &tar.Header{Name: dir + "/" + f.name, Mode: int64(f.mode()), Size: int64(len(f.data)), ModTime: archiveTime}
		check(w.WriteHeader(header))
		orFail(w.Write(f.data))
	}
	check(errors.Join(w.Close(), z.Close()))
	return b.Bytes()
}
