package main

import "slices"

// state is the state of every model, and also the form of every result.
type state [4]int

// request is a call. kind is from 0 to 2, where 0 reads, and the arguments a and b are from 0 to 2 as well.
type request struct{ kind, a, b, id int }

var accepted, refused = state{-1}, state{-2}

type model struct {
	name    string
	initial state
	apply   func(state, request) (next, result state)
}

var models = []model{
	{"locks with fencing tokens", state{}, locks},
	{"seats of three flights", state{20, 20, 20}, seats},
	{"accounts", state{500, 500, 500}, accounts},
	{"files with rename", state{}, files},
}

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

// seats books or cancels a journey of two flights, each of which has 40 seats.
func seats(s state, r request) (next, result state) {
	if r.kind == 0 {
		return s, state{s[r.a]}
	}
	count := 1 + r.id%3
	if r.kind == 1 {
		count = -count
	}
	next = s
	next[r.a] += count
	next[r.b] += count
	if slices.Min(next[:]) < 0 || slices.Max(next[:]) > 40 {
		return s, refused
	}
	return next, accepted
}

// accounts moves money, for a fee that goes to the last account.
func accounts(s state, r request) (next, result state) {
	amount := 1 + r.id%50
	switch {
	case r.kind == 0:
		return s, s
	case s[r.a] < amount:
		return s, refused
	}
	s[r.a] -= amount
	s[r.b] += amount - 1
	s[3]++
	return s, accepted
}

// files lists, writes and renames three files.
func files(s state, r request) (next, result state) {
	switch content := s[r.a]; {
	case r.kind == 0:
		return s, s
	case r.kind == 1:
		s[r.a] = r.id
	case content == 0:
		return s, refused
	default:
		s[r.a] = 0
		s[r.b] = content
	}
	return s, accepted
}

func (m model) start() any { return m.initial }

// step accepts the output nil, which is that of a timeout, in every state.
func (m model) step(current, input, output any) (bool, any) {
	next, result := m.apply(current.(state), input.(request))
	return output == nil || output == result, next
}
