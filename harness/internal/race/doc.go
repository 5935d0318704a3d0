// Package race finds the races in a service without a model, by letting the service be its own. It makes two calls at
// once on fresh data, and compares what they leave with what the same calls leave one after the other. The idea is that
// of Line-Up (Burckhardt, Dern, Musuvathi and Tan, PLDI 2010). docs/reference/races.md has the rules for users.
//
// # How it works
//
// A round makes fresh data, makes up to two calls, waits for delayed effects, reads the data and removes it. Its calls
// are either serial or concurrent. Rounds are played one at a time, so that only the two calls can race, but in batches,
// so that one wait serves many (player.go). Batches shrink if their rounds disturb each other (crowding.go).
// The [Service] does the HTTP, in the adapter's process.
//
// Whatever differs between two serial rounds with the same calls is noise (noise.go). Concurrent rounds never add to
// the noise, since a race would then excuse itself. All pairs share the noise, so a later round can clear an earlier
// one. For that reason no judgment is stored: judge.go derives it from the rounds, and schedule.go derives from it which
// rounds a pair still needs.
//
// With a proxy before the databases (package dbproxy), a pause is one more way to play a concurrent round: one call is
// held between two of its statements while the other runs. The judge and the noise are the same. traces.go finds the
// gaps in which a pause matters, and pauses.go says which of them to play.
//
// Three types share the work. The player (player.go) alone talks to the service, and adds what it sees to the evidence
// (evidence.go). The scheduler and the reporter only read that evidence.
//
// Start with find.go. trial.go tries the file before the pairs, effects.go probes the writes after them, and
// cleanup.go checks that no test data stays. additions.go counts the changes that the proxy has seen committed.
// results.go, obstacles.go, example.go, differences.go, oddities.go, window.go and drawing.go make the report.
package race
