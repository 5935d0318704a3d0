package verify

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
	"pinyon/internal/quote"
)

// FileVersion is the version of the proof file's format.
const FileVersion = 1

// File is a proof file: a verdict with its evidence, to be checked again by
// somebody who has the history. Operations are named by their ids.
type File struct {
	Version int    `json:"version"`
	Digest  string `json:"digest"` // of the history, by Digest
	Model   string `json:"model"`
	// ModelText is the file that defines the model; absent where it is built in.
	ModelText string          `json:"model_text,omitempty"`
	Initial   json.RawMessage `json:"initial,omitempty"` // absent: the model's own
	// ModelTexts are the files of several models, by pattern.
	ModelTexts     map[string]string `json:"model_texts,omitempty"`
	InitialUnknown bool              `json:"initial_unknown,omitempty"`
	Ignore         []string          `json:"ignore,omitempty"`  // names of operations that were left out
	Async          bool              `json:"async,omitempty"`   // a process may have several calls in flight
	Answers        string            `json:"answers,omitempty"` // what results were stated to mean
	// KeyedByField says that the field key of Jepsen's events names their key.
	KeyedByField bool   `json:"keyed_by_field,omitempty"`
	Keyed        string `json:"keyed,omitempty"` // the flag --keyed, if it names other fields
	NilRead      string `json:"nil_read,omitempty"`
	Level        string `json:"level"` // its full name, without oracles
	// LevelText is the file that defines a level per operation. Whoever reads the
	// proof turns it into Entitled before Check.
	LevelText string                                          `json:"level_text,omitempty"`
	Entitled  func(v *history.View, i int32) spec.Entitlement `json:"-"`
	// LevelOrder is the whole order of a level written in Go. It is checked like
	// the order of an oracle.
	LevelOrder func(a, b int32) bool `json:"-"`
	// LevelRelations and OracleRelations may list what LevelOrder and the order of the oracles consist of. Otherwise those
	// are asked about all pairs.
	LevelRelations  []Relation `json:"-"`
	OracleRelations []Relation `json:"-"`
	// LevelOrderHasGuarantees says that LevelOrder has the pairs of the session guarantees that come with a bound on
	// staleness. Exact positions may lift some of those.
	LevelOrderHasGuarantees bool `json:"-"`
	// TryCore checks a core by trying every order of it (brute.Core); nil: cores
	// are not checkable.
	TryCore func(s *spec.Subject, d leveldef.Definition, extra func(a, b int32) bool, core []int32) error `json:"-"`
	// TryOrders and TryViews report whether a level allows a small history, by
	// trying everything (brute.Allows, brute.DecideViews); the second is for levels
	// without a single order. If nil, a violation found by a search is not checkable.
	TryOrders func(s *spec.Subject, d leveldef.Definition, extra func(a, b int32) bool) (bool, error) `json:"-"`
	TryViews  func(s *spec.Subject, level string) (bool, error)                                       `json:"-"`
	// TrySession is TryViews for session guarantees with oracles (brute.DecideSession).
	TrySession func(s *spec.Subject, level string, extra func(a, b int32) bool) (bool, error) `json:"-"`
	// Contradictions lists the operations whose hints contradict each other by what
	// the oracles say of single ones; nil: hints are not checkable.
	Contradictions func() [][]int32 `json:"-"`
	// HasOwnValidity says that the subject's machine is under a user's validity, which may excuse a result.
	HasOwnValidity bool `json:"-"`
	// FitsHints reports whether an order of some operations meets what the oracles say beyond pairs, such as that only
	// a write that changes nothing may repeat a number. nil: they say nothing of the kind.
	FitsHints func(order []int32) bool `json:"-"`
	// Logs give the operations their positions in a store's log. With them, a violation that a search found can be
	// checked at any length.
	Logs []Log `json:"-"`
	// ReadsByHints says that hints place each read at the version that it saw, although the level, such as
	// bounded-staleness:k, otherwise places it in real time.
	ReadsByHints bool `json:"reads_by_hints,omitempty"`
	// ExactHints says that the order of a pass claims to follow FitsHints and ReadsByHints. Without it, the order
	// claims only to obey the pairs of the oracles.
	ExactHints bool `json:"exact_hints,omitempty"`
	// ExactPositions says that the evidence follows Positions: a read returns the state after exactly the writes up to
	// its position. At the session guarantees, a pass then has one order of all operations.
	ExactPositions bool        `json:"exact_positions,omitempty"`
	Positions      []Positions `json:"-"`
	byPositions    *positioned // see withPositions
	// Starts is nil unless the oracles say when transactions took their snapshots.
	Starts *Starts `json:"-"`
	// FollowsReadHints says that the evidence follows the hints of reads at every level: a read did not see a write that
	// they put after it, and it saw those of SawByHints. It also says that a read which the store numbered as a write
	// counts as one.
	FollowsReadHints bool `json:"follows_read_hints,omitempty"`
	// SawByHints reports whether the oracles say that a read saw a write, or a later one, and NamedByHints whether it saw
	// that very write. MayBeIdle selects the writes whose hints need not be before the reads of their values, since they
	// may have changed nothing. Each may be nil.
	SawByHints   func(write, read int32) bool `json:"-"`
	NamedByHints func(write, read int32) bool `json:"-"`
	MayBeIdle    func(write int32) bool       `json:"-"`
	// IgnoresPositions says that a pass does not claim that the reads of one position saw the same writes.
	IgnoresPositions bool `json:"ignores_positions,omitempty"`
	// IgnoresNumbering says that the order of a pass does not claim that each write which changes something has a
	// number of its own.
	IgnoresNumbering bool `json:"ignores_numbering,omitempty"`
	// IgnoresGaps says that the order of a pass does not claim that each pending write has a free position in the log.
	IgnoresGaps bool         `json:"ignores_gaps,omitempty"`
	Oracles     []OracleText `json:"oracles,omitempty"`
	OracleScope *OracleScope `json:"oracle_scope,omitempty"` // nil: the oracles apply to the whole history
	Rules       Rules        `json:"rules"`
	Verdict     string       `json:"verdict"`
	Split       bool         `json:"split"` // a part is a key; otherwise there is one part
	Parts       []FilePart   `json:"parts"`
	Producer    string       `json:"producer,omitempty"` // who wrote it, for people
}

