package importers

// This file turns a path into a source.

import (
	"errors"
	"os"
	"unicode/utf8"

	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/engine/history/importers/table"
)

// open reads the file at path, or stdin, unpacks it, and has its text in UTF-8.
func open(path string, o *Options) (*ingest.Source, error) {
	text, err := readAll(path, o)
	if err != nil {
		return nil, err
	}
	text, member, err := unpackAll(path, text, o)
	if err != nil {
		return nil, err
	}
	if text, err = ingest.DecodeText(path, text); err != nil {
		return nil, err
	}
	src := ingest.NewSource(path, text, o)
	src.Member = member
	return src, nil
}

// readAll reads a file or stdin into one string, without a second copy where
// the size is known.
func readAll(path string, o *Options) (string, error) {
	r, size := o.Stdin, 0
	if o.Content != nil {
		r = o.Content
		if inMemory, ok := r.(interface{ Len() int }); ok {
			size = inMemory.Len()
		}
	} else if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return "", err
		}
		defer file.Close()
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
			size = int(info.Size())
		}
		r = file
	} else if r == nil {
		return "", errors.New("no standard input to read")
	}
	return ingest.ReadSized(path, r, size, o)
}

// openWindow returns a source with the first window of a large, uncompressed file in the native format or in EDN.
// For any other file, and on any error, it returns nil. The caller then reads the whole file, and reports the
// error.
func (p *place) openWindow(o *Options, m *table.Mapping) *ingest.Source {
	// Standard input and a reader that the caller supplies (Content) cannot be read at an offset. A table, which
	// has a mapping (Map), is always read whole, and so is a file whose text is to be kept.
	if p.path == "-" || o.Content != nil || m.HasColumns() || o.Transcript != nil {
		return nil
	}
	src := ingest.NewWindow(p.path, o)
	if src == nil {
		return nil
	}
	// Offsets in the file are offsets in the text only if decoding changes nothing.
	decoded, _ := ingest.DecodeText(p.path, src.Text)
	if !blank(decoded) && decoded == src.Text && utf8.ValidString(decoded) {
		// tell detects the format. The three besides native are written in EDN.
		name, _, err := p.tell(src, o, m)
		if err == nil && (name == "native" || name == "jepsen-edn" || name == "knossos" || name == "porcupine-kv") {
			return src
		}
	}
	src.Close()
	return nil
}

// ReadSample opens the file at path as Load does, and passes it to [table.ReadSample].
func ReadSample(path string, o Options) (*table.Sample, error) {
	src, err := open(path, &o)
	if err != nil {
		return nil, err
	}
	return table.ReadSample(src, o)
}

// EachCell opens the file at path as Load does, and passes it to [table.EachCell].
func EachCell(path string, o Options, visit func(table.Cell)) error {
	src, err := open(path, &o)
	if err != nil {
		return err
	}
	return table.EachCell(src, o, visit)
}
