package cmd

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// jsonDocuments are the package and the type of each JSON document that Pinyon promises to keep.
var jsonDocuments = map[string][2]string{
	"check":    {"consistency/report", "document"}, // also of report --as json, and a run's verdict.json
	"simulate": {"harness/simulate", "Result"},
	"proof":    {"engine/verify", "File"},
	"schedule": {"faultnet", "headerLine"},
	"step":     {"faultnet", "stepLine"},
	"fault":    {"harness", "Evidence"},
	"result":   {"harness", "CaseResult"},
	"settings": {"cmd/internal/sweep", "sweepSettings"},
	"planned":  {"cmd/internal/sweep", "sweepPlan"},
	"sweep":    {"consistency/report", "sweepDocument"}, // of report --as json
	"summary":  {"consistency/report", "storedRun"},     // a run's summary.json
	"cut":      {"internal/pipeline/segments", "Cut"},   // the first line of a continuous run's history-head.gz
	"probe":    {"cmd/internal/probe", "Report"},
	"pair":     {"consistency/report", "RacePair"}, // of race --json
	"request":  {"harness/adapter", "Request"},
	"reply":    {"harness/adapter", "reply"},
}

// Some fields are too rare to appear in recorded output, so this reads the
// declarations. A field keeps its place and type, and does not become optional.
func TestCompatJSONFields(t *testing.T) {
	w := fieldWalk{t: t, packages: map[string]map[string]declaredType{}}
	for name, d := range jsonDocuments {
		w.named(name, "", d[0], d[1])
	}
	var implied []string
	for _, fact := range w.facts {
		implied = append(implied, fact+" optional")
	}
	eachBaseline(t, "fields.txt", func(t *testing.T, dir string) { keepsFacts(t, dir+"/fields.txt", w.facts, implied...) })
}

// declaredType is the declaration of a type, and where it stands.
type declaredType struct {
	ast.Expr
	pkg  string
	file *ast.File
	text bool // it has a method MarshalText
}

// fieldWalk lists what encoding/json writes for a type, as "path type [optional]".
// Most of these types are unexported, and so out of the reach of reflection.
type fieldWalk struct {
	t        *testing.T
	packages map[string]map[string]declaredType
	within   []string // the types being walked, as one may contain itself
	facts    []string
}

var numberType = regexp.MustCompile(`^(u?int\d*|float\d+|byte|rune|Duration)$`)

func (w *fieldWalk) named(at, optional, pkg, name string) {
	d, ok := w.declarations(pkg)[name]
	switch {
	case !ok:
		w.facts = append(w.facts, at+" "+numberType.ReplaceAllString(name, "number")+optional)
	case d.text:
		w.facts = append(w.facts, at+" string"+optional)
	case slices.Contains(w.within, pkg+"."+name):
		w.facts = append(w.facts, at+" object"+optional)
	default:
		w.within = append(w.within, pkg+"."+name)
		w.walk(at, optional, d, d.Expr)
		w.within = w.within[:len(w.within)-1]
	}
}

func (w *fieldWalk) walk(at, optional string, in declaredType, typ ast.Expr) {
	switch typ := typ.(type) {
	case *ast.Ident:
		w.named(at, optional, in.pkg, typ.Name)
	case *ast.SelectorExpr:
		for _, spec := range in.file.Imports {
			pkg, _ := strconv.Unquote(spec.Path.Value)
			name := path.Base(pkg)
			if spec.Name != nil {
				name = spec.Name.Name
			}
			if name == typ.X.(*ast.Ident).Name {
				w.named(at, optional, strings.TrimPrefix(pkg, "pinyon/"), typ.Sel.Name)
			}
		}
	case *ast.StarExpr:
		w.walk(at, optional, in, typ.X)
	case *ast.ArrayType:
		w.facts = append(w.facts, at+" array"+optional)
		w.walk(at+"[]", "", in, typ.Elt)
	case *ast.MapType:
		w.facts = append(w.facts, at+" object"+optional)
		w.walk(at+".*", "", in, typ.Value)
	case *ast.StructType:
		w.facts = append(w.facts, at+" object"+optional)
		for _, f := range typ.Fields.List {
			w.field(at, in, f)
		}
	default:
		w.t.Errorf("%s: cannot tell how a %T is written", at, typ)
	}
}

func (w *fieldWalk) field(at string, in declaredType, f *ast.Field) {
	var tag, optional string
	if f.Tag != nil {
		tag = reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get("json")
	}
	name, options, _ := strings.Cut(tag, ",")
	if strings.Contains(options, "omit") {
		optional = " optional"
	}
	switch {
	case tag == "-":
	case f.Names == nil && name == "":
		w.walk(at, " optional", in, f.Type) // embedded; the outer type says whether the object is optional
	case f.Names == nil:
		w.walk(at+"."+name, optional, in, f.Type)
	default:
		for _, n := range f.Names {
			if n.IsExported() {
				w.walk(at+"."+cmp.Or(name, n.Name), optional, in, f.Type)
			}
		}
	}
}

// declarations returns the types of a package of this module, and none for any other.
func (w *fieldWalk) declarations(pkg string) map[string]declaredType {
	if types, ok := w.packages[pkg]; ok {
		return types
	}
	types := map[string]declaredType{}
	names, _ := filepath.Glob("../" + pkg + "/*.go")
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			w.t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.TypeSpec:
				types[n.Name.Name] = declaredType{n.Type, pkg, file, types[n.Name.Name].text}
			case *ast.FuncDecl:
				if n.Name.Name == "MarshalText" {
					types[n.Recv.List[0].Type.(*ast.Ident).Name] = declaredType{text: true}
				}
				return false
			}
			return true
		})
	}
	w.packages[pkg] = types
	return types
}
