// Package loggen makes histories of a simulated replicated log whose clients time out, and decides them by the
// definition of the rule that a pending write needs a free position in the log (order.Log).
//
// A [Shape] says what the store and the check are like, and [Generate] makes a [Case] of that shape. Two reference
// implementations judge it. [Case.Allows] tries every order of a small case, and gives each write an integer position.
// [Case.AllowsByWalking] decides a long case of one key that has all its hints. Neither shares code with the checker,
// and the objects are implemented here too (objects.go).
package loggen
