package httpadapter

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/harness/adapter"
	"pinyon/internal/testkit/effort"
)

// certify makes a certificate for a host name or an address, and writes NAME.pem and NAME.key to the working directory.
// Without an issuer, it makes an authority.
func certify(t *testing.T, name string, issuer *tls.Certificate, expires time.Duration) *tls.Certificate {
	t.Helper()
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(expires),
		IsCA: issuer == nil, BasicConstraintsValid: true, DNSNames: []string{name}}
	if ip := net.ParseIP(name); ip != nil {
		template.DNSNames = nil
		template.IPAddresses = []net.IP{ip}
	}
	if issuer == nil {
		issuer = &tls.Certificate{Leaf: template, PrivateKey: private}
	}
	signed, errSign := x509.CreateCertificate(rand.Reader, template, issuer.Leaf, public, issuer.PrivateKey)
	key, errKey := x509.MarshalPKCS8PrivateKey(private)
	errWrite := errors.Join(
		os.WriteFile(name+".pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed}), 0o600),
		os.WriteFile(name+".key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), 0o600))
	certificate, errLoad := tls.LoadX509KeyPair(name+".pem", name+".key")
	if err := errors.Join(errSign, errKey, errWrite, errLoad); err != nil {
		t.Fatal(err)
	}
	return &certificate
}

// serveTLS starts a server that has a certificate, and returns its URL.
func serveTLS(t *testing.T, handler http.Handler, certificate *tls.Certificate, config *tls.Config) string {
	server := httptest.NewUnstartedServer(handler)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.TLS = config
	server.TLS.Certificates = []tls.Certificate{*certificate}
	server.EnableHTTP2 = true
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.URL
}

func TestTLS(t *testing.T) {
	effort.Slow(t)
	t.Chdir(t.TempDir())
	authority := certify(t, "ca", nil, time.Hour)
	certify(t, "stranger", certify(t, "other-ca", nil, time.Hour), time.Hour)
	certify(t, "client", authority, time.Hour)
	own := certify(t, "127.0.0.1", authority, time.Hour)
	clients := x509.NewCertPool()
	clients.AddCert(authority.Leaf)
	mutual := func(version uint16) string {
		return serveTLS(t, newRegisters(), own,
			&tls.Config{ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: clients, MaxVersion: version})
	}
	simple := serveTLS(t, newRegisters(), own, &tls.Config{})
	named := serveTLS(t, newRegisters(), certify(t, "db.test", authority, time.Hour), &tls.Config{})
	const trusting, asClient = "?cacert=ca.pem", "&cert=client.pem&key=client.key"
	const asStranger = "&cert=stranger.pem&key=stranger.key"
	for _, url := range []string{
		simple + trusting,
		named + trusting + "&servername=db.test",
		mutual(tls.VersionTLS12) + trusting + asClient,
		mutual(tls.VersionTLS13) + trusting + asClient,
	} {
		expect(t, do(open(t, example, url), "put", "1"), ok)
	}
	for _, c := range [][]string{
		{simple, "unknown authority", "cacert=FILE"},
		{simple + "?cacert=other-ca.pem", "unknown authority", "cacert=FILE"},
		{named + trusting, "servername=NAME"},
		{named + trusting + "&servername=other", "not other", "servername=NAME"},
		{mutual(tls.VersionTLS13) + trusting, "certificate required", "cert=FILE"},
		{mutual(tls.VersionTLS13) + trusting + asStranger, "unknown certificate authority", "cert=FILE"},
		{mutual(tls.VersionTLS12) + trusting + asStranger, "unknown certificate authority", "cert=FILE"},
		{strings.Replace(serve(t, newRegisters())[0], "http:", "https:", 1), "begin the URL with http://"},
		{strings.Replace(simple, "https:", "http:", 1), "HTTP request to an HTTPS server"},
		{simple + trusting + "&insecure=true", `the parameter "insecure"`},
		{simple + trusting + ";servername=a", "malformed"},
		{simple + trusting + "&cacert=other-ca.pem", "more than once"},
		{simple + "?cacert=client.key", "has no certificate"},
		{simple + trusting + "&cert=client.pem", "both cert and key"},
		{simple + trusting + "&cert=client.pem&key=stranger.key", "does not match"},
	} {
		_, err := create(example+"  trial: 1ms", disposable, c[0])
		expect(t, err, c[1:]...)
		if !errors.Is(err, adapter.ErrPermanent) {
			t.Errorf("the harness would try again after: %v", err)
		}
	}
	expired := serveTLS(t, newRegisters(), certify(t, "old.test", authority, -time.Hour), &tls.Config{})
	_, err := create(example, disposable, expired+trusting+"&servername=old.test")
	expect(t, err, "has expired")
}

func TestARedirectNeverDropsTLS(t *testing.T) {
	t.Chdir(t.TempDir())
	own := certify(t, "127.0.0.1", certify(t, "ca", nil, time.Hour), time.Hour)
	var arrivals atomic.Int64
	second := serveTLS(t, counting(&arrivals, newRegisters()), own, &tls.Config{})
	for scheme, want := range map[string]string{"https:": ok, "http:": "not the URL of a node"} {
		location := strings.Replace(second, "https:", scheme, 1) + "/kv/k"
		first := serveTLS(t, replying(307, "", "Location", location), own, &tls.Config{})
		c := open(t, example+noTrial, first+"?cacert=ca.pem", second+"?cacert=ca.pem")
		expect(t, do(c, "put", "1"), want)
	}
	expect(t, arrivals.Load(), "1")
}
