package history

import (
	"cmp"
	"fmt"
)

// About is what a history says beside its operations. The slices are nil or
// have one entry per operation, but for Notes, Processes and Clients.
type About struct {
	Header  Header
	Notes   []Note
	IDs     []int64  // nil: an operation's id is its position
	Origins []Origin // nil: not imported
	Indexes []int64  // what the file itself calls each operation, see Index; nil: it does not
	Files   []File   // the files that were merged, by FirstID; nil: there is only Path
	Parts   *Parts   // nil: no operation was taken apart
	Path    string   // the file, for messages; may be empty

	Processes []Value // names by Op.Process; nil: the number is the name
	Clients   []Value // by process number, like Processes: the client as recorded whose life the process is; nil: each process is a client of its own
	Order     OrderBy
	Untimed   bool   // times are positions of events: no level with a bound in time applies
	Format    string // the format it was read from; "" or "native"

	outOfSession *processList // see KeepOutOfSession
}

// ID returns the id of operation i.
func (a *About) ID(i int) int64 {
	if a.IDs != nil {
		return a.IDs[i]
	}
	return int64(i)
}

// Index returns what reports call operation i beside its id: the file's own
// :index of its completion, or of its call where it has none; positions in the
// file where that has no indexes. There is none in a history that was not
// imported.
func (a *About) Index(i int) (int64, bool) {
	switch {
	case a.Origins == nil:
		return 0, false
	case a.Indexes != nil:
		return a.Indexes[i], true
	case a.Origins[i].DoneSeq >= 0:
		return int64(a.Origins[i].DoneSeq), true
	}
	return int64(a.Origins[i].Seq), true
}

// ClientOf returns the client that a process is, by its number, Op.Process. One
// that went on after an operation without an answer is another process from then
// on, since nothing orders it after that operation; it is still the same client,
// which holds the locks that it took. Without an entry in Clients, or with an
// Absent one, a process is a client of its own: ClientOf returns its name.
func (a *About) ClientOf(process int) Value {
	if process >= 0 && process < len(a.Clients) && a.Clients[process] != Absent {
		return a.Clients[process]
	}
	return a.ProcessValue(process)
}

// ProcessValue returns the name of a process by its number, Op.Process.
func (a *About) ProcessValue(process int) Value {
	if a.Processes != nil {
		return a.Processes[process]
	}
	return Int(int64(process))
}

// SetClient says which client a process is, whose number is not negative. It fails
// where another was named before.
func (a *About) SetClient(process int, client Value) error {
	if process < len(a.Clients) && a.Clients[process] != Absent && a.Clients[process] != client {
		return fmt.Errorf("process %s has two clients, %s here and %s elsewhere",
			a.ProcessValue(process).Label(), client.Label(), a.Clients[process].Label())
	}
	a.Clients = grown(a.Clients, max(process+1, len(a.Clients)), 0)
	a.Clients[process] = client
	return nil
}

// Where says where operation i stands, for messages: "op 7 (file:12)", or "op 7
// (line 12)" without a Path.
func (a *About) Where(i int) string {
	s := fmt.Sprintf("op %d", a.ID(i))
	if a.Origins != nil && a.Origins[i].Line > 0 {
		return s + " (" + a.lineName(i) + ")"
	}
	return s
}

// lineName names the line on which operation i is invoked.
func (a *About) lineName(i int) string {
	if a.Path == "" {
		return fmt.Sprintf("line %d", a.Origins[i].Line)
	}
	return fmt.Sprintf("%s:%d", cmp.Or(a.FileOf(a.ID(i)), a.Path), a.Origins[i].Line)
}

// Errorf builds an *Error about operation i.
func (a *About) Errorf(i int, format string, args ...any) error {
	e := &Error{Path: cmp.Or(a.FileOf(a.ID(i)), a.Path), Msg: fmt.Sprintf("op %d: ", a.ID(i)) + fmt.Sprintf(format, args...)}
	if a.Origins != nil {
		e.Line = int(a.Origins[i].Line)
	}
	return e
}
