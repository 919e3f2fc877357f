/** Adds a chance to switch goroutines before each of the user's locks. In WebAssembly, nothing else preempts them. */
import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { HOLD_IMPORT, type Source } from "../runtime.ts";
import { workFolder } from "../shared/cache.ts";
import { runTool } from "../shared/toolchain.ts";
import { withOverlay } from "./overlay.ts";
import { ADDED_FILE, MAELSTROM } from "./stacks.ts";

/** The end of one file in each package with a lock. */
const HOLD = `
//line ${ADDED_FILE}:1
//go:wasmimport ${HOLD_IMPORT.module} ${HOLD_IMPORT.name}
func _gyreHoldNs(place int32) int32

func _gyreHold() {
	ns := _gyreHoldNs(0)
	if ns == ${HOLD_IMPORT.askPlace} {
		var stack [16]uintptr
		var hash int32
		for _, pc := range stack[:_gyreRuntime.Callers(2, stack[:])] {
			hash = hash*16777619 + int32(pc)
		}
		ns = _gyreHoldNs(hash<<1 | 1)
	}
	if ns == ${HOLD_IMPORT.printStack} {
		_gyreDebug.PrintStack()
	}
	_gyreTime.Sleep(_gyreTime.Duration(ns))
}
`;

/**
 * Prints the changed files of a program as JSON. It only inserts statements, and no line
 * breaks. It is compiled for the language version of the user's module, so it has no generics.
 */
const REWRITER = String.raw`package main

import ("bytes"; "encoding/json"; "go/ast"; "go/importer"; "go/parser"; "go/token"; "go/types"; "io"; "log"; "os"; "os/exec"; "path/filepath"; "regexp")

var lock = regexp.MustCompile("\\.(Try)?R?Lock$|^\\(\\*sync\\.Map\\b|^(\\(\\*)?sync/atomic\\.")
var library = regexp.MustCompile(${JSON.stringify(MAELSTROM.source)})

func check(err error) {
	if err != nil { log.Fatal(err) }
}

func main() {
	log.SetFlags(0)
	list := exec.Command("go", append([]string{"list", "-buildvcs=false", "-deps", "-export", "-json"}, os.Args[1:]...)...)
	list.Stderr = os.Stderr
	listed, err := list.Output()
	check(err)
	set, exports, changed := token.NewFileSet(), map[string]string{}, map[string]string{}
	open := func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) }
	config := types.Config{Importer: importer.ForCompiler(set, "gc", open), Sizes: types.SizesFor("gc", "wasm"), Error: func(error) {}}
	for packages := json.NewDecoder(bytes.NewReader(listed)); packages.More(); {
		var p struct { ImportPath, Dir, Export string; Standard bool; GoFiles []string; Module *struct { Main bool; Replace *struct{ Version string } } }
		check(packages.Decode(&p))
		exports[p.ImportPath] = p.Export
		isOnDisk := p.Module == nil || p.Module.Main || p.Module.Replace != nil && p.Module.Replace.Version == ""
		if p.Standard || !isOnDisk || library.MatchString(p.ImportPath+".") { continue }
		var files []*ast.File
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(set, filepath.Join(p.Dir, name), nil, 0)
			check(err)
			files = append(files, file)
		}
		info := &types.Info{Uses: map[*ast.Ident]types.Object{}, Types: map[ast.Expr]types.TypeAndValue{}}
		config.Check(p.ImportPath, set, files, info) // the compiler has accepted it
		end := ${JSON.stringify(HOLD)}
		for _, file := range files {
			added, place := insertions(file, info), set.File(file.Package)
			if len(added) == 0 { continue }
			if end != "" { added[file.Name.End()] = "; import (_gyreRuntime \"runtime\"; _gyreDebug \"runtime/debug\"; _gyreTime \"time\")" }
			old, err := os.ReadFile(place.Name())
			check(err)
			var text []byte
			for i, b := range append(old, '\n') { text = append(append(text, added[place.Pos(i)]...), b) }
			changed[place.Name()], end = string(text)+end, ""
		}
	}
	check(json.NewEncoder(os.Stdout).Encode(changed))
}

func insertions(file *ast.File, info *types.Info) map[token.Pos]string {
	added := map[token.Pos]string{}
	var path []ast.Node
	ast.Inspect(file, func(node ast.Node) bool {
		if node == nil { path = path[:len(path)-1]; return true }
		path = append(path, node)
		for i := len(path) - 1; i > 0 && isLock(node, info); i-- {
			switch outer := path[i].(type) {
			case *ast.ForStmt: added[outer.Body.Lbrace+1] = "_gyreHold();"
			case *ast.RangeStmt: added[outer.Body.Lbrace+1] = "_gyreHold();"
			case *ast.DeferStmt: if outer.Call == node { added[outer.End()] = "; defer _gyreHold()"; return true }
			}
			if canPrecede(path[i], path[i-1]) { added[path[i].Pos()] = "_gyreHold();"; break }
		}
		return true
	})
	return added
}

func isLock(node ast.Node, info *types.Info) bool {
	switch node := node.(type) {
	case *ast.SendStmt: return true
	case *ast.UnaryExpr: return node.Op == token.ARROW
	case *ast.RangeStmt:
		if of := info.TypeOf(node.X); of != nil { _, isChannel := of.Underlying().(*types.Chan); return isChannel }
	case *ast.CallExpr:
		name, _ := node.Fun.(*ast.Ident)
		if selector, ok := node.Fun.(*ast.SelectorExpr); ok { name = selector.Sel }
		function, ok := info.Uses[name].(*types.Func)
		return ok && lock.MatchString(function.FullName())
	}
	return false
}

// canPrecede reports whether a statement may be inserted before a node.
func canPrecede(node, parent ast.Node) bool {
	switch node.(type) {
	case ast.Expr, *ast.CaseClause, *ast.CommClause: return false
	case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		if _, ok := parent.(*ast.LabeledStmt); ok { return false } // break and continue need the label
	}
	switch parent := parent.(type) {
	case *ast.BlockStmt, *ast.CaseClause, *ast.LabeledStmt: return true
	case *ast.CommClause: return node != parent.Comm
	}
	return false
}
`;

/**
 * Returns the new texts of the files that have locks, by their paths.
 *
 * @param inputs The arguments of `go build` that name the program.
 * @param env The variables for this system, and those for the program's.
 * @throws {BuildFailure}
 */
export async function filesWithSwitches(
  source: Source,
  inputs: readonly string[],
  env: Record<"host" | "target", Record<string, string>>,
): Promise<Map<string, string>> {
  // Only the user's version of Go can read its own compiled packages.
  const folder = workFolder(
    "go",
    await runTool(source, ["go", "version"]) + REWRITER,
  );
  const [main, tool] = [join(folder, "main.go"), join(folder, "rewriter.exe")];
  if (!existsSync(tool)) {
    const draft = `${tool}.${process.pid}`;
    await withOverlay(
      new Map([[main, REWRITER]]),
      (flags) =>
        runTool(source, ["go", "build", ...flags, "-o", draft, main], env.host),
    );
    renameSync(draft, tool);
  }
  const json = await runTool(source, [tool, ...inputs], env.target);
  return new Map(Object.entries(JSON.parse(json)));
}
