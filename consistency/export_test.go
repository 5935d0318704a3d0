package consistency

import "pinyon/engine/plan"

// Deciders is the table for a history, for the tests outside.
func Deciders() []plan.Row[*checker] { return deciders }
