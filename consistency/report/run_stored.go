package report

// This file converts the remarks of a run to and from the fields that its summary.json has for them.

import (
	"encoding/json"

	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// storedRun is a Run as it is saved.
type storedRun struct {
	*plainRun
	Caveat   string          `json:"caveat,omitempty"`
	Warnings []storedWarning `json:"warnings,omitempty"`
	Notices  []string        `json:"notices,omitempty"`
}

// plainRun is Run without its JSON methods.
type plainRun Run

type storedWarning struct {
	Code    string `json:"code"`
	Brief   string `json:"brief"`
	Text    string `json:"text"`
	Excused bool   `json:"excused,omitempty"` // only --require complete refuses it
}

// Caveat says in one clause what the run left untested, or returns "".
func (r *Run) Caveat() string {
	return phrase.Join(r.Warnings(), ", and ", func(w spec.Remark) string { return w.Brief })
}

// MarshalJSON returns the text of a summary.json.
func (r Run) MarshalJSON() ([]byte, error) {
	stored := storedRun{plainRun: (*plainRun)(&r), Caveat: r.Caveat(), Notices: r.Notices().Texts()}
	for _, w := range r.Warnings() {
		stored.Warnings = append(stored.Warnings,
			storedWarning{Code: w.Code, Brief: w.Brief, Text: w.Text, Excused: w.Weight == spec.Caution})
	}
	return json.Marshal(stored)
}

// UnmarshalJSON reads the summary.json of any release.
func (r *Run) UnmarshalJSON(text []byte) error {
	stored := storedRun{plainRun: (*plainRun)(r)}
	if err := json.Unmarshal(text, &stored); err != nil {
		return err
	}
	if stored.Warnings == nil { // an earlier release saved only the words, and the run keeps its verdict
		remark.Caveat.Excused().Warn(r, stored.Caveat, "")
	}
	for _, w := range stored.Warnings {
		r.AddRemarks(remark.KindOf(w.Code).ExcusedIf(w.Excused).Warning(w.Brief, w.Text))
	}
	remark.Run.Note(r, stored.Notices...)
	return nil
}
