package httpadapter

import (
	"compress/gzip"
	"compress/zlib"
	"io"
	"net/http"
	"strings"
	"testing"
)

func compressed[W io.WriteCloser](newWriter func(io.Writer) W, text string) string {
	var out strings.Builder
	w := newWriter(&out)
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return out.String()
}

func TestTheClientAsksForNoCoding(t *testing.T) {
	urls := serve(t, echoing("Accept-Encoding"))
	expect(t, do(open(t, example+noTrial, urls...), "get", ""), `||identity"`)
	text := example + noTrial + "  defaults: {headers: {accept-encoding: gzip}}"
	expect(t, do(open(t, text, urls...), "get", ""), `||gzip"`)
}

func TestContentCodings(t *testing.T) {
	const seven = `"out":7`
	zipped := compressed(gzip.NewWriter, "7")
	for _, c := range []struct {
		coding, body string
		want         []string
	}{
		{"gzip", zipped, []string{seven}},
		{"X-Gzip", zipped, []string{seven}},
		{"deflate", compressed(zlib.NewWriter, "7"), []string{seven}},
		{"gzip, deflate", compressed(zlib.NewWriter, zipped), []string{seven}},
		{"identity", "7", []string{seven}},
		{"UTF-8", "7", []string{seven}},
		{"gzip", "", []string{`"out":""`}},
		{"gzip", zipped[:len(zipped)-1], []string{pending, "Content-Encoding gzip"}},
		{"gzip", compressed(gzip.NewWriter, strings.Repeat("7", maxReplySize+1)), []string{pending, "limit of 8 MiB"}},
		{"br", "\x0b\x00\x807\x03", []string{pending, "Content-Encoding br", "only gzip and deflate"}},
	} {
		urls := serve(t, replying(200, c.body, "Content-Encoding", c.coding))
		text := edited(t, "{out: .value, hints: {rev: .rev}}", "{out: .}") + noTrial
		expect(t, do(open(t, text, urls...), "get", ""), c.want...)
	}
}

// Each reply is read twice from one connection, which shows that the client has found its end.
func TestFraming(t *testing.T) {
	const seven = "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n7"
	const text = `http:
  trial: false
  get: {request: GET /, responses: {200: {out: .}, 204: {out: 204}, 304: {out: 304}}}
  put: {request: HEAD /, responses: {200: {out: $body}}}
`
	for _, c := range [][3]string{
		{"get", "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" + seven, `"out":7`},
		{"get", "HTTP/1.1 199 Unknown\r\nContent-Length: 5\r\n\r\n" + seven, `"out":7`},
		{"get", "HTTP/1.1 101 Switching Protocols\r\n\r\n" + seven, "another protocol"},
		{"get", "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1;x=y\r\n7\r\n0\r\nX-T: 1\r\n\r\n", `"out":7`},
		{"get", "HTTP/1.1 204 No Content\r\n\r\n", `"out":204`},
		{"get", "HTTP/1.1 304 Not Modified\r\nContent-Length: 9\r\nContent-Encoding: gzip\r\n\r\n", `"out":304`},
		{"put", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\nContent-Encoding: gzip\r\n\r\n", `"out":""`},
	} {
		urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			conn, stream, err := http.NewResponseController(w).Hijack()
			if err != nil {
				t.Error(err)
				return
			}
			defer conn.Close()
			for err == nil {
				_, _ = io.WriteString(conn, c[1])
				_, err = http.ReadRequest(stream.Reader)
			}
		}))
		client := open(t, text, urls...)
		expect(t, do(client, c[0], ""), c[2])
		expect(t, do(client, c[0], ""), c[2])
	}
}
