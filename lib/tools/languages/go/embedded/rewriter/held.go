// This file finds the Locks and Unlocks that a call must balance, and reports them to ../held.

package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"strings"
)

var mutexMethod = regexp.MustCompile(`^\(\*sync\.(RW)?Mutex\)\.R?(Lock|Unlock)$`)

// handedOver has the names of the mutexes that some function unlocks without having locked them.
// A call may rightly return with such a mutex held. The name "" stands for any mutex.
var handedOver = map[string]bool{}

// findHandovers adds a file's mutexes to handedOver.
func findHandovers(file *ast.File, info *types.Info) {
	walk(file, func(path []ast.Node) {
		method, ok := path[len(path)-1].(*ast.SelectorExpr)
		if !ok || info.Selections[method] == nil || !strings.HasSuffix(method.Sel.Name, "Unlock") {
			return
		}
		f, ok := info.Uses[method.Sel].(*types.Func)
		mayBeMutex := ok && (mutexMethod.MatchString(f.FullName()) ||
			types.IsInterface(f.Type().(*types.Signature).Recv().Type()))
		if mayBeMutex && !followsLock(path) {
			_, _, name := mutexOf(method, info)
			handedOver[name] = true
		}
	})
}

// followsLock reports whether the Unlock at the end of a path is a statement that its own call
// reaches only after the matching Lock.
func followsLock(path []ast.Node) bool {
	unlock := path[len(path)-1].(*ast.SelectorExpr)
	if methodOf(path[len(path)-3]) != unlock || !canPrecede(path[len(path)-3], path[len(path)-4]) {
		return false
	}
	text := types.ExprString(unlock)
	for i, top := len(path)-1, functionAt(path); i > top; i-- {
		var earlier []ast.Stmt
		switch parent := path[i-1].(type) {
		case *ast.BlockStmt:
			earlier = parent.List
		case *ast.CaseClause:
			earlier = parent.Body
		case *ast.CommClause:
			earlier = parent.Body
		}
		for j := len(earlier) - 1; j >= 0; j-- {
			if one, ok := earlier[j].(*ast.ExprStmt); ok && one.End() <= path[i].Pos() && methodOf(one) != nil {
				switch types.ExprString(methodOf(one)) {
				case text:
					return false
				case strings.TrimSuffix(text, "Unlock") + "Lock":
					return true
				}
			}
		}
	}
	return false
}

// methodOf returns the method that a statement calls or defers, if any.
func methodOf(statement ast.Node) (method *ast.SelectorExpr) {
	var call *ast.CallExpr
	switch statement := statement.(type) {
	case *ast.ExprStmt:
		call, _ = statement.X.(*ast.CallExpr)
	case *ast.DeferStmt:
		call = statement.Call
	}
	if call != nil && len(call.Args) == 0 {
		method, _ = call.Fun.(*ast.SelectorExpr)
	}
	return method
}

// functionAt returns the index of the innermost function. A deferred literal is part of its parent.
func functionAt(path []ast.Node) int {
	for i := len(path) - 1; i > 1; i-- {
		if literal, ok := path[i].(*ast.FuncLit); ok {
			if deferred, ok := path[i-2].(*ast.DeferStmt); !ok || deferred.Call.Fun != literal {
				return i
			}
		}
	}
	return 1
}

// mutexOf returns the code that turns a method's operand into a pointer to its mutex, and a name
// for the variable or field that contains the mutex. Behind a pointer or an index, the name is "".
func mutexOf(method *ast.SelectorExpr, info *types.Info) (before, after, name string) {
	last, _ := method.X.(*ast.Ident)
	if selector, ok := method.X.(*ast.SelectorExpr); ok {
		last = selector.Sel
	}
	variable, of, fields := info.Uses[last], info.TypeOf(method.X), info.Selections[method].Index()
	for _, index := range fields[:len(fields)-1] {
		if pointer, ok := of.Underlying().(*types.Pointer); ok {
			of = pointer.Elem()
		}
		variable = of.Underlying().(*types.Struct).Field(index)
		of = variable.Type()
		// Another package's private field can't be named, but Go promotes the fields behind it.
		if variable.Exported() || variable.Pkg().Scope().Innermost(method.Pos()) != nil {
			after += "." + variable.Name()
		}
	}
	if _, ok := of.Underlying().(*types.Struct); !ok {
		return "", after, ""
	}
	if variable != nil {
		name = fmt.Sprint(variable.Name(), set.Position(variable.Pos()).Line)
	}
	return "&", after, name
}

// nameOf returns the name that a function has in stacks.
func nameOf(function *ast.FuncDecl) string {
	if function.Recv == nil {
		return function.Name.Name
	}
	receiver := strings.Split(types.ExprString(function.Recv.List[0].Type), "[")[0]
	if receiver[0] == '*' {
		receiver = "(" + receiver + ")"
	}
	return receiver + "." + function.Name.Name
}

// heldInsertions returns the code that tells each call about its Locks and Unlocks.
func heldInsertions(file *ast.File, info *types.Info) map[token.Pos]string {
	added, bodies := map[token.Pos]string{}, map[*ast.BlockStmt]bool{}
	walk(file, func(path []ast.Node) {
		statement := path[len(path)-1]
		method := methodOf(statement)
		if method == nil || info.Selections[method] == nil || !canPrecede(statement, path[len(path)-2]) {
			return
		}
		f, ok := info.Uses[method.Sel].(*types.Func)
		if !ok || !mutexMethod.MatchString(f.FullName()) {
			return
		}
		address, fields, name := mutexOf(method, info)
		_, isDeferred := statement.(*ast.DeferStmt)
		isLock := strings.HasSuffix(f.Name(), "Lock")
		if handedOver[""] || handedOver[name] || name == "" && len(handedOver) > 0 || isLock && isDeferred {
			return
		}
		at, place := set.Position(method.Sel.Pos()), map[string]interface{}{}
		place["file"], place["line"] = filepath.ToSlash(at.Filename), at.Line
		switch function := path[functionAt(path)].(type) {
		case *ast.FuncLit:
			bodies[function.Body] = true
		case *ast.FuncDecl:
			bodies[function.Body], place["name"] = true, nameOf(function)
		}
		text, _ := json.Marshal(place)
		args, after := `0, ""`, "_gyreSelf.released(_gyreSelf.last.mutex)"
		if isLock {
			args, after = fmt.Sprintf("%d, %q", at.Line, text), "_gyreSelf.took()"
		} else if isDeferred {
			after = "defer " + after
		}
		helper := "mutex"
		if strings.Contains(f.FullName(), "RW") {
			helper = "rwMutex"
		}
		added[method.X.Pos()] += "_gyreSelf." + helper + "(" + address
		added[method.X.End()] += fields + ", " + args + ")"
		added[statement.End()] += "; " + after
	})
	for body := range bodies {
		added[body.Lbrace+1] = "var _gyreSelf _gyreCall; defer _gyreSelf.end();" + added[body.Lbrace+1]
	}
	return added
}
