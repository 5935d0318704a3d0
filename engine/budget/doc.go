// Package budget limits the time, work and memory of a check. Checking a history can take exponential time, so
// every algorithm that decides or explains one takes a Budget, and asks it in each loop that can run long. If a
// limit runs out, the verdict is "unknown".
//
// There are two ways to ask. Code that has something to say when it is cut short, such as how far it came, tests
// Stopped or Spent and returns. Other code calls Check or Reserve, which unwind the stack to the nearest Run, so
// that no partial result is ever used.
//
// One Meter counts all work, in a unit that is roughly proportional to time, and yet the same on every machine. It ends
// the turns of the searches, and limits further checks and explanations.
//
// States are the unit of --max-states, and limit the size of each search by itself. A state is one node of a search,
// and other algorithms convert their work into that unit. A search keeps the nodes that it has visited in a memo, which
// is what mostly fills the memory. It can drop old entries, at the cost of visiting them again.
//
// A search that may give up gets a Share of the states. Reached tells the end of a share, which is Pinyon's choice,
// from the end of the user's limits, after which no result may rest on having given up.
//
// Read budget.go first. work.go has the Meter, and search.go pauses and resumes work. heap.go measures the memory, and
// grace.go lets work finish after an interrupt.
package budget
