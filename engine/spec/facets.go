package spec

// The engine asks a Machine what it can do by type assertion. typed has every method,
// and a facet shows only those that its model supports. Facets have no type parameters:
// the compiler would generate all their methods anew for each model.

// common is what every model supports.
type common interface {
	Machine
	Classer
	Describer
	Sizer
	Explainer
	allowInterrupts()
	canForget() bool
	cells() *CellUses
	footprints() *Footprints
	forget()
	namesAnomalies() bool
	revised(key int32) *Revised
	startAt(state any)
}

type branches interface {
	common
	Nondeterministic
}

type contains interface {
	common
	Replayer
	Accesses() *Accesses
}

type hasEffects interface {
	common
	Replayer
	Locks() *Locks
	Members() *Memberships
	Tallies() *Tallies
}

type hasTokens interface {
	common
	Replayer
	Tokens
	Avoid(op int32) int32
	columns() (finds, leaves []int32)
}

type appends interface {
	hasTokens
	Piece(op int32) (string, bool)
	Text(token int32) (string, bool)
	Absent() (int32, bool)
	Token(text string) int32
}

type tries interface {
	common
	Tryer
}

// The facets.
type (
	basic     struct{ common }
	branching struct{ branches }   // for a model with Steps
	contained struct{ contains }   // with Container
	effective struct{ hasEffects } // with Lock, Members or Count
	tokened   struct{ hasTokens }  // like a register
	appending struct{ appends }    // and with Texts
	trying    struct{ tries }      // with nothing but a step, on states compared by ==
)
