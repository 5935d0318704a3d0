package spec

// Failed operations are not in any View, so Machine.Step cannot run them. This file runs them for package
// engine/solver/txn/exhaustive, which needs their effects to check read-uncommitted. It finds the method through
// an interface of its own.

// FailedSteps returns a step function for each failed operation on the object with this key. The function gives
// the state that the operation would have left, which a read may see at read-uncommitted. known is false if the
// history does not say what its failed operations were, or if the model is nondeterministic or has keys on demand.
func (t *machine) FailedSteps(key string) (steps []func(state int32) (next int32, ok bool), known bool) {
	if t.from.failed == nil || t.model.steps != nil || t.model.keyed != nil {
		return nil, false
	}
	for object, c := range t.from.failed {
		if object != key {
			continue
		}
		steps = append(steps, func(state int32) (int32, bool) {
			t.cursor.load(state)
			if !t.model.step(t, c) { // changes the cursor's state in place
				return -1, false
			}
			return t.numberState(), true
		})
	}
	return steps, true
}
