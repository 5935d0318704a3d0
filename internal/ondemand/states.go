package ondemand

// This file gives one number to the values of all keys together. A state is a trie whose equal subtrees are shared and
// have equal numbers (hash consing), so a change builds one path of it, and equal states have equal numbers.

// InitialState is the number of the state in which every key has its initial value.
const InitialState int32 = 0

// branches is how many children a node has.
const branches = 7

// node has the entry of one key, and then the subtrees of the others. Key 0 is in the node itself. Any other key k is
// in the subtree (k-1) % branches, as the key (k-1) / branches. So the depth need not be known in advance.
type node [1 + branches]int32

// States numbers tries, which map each key to an entry. The number 0 stands for the trie whose entries are all 0.
type States struct {
	nodes []node // by number, minus one
	// slots is a hash table of the numbers, with linear probing. A Go map would hold each node a second time.
	slots []int32
}

func (s *States) bytes() int64 { return 4 * int64((1+branches)*cap(s.nodes)+len(s.slots)) }

// get returns the entry of a key.
func (s *States) get(trie, key int32) int32 {
	for ; trie != 0 && key != 0; key = (key - 1) / branches {
		trie = s.nodes[trie-1][1+(key-1)%branches]
	}
	if trie == 0 {
		return 0
	}
	return s.nodes[trie-1][0]
}

// set returns the trie that differs from the given one in that a key has this entry.
func (s *States) set(trie, key, entry int32) int32 {
	var root node
	if trie != 0 {
		root = s.nodes[trie-1]
	}
	changed := root
	if key == 0 {
		changed[0] = entry
	} else {
		branch := 1 + (key-1)%branches
		changed[branch] = s.set(root[branch], (key-1)/branches, entry)
	}
	if changed == root {
		return trie
	}
	return s.number(&changed)
}

// number returns the number of the trie that has this root.
func (s *States) number(root *node) int32 {
	if *root == (node{}) {
		return 0
	}
	if 2*len(s.nodes) >= len(s.slots) {
		s.slots = make([]int32, max(64, 4*len(s.slots)))
		for i := range s.nodes {
			*s.slotOf(&s.nodes[i]) = int32(i + 1)
		}
	}
	slot := s.slotOf(root)
	if *slot == 0 {
		s.nodes = append(s.nodes, *root)
		*slot = int32(len(s.nodes))
	}
	return *slot
}

// slotOf returns the slot that has the number of n, or else the free one in which it belongs.
func (s *States) slotOf(n *node) *int32 {
	var hash uint64
	for _, part := range n {
		hash = (hash ^ hash>>29 + uint64(part)) * 0x9e3779b97f4a7c15
	}
	for i := hash >> 32; ; i++ {
		slot := &s.slots[i&uint64(len(s.slots)-1)]
		if *slot == 0 || s.nodes[*slot-1] == *n {
			return slot
		}
	}
}
