package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/aws/smithy-go/encoding/httpbinding"
)

// This file signs and sends HTTP requests, and classifies their errors. What matters most is whether an error proves
// that a write had no effect: a wrong "failed" would make a correct store look inconsistent.

// request is a request to S3.
type request struct {
	method string
	key    string // with the prefix; "": the bucket
	query  url.Values
	header map[string]string
	body   []byte
}

// response is the server's answer, with its whole body.
type response struct {
	status int // 0: there was none
	header http.Header
	body   []byte
}

// maxBody limits the size of a response that is read. It is more than any body that is written.
const maxBody = 16 << 20

// signer signs requests. S3, unlike Amazon's other services, does not escape the path a second time.
var signer = v4.NewSigner(func(o *v4.SignerOptions) { o.DisableURIPathEscaping = true })

// send sends a request once, and tells the ledger what it may have left behind. An http.Transport follows no
// redirect, and repeats only a read, or a request of which it has written no byte. Any answer but a success is
// returned as a *refusal.
func (c *client) send(ctx context.Context, req request) (r response, err error) {
	defer func() { c.noteRequest(req, r, err) }()
	signed, err := c.sign(ctx, req)
	if err != nil {
		return r, err
	}
	reply, err := c.transport.RoundTrip(signed)
	if err != nil {
		return r, err
	}
	defer reply.Body.Close()
	r = response{status: reply.StatusCode, header: reply.Header}
	r.body, err = io.ReadAll(io.LimitReader(reply.Body, maxBody))
	if err != nil {
		return r, err
	}
	refused := &refusal{status: r.status, region: r.header.Get("X-Amz-Bucket-Region")}
	refused.isBareAnswer = len(r.body) == 0 && r.header.Get("X-Amz-Request-Id") != ""
	// The completion of an upload can fail after its status 200. The body is then an XML error.
	if r.status/100 == 2 && (req.method != "POST" || xml.Unmarshal(r.body, refused) != nil) {
		return r, nil
	}
	_ = xml.Unmarshal(r.body, refused) // an error page from a proxy has no S3 error code
	return r, refused
}

// sign returns the HTTP request for req, which is signed if there are credentials.
func (c *client) sign(ctx context.Context, req request) (*http.Request, error) {
	// base is the URL of the bucket at the client's endpoint. Its path is empty if the bucket's name is in the
	// host.
	u := *c.base
	if req.key != "" || u.Path == "" {
		u.Path += "/" + req.key
	}
	u.RawPath = httpbinding.EscapePath(u.Path, false)
	u.RawQuery = strings.ReplaceAll(req.query.Encode(), "+", "%20")
	r, err := http.NewRequestWithContext(ctx, req.method, u.String(), bytes.NewReader(req.body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("User-Agent", "pinyon")
	for name, value := range req.header {
		r.Header.Set(name, value)
	}
	if !c.credentials.HasKeys() {
		return r, nil
	}
	sum := sha256.Sum256(req.body)
	hash := hex.EncodeToString(sum[:])
	r.Header.Set("X-Amz-Content-Sha256", hash)
	return r, signer.SignHTTP(ctx, c.credentials, r, hash, c.signingName(), c.region, time.Now())
}

// throttledPause is a little more than the second for which some servers refuse further writes of a key.
const throttledPause = 1100 * time.Millisecond

// sendRetrying repeats a request while the server is busy or the outcome is unknown, with pauses that double up to
// about a second. It is only for requests that are in no history, since a repeated conditional write could be
// refused because of its own first success.
func (c *client) sendRetrying(ctx context.Context, req request) (response, error) {
	for pause := 5 * time.Millisecond; ; pause *= 2 {
		r, err := c.send(ctx, req)
		if err == nil || hadNoEffect(err) && r.status != 429 || pause > time.Second {
			return r, err
		}
		wait := pause
		// Wait out a limit on the key only after two quick retries, which suffice if the server was busy for a moment.
		if throttled(err) && pause >= 20*time.Millisecond {
			wait = throttledPause // a refused attempt may count against the limit too
		}
		select {
		case <-ctx.Done():
			return r, err
		case <-time.After(wait):
		}
	}
}

// refusal is an answer that is not a success. Its exported fields are from the XML body.
type refusal struct {
	XMLName       xml.Name `xml:"Error"`
	Code, Message string
	status        int
	region        string // the bucket's region, if the server named it
	// isBareAnswer says that it has no body, but a header shows that the store sent it, and no proxy.
	isBareAnswer bool
}

func (r *refusal) Error() string {
	switch {
	case r.Code == "":
		return fmt.Sprintf("%d %s", r.status, http.StatusText(r.status))
	case r.Message == "" || r.Message == r.Code:
		return fmt.Sprintf("%d %.80s", r.status, r.Code)
	}
	return fmt.Sprintf("%d %.80s: %.200s", r.status, r.Code, strings.TrimSuffix(r.Message, "."))
}

// refusalOf returns the refusal in err, or an empty one if there is none.
func refusalOf(err error) *refusal {
	if r, ok := errors.AsType[*refusal](err); ok {
		return r
	}
	return new(refusal)
}

// hadNoEffect reports whether an error proves that its request had no effect. That holds if no connection was made,
// or the server rejected the request. It does not hold for a 5xx status other than 501 (not implemented), or for a
// proxy's timeouts, 408 and 499.
func hadNoEffect(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok {
		return op.Op == "dial"
	}
	if errors.As(err, new(*tls.CertificateVerificationError)) {
		return true
	}
	status := refusalOf(err).status
	return status >= 300 && status < 499 && status != 408 || status == 501
}

// throttled reports whether the server says that requests come too fast.
func throttled(err error) bool {
	r := refusalOf(err)
	return r.status == 429 || r.status == 503 && strings.HasPrefix(r.Code, "SlowDown")
}

// unsupportedCodes matches the error codes that servers send with the status 400 for a feature that they lack.
var unsupportedCodes = regexp.MustCompile(
	`^$|NotImplemented|NotSupported|Unsupported|InvalidArgument|InvalidRequest|BadRequest`)

// unsupported reports whether the server refuses all such requests.
func unsupported(err error) bool {
	r := refusalOf(err)
	return r.status == 501 || r.status == 405 || r.status == 400 && unsupportedCodes.MatchString(r.Code)
}

// absent reports whether the server says that there is no such object. Not every 404 does: the bucket or the upload
// may be missing, or a proxy may not find the server.
func absent(err error) bool {
	r := refusalOf(err)
	return r.status == 404 && (r.Code == "NoSuchKey" || r.Code == "NotFound" || r.isBareAnswer)
}
