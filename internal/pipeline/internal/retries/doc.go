// Package retries joins the attempts of a request into one operation, before any model sees the history.
//
// A store that recognizes retries by an id promises to apply each request at most once. Any attempt that did not fail
// may be the one that was applied, and the first answer shows that one was. So the operation lasts from the first such
// call to the first answer, and is pending if there is no answer. To check the attempts one by one would blame a store
// that rightly ignores a retry, and pass one that applies it again.
//
// The operation takes the place of that first call in its process. It always fits there: either the call is pending,
// and so the last of its process, or it has an answer, which is no earlier than the first. sessions.go then restores
// the session order that the timeout had ended, or gives the operation a process of its own if another client got the
// answer.
//
// Two different answers do not prove that a request was applied twice, since a store may answer a retry with
// "duplicate", or with its current state. The request then becomes pending, which only says that it was applied at most
// once. If the other results contradict even that, they show a violation. In either case, [JoinByResult] lets a check
// test whether both attempts ran. The user can state which answers mean "duplicate".
// Those are ignored only in [Duplicates], since "already exists" is a real answer to any other call.
//
// Joined operations keep their ids, so files can be converted one by one, and joined again when they are merged.
package retries
