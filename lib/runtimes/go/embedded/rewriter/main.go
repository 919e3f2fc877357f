// The rewriter inserts a call of _gyreHold before each lock of a program, and prints the changed
// files as JSON. It inserts no line breaks, so the user's lines keep their numbers.
//
// Its arguments name the program, as for go build. The variable GYRE_HOLD has the code of
// _gyreHold, and GYRE_LIBRARY matches the symbols of a library that stays as it is.
//
// It is compiled for the language version of the user's module, so it has no generics.
package main

import (
	"bytes"
	"encoding/json"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
)

const holdImports = `; import (_gyreRuntime "runtime"; _gyreDebug "runtime/debug"; _gyreTime "time")`

var lock = regexp.MustCompile(`\.(Try)?R?Lock$|^\(\*sync\.Map\b|^(\(\*)?sync/atomic\.`)
var library = regexp.MustCompile(os.Getenv("GYRE_LIBRARY"))

// listedPackage is a package in the output of go list.
type listedPackage struct {
	ImportPath, Dir, Export string
	Standard                bool
	GoFiles                 []string
	Module                  *struct {
		Main    bool
		Replace *struct{ Version string }
	}
}

// isOwn reports whether the package is the user's code.
func (p listedPackage) isOwn() bool {
	isOnDisk := p.Module == nil || p.Module.Main ||
		p.Module.Replace != nil && p.Module.Replace.Version == ""
	return !p.Standard && isOnDisk && !library.MatchString(p.ImportPath+".")
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	log.SetFlags(0)
	args := []string{"list", "-buildvcs=false", "-deps", "-export", "-json"}
	list := exec.Command("go", append(args, os.Args[1:]...)...)
	list.Stderr = os.Stderr
	listed, err := list.Output()
	check(err)
	set, exports, changed := token.NewFileSet(), map[string]string{}, map[string]string{}
	open := func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) }
	config := types.Config{
		Importer: importer.ForCompiler(set, "gc", open),
		Sizes:    types.SizesFor("gc", "wasm"),
		Error:    func(error) {},
	}
	for packages := json.NewDecoder(bytes.NewReader(listed)); packages.More(); {
		var p listedPackage
		check(packages.Decode(&p))
		exports[p.ImportPath] = p.Export
		if !p.isOwn() {
			continue
		}
		var files []*ast.File
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(set, filepath.Join(p.Dir, name), nil, 0)
			check(err)
			files = append(files, file)
		}
		info := &types.Info{
			Uses:  map[*ast.Ident]types.Object{},
			Types: map[ast.Expr]types.TypeAndValue{},
		}
		config.Check(p.ImportPath, set, files, info) // the compiler has accepted it
		end := os.Getenv("GYRE_HOLD")
		for _, file := range files {
			added, place := insertions(file, info), set.File(file.Package)
			if len(added) == 0 {
				continue
			}
			if end != "" {
				added[file.Name.End()] = holdImports
			}
			changed[place.Name()], end = textWith(added, place)+end, ""
		}
	}
	check(json.NewEncoder(os.Stdout).Encode(changed))
}

// textWith returns the text of a file with its insertions.
func textWith(added map[token.Pos]string, file *token.File) string {
	old, err := os.ReadFile(file.Name())
	check(err)
	var text []byte
	for i, b := range append(old, '\n') {
		text = append(append(text, added[file.Pos(i)]...), b)
	}
	return string(text)
}

// insertions returns the code to insert at each position of a file.
func insertions(file *ast.File, info *types.Info) map[token.Pos]string {
	added := map[token.Pos]string{}
	var path []ast.Node
	ast.Inspect(file, func(node ast.Node) bool {
		if node == nil {
			path = path[:len(path)-1]
			return true
		}
		path = append(path, node)
		for i := len(path) - 1; i > 0 && isLock(node, info); i-- {
			switch outer := path[i].(type) {
			case *ast.ForStmt:
				added[outer.Body.Lbrace+1] = "_gyreHold();"
			case *ast.RangeStmt:
				added[outer.Body.Lbrace+1] = "_gyreHold();"
			case *ast.DeferStmt:
				if outer.Call == node {
					added[outer.End()] = "; defer _gyreHold()"
					return true
				}
			}
			if canPrecede(path[i], path[i-1]) {
				added[path[i].Pos()] = "_gyreHold();"
				break
			}
		}
		return true
	})
	return added
}

func isLock(node ast.Node, info *types.Info) bool {
	switch node := node.(type) {
	case *ast.SendStmt:
		return true
	case *ast.UnaryExpr:
		return node.Op == token.ARROW
	case *ast.RangeStmt:
		if of := info.TypeOf(node.X); of != nil {
			_, isChannel := of.Underlying().(*types.Chan)
			return isChannel
		}
	case *ast.CallExpr:
		name, _ := node.Fun.(*ast.Ident)
		if selector, ok := node.Fun.(*ast.SelectorExpr); ok {
			name = selector.Sel
		}
		function, ok := info.Uses[name].(*types.Func)
		return ok && lock.MatchString(function.FullName())
	}
	return false
}

// canPrecede reports whether a statement may be inserted before a node.
func canPrecede(node, parent ast.Node) bool {
	switch node.(type) {
	case ast.Expr, *ast.CaseClause, *ast.CommClause:
		return false
	case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		if _, ok := parent.(*ast.LabeledStmt); ok {
			return false // break and continue need the label
		}
	}
	switch parent := parent.(type) {
	case *ast.BlockStmt, *ast.CaseClause, *ast.LabeledStmt:
		return true
	case *ast.CommClause:
		return node != parent.Comm
	}
	return false
}
