package redact

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestSecretsAreFoundByTheirNames(t *testing.T) {
	for text, want := range map[string]string{
		"a --password=word --region=north":                             "a --password=*** --region=north",
		"a --db-password word -v":                                      "a --db-password *** -v",
		"a -pass 'two words' b":                                        "a -pass '***' b",
		`a --apiKey="two words" --authToken t0k3n9`:                    `a --apiKey="***" --authToken ***`,
		`a --secret=two\ words b`:                                      "a --secret=***",
		"env PGPASSWORD=word a":                                        "env PGPASSWORD=*** a",
		"sh -c 'a --requirepass word' b":                               "sh -c 'a --requirepass ***' b",
		"a --dsn 'host=db password=word'":                              "a --dsn 'host=db password=***'",
		"a --dsn=password=word":                                        "a --dsn=password=***",
		"Server=db;Pwd=word":                                           "Server=db;Pwd=***",
		"a root:word@tcp(db:3306)/shop":                                "a root:***@tcp(db:3306)/shop",
		"a --dsn=root:word@tcp(db:3306)/shop":                          "a --dsn=root:***@tcp(db:3306)/shop",
		"curl -u ann:word h":                                           "curl -u ann:*** h",
		"curl -H 'Authorization: Bearer word' h":                       "curl -H 'Authorization: Bearer ***",
		"a --auth --password=word --no-auth --pw word":                 "a --auth --password=*** --no-auth --pw ***",
		"a --password=--word":                                          "a --password=***",
		`{"user":"a","password": "word"}`:                              `{"user":"a","password": "***`,
		`{\"password\":\"word\"}`:                                      `{\"password\":\"***`,
		`{:user "a", :password "word"}`:                                `{:user "a", :password "***"}`,
		`{"mode":"secret","password":"word"}`:                          `{"mode":"secret","password":"***`,
		"{User:a Password:word}":                                       "{User:a Password:***",
		"a --password -word":                                           "a --password ***",
		`{"password":"ab\"word","a":1}`:                                `{"password":"***`,
		`{\"password\":\"ab\\\"word\",\"a\":1}`:                        `{\"password\":\"***`,
		"exec: mysql -h db --token=t0k3n9 -pword -e x":                 "exec: mysql -h db --token=*** -p*** -e x",
		"/usr/bin/mariadb-dump -p'two words' shop":                     "/usr/bin/mariadb-dump -p'***' shop",
		"mysql -pword --password=word":                                 "mysql -p*** --password=***",
		"Command '['mysql', '-uroot', '-pword']' failed":               "Command '['mysql', '-uroot', '-p***",
		`["redis-cli","-a","word"]`:                                    `["redis-cli","-a","***`,
		"['a', '--password', 'word']":                                  "['a', '--password', '***",
		"\"mysql\" -e 'begin; end' \\\n-pword":                         "\"mysql\" -e 'begin; end' \\\n-p***",
		"sshpass -pword ssh h":                                         "sshpass -p*** ssh h",
		"redis-cli ping && mysql -pword shop && cp -a x y":             "redis-cli ping && mysql -p*** shop && cp -a *** y",
		"mysql -e 'a' && redis-cli -a word && echo 'b' -pv":            "mysql -e 'a' && redis-cli -a *** && echo 'b' -p***",
		"mariadb-backup -pword | mongostat -p word | mysql8 -p',word'": "mariadb-backup -p*** | mongostat -p *** | mysql8 -p'***'",
		"['a', '--auth', '--password', 'word']":                        "['a', '--auth', '***",
		"['a', '--password', '-word']":                                 "['a', '--password', '***",
		"a -pass '--word'":                                             "a -pass '***'",
		"mongosh h/db?a=1&b=2 -p word":                                 "mongosh h/db?a=1&b=2 -p ***",
		"[mysql -e BEGIN; SELECT a || b\n; 2>&1 -pword -x]":            "[mysql -e BEGIN; SELECT a || b\n; 2>&1 -p*** -x]",
		"mysql -pword;mysql -pword":                                    "mysql -p*** -p***",
		`["redis-cli" "-a" "word"] ["a" "--password" "word"]`:          `["redis-cli" "-a" "***`,
		`[\"a\",\"--password\",\"word\"]`:                              `[\"a\",\"--password\",\"***`,
		`[\"mysql\",\"-pword\"]`:                                       `[\"mysql\",\"-p***`,
		"sshpass -p'two words' ssh h":                                  "sshpass -p'***' ssh h",
		"/bin/cqlsh.py h -p word":                                      "/bin/cqlsh.py h -p ***",
		"mongosh-2.1.1 -p word":                                        "mongosh-2.1.1 -p ***",
		"[\n 'mongosh',\n '-p',\n 'word',\n '--pw',\n 'word'\n]":       "[\n 'mongosh',\n '-p',\n '***",
		"[mysql, -uroot, -pword]":                                      "[mysql, -uroot, -p***",
		"[redis-cli, -a, word, --password, word]":                      "[redis-cli, -a, ***",
		"ran with --auth, password='word'":                             "ran with --auth, password='***'",
		"[a, --auth, PGPASSWORD='word']":                               "[a, --auth, ***",
		"sshpass -p'word...":                                           "sshpass -p'***",
		"redis-cli -a'word' ping":                                      "redis-cli -a'***' ping",
		`["a","--password","wo\"rd"]`:                                  `["a","--password","***`,
		"mongosh -u ann -p word":                                       "mongosh -u ann -p ***",
		"redis-cli -p 6379 -a word ping":                               "redis-cli -p 6379 -a *** ping",
		`cannot start "a --password=word": no such file`:               `cannot start "a --password=***": no such file`,
		"['a', '--password=two words'] failed\n":                       "['a', '--password=***\n",
		"{'user': 'a', 'password': 'word'}":                            "{'user': 'a', 'password': '***",
		"missing --password, please give one":                          "missing --password, ***", // Java prints a list in this way
		"['mysql', '-p', 'shop']":                                      "['mysql', '-p', '***",
		"invalid password: too short":                                  "invalid password: ***",
		"a --password 123456":                                          "a --password ***",
	} {
		if got := Command(text); got != want || Command(got) != got {
			t.Errorf("%q became %q, and then %q; want %q", text, got, Command(got), want)
		}
	}
}