// OracleText is an oracle in force: its name, and the text that defines it
// where it is not built in.
type OracleText struct {
	Name string `json:"name"`
	Text string `json:"text,omitempty"`
	// Settings describe the design of the store, separated by commas, as in "idle-writes=new,deletes=restart".
	Settings string `json:"settings,omitempty"`
}

// OracleScope limits a guessed oracle to the part of the history that agrees with it.
type OracleScope struct {
	WithinKeys bool     `json:"within_keys,omitempty"` // it orders only operations of the same key
	ExceptKeys []string `json:"except_keys,omitempty"` // the hints of these keys were not used
	// ExceptRules are the hard rules that were not used, each as "ORACLE: RULE".
	ExceptRules []string `json:"except_rules,omitempty"`
}

// Rules are the rules in force that a history leaves open.
type Rules struct {
	Ties       string           `json:"ties"`
	Order      string           `json:"order"`
	ClockError int64            `json:"clock_error,omitempty"`
	ByNode     map[string]int64 `json:"clock_error_by_node,omitempty"`
	FailCas    string           `json:"fail_cas,omitempty"`
	Numeric    string           `json:"numeric,omitempty"`
	// PendingExpires, if positive, assumes that a pending operation takes effect within so many nanoseconds of its
	// call, or never.
	PendingExpires int64 `json:"pending_expires,omitempty"`
	// Sessions is history.SessionsByClient, or "" if each process is a session.
	Sessions string `json:"sessions,omitempty"`
}

// FilePart is the verdict of one key, or of the whole history.
type FilePart struct {
	Key     string  `json:"key"`
	Verdict string  `json:"verdict"`
	Order   []int64 `json:"order,omitempty"` // consistent
	// Orders, in place of Order, are witnesses for each of the levels that the
	// level is made of; Level is the one of them that Cycle refutes.
	Orders []FileOrder `json:"orders,omitempty"`
	Level  string      `json:"level,omitempty"`
	Cycle  []FileEdge  `json:"cycle,omitempty"` // violation
	// Saw, Arbitration and Views are of consistent parts at levels without a
	// single order: what each operation saw, an order of the writes, and the order
	// of each process. Pattern is the proof of a violation there.
	Saw         []FileSaw    `json:"saw,omitempty"`
	Arbitration []int64      `json:"arbitration,omitempty"`
	Views       []FileView   `json:"views,omitempty"`
	Pattern     *FilePattern `json:"pattern,omitempty"`
	// Core are operations that are impossible by themselves, whatever the others
	// do: a violation.
	Core []int64 `json:"core,omitempty"`
	// Transactions have no commit order even if all that they read from others is
	// ignored: a violation.
	Transactions []int64 `json:"transactions,omitempty"`
	// Hints are operations whose hints contradict each other without any order: a
	// violation.
	Hints []int64 `json:"hints,omitempty"`
	// Exhausted: the violation rests on a search that tried every order.
	Exhausted bool   `json:"exhausted,omitempty"`
	Reason    string `json:"reason,omitempty"` // unknown
}

