package spec

// This file gives codes to notices. Lists of notices are plain texts, which any program may change, so the codes stand
// beside them.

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

// NoticeCodes has the code of each notice in a list, by its text.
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

// AddNotices adds to v.Notices and v.NoticeCodes.
func (v *Verdict) AddNotices(notices ...Notice) {
	v.Notices = v.NoticeCodes.Append(v.Notices, notices...)
}

// DropNotices removes the notices for which drop is true.
func (v *Verdict) DropNotices(drop func(Notice) bool) {
	v.Notices = v.NoticeCodes.Without(v.Notices, drop)
}
