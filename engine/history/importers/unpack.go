package importers

import (
	"archive/zip"
	"cmp"
	"compress/bzip2"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/phrase"
)

// DefaultUnpacked is the ceiling on what a packed file may unpack to, in bytes.
const DefaultUnpacked = 1 << 30

// maxLayers bounds how often a file may be packed: a .gz inside a .zip has two
// layers.
const maxLayers = 3

// plausibleRatio bounds how many times its own size a packed file is trusted to hold.
const plausibleRatio = 64

// unpackAll unpacks gzip, bzip2 and a zip archive with one history, by their
// magic numbers. member is the file of the archive that was read.
func unpackAll(file, data string, o *Options) (text, member string, err error) {
	for range maxLayers {
		room := plausibleRatio * int64(len(data))
		switch {
		case strings.HasPrefix(data, "\x1f\x8b"):
			data, err = unpack(file, "gzip", gzipSize(data), 0, o, func() (io.Reader, error) { return gzip.NewReader(strings.NewReader(data)) })
		case strings.HasPrefix(data, "BZh") && len(data) > 4 && (data[4] == '1' || data[4] == '\x17'):
			data, err = unpack(file, "bzip2", 0, room, o, func() (io.Reader, error) { return bzip2.NewReader(strings.NewReader(data)), nil })
		case strings.HasPrefix(data, "PK\x03\x04") || strings.HasPrefix(data, "PK\x05\x06"):
			var f *zip.File
			if f, err = historyOfZip(file, data); err == nil {
				member = f.Name
				data, err = unpack(file, "zip", 0, room, o, func() (io.Reader, error) { return f.Open() })
			}
		default:
			return data, member, nil
		}
		if err != nil {
			return "", "", err
		}
	}
	return data, member, nil
}

// gzipSize is the size that a gzip file claims to hold, or 0 if that is implausible.
func gzipSize(data string) int64 {
	if n := len(data); n >= 4 {
		if size := int64(binary.LittleEndian.Uint32([]byte(data[n-4:]))); size/plausibleRatio <= int64(n) {
			return size
		}
	}
	return 0
}

// limitedBuffer discards what is written beyond its limit.
type limitedBuffer struct {
	text  strings.Builder
	limit int64
}

func (b *limitedBuffer) Write(p []byte) (int, error) {
	b.text.Write(p[:min(int64(len(p)), b.limit-int64(b.text.Len()))])
	return len(p), nil
}

// unpack unpacks a file into a string of the expected size, which may grow up to room bytes. If both are too small, it
// only measures the file, which may hold more than any memory, and starts over.
func unpack(file, kind string, size, room int64, o *Options, open func() (io.Reader, error)) (string, error) {
	most := cmp.Or(max(o.MaxUnpacked, 0), DefaultUnpacked)
	for {
		w := &limitedBuffer{limit: min(max(size, room), most+1)}
		w.text.Grow(int(min(size, most+1)))
		z, err := open()
		if err == nil {
			z, err = ingest.GuardText(file, z)
		}
		if err == nil {
			size, err = io.Copy(w, io.LimitReader(ingest.Stoppable{Ctx: o.Context, R: z}, most+1))
		}
		switch {
		case err != nil && o.Context != nil && o.Context.Err() != nil, errors.As(err, new(*history.Error)):
			return "", err
		case errors.Is(err, io.ErrUnexpectedEOF):
			return "", &history.Error{Path: file, Msg: "damaged " + kind + " file: it is truncated or still being written"}
		case err != nil:
			return "", &history.Error{Path: file, Msg: fmt.Sprintf("damaged %s file: %v", kind, err)}
		case size > most:
			return "", &history.Error{Path: file, Msg: fmt.Sprintf("unpacks to more than %d bytes, the limit for a %s file; "+
				"if it is meant to be that large, unpack it and pass the unpacked file", most, kind)}
		case size == int64(w.text.Len()):
			return w.text.String(), nil
		}
	}
}

// historyOfZip finds the one file of an archive, or the one that has the name of
// a history.
func historyOfZip(file, data string) (*zip.File, error) {
	fail := func(format string, args ...any) error {
		return &history.Error{Path: file, Msg: fmt.Sprintf(format, args...)}
	}
	z, err := zip.NewReader(strings.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, fail("damaged zip file: %v", err)
	}
	var files []*zip.File
	for _, f := range z.File {
		switch {
		case f.Name == "[Content_Types].xml", f.Name == "mimetype":
			return nil, fail("a binary file: an office document, such as an Excel workbook; save the sheet as CSV (UTF-8) first")
		case strings.HasSuffix(f.Name, "/"), strings.HasPrefix(f.Name, "__MACOSX/"), path.Base(f.Name) == ".DS_Store":
		default:
			files = append(files, f)
		}
	}
	found := files
	for _, name := range append([]string{"history.jsonl"}, storeFiles[:]...) {
		if len(found) == 1 {
			break
		}
		found = slices.DeleteFunc(slices.Clone(files), func(f *zip.File) bool { return path.Base(f.Name) != name })
	}
	switch {
	case len(files) == 0:
		return nil, fail("an empty zip archive")
	case slices.ContainsFunc(files, func(f *zip.File) bool { return slices.Contains(runFiles, path.Base(f.Name)) }):
		return nil, fail("a zip archive of a run, whose verdict needs more than its history; unpack it and pass the directory")
	case len(found) != 1, len(files) > 1 && otherHistory(z, path.Clean(found[0].Name)) != "":
		return nil, fail("a zip archive of %d files (%s); unpack it and pass the history file", len(files), ingest.First(phrase.Each(files, func(f *zip.File) string { return f.Name })))
	case found[0].Flags&1 != 0:
		return nil, fail("a password-protected zip archive; unpack it and pass the history file")
	}
	return found[0], nil
}
