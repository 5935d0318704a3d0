package spec

// The numbers of states and tokens mean something only within one Machine. This file converts them to and from the
// model's own values, so that a caller can carry a state to another Machine of the same model. For example,
// --follow checks a growing history piece by piece, and continues from the state in which the previous piece ended.

// HasStateValues reports whether m is a model's own Machine, as StateValue and StateNumber require.
func HasStateValues(m Machine) bool { return baseMachine(m) != nil }

// StateValue returns the model's own value of a numbered state. m must be a model's own Machine.
func StateValue(m Machine, state int32) any { return deref(baseMachine(m).load(state)) }

// StateNumber is the inverse of StateValue: it returns m's number for a state, and gives it one if it is new.
func StateNumber(m Machine, value any) int32 {
	t := baseMachine(m)
	// Given a start value, init only stores that value in the cursor, and ignores the names of the keys and the
	// key.
	t.model.init(t.cursor.state, &value, nil, 0)
	return t.cursor.number()
}

// TokenValues returns the values that the tokens of t stand for, indexed by token. It has only the tokens that t
// has given out so far. It returns nil unless t is a model's own Machine.
func TokenValues(t Tokens) []any {
	if source, ok := t.(interface{ tokenValues() []any }); ok {
		return source.tokenValues()
	}
	return nil
}

func (k *tokened) tokenValues() []any { return k.numbers.all() }
