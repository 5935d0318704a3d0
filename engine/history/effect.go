package history

// This file lets a View say what each operation does to its object. The model knows that, and an oracle needs it: a
// store may number only the writes that change something, or start again after a delete. Recorded names cannot tell,
// because a model accepts many spellings of one operation.

// Effect is what an operation does to its object, judging by its own input and output. For a pending operation, it is
// what the operation does if it takes effect. The zero Effect claims nothing, and so is right for every operation.
type Effect struct {
	Change  Change
	Removal Removal
	// Stores is the value of the whole object afterwards, or Absent if that is not known.
	Stores Value
	// Finds is the value that the whole object must have had before, or Absent if that is not known.
	Finds Value
	// Member is the one element of a set that the operation adds or removes, or Absent. IsMember says whether the set has
	// that element afterwards.
	Member   Value
	IsMember bool
	// SeesWhole says that the result depends on the whole object, as a register's does, so that the operation must have
	// seen the last write. It need not be set if Finds is.
	SeesWhole bool
	// SeesPart says that the result depends on only a part of the object, such as one row. If a read has none of Finds,
	// SeesWhole and SeesPart, an oracle that needs to know reports the rule that it could not apply.
	SeesPart bool
	// Incidental says that the operation may change the model's state without changing any data, as renewing a lease
	// does. So the store need not number it.
	Incidental bool
	// MayWait says that the operation may block until another lets it go on, as an acquire does. It counts as
	// Incidental in a store whose clients wait in a queue, and then get their turn without a write of their own.
	MayWait bool
	// Refused says that the operation could have written, but did not, like a compare-and-set that returned false, or an
	// addition of 0. The View sets it wherever the result alone makes the operation a read, so a model need not.
	Refused bool
	// MayBeRefused says that the result does not show by itself whether the operation was refused. It then needs no
	// number wherever its step leaves the state as it is.
	MayBeRefused bool
	// OnCells is set for a transaction.
	OnCells *CellEffect
	// OnKey is set for every operation of a model that may make one object of several keys.
	OnKey *KeyEffect
	// Keys is set for every operation of a model whose object consists of several keys.
	Keys *KeyUse

	_ struct{}
}

// KeyEffect is what an operation does to the key with which it was recorded, if that is only a part of its object.
type KeyEffect struct {
	Effect
	Key string
	// SpansKeys says that the operation is about several keys, as a scan is.
	SpansKeys bool
}

// CellEffect names the cells of a transaction, which are its rows or keys. A name may occur several times.
type CellEffect struct {
	// Read has the cells that it read by name.
	Read []Value
	// Written has those of which it certainly made a new version. That leaves out deletes, which may find no row, and
	// updates that commute, such as additions.
	Written []Value
	// Other has the cells of its remaining steps, such as deletes. HasScan says that it also read cells without naming
	// them.
	Other   []Value
	HasScan bool
}

// Change says how certain it is that an operation changes its object.
type Change uint8

// The degrees of certainty, from the weakest claim to the strongest.
const (
	// MayChangeNothing is true of a delete, which may find no key.
	MayChangeNothing Change = iota
	// Writes is true of a put. It always stores something, but perhaps the value that was there already.
	Writes
	// Changes is true of an enqueue, after which the object always differs from what it was before.
	Changes
)

// Removal says whether an operation removes its object, as a delete removes a key.
type Removal uint8

// What can be known about a removal.
const (
	MayRemove Removal = iota // nothing is known
	Keeps                    // it does not remove the object
	Removes                  // afterwards, the object does not exist
)

// Effect returns what operation i does to its object.
func (v *View) Effect(i int32) Effect {
	if v.Effects == nil {
		return Effect{}
	}
	return v.Effects(v.Ops[i], v.Info[i])
}

// CanonicalName returns the model's own name for operation i, which is the same for all its aliases and spellings. If
// the model has none, it is the recorded name.
func (v *View) CanonicalName(i int32) string {
	if v.CanonicalF == nil {
		return v.FName[v.F[i]]
	}
	return v.CanonicalF[v.F[i]]
}
