package repair

// This file puts states together from the parts of others, for the models that accept that.

import "pinyon/internal/jsonstate"

// Editor converts the states of a Machine to and from JSON without spaces.
type Editor struct {
	// Text returns "" for a state that has no such text.
	Text func(state int32) string
	// State returns -1 for a text that is no state.
	State func(text string) int32
	// Narrow may be set instead of Text and State. It returns an editor for the parts in which some states differ.
	Narrow func(states ...int32) *Editor
}

// edit names a call of merges, or of mixes if base is -1.
type edit struct{ base, mine, theirs int32 }

// merges returns the states that can result if the change from base to mine is written onto theirs.
func (d *Diagnosis) merges(base, mine, theirs int32) []outcome {
	return d.edited(edit{base: base, mine: mine, theirs: theirs})
}

// mixes returns the states that have some parts of a, and the other parts of b.
func (d *Diagnosis) mixes(a, b int32) []outcome { return d.edited(edit{base: -1, mine: a, theirs: b}) }

// edited returns nil if there is no Editor. The caller must not change the list.
func (d *Diagnosis) edited(e edit) []outcome {
	list, isCached := d.edits[e]
	if isCached || d.Editor == nil {
		return list
	}
	editor := d.Editor
	if editor.Narrow != nil && e.base < 0 {
		editor = editor.Narrow(e.mine, e.theirs)
	} else if editor.Narrow != nil {
		editor = editor.Narrow(e.base, e.mine, e.theirs)
	}
	mine := editor.Text(e.mine)
	theirs := editor.Text(e.theirs)
	var edits []jsonstate.Edit
	switch {
	case mine == "" || theirs == "":
	case e.base < 0:
		edits = jsonstate.Mixes(mine, theirs)
	default:
		edits = jsonstate.Merges(editor.Text(e.base), mine, theirs)
	}
	d.Spend(int64(2+len(edits)) * int64(taskWork+len(theirs)/2))
	for _, one := range edits {
		if state := editor.State(one.Text); state >= 0 {
			list = append(list, outcome{state: state, manner: one.Manner})
		}
	}
	d.edits[e] = list
	return list
}
