package models

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
	"strconv"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// S2In is an input of s2: a request to one stream.
type S2In struct {
	F      string
	Hashes string        // of append: the hashes of the records' bodies, eight bytes each, little-endian
	Match  int64         // of append: the tail that the stream must have; -1: any
	Fence  history.Value // of append: the token that the stream must have; Absent: any
	Set    history.Value // of append: the token that the stream has afterwards; Absent: the same
}

// S2Out is an output of s2: the tail after the request and, of a read, the hash
// of all records from the first on; without HasHash that is not known.
type S2Out struct {
	Tail    int64
	Hash    uint64
	HasHash bool
}

// S2Stream is the state of a stream: the number of its records, the hash of all
// of them, and its fencing token, Absent where it has none.
type S2Stream struct {
	Tail  int64
	Hash  uint64
	Token history.Value
}

// S2Append adds records with these hashes of their bodies, under no condition
// (see the fields of S2In for those).
func S2Append(hashes ...uint64) S2In {
	var packed []byte
	for _, h := range hashes {
		packed = binary.LittleEndian.AppendUint64(packed, h)
	}
	return S2In{F: "append", Hashes: string(packed), Match: -1}
}

// records is how many records an append adds.
func (in S2In) records() int64 { return int64(len(in.Hashes) / 8) }

// S2 is one stream of S2, as its verification specifies it (the repository
// s2-streamstore/s2-verification): a sequence of records from position 0. An
// append adds its records as one step and returns the new tail, if the stream
// has the tail and the fencing token that it names. A read returns the hash of
// everything, which S2Chain builds record by record, so that the state stays
// small and yet stands for all that was written.
func S2(initial S2Stream) spec.Model[S2Stream, S2In, S2Out] {
	return spec.Model[S2Stream, S2In, S2Out]{
		Name: "s2", Family: traits.Computed,
		Init:      func() S2Stream { return initial },
		Step:      s2Step,
		Revisions: s2Revisions(),
		ReadOnly: func(in S2In, _ *S2Out) bool {
			return in.F != "append" || in.Hashes == "" && (in.Set == history.Absent || in.Set == in.Fence)
		},
		Text: s2Text,
		Describe: func(s S2Stream) string {
			text := fmt.Sprintf("tail %d, hash %d", s.Tail, s.Hash)
			if s.Token != history.Absent {
				text += ", token " + s.Token.Label()
			}
			return text
		},

		Refusable: func(in S2In, out *S2Out) bool {
			return out != nil || in.F == "append" && (in.Match >= 0 || in.Fence != history.Absent)
		},
	}.Sealed()
}

func s2Step(s S2Stream, in S2In, out *S2Out) (next S2Stream, ok bool) {
	switch in.F {
	case "read", "check-tail":
		return s, out == nil || out.Tail == s.Tail && (!out.HasHash || out.Hash == s.Hash)
	case "append":
		n := in.records()
		if in.Match >= 0 && in.Match != s.Tail || in.Fence != history.Absent && in.Fence != s.Token || n > math.MaxInt64-s.Tail {
			return s, false
		}
		next = S2Stream{Tail: s.Tail + n, Hash: s.Hash, Token: cmp.Or(in.Set, s.Token)}
		if out != nil && out.Tail != next.Tail {
			return s, false
		}
		for packed := []byte(in.Hashes); len(packed) > 0; packed = packed[8:] {
			next.Hash = S2Chain(next.Hash, binary.LittleEndian.Uint64(packed))
		}
		return next, true
	}
	panic(noSuch("s2", in.F))
}

// S2Chain is the hash of a stream after one more record, from the hash before
// it (0 of an empty stream) and the hash of the record's body: XXH3, 64 bits,
// of the eight bytes of the latter, little-endian, seeded with the former
// (Collet, the XXH3 specification, inputs of 4 to 8 bytes).
func S2Chain(stream, record uint64) uint64 {
	const (
		flip  = 0x1cad21f72c81017c ^ 0xdb979083e96dd4de // bytes 8 to 23 of the default secret
		prime = 0x9fb21c651e98df25
		size  = 8
	)
	seed := stream ^ uint64(bits.ReverseBytes32(uint32(stream)))<<32
	h := bits.RotateLeft64(record, 32) ^ (flip - seed)
	h ^= bits.RotateLeft64(h, 49) ^ bits.RotateLeft64(h, 24)
	h *= prime
	h ^= h>>35 + size
	h *= prime
	return h ^ h>>28
}

