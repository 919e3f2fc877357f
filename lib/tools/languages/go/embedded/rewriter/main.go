// The rewriter inserts code into a program, and prints the changed files as JSON. It inserts no line
// breaks, so the user's lines keep their numbers.
//
// Its first argument is "count" for line counters, "switch" for a call of _gyreHold before each
// lock, or "record" to record the locks that calls leave held. The others name the program, as for
// go build, and may start with an overlay. The variable GYRE_CODE has the code that the insertions
// call, and GYRE_LIBRARY matches the symbols of a library that stays as it is.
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
const heldImports = `; import (_gyreRuntime "runtime"; _gyreSync "sync")`

var lock = regexp.MustCompile(`\.(Try)?R?Lock$|^\(\*sync\.Map\b|^(\(\*)?sync/atomic\.`)
var library = regexp.MustCompile(os.Getenv("GYRE_LIBRARY"))
var set = token.NewFileSet()
var overlay struct{ Replace map[string]string }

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

// read returns the text that the compiler sees at a path.
func read(path string) []byte {
	if other, ok := overlay.Replace[path]; ok {
		path = other
	}
	text, err := os.ReadFile(path)
	check(err)
	return text
}

func main() {
	log.SetFlags(0)
	mode, program := os.Args[1], os.Args[2:]
	if program[0] == "-overlay" {
		check(json.Unmarshal(read(program[1]), &overlay))
	}
	changed := map[string]string{}
	switch mode {
	case "count":
		for _, p := range listPackages(program) {
			addCounters(p.ownFiles(), changed)
		}
	case "switch":
		addCodeAtLocks(program, holdInsertions, holdImports, changed)
	case "record":
		addCodeAtLocks(program, heldInsertions, heldImports, changed)
	}
	check(json.NewEncoder(os.Stdout).Encode(changed))
}

// listPackages returns the packages of a program, each after its imports.
func listPackages(args []string) (packages []listedPackage) {
	const fields = "-json=ImportPath,Dir,Export,Standard,GoFiles,Module"
	list := exec.Command("go", append([]string{"list", "-buildvcs=false", "-deps", fields}, args...)...)
	list.Stderr = os.Stderr
	listed, err := list.Output()
	check(err)
	for decoder := json.NewDecoder(bytes.NewReader(listed)); decoder.More(); {
		var p listedPackage
		check(decoder.Decode(&p))
		packages = append(packages, p)
	}
	return packages
}

// ownFiles parses the files of a package, if it is the user's code.
func (p listedPackage) ownFiles() (files []*ast.File) {
	if !p.isOwn() {
		return nil
	}
	for _, name := range p.GoFiles {
		path := filepath.Join(p.Dir, name)
		file, err := parser.ParseFile(set, path, read(path), 0)
		check(err)
		files = append(files, file)
	}
	return files
}

// addCodeAtLocks puts the new texts of the files that have locks into changed.
func addCodeAtLocks(
	program []string,
	insertions func(*ast.File, *types.Info) map[token.Pos]string,
	imports string,
	changed map[string]string,
) {
	exports := map[string]string{}
	open := func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) }
	config := types.Config{
		Importer: importer.ForCompiler(set, "gc", open),
		Sizes:    types.SizesFor("gc", "wasm"),
		Error:    func(error) {},
	}
	info := &types.Info{
		Uses:       map[*ast.Ident]types.Object{},
		Types:      map[ast.Expr]types.TypeAndValue{},
		Selections: map[*ast.SelectorExpr]*types.Selection{},
	}
	var own [][]*ast.File
	for _, p := range listPackages(append([]string{"-export"}, program...)) {
		exports[p.ImportPath] = p.Export
		files := p.ownFiles()
		config.Check(p.ImportPath, set, files, info) // the compiler has accepted it
		for _, file := range files {
			findHandovers(file, info)
		}
		own = append(own, files)
	}
	for _, files := range own {
		end := os.Getenv("GYRE_CODE")
		for _, file := range files {
			added, place := insertions(file, info), set.File(file.Package)
			if len(added) == 0 {
				continue
			}
			if end != "" {
				added[file.Name.End()] = imports
			}
			changed[place.Name()], end = textWith(added, place)+end, ""
		}
	}
}

// textWith returns the text of a file with its insertions.
func textWith(added map[token.Pos]string, file *token.File) string {
	var text []byte
	for i, b := range append(read(file.Name()), '\n') {
		text = append(append(text, added[file.Pos(i)]...), b)
	}
	return string(text)
}

// walk visits each node of a file. A path ends with the node, after its ancestors.
func walk(file *ast.File, visit func(path []ast.Node)) {
	var path []ast.Node
	ast.Inspect(file, func(node ast.Node) bool {
		if node == nil {
			path = path[:len(path)-1]
			return true
		}
		path = append(path, node)
		visit(path)
		return true
	})
}

// holdInsertions returns the code to insert at each position of a file.
func holdInsertions(file *ast.File, info *types.Info) map[token.Pos]string {
	added := map[token.Pos]string{}
	walk(file, func(path []ast.Node) {
		node := path[len(path)-1]
		for i := len(path) - 1; i > 0 && isLock(node, info); i-- {
			switch outer := path[i].(type) {
			case *ast.ForStmt:
				added[outer.Body.Lbrace+1] = "_gyreHold();"
			case *ast.RangeStmt:
				added[outer.Body.Lbrace+1] = "_gyreHold();"
			case *ast.DeferStmt:
				if outer.Call == node {
					added[outer.End()] = "; defer _gyreHold()"
					return
				}
			}
			if canPrecede(path[i], path[i-1]) {
				added[path[i].Pos()] = "_gyreHold();"
				break
			}
		}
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