// Errors print arguments in any notation, and a password may have any character.
func TestNoPartOfAPasswordShowsInAnyNotation(t *testing.T) {
	inJSON := func(v any) string { text, _ := json.Marshal(v); return string(text) }
	indented := func(v any) string { text, _ := json.MarshalIndent(v, "", "  "); return string(text) }
	joined := func(before, between, after string) func([]string) string {
		return func(words []string) string { return before + strings.Join(words, between) + after }
	}
	notations := []func([]string) string{
		joined("", " ", ""), joined("", ",", ""), joined("[", ", ", "]"), joined("['", "', '", "']"), joined("", "\t", ""),
		joined("- ", "\n- ", "\n"), joined("- ", " - ", ""), joined("", " \\\n  ", ""), joined("", "\n", ""),
		joined("", "|", ""), joined("`", "` `", "`"), joined("<a>", "</a><a>", "</a>"),
		func(words []string) string { return fmt.Sprintf("%q", words) },
		func(words []string) string { return inJSON(words) },
		func(words []string) string { return indented(words) },
	}
	commands := []string{"a --password X", "a --password=X", "env PGPASSWORD=X a", "mysql -pX", "mysql: -pX", "mysqldump.exe -pX",
		"mongo3.6 -p X", "mongo-4.4 -p X", "mongo.sh -p X", "redis-cli -a X", "curl -u ann:X", "a --auth --pw X"}
	for _, password := range []string{"Zq8vT3mK", `Zq8v"T3mK`, "Zq8v'T3mK", `Zq8v\T3mK`, "Zq8v,T3mK", "'Zq8vT3mK"} {
		for _, command := range commands {
			words := strings.Fields(strings.Replace(command, "X", password, 1) + " -h db")
			for _, write := range notations {
				plain := "failed: " + write(words)
				for _, text := range []string{plain, inJSON(plain), inJSON(inJSON(plain))} {
					got := Recorded(text)
					if strings.Contains(got, "Zq8v") || strings.Contains(got, "T3mK") || Recorded(got) != got {
						t.Errorf("%s became %s, and then %s", text, got, Recorded(got))
					}
				}
			}
		}
	}
}

func TestFieldsOfOtherLanguagesLoseTheirSecrets(t *testing.T) {
	for _, text := range []string{
		`{ user: 'a', password: 'X' }`, `env: { PGPASSWORD: 'X' }`, `{"PGPASSWORD"=>"X"}`, `{:env {"PGPASSWORD" "X"}}`,
		`{:db/password "X"}`, `map[password:X user:a]`, `{'password': b'X'}`, `[b'a', b'--token', b'X']`,
		`{\'password\': \'X\'}`, `{"password": "X...`, `{:password "X...`, `{"Authorization":"Bearer X"}`,
		`map[Authorization:[Bearer X]]`, `Authorization: Bearer "X"`, `curl -su ann:X`, `curl -uann:X`,
		`a --password 'a'"'"' X' b`, `redis-cli -a -X ping`, `mysql_secure_installation -pX`, `cqlsh5 -p X`,
		`{User:"a", Password:"a X"}`,
		`a --token=` + strings.Repeat("a", 1000) + "X b",
	} {
		if got := Recorded(strings.Replace(text, "X", "Zq8vT3mK", 1)); strings.Contains(got, "Zq8v") {
			t.Errorf("%s became %s", text, got)
		}
	}
}