func s2Text(in S2In, out *S2Out) string {
	text := in.F
	if in.F == "append" {
		text += fmt.Sprintf(" %d records", in.records())
		if in.Match >= 0 {
			text += fmt.Sprintf(" at %d", in.Match)
		}
		if in.Fence != history.Absent {
			text += " under token " + in.Fence.Label()
		}
		if in.Set != history.Absent {
			text += " setting token " + in.Set.Label()
		}
	}
	switch {
	case out == nil:
		return text + " (no answer)"
	case out.HasHash:
		return fmt.Sprintf("%s = tail %d, hash %d", text, out.Tail, out.Hash)
	}
	return fmt.Sprintf("%s = tail %d", text, out.Tail)
}

// uint64Of returns the integer from 0 below 2^64 that v holds.
func uint64Of(v history.Value) (uint64, bool) {
	n, err := strconv.ParseUint(v.Text(), 10, 64)
	return n, err == nil
}

// The parts of the values of s2.
var (
	s2Hash = decode.Number.Where("an unsigned 64-bit hash", func(v history.Value) bool {
		_, ok := uint64Of(v)
		return ok
	})
	// S2 has no word for a stream without a token, and "" might be one.
	s2Token = decode.Text.Where("a non-empty string", func(v history.Value) bool { return v != history.String("") })
	s2Tail  = decode.Required("tail", decode.Position)

	s2AppendShape = decode.Record(
		decode.Required("num_records", decode.Position), decode.Optional("record_hashes", decode.ListOf(s2Hash)),
		decode.Optional("match_seq_num", decode.Position),
		decode.Optional("fencing_token", s2Token), decode.Optional("set_fencing_token", s2Token),
	).Noting("the last three are optional")
	s2InitialShape = decode.Record(s2Tail, decode.Required("stream_hash", s2Hash), decode.Optional("fencing_token", s2Token))
)

func s2AppendInput(normal history.Value) (in S2In, want string) {
	parts := s2AppendShape.Fields(normal)
	hashes, _ := parts[1].Elems()
	numbers := make([]uint64, len(hashes))
	for i, hash := range hashes {
		numbers[i], _ = uint64Of(hash)
	}
	in = S2Append(numbers...)
	if match := parts[2]; match != history.Absent {
		in.Match = decode.Int64(match)
	}
	in.Fence = parts[3]
	in.Set = parts[4]
	return in, decode.Unless(int64(len(hashes)) == decode.Int64(parts[0]),
		s2AppendShape.Form()+" with an unsigned 64-bit hash for each record")
}

func s2Ops() []decode.Operation[S2In, S2Out] {
	tail := decode.Record(s2Tail).Noting("the position after the last record")
	hashed := decode.Record(s2Tail, decode.Optional("stream_hash", s2Hash)).Noting("the hash is optional")
	output := decode.To(func(normal history.Value) S2Out {
		parts := hashed.Fields(normal)
		hash, hasHash := uint64Of(parts[1])
		return S2Out{Tail: decode.Int64(parts[0]), Hash: hash, HasHash: hasHash}
	})
	return []decode.Operation[S2In, S2Out]{
		{OpDoc: OpDoc{F: "append"}, Takes: s2AppendShape, Input: s2AppendInput, Returns: tail, Output: output},
		{OpDoc: OpDoc{F: "read"}, Takes: decode.Nothing, Input: decode.Always(S2In{F: "read"}), Returns: hashed, Output: output},
		{OpDoc: OpDoc{F: "check-tail"}, Takes: decode.Nothing, Input: decode.Always(S2In{F: "check-tail"}), Returns: tail, Output: output},
	}
}

func s2Entry() Entry {
	return entry(Entry{
		Name: "s2",
		Doc:  "An S2 stream: conditional appends, reads that return a hash of the stream, and tail checks.",
		Initial: "The stream starts empty and has no token. " +
			"To change that, give --init an object with tail, stream_hash and fencing_token.",
		Traits: traits.Of{Family: traits.Computed, Found: s2Found},
	}, s2Ops(), func(initial history.Value) (m spec.Model[S2Stream, S2In, S2Out], err error) {
		if decode.IsNil(initial) {
			return S2(S2Stream{}), nil
		}
		normal, ok := s2InitialShape.Read(initial)
		if !ok {
			return m, fmt.Errorf("want {tail, stream_hash, fencing_token}, the token optional, got %s", decode.Brief(initial))
		}
		parts := s2InitialShape.Fields(normal)
		hash, _ := uint64Of(parts[1])
		return S2(S2Stream{Tail: decode.Int64(parts[0]), Hash: hash, Token: parts[2]}), nil
	})
}

// s2Found suggests the stream before an operation.
func s2Found(in, out history.Value) []history.Value {
	tail, ok := cmp.Or(out.Get("tail"), out).Int64()
	if !ok {
		return nil
	}
	added, _ := in.Get("num_records").Int64()
	stream, _ := history.Object(history.Member{Key: history.String("tail"), Value: history.Int(tail - added)},
		history.Member{Key: history.String("stream_hash"), Value: cmp.Or(out.Get("stream_hash"), history.Int(0))})
	return []history.Value{stream}
}
