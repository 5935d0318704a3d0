package importers

import (
	"archive/zip"
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"

	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/testkit/compare"
)

// wide is a text in UTF-16.
func wide(text string, order binary.ByteOrder) string {
	var b []byte
	for _, u := range utf16.Encode([]rune(text)) {
		b = append(b, 0, 0)
		order.PutUint16(b[len(b)-2:], u)
	}
	return string(b)
}

// zipped is an archive of files, name and text in turn.
func zipped(t *testing.T, files ...string) string {
	t.Helper()
	var b strings.Builder
	z := zip.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		w, err := z.Create(files[i])
		if err == nil {
			_, err = w.Write([]byte(files[i+1]))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// TestEveryFormatIsReadHoweverItWasSaved: the encoding, the mark at the beginning,
// the ends of lines and the packing change nothing, in any format.
func TestEveryFormatIsReadHoweverItWasSaved(t *testing.T) {
	for _, s := range samples(t) {
		h, _, err := load(s.text, Options{})
		if err != nil {
			t.Fatalf("%s: %v", s.name, err)
		}
		want := compare.Show(h)
		for name, text := range map[string]string{
			"a mark":                  "\uFEFF" + s.text,
			"UTF-16":                  wide("\uFEFF"+s.text, binary.LittleEndian),
			"UTF-16, big end first":   wide("\uFEFF"+s.text, binary.BigEndian),
			"lines of Windows":        strings.ReplaceAll(s.text, "\n", "\r\n"),
			"lines of an old Mac":     strings.ReplaceAll(s.text, "\n", "\r"),
			"a zip archive":           zipped(t, "run/", "", "run/x", s.text, "__MACOSX/run/._x", "\x00"),
			"an archive of a store":   zipped(t, "a/history.edn", s.text, "a/jepsen.log", "x", "a/history.txt", "y"),
			"gzip in a zip archive":   zipped(t, "x.gz", gzipped(t, "\uFEFF"+s.text)),
			"UTF-16 in a packed file": gzipped(t, wide("\uFEFF"+s.text, binary.LittleEndian)),
		} {
			h, r, err := load(text, Options{})
			if err != nil || compare.Show(h) != want || r.Format != s.format {
				t.Errorf("%s, %s: %v", s.name, name, err)
			}
		}
	}
}

// TestWhatIsNoTextIsRefused: a file that cannot be read is refused with the reason.
func TestWhatIsNoTextIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"PAR1\x15\x04\x15\x00":                            "-: not text: a binary file, or an encoding other than UTF-8; unpack it, or export the history as JSON Lines, EDN or CSV in UTF-8",
		wide("a,b\n1,2\n", binary.LittleEndian):           "-: not text",
		gzipped(t, strings.Repeat("\x00", 257)+"ustar  "): "-: not text",
		zipped(t, "[Content_Types].xml", "", "xl/a", ""):  "an Excel workbook; save the sheet as CSV (UTF-8)",
		zipped(t, "a", "", "b", ""):                       "a zip archive of 2 files (a, b); unpack it and pass the history file",
		zipped(t):                                         "an empty zip archive",
		"PK\x03\x04 and no more":                          "damaged zip file",
		"\xff\xfe{":                                       "-: UTF-16 text with a broken character; the file is damaged, truncated or still being written",
		"\xff\xfe\x00\xd8a\x00":                           "-: UTF-16 text with a broken character",
		"\xff\xfe\x00\x00{\x00\x00\x00":                   "-: not text",
		"BZh91AY&SY and no more":                          "damaged bzip2 file",
		"\x7fELF\x02\x01\x01\x00":                         "-: not text",
	} {
		if _, _, err := load(text, Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.20q:\n got %v\nwant %s", text, err, want)
		}
	}
}

func TestUTF16MayHaveAReplacementCharacterOfItsOwn(t *testing.T) {
	for _, data := range []string{"\xff\xfea\x00\xfd\xff\n\x00", "\xfe\xff\x00a\xff\xfd\x00\n"} {
		if text, err := ingest.DecodeText("h", data); text != "a\uFFFD\n" || err != nil {
			t.Errorf("%q became %q, %v", data, text, err)
		}
	}
}
