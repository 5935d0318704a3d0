// Package settings has the [Options] of a check, which every stage reads. It validates them, loads the definitions that
// they name, shares out the time limit, and knows which settings each kind of check takes ([Taker]).
package settings
