package main

// state is the state of the model, and also the form of every result.
type state [4]int

// request is a call. kind is from 0 to 2, where 0 reads, and a is one of three locks. b and id only tell calls apart.
type request struct{ kind, a, b, id int }

var accepted, refused = state{-1}, state{-2}

// locks has the token of each lock's holder, and then the last token that was given out.
func locks(s state, r request) (next, result state) {
	switch {
	case r.kind == 0:
		return s, state{s[r.a]}
	case r.kind == 1 && s[r.a] == 0:
		s[3]++
		s[r.a] = s[3]
		return s, state{s[3]}
	case r.kind == 2 && s[r.a] != 0:
		s[r.a] = 0
		return s, accepted
	}
	return s, refused
}

func start() any { return state{} }

// step accepts the output nil, which is that of a timeout, in every state.
func step(current, input, output any) (bool, any) {
	next, result := locks(current.(state), input.(request))
	return output == nil || output == result, next
}
