package spec

// This file gives codes to notices. A verdict or a report keeps each notice together with its code. It also exports
// the plain texts, which any program may change.

import (
	"maps"
	"slices"
)

// Notice is a remark that informs the reader of a verdict, but does not put the verdict in doubt.
type Notice struct {
	// Code is like Warning.Code.
	Code string
	Text string

	_ struct{}
}

// NoticeCodes has the code of each notice in a list, by its text. It is for programs that work with such a list. It
// cannot tell two notices with the same text apart, so prefer CodedNotices.
type NoticeCodes map[string]string

// Append records the codes of the notices, and returns the list with their texts. It writes neither to the old list nor
// to the old map, which copies of a verdict share.
func (c *NoticeCodes) Append(list []string, notices ...Notice) []string {
	if len(notices) == 0 {
		return list
	}
	codes := NoticeCodes{}
	maps.Copy(codes, *c)
	list = slices.Clip(list)
	for _, n := range notices {
		codes[n.Text] = n.Code
		list = append(list, n.Text)
	}
	*c = codes
	return list
}

// Label returns the notices of the list with their codes.
func (c NoticeCodes) Label(list []string) (notices []Notice) {
	for _, text := range list {
		notices = append(notices, Notice{Code: c[text], Text: text})
	}
	return notices
}

// Without returns a copy of the list that lacks the notices for which drop is true.
func (c NoticeCodes) Without(list []string, drop func(Notice) bool) []string {
	return slices.DeleteFunc(slices.Clone(list), func(text string) bool { return drop(Notice{Code: c[text], Text: text}) })
}

// Current returns a copy of the notices that were added to a list. Only if a program has changed the list since then
// does it fall back on Label.
func (c NoticeCodes) Current(list []string, added []Notice) []Notice {
	if slices.EqualFunc(list, added, func(text string, n Notice) bool { return text == n.Text }) {
		return slices.Clone(added)
	}
	return c.Label(list)
}

// CodedNotices returns v.Notices with their codes.
func (v *Verdict) CodedNotices() []Notice { return v.NoticeCodes.Current(v.Notices, v.addedNotices) }

// AddNotices adds to v.Notices and v.NoticeCodes.
func (v *Verdict) AddNotices(notices ...Notice) {
	v.addedNotices = append(v.CodedNotices(), notices...)
	v.Notices = v.NoticeCodes.Append(v.Notices, notices...)
}

// DropNotices removes the notices for which drop is true.
func (v *Verdict) DropNotices(drop func(Notice) bool) {
	kept := slices.DeleteFunc(v.CodedNotices(), drop)
	v.Notices = nil
	v.AddNotices(kept...)
}
