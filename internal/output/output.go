package output

import (
	"bufio"
	"compress/gzip"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"pinyon/internal/algo"
)

// File is an output that a command intends to write.
type File struct {
	Flag string // the flag that names the file or its directory, such as "--junit"
	Path string // "": the output was not asked for
	Kind Kind
}

// Refusal is the error for a path that Pinyon must not or cannot write. Nothing has been changed there.
type Refusal struct {
	File
	Reason error
}

func (r *Refusal) Error() string {
	text := fmt.Sprintf("cannot write %s: %v", r.Path, r.Reason)
	if r.Flag != "" {
		return r.Flag + ": " + text
	}
	return text
}

// Check returns a [Refusal] for the first of files that Write would refuse, that is one of the inputs, or that is
// also an earlier one of files.
func Check(inputs []string, files ...File) error {
	read := algo.Map(inputs, locate)
	flagOf := map[string]string{} // by the resolved path of each output
	for _, f := range files {
		if f.Path == "" {
			continue
		}
		p := locate(f.Path)
		if p.isStream() {
			continue
		}
		otherFlag, isTaken := flagOf[p.path]
		flagOf[p.path] = f.Flag
		var reason error
		switch {
		case slices.ContainsFunc(read, p.is):
			reason = errors.New("it is an input of this command; choose another name")
		case isTaken:
			reason = fmt.Errorf("%s writes the same file; give each output its own name", otherFlag)
		default:
			reason = f.Kind.whyKept(p)
		}
		if reason == nil {
			reason = whyUnwritable(p.path)
		}
		if reason != nil {
			return &Refusal{f, reason}
		}
	}
	return nil
}

// Write lets write fill the file at path, or returns a [Refusal]. After an error or a kill, the earlier file is still
// whole. A link stays a link, and a pipe or a terminal is simply written to. If path ends in .gz, the file is
// compressed.
func Write(path string, kind Kind, write func(io.Writer) error) error {
	isGzip := filepath.Ext(path) == ".gz" && !kind.isPlain
	if kind.isInRun {
		// A run's directory may come from somebody else, so a link in it is replaced and not followed.
		return replace(place{path: path}, kind, isGzip, write)
	}
	p := locate(path)
	if stream := p.standardStream(); stream != nil {
		return fill(stream, isGzip, write)
	}
	if p.isStream() {
		file, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		return errors.Join(fill(file, isGzip, write), file.Close())
	}
	if reason := kind.whyKept(p); reason != nil {
		return &Refusal{File{Path: path, Kind: kind}, reason}
	}
	return replace(p, kind, isGzip, write)
}

// WriteBytes is Write for contents that are already in memory.
func WriteBytes(path string, kind Kind, data []byte) error {
	return Write(path, kind, func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	})
}

// replace writes a new file beside p, and then gives it p's name.
func replace(p place, kind Kind, isGzip bool, write func(io.Writer) error) error {
	mode := fs.FileMode(0o666)
	if p.info != nil {
		mode = p.info.Mode().Perm()
	}
	if kind.isPrivate {
		mode &= 0o700
	}
	file, err := createBeside(p.path, mode)
	if err != nil {
		return &fs.PathError{Op: "create", Path: p.path, Err: errors.Unwrap(err)}
	}
	defer os.Remove(file.Name()) // it is gone if the rename has succeeded
	err = fill(file, isGzip, write)
	if err == nil {
		err = file.Sync() // or a power failure could take both the old contents and the new
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), p.path)
}

// createBeside creates a temporary file in the directory of path. Unlike os.CreateTemp, it sets the mode.
func createBeside(path string, mode fs.FileMode) (*os.File, error) {
	dir, _ := filepath.Split(path)
	return os.OpenFile(dir+".pinyon-"+rand.Text()+".part", os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
}

// whyUnwritable returns the reason why replace could not create its file for path, or nil.
func whyUnwritable(path string) error {
	file, err := createBeside(path, 0o600)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("there is no directory %s", filepath.Dir(path))
	}
	if err != nil {
		return fmt.Errorf("%w; choose another directory", errors.Unwrap(err))
	}
	return errors.Join(file.Close(), os.Remove(file.Name()))
}

// fill calls write with a buffer in front of file.
func fill(file *os.File, isGzip bool, write func(io.Writer) error) error {
	buffer := bufio.NewWriter(file)
	var w io.Writer = buffer
	finish := buffer.Flush
	if isGzip {
		packer := gzip.NewWriter(buffer)
		w = packer
		finish = func() error { return errors.Join(packer.Close(), buffer.Flush()) }
	}
	if err := write(w); err != nil {
		return err
	}
	return finish()
}

// place is what a path leads to.
type place struct {
	path string      // absolute and without links, if its directory exists
	info fs.FileInfo // nil if there is no file
}

func locate(path string) place {
	p := place{path: path}
	p.info, _ = os.Stat(path)
	// filepath.Abs and filepath.Dir would take "link/.." for ".", which the operating system does not.
	dir, name := filepath.Split(path)
	if p.info != nil {
		dir = path
		name = ""
	}
	if workingDir, err := os.Getwd(); err == nil && !filepath.IsAbs(dir) {
		dir = workingDir + string(filepath.Separator) + dir
	}
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		p.path = filepath.Join(resolved, name)
	}
	return p
}

// is reports whether two places are one file, which need not exist yet.
func (p place) is(other place) bool { return p.path == other.path || os.SameFile(p.info, other.info) }

// isStream reports whether p is a pipe, a terminal or the like, where writing replaces nothing.
func (p place) isStream() bool {
	const streams = fs.ModeNamedPipe | fs.ModeCharDevice | fs.ModeSocket
	return p.info != nil && p.info.Mode()&streams != 0 || p.standardStream() != nil
}

// standardStream returns standard output or standard error if p is that stream, or else nil. The shell may have
// redirected /dev/stdout to a file, whose earlier lines must stay.
func (p place) standardStream() *os.File {
	for _, stream := range []*os.File{os.Stdout, os.Stderr} {
		if info, _ := stream.Stat(); os.SameFile(p.info, info) {
			return stream
		}
	}
	return nil
}
