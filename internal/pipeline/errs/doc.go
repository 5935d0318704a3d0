// Package errs sorts the errors of a check into the classes that become exit statuses: invalid options, malformed
// input, and unreadable input. It is not public: package pinyon exports the classes.
//
// An error gets its class by being wrapped, which leaves its message as it is, and callers test for a class with
// errors.Is. [Usagef], [Malformedf], [Unreadable] and [In] make such errors, and [Classify] gives a class to those
// of other packages. [Located] adds the path of a file to a message.
package errs
