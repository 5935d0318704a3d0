package decode

// This file collects the fields that decoding did not use, and words the notice about them.

import (
	"sync"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// unusedFields are the names of the fields of one history that no shape declares, and that were skipped.
type unusedFields struct {
	mutex sync.Mutex // operations may be decoded in parallel
	names map[string]bool
}

// add notes some names. It does nothing for a nil receiver, which stands for a value that is only being tried.
func (u *unusedFields) add(names []string) {
	if u == nil || len(names) == 0 {
		return
	}
	u.mutex.Lock()
	defer u.mutex.Unlock()
	if u.names == nil {
		u.names = map[string]bool{}
	}
	for _, name := range names {
		u.names[name] = true
	}
}

// maxUnusedShown is how many names of fields a notice lists.
const maxUnusedShown = 8

// noticeUnused adds the notice about the fields that the operations decoded so far have not used, if there are any.
func (b *Binder) noticeUnused() {
	names := algo.SortedKeys(b.unused.names)
	if len(names) == 0 {
		return
	}
	if len(names) > maxUnusedShown {
		names = append(names[:maxUnusedShown], "...")
	}
	b.Notice("model %s does not use these fields of inputs and outputs: %s",
		b.model, phrase.Join(names, ", ", phrase.Printable))
}
