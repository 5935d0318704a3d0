package main

// This file writes files that are held in memory: into a directory, a zip archive or a tar archive. The same
// files always give the same archive, byte for byte.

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

// file is a file in memory.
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

// writeFiles writes the files below dir, and creates the directories that they need.
func writeFiles(dir string, files ...file) {
	for _, f := range files {
		path := filepath.Join(dir, f.name)
		check(os.MkdirAll(filepath.Dir(path), 0o755))
		check(os.WriteFile(path, f.data, f.mode()))
	}
}

// zipArchive returns a zip archive with the files under dir. It has no entries for
// directories, because the archive may be that of a Go module, whose checksum they would change.
func zipArchive(dir string, files []file) []byte {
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

// tarGzArchive returns a gzipped tar archive with the files under dir.
func tarGzArchive(dir string, files []file) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	w := tar.NewWriter(z)
	for _, f := range files {
		header := &tar.Header{
			Name:    dir + "/" + f.name,
			Mode:    int64(f.mode()),
			Size:    int64(len(f.data)),
			ModTime: archiveTime,
		}
		check(w.WriteHeader(header))
		orFail(w.Write(f.data))
	}
	check(errors.Join(w.Close(), z.Close()))
	return b.Bytes()
}
