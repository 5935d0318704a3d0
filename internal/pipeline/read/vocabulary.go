package read

import (
	"pinyon/engine/history/importers"
	"pinyon/models"
)

// VocabularyOf returns the operations of a model, as the reader of tables asks for them.
func VocabularyOf(model models.Entry) importers.Vocabulary { return vocabulary(model.Ops) }
