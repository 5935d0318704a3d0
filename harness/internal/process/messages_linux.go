package process

// This file has the messages between the harness and a supervisor. They are JSON, because merely importing encoding/gob
// would slow the start of every command.

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"io"
)

// send writes one message, with a single write. Its strings go as bytes, since a path, an argument or the environment
// need not be UTF-8.
func send(to io.Writer, message any) error {
	asBytes := json.MarshalFunc(func(text string) ([]byte, error) { return json.Marshal([]byte(text)) })
	encoded, err := json.Marshal(message, json.WithMarshalers(asBytes))
	if err != nil {
		return err
	}
	_, err = to.Write(encoded)
	return err
}

// receive reads the next message that send has written.
func receive(from *jsontext.Decoder, message any) error {
	fromBytes := json.UnmarshalFunc(func(encoded []byte, text *string) error {
		var bytes []byte
		err := json.Unmarshal(encoded, &bytes)
		*text = string(bytes)
		return err
	})
	return json.UnmarshalDecode(from, message, json.WithUnmarshalers(fromBytes))
}
