package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The overview follows a write, a check and a login function by function, so a renamed function or type must be renamed there too.
func TestOverviewNamesExistingFunctions(t *testing.T) {
	t.Parallel()
	declared := declarations(t)
	overview := readFile(t, "docs/contributors/design/README.md")

	named := regexp.MustCompile("`([a-z]+(?:\\.\\w+){1,2})`").FindAllStringSubmatch(overview, -1)
	if len(named) < 30 {
		t.Fatalf("the overview names %d functions, want at least 30", len(named))
	}
	for _, found := range named {
		if kind := declared[found[1]]; kind != token.FUNC && kind != token.TYPE {
			t.Errorf("the overview names %s, which is no function or type", found[1])
		}
	}
}

func TestGlossaryNamesExistingDeclarations(t *testing.T) {
	t.Parallel()
	declared := declarations(t)
	glossary, _, _ := strings.Cut(readFile(t, "account/doc.go"), "# Phases of a rotation")

	terms := regexp.MustCompile(`(?m)^//\t(\w.*?)  .* (\S+)$`).FindAllStringSubmatch(glossary, -1)
	if len(terms) < 60 {
		t.Fatalf("the glossary has %d terms, want at least 60", len(terms))
	}
	for _, found := range terms {
		term, name := found[1], found[2]
		if declared[name] == token.ILLEGAL && declared["account."+name] == token.ILLEGAL {
			t.Errorf("the glossary gives %s for %q, which is not declared", name, term)
		}
	}
}

// declarations returns the keyword of each declaration of the engine and the agent, by a name such as "account.Judge" or
// "lockout.Ledger.Revision". A field has token.VAR.
func declarations(t *testing.T) map[string]token.Token {
	t.Helper()
	declared := map[string]token.Token{}
	for _, folder := range []string{"account", "account/*", "agent/*", "backend", "oracle", "rotation", "rotation/*"} {
		paths, _ := filepath.Glob(filepath.Join(root, folder, "*.go")) // the patterns are well-formed
		for _, path := range paths {
			if strings.HasSuffix(path, "_test.go") {
				continue
			}

			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			addDeclarations(declared, file)
		}
	}
	return declared
}

func addDeclarations(declared map[string]token.Token, file *ast.File) {
	prefix := file.Name.Name + "."
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			declared[prefix+receiverPrefix(node)+node.Name.Name] = token.FUNC
			return false
		case *ast.ValueSpec:
			for _, name := range node.Names {
				declared[prefix+name.Name] = token.VAR
			}
		case *ast.TypeSpec:
			declared[prefix+node.Name.Name] = token.TYPE
			if structure, ok := node.Type.(*ast.StructType); ok {
				for _, field := range structure.Fields.List {
					for _, name := range field.Names {
						declared[prefix+node.Name.Name+"."+name.Name] = token.VAR
					}
				}
			}
		}
		return true
	})
}

// receiverPrefix returns the type of a method's receiver followed by a dot, or "" for a function.
func receiverPrefix(function *ast.FuncDecl) string {
	if function.Recv == nil {
		return ""
	}
	return strings.TrimPrefix(types.ExprString(function.Recv.List[0].Type), "*") + "."
}
