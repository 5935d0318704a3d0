// Package effects notices a pass in which no write took effect. A store that refuses every write passes at any
// level, since all reads find the initial state, so such a pass says little. Package pipeline calls [NoteNoWrites]
// at the end of every check.
//
// A write is pending if its outcome is unknown. It has taken effect if it was acknowledged, or if some result
// differs from what the initial state would give.
package effects