// FileSaw says that an operation saw what a write left; null: the initial value.
type FileSaw struct {
	Op    int64  `json:"op"`
	Write *int64 `json:"write"`
}

// FileView is the order of one process.
type FileView struct {
	Process string  `json:"process"`
	Order   []int64 `json:"order"`
}

// FilePattern is a pattern that the level forbids (spec.Pattern), with all that
// it rests on; Process is the one that it is about, where it is about one.
type FilePattern struct {
	Name       string     `json:"name"`
	Process    string     `json:"process,omitempty"`
	Operations []int64    `json:"operations"`
	Steps      []FileStep `json:"steps,omitempty"`
}

// FileStep is a step of such a proof (spec.Step).
type FileStep struct {
	From  int64  `json:"from"`
	To    int64  `json:"to"`
	Why   string `json:"why"`
	Read  *int64 `json:"read,omitempty"`
	After *int64 `json:"after,omitempty"`
}

// FileOrder is a witness for one of several levels.
type FileOrder struct {
	Level string  `json:"level"`
	Order []int64 `json:"order"`
}

// FileEdge is one edge of a cycle.
type FileEdge struct {
	From   int64  `json:"from"`
	To     int64  `json:"to"`
	Source string `json:"source"`
	Why    string `json:"why,omitempty"`
}

// NewFile returns the proof file of a verdict on s at the level with this full
// name. Initial, NilRead, Oracles and the rules about values are the caller's
// to add.
func NewFile(s *spec.Subject, level string, v *spec.Verdict) *File {
	f := &File{
		Version: FileVersion, Digest: Digest(s), Model: s.Model, Level: level,
		Rules: rulesOf(s.View), Verdict: v.Kind.String(), Split: v.Split,
	}
	f.ReadsByHints = v.ReadsByHints
	f.ExactHints = len(v.Oracles) > 0 || v.ReadsByHints
	f.FollowsReadHints = len(v.Oracles) > 0
	f.ExactPositions = v.ExactPositions
	f.IgnoresPositions = v.LeavesUnchecked(spec.ClausePositions)
	f.IgnoresNumbering = v.LeavesUnchecked(spec.ClauseNumbering)
	f.IgnoresGaps = v.IgnoresGaps() && v.Kind != spec.Violation
	for i := range v.Parts {
		p := &v.Parts[i]
		part := FilePart{Key: p.Key, Verdict: p.Kind.String(), Reason: p.Reason}
		part.Order, part.Level = ids(s, p.Witness), p.Level
		for _, o := range p.Orders {
			part.Orders = append(part.Orders, FileOrder{o.Level, ids(s, o.Order)})
		}
		part.weak(s, p)
		if p.Proof != nil {
			if p.Proof.Kind == spec.ProofCore {
				part.Core = ids(s, p.Proof.Ops)
			}
			if p.Proof.Transactions && s.TransactionalFor(s.View.Slice(p.Proof.Ops)) {
				part.Transactions = ids(s, p.Proof.Ops)
			}
			if p.Proof.Kind == spec.ProofHints {
				part.Hints = ids(s, p.Proof.Ops)
			}
			part.Exhausted = p.Proof.Kind != spec.ProofCycle && part.Hints == nil && part.Pattern == nil && part.Core == nil
			for _, e := range p.Proof.Cycle {
				part.Cycle = append(part.Cycle, FileEdge{idOf(s, e.From), idOf(s, e.To), e.Source, e.Why})
			}
		}
		f.Parts = append(f.Parts, part)
	}
	return f
}

// ids names positions by ids; nil stays nil.
func ids(s *spec.Subject, positions []int32) (list []int64) {
	for _, x := range positions {
		list = append(list, idOf(s, x))
	}
	return list
}

