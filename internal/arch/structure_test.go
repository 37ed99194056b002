package arch_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// goFiles returns the text of every Go file by its path in the repository.
func goFiles(t *testing.T) map[string]string {
	t.Helper()
	root, files := os.DirFS(moduleRoot(t)), map[string]string{}
	err := fs.WalkDir(root, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasPrefix(name, ".") {
			return err
		}
		text, err := fs.ReadFile(root, name)
		files[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// Promoted methods count if the embedded type is in this repository.
func TestMethodsPerType(t *testing.T) {
	t.Parallel()
	methods, embedded := map[string]int{}, map[string][]string{}
	for name, text := range goFiles(t) {
		if strings.HasSuffix(name, "_test.go") || strings.HasSuffix(path.Dir(name), "test") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		typeName := func(e ast.Expr) string {
			base, _, _ := strings.Cut(strings.TrimPrefix(types.ExprString(e), "*"), "[")
			if strings.Contains(base, ".") {
				return base
			}
			return path.Base(path.Dir(name)) + "." + base
		}
		for node := range ast.Preorder(file) {
			switch n := node.(type) {
			case *ast.FuncDecl:
				if n.Recv != nil {
					methods[typeName(n.Recv.List[0].Type)]++
				}
			case *ast.TypeSpec:
				if s, ok := n.Type.(*ast.StructType); ok {
					for _, field := range s.Fields.List {
						if field.Names == nil {
							embedded[typeName(n.Name)] = append(embedded[typeName(n.Name)], typeName(field.Type))
						}
					}
				}
			}
		}
	}
	var count func(string) int
	count = func(name string) int {
		n := methods[name]
		for _, inner := range embedded[name] {
			n += count(inner)
		}
		return n
	}
	for name := range methods {
		if n, limit := count(name), 80; n > limit {
			t.Errorf("%s has %d methods, want at most %d", name, n, limit)
		}
	}
}

func TestEngineBoundaries(t *testing.T) {
	t.Parallel()
	files := goFiles(t)
	for _, rule := range []struct {
		name, files, pattern string
		limit                int
		distinct             bool
	}{
		{"uses of storage outside the store", `^(backend|plugin|rotation(/tokens|/jobs|/sweep)?)/\w+\.go`, `[sS]torage(View)?\.(Get|Put|Delete|List)\(`, 0, false},
		{"writes to storage (Tx.write, and five of the audit record)", `^rotation/`, `disk\.write\(`, 6, false},
		{"other writes to storage (the probe puts a key and deletes it)", `^rotation/`, `disk\.(put|delete)\(`, 2, false},
		{"updates and logins in backend", `^backend/\w+\.go`, `store\.Tx\b|Store\(\)\.(Update|Save|Load|\w+Ledger)|LoginContext`, 0, false},
		{"calls of Reschedule", `^(rotation|backend)/`, `\.Reschedule(All)?\(`, 2, false},
		{"places that pass the engine on (one is the scheduler)", `^rotation/engine\.go`, `([({]|[,:] )e[,)}]`, 1, false},
		{"fields that hold the engine", `^rotation/`, `(?m)^\t(\w+ +)?\*Engine\b`, 0, false},
		{"members of Engine that backend uses", `^backend/\w+\.go`, `\.engine\.\w+`, 35, true},
	} {
		inScope, pattern := regexp.MustCompile(rule.files), regexp.MustCompile(rule.pattern)
		var found []string
		for name, text := range files {
			if inScope.MatchString(name) && !strings.HasSuffix(name, "_test.go") {
				found = append(found, pattern.FindAllString(text, -1)...)
			}
		}
		if slices.Sort(found); rule.distinct {
			found = slices.Compact(found)
		}
		if len(found) > rule.limit || rule.limit > 0 && len(found) == 0 {
			t.Errorf("%s: found %d, the limit is %d: %q", rule.name, len(found), rule.limit, found)
		}
	}
}

func TestExemptionsNameEnabledLinters(t *testing.T) {
	t.Parallel()
	config, err := fs.ReadFile(os.DirFS(moduleRoot(t)), ".golangci.yml")
	if err != nil {
		t.Fatal(err)
	}
	exemption := regexp.MustCompile(`//nolint:([\w,]+)`)
	for name, text := range goFiles(t) {
		for _, match := range exemption.FindAllStringSubmatch(text, -1) {
			for linter := range strings.SplitSeq(match[1], ",") {
				if !strings.Contains(string(config), "\n    - "+linter+" ") {
					t.Errorf("%s has an exemption from %s, which is not enabled", name, linter)
				}
			}
		}
	}
}
