// Package joint gives one number to the states of all keys together, so that a configuration stays small however many
// keys there are. The states are the leaves of a binary tree, whose equal subtrees are shared and have equal numbers. A
// step changes one path of that tree.
package joint
