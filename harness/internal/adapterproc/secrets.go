package adapterproc

// This file hides the secrets in the replies to calls other than "do", so that no caller has to.

import (
	"encoding/json"
	"strings"

	"pinyon/internal/redact"
)

// withoutSecrets returns a reply without the secrets in those fields that a run shows or records. Other fields stay:
// a node's command needs its secrets, and a node's state is compared before it is shown.
func (p *Process) withoutSecrets(reply []byte) []byte {
	var fields map[string]json.RawMessage
	if json.Unmarshal(reply, &fields) != nil || fields == nil {
		return reply
	}
	for name, value := range fields {
		switch strings.ToLower(name) { // package json ignores case too
		case "effect", "touches", "removal", "caveat":
			fields[name] = hideInString(value, redact.Message)
		case "leader":
			fields[name] = hideInString(value, redact.Own)
		case "key", "in": // of a generated operation
			fields[name] = p.standIns.Conceal(value)
		}
	}
	hidden, _ := json.Marshal(fields) // every field is valid JSON
	return hidden
}

// hideInString applies hide to a JSON string. It leaves other values alone, which their reader refuses.
func hideInString(value json.RawMessage, hide func(string) string) json.RawMessage {
	var text string
	if json.Unmarshal(value, &text) != nil {
		return value
	}
	hidden, _ := json.Marshal(hide(text)) // a string always encodes
	return hidden
}
