package decide

import (
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/lostwrites"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/hints"
	"pinyon/internal/pipeline/internal/coverage"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	guessed "pinyon/internal/reading"
	"pinyon/models"
)

// Result is the outcome of a check.
type Result struct {
	Kind        spec.Kind       // the verdict; Unknown after an error
	Report      report.Input    // the details, or the error
	Definitions definitions.Set // the model, level and oracles that were used
	Details
}

// Details are what a Result holds beyond the fields of pinyon.Result. Most are needed to write a proof.
type Details struct {
	Ignore   []string       // Options.Ignore
	Answers  string         // what the options and the header state that results mean
	Keyed    settings.Keyed // where the options say that the keys are
	Async    bool           // Options.Parse.Async
	Partial  bool           // some keys may not have been checked
	Inferred bool           // nobody named the model

	// Guess is the evidence about the oracles that fit the hint names. It is nil unless an oracle
	// was needed and none was named.
	Guess *hints.OracleGuess
	// OracleScope is the part of the history on which a guessed oracle was in force.
	OracleScope definitions.OracleScope

	// Ambiguity is set for a violation in a window of a growing history, if another reading passes. It is the error
	// that the check of a finished history would give.
	Ambiguity error

	// Calls and About are the operations, the header and the notes as they were recorded.
	Calls coverage.Calls
	About *history.About

	Bound        *spec.Subject                // the history with its model, before Options.Resume
	Guesser      guessed.Guesser              // of the model or the analysis; may be nil
	RivalModels  []string                     // fit the history as well as the inferred model
	Findings     []models.Finding             // of an analysis
	Losses       map[string]lostwrites.Losses // of an analysis, by key; may be nil
	DecodingTime time.Duration                // how long it took to bind the history to its model
}

// Warn adds warnings to the verdict.
func (r *Result) Warn(warnings ...spec.Remark) { r.Report.Verdict.AddRemarks(warnings...) }

// KnownStart binds the history of r again, from the model's own initial state in place of an unknown one.
func (r *Result) KnownStart() (*spec.Subject, error) {
	h := *r.Report.Raw
	h.Header.InitialUnknown = false
	return r.Definitions.Model.Bind(&h, interpret.ModelOptions(&h))
}

// OrdersSessionsByTime reports whether the level has real-time order, which implies session order.
func (r *Result) OrdersSessionsByTime() bool {
	level := r.Definitions.Level.Name
	return level == "linearizable" || level == "strict-serializable"
}