// weak adds the evidence of a level without a single order.
func (f *FilePart) weak(s *spec.Subject, p *spec.Part) {
	id := func(x int32) *int64 {
		if x < 0 {
			return nil
		}
		return new(idOf(s, x))
	}
	for _, e := range p.Saw {
		f.Saw = append(f.Saw, FileSaw{idOf(s, e.Op), id(e.Write)})
	}
	f.Arbitration = ids(s, p.Arbitration)
	for _, v := range p.Views {
		f.Views = append(f.Views, FileView{v.Process, ids(s, v.Order)})
	}
	if p.Proof == nil || p.Proof.Kind != spec.ProofPattern || p.Proof.Name == "" {
		return
	}
	f.Pattern = &FilePattern{Name: string(p.Proof.Name), Process: p.Process, Operations: ids(s, p.Proof.Ops)}
	for _, e := range p.Proof.Steps {
		f.Pattern.Steps = append(f.Pattern.Steps, FileStep{idOf(s, e.From), idOf(s, e.To), string(e.Why), id(e.Read), id(e.After)})
	}
}

func rulesOf(v *history.View) Rules {
	r := Rules{Ties: v.Ties.String(), Order: v.Order.String(), ByNode: v.ClockError.ByNode}
	r.PendingExpires = v.PendingExpires
	if v.Sessions == history.SessionsByClient {
		r.Sessions = v.Sessions
	}
	if r.ByNode == nil {
		r.ClockError = v.ClockError.All
	}
	return r
}

// Digest returns the SHA-256, in hexadecimal, of the operations of s that may
// have taken effect: a line for each, in the order of the View, with its id,
// process, key, node, input and output as the model writes them, the four
// times, and whether it is without an answer or a read.
func Digest(s *spec.Subject) string {
	h := sha256.New()
	v := s.View
	var line []byte
	for i := range int32(v.N) {
		line = strconv.AppendInt(line[:0], s.ID(i), 10)
		for _, word := range [...]string{v.ProcessName[v.Process[i]], v.KeyName[v.Key[i]], v.NodeName[v.Node[i]], s.Text(i)} {
			line = quote.Append(append(line, ' '), word)
		}
		for _, t := range [...]int64{v.Invoke[i], v.Return[i], v.Call[i], v.Ret[i]} {
			line = strconv.AppendInt(append(line, ' '), t, 10)
		}
		line = strconv.AppendBool(append(line, ' '), v.Info[i])
		line = strconv.AppendBool(append(line, ' '), v.Read != nil && v.Read[i])
		h.Write(append(line, '\n'))
	}
	return hex.EncodeToString(h.Sum(nil))
}

// WriteFile writes f as indented JSON, the same bytes for the same f.
func WriteFile(w io.Writer, f *File) error {
	text, err := json.MarshalIndent(f, "", " ")
	if err != nil {
		return err
	}
	_, err = w.Write(append(text, '\n'))
	return err
}

// ReadFile reads a proof file. It is strict: one JSON object, every field
// known, spelt exactly and standing once, and the version its own.
func ReadFile(r io.Reader) (*File, error) {
	text, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	if len(bytes.TrimSpace(text)) == 0 {
		return nil, errors.New("the proof file is empty")
	}
	f := &File{}
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.DisallowUnknownFields()
	decodeErr := dec.Decode(f)
	// encoding/json forgives fields that are missing, repeated or spelt in other letters; what it read, written again,
	// must be the same value. Usually it is even the same text, which is much faster to see.
	again, err := json.Marshal(f)
	if err != nil {
		return nil, err
	}
	var compact bytes.Buffer
	isSame := json.Compact(&compact, text) == nil && bytes.Equal(compact.Bytes(), again)
	if !isSame {
		value, err := history.ParseValue(string(text))
		if err != nil {
			return nil, fmt.Errorf("the proof file is not JSON: %w", err)
		}
		same, err := history.ParseValue(string(again))
		isSame = err == nil && same == value
	}
	switch {
	case decodeErr != nil:
		return nil, fmt.Errorf("the proof file: %w", decodeErr)
	case f.Version != FileVersion:
		return nil, fmt.Errorf("the proof file has version %d, expected %d", f.Version, FileVersion)
	case !isSame:
		return nil, errors.New("the proof file has a field that is missing, empty or misspelled")
	}
	if f.Initial != nil {
		initial, err := history.ParseValue(string(f.Initial))
		if err != nil {
			return nil, fmt.Errorf("the proof file is not JSON: %w", err)
		}
		f.Initial = json.RawMessage(initial.Text()) // WriteFile has indented it, and escaped some characters
	}
	return f, nil
}
