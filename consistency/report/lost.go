package report

// This file puts a run's count of lost writes into words.

import (
	"fmt"
	"strings"

	"pinyon/internal/phrase"
)

// LostWrites counts the acknowledged writes that no node had after recovery, over all keys.
type LostWrites struct {
	Writes int `json:"writes"`
	Keys   int `json:"keys"` // how many keys those writes belong to
	// Fails says that the loss is a violation: nobody has said that the store may lose writes, and no node that could
	// have them was left unread.
	Fails bool `json:"fails,omitempty"`
	// Unread lists the nodes that may still have the writes, since their final reads failed.
	Unread []string `json:"unread,omitempty"`
}

func (l *LostWrites) String() string {
	writes := phrase.Count(l.Writes, "acknowledged write")
	keys := phrase.Count(l.Keys, "key")
	if len(l.Unread) > 0 {
		return fmt.Sprintf("%s in %s may be lost (%s could not be read)", writes, keys, strings.Join(l.Unread, ", "))
	}
	// A lost write that was later overwritten leaves no trace in the final reads.
	return fmt.Sprintf("the store lost at least %s in %s", writes, keys)
}
