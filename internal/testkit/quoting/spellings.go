package quoting

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"strings"
)

// Spellings returns the ways in which the test programs quote a secret.
func Spellings(secret string) []string {
	var inUnicode string
	for _, r := range secret {
		inUnicode += fmt.Sprintf(`\u%04X`, r)
	}
	return []string{
		secret,
		secret[:len(secret)/2] + "...",
		strings.ReplaceAll(secret, "/", `\/`),
		strings.NewReplacer("/", "&#x2F;", "+", "&#43;").Replace(secret),
		inUnicode,
		url.QueryEscape(url.QueryEscape(secret)),
		base64.StdEncoding.EncodeToString([]byte("u:" + secret)),
		base64.URLEncoding.EncodeToString([]byte(":" + secret)),
		fmt.Sprintf("%x", secret),
	}
}
