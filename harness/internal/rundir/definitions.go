package rundir

import (
	"os"
	"path/filepath"
	"slices"

	"pinyon"
	"pinyon/engine/history"
)

// Definitions name the model, the level and the oracles of the run in Dir. Each may be a YAML file.
type Definitions struct {
	Dir          string
	Model, Level string
	Oracles      []string
}

// CopyFiles loads the definitions that are YAML files, copies them into the run's directory, and makes c name the
// copies, as the history's header must. Other names are left alone: the caller may define them in Go.
func (c *Definitions) CopyFiles() error {
	c.Oracles = slices.Clone(c.Oracles)
	o := pinyon.Options{Model: c.file(c.Model), Level: c.file(c.Level)}
	for _, name := range c.Oracles {
		if pinyon.IsFile(name) {
			o.Oracles = append(o.Oracles, c.file(name))
		}
	}
	d, err := o.Resolve(nil)
	if err != nil {
		return err
	}
	h := history.Header{Model: c.Model, Level: c.Level}
	if err := d.Save(c.Dir, &h); err != nil {
		return err
	}
	c.Model, c.Level = h.Model, h.Level
	for i, name := range c.Oracles {
		if pinyon.IsFile(name) {
			c.Oracles[i], h.Oracles = h.Oracles[0], h.Oracles[1:]
		}
	}
	return nil
}

// file returns the path of the YAML file that name refers to, or "" if it is
// not one. It looks in the working directory, then in the run's folder.
func (c *Definitions) file(name string) string {
	if !pinyon.IsFile(name) {
		return ""
	}
	for _, path := range []string{name, filepath.Join(c.Dir, name)} {
		if _, err := os.Stat(path); err == nil {
			return path
		}
	}
	return name
}
