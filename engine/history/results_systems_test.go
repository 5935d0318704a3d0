package history

import "testing"

func TestGuessWord(t *testing.T) {
	for want, texts := range map[Word][]string{
		WordSuccess:  {"00000", "206", "basic.ack"},
		WordRefusal:  {"23505", "AlreadyExists", "CasMismatchException"},
		WordNotFound: {"BlobNotFound"},
		WordError:    {"40001", "40P01", "NOT_ENOUGH_REPLICAS", "PermissionDenied", "429 Too Many Requests"},
		// After each of these, the operation may have taken effect.
		WordTimeout: {"40003", "08006", "503", "error", "NOT_ENOUGH_REPLICAS_AFTER_APPEND", "read-only: connection lost"},
		WordOther:   {"202", "207", "-1", "alice"},
	} {
		for _, text := range texts {
			if got := GuessWord(text); got != want {
				t.Errorf("GuessWord(%q) = %d, want %d", text, got, want)
			}
		}
	}
}

func TestATimeoutOutranksACertainError(t *testing.T) {
	for text, want := range map[string]Word{
		"dial tcp: connection refused":                    WordError,
		"Lock wait timeout exceeded":                      WordError,
		"timeout on the second try, connection refused":   WordTimeout,
		"connection reset, then connection refused":       WordTimeout,
		"lock wait timeout, and then a timeout on commit": WordTimeout,
	} {
		if got := GuessWord(text); got != want {
			t.Errorf("GuessWord(%q) = %d, want %d", text, got, want)
		}
	}
}