func TestAnyTextCanBeFiltered(t *testing.T) {
	pieces := []string{"--password", "password", "token", "mysql ", "mongosh ", "-p", "-u", "=", ":", " ", " ", ",", "'", `"`, `\`, "\n",
		"-", "b", "é", "x1", Mask, "]"}
	random := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		var text string
		for range 1 + random.IntN(8) {
			text += pieces[random.IntN(len(pieces))]
		}
		if got := Recorded(text); got != text && !strings.Contains(got, Mask) || !utf8.ValidString(got) {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func TestOtherFlagsStayReadable(t *testing.T) {
	for _, text := range []string{
		"a --password-file pw.txt --max-tokens 500 --bypass=cache --passes 3 --key users",
		"a --auth --port 7000 --auth=off",
		"psql --password -h db",
		`a --password '' --host db password="" host=db`,
		`GET /auth "HTTP/1.1" 200`,
		"sh -c 'psql --no-password; echo' x",
		`sh -c 'a --password "$PW"|tee x'`,
		`sh -c "a --password \"$PW\" -v"`,
		"a --user-db=h:5432 -u http://h:1",
		`{"password":"","token":"17","a":1}`,
		`a --password \`,
		"psql -p5432 && mysql -p shop",
		"./mongo-adapter -p 27017 && ./mysql-adapter -prefix t && ssh mongo1 -p 2222",
		"./adapter mysql://h/db -prefix t && ./mysql/adapter -port 1",
		"unknown flag '--token'.",
		"mysql_adapter -port=3306 && redis-adapter -a h:6379",
		"pinyon-mysql -port=3306",
		`sh -c 'a --password=$PW --token "${TOKEN}"'`,
		"stale write with token=17",
		"a --auth basic --option auth=scram --require-auth no",
		"this is no pass: linearizability was not checked",
		`oracle fencing-token: operations lack the hint "token": expected an integer`,
		"open /run/secrets/password: no such file",
		"a http://auth:8080/x http://h?token=$TOKEN&x=1",
		`{"check":"pass","node":"n1"}`,
		`unknown field "secret"; did you mean "set"?`,
	} {
		if got := Command(text); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}

// A program may print the arguments that it was given.
func TestSecretsOfFieldsAndHeadersAreLearned(t *testing.T) {
	for argument, want := range map[string]string{
		`{"password":"hunter2"}`: "hunter2", "Authorization: Token s3cretvalue": "s3cretvalue",
		"Authorization:Token s3cretvalue": "s3cretvalue", "Authorization: Bearer s3cretvalue": "s3cretvalue",
	} {
		if got := InArguments([]string{"a", argument}); !slices.Contains(got, want) {
			t.Errorf("%s has the secrets %q", argument, got)
		}
		if got := Command(Strict(argument)); strings.Contains(got, want) {
			t.Errorf("%s became %s", argument, got)
		}
	}
}

func TestNamedArgumentsAreLearned(t *testing.T) {
	got := InArguments([]string{"a", "--password", "the first", "--token=s3c'ond", "--region", "north", "--pass", "2",
		"mysql", "-p$PW", "mysql", "-pZq8v", "{'password': 'host'"})
	if want := []string{"Zq8v", "the first", "s3c'ond"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRecordedTextLosesOnlyItsSecrets(t *testing.T) {
	for text, want := range map[string]string{
		`{"url":"http://n1:80/kv?user=a@b","code":503}`:                                      `{"url":"http://***@b","code":503}`,
		"https://app:12/word@h":                                                              "https://***@h",
		"pg://app:12/word@db/x":                                                              "pg://***@db/x",
		"pg://app:12/ab?word@db/x":                                                           "pg://***@db/x",
		"GET http://n1/users/ann@example.com: refused":                                       "GET http://n1/users/ann@example.com: refused",
		"(see http://h/x?consistency=linearizable&key=account-17).":                          "(see http://h/x?consistency=linearizable&key=account-17).",
		"pg://h/db?api_key=123456789&pw=word&x=1":                                            "pg://h/db?api_key=***&pw=***&x=1",
		"https://h/#access_token=word":                                                       "https://h/#access_token=***",
		`login {"password":"word\"} refused`:                                                 `login {"password":"***`,
		`{\"password\":\"word\\\\\",\"a\":1}`:                                                `{\"password\":\"***`,
		"https://h/x?t=eyJhbGci.eyJzdWIi.SflKxw&code=Zq8vT3mK~xW5 failed":                    "https://h/x?t=***&code=*** failed",
		"https://app:/word@h and https://app:7/word@h":                                       "https://***@h and https://***@h",
		"https://h/?Sig=word&to=/y?pw=word&a=b#token=abc":                                    "https://h/?Sig=***&to=/y?pw=***&a=b#token=***",
		"https://h/?pw=#word&api_key=ab?cd&key=Zq8v#T3mKxW5aa77":                             "https://h/?pw=***&api_key=***&key=***",
		"pg://app:/word@db":                                                                  "pg://***@db",
		"pg://app:a@b?c@db":                                                                  "pg://***@db",
		"https://h/x?sig=hunter2&key=12345678901&n=1234567&node=n1&sslmode=require: refused": "https://h/x?sig=***&key=***&n=1234567&node=n1&sslmode=require: refused",
		`{"url":"pg://app:a/b@c@db/x","code":503}`:                                           `{"url":"pg://***@db/x","code":503}`,
		"pg://ann@srv:word@db/shop":                                                          "pg://***@db/shop",
		"https://t0ken@h/x?k=1&token=word failed":                                            "https://***@h/x?k=1&token=*** failed",
	} {
		if got := Recorded(text); got != want {
			t.Errorf("%s became %s, want %s", text, got, want)
		}
	}
}
