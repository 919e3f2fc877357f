// This file gives a counter to each line that starts a statement, a function or a case.
// counters.ts reads the counters from outside.

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
)

// countersDeclaration takes the number of counters, and their lines as JSON.
const countersDeclaration = `; var _gyreCounters = struct{ mark [16]byte; lines string; counts [%d]uint64 }{` +
	`mark: [16]byte{255, 'G', 'y', 'r', 'e', '\'', 's', ' ', 'c', 'o', 'u', 'n', 't', 'e', 'r', 's'}, lines: %q}`

// lineDirective matches generated code, whose lines are those of another file.
var lineDirective = regexp.MustCompile(`(?m)^//line |/\*line `)

// countedFile has the line of each of a file's counters.
type countedFile struct {
	File  string `json:"file"`
	Lines []int  `json:"lines"`
}

// addCounters puts the new texts of a package's files into changed.
func addCounters(files []*ast.File, changed map[string]string) {
	var counted []countedFile
	total := 0
	added := make([]map[token.Pos]string, len(files))
	for i, file := range files {
		var lines []int
		added[i], lines = countInsertions(file, total)
		if len(lines) > 0 {
			counted = append(counted, countedFile{filepath.ToSlash(set.File(file.Package).Name()), lines})
			total += len(lines)
		}
	}
	if total == 0 {
		return
	}
	lines, err := json.Marshal(counted)
	check(err)
	// The counters must be the package's first variable. Otherwise a variable that depends on them
	// would be initialized after later ones.
	added[0][endOfImports(files[0])] += fmt.Sprintf(countersDeclaration, total, lines)
	end := os.Getenv("GYRE_CODE")
	for i, file := range files {
		place := set.File(file.Package)
		changed[place.Name()], end = textWith(added[i], place)+end, ""
	}
}

func endOfImports(file *ast.File) token.Pos {
	end := file.Name.End()
	for _, declaration := range file.Decls {
		if general, ok := declaration.(*ast.GenDecl); ok && general.Tok == token.IMPORT {
			end = general.End()
		}
	}
	return end
}

// countInsertions returns the code to insert at each position of a file, and the line of each
// counter. The counters are numbered from first.
func countInsertions(file *ast.File, first int) (added map[token.Pos]string, lines []int) {
	added = map[token.Pos]string{}
	place := set.File(file.Package)
	text := read(place.Name())
	if lineDirective.Match(text) {
		return added, nil
	}
	// count inserts a counter for the line of a node. After other code, the count of the node would
	// not be that of the line, so only the given text may precede it.
	count := func(node ast.Node, before string, at token.Pos, prefix string) bool {
		line := place.Line(node.Pos())
		start := text[place.Offset(place.LineStart(line)):place.Offset(node.Pos())]
		if string(bytes.Join(bytes.Fields(start), nil)) != before {
			return false
		}
		added[at] += fmt.Sprintf("%s_gyreCount(&_gyreCounters.counts[%d]);", prefix, first+len(lines))
		lines = append(lines, line)
		return true
	}
	targets := gotoTargets(file)
	walk(file, func(path []ast.Node) {
		switch node := path[len(path)-1].(type) {
		case *ast.FuncDecl:
			if node.Body != nil {
				count(node, "", node.Body.Lbrace+1, "")
			}
		case *ast.CaseClause:
			count(node, "", node.Colon+1, "")
		case *ast.CommClause:
			count(node, "", node.Colon+1, "")
		case *ast.EmptyStmt, *ast.LabeledStmt:
		case ast.Stmt:
			parent := path[len(path)-2]
			if canPrecede(node, parent) {
				count(node, "", node.Pos(), "")
			} else if label, ok := parent.(*ast.LabeledStmt); ok && !targets[label.Label.Name] {
				count(node, "", label.Pos(), "")
			} else if isElseIf(node, parent) && count(node, "}else", node.Pos(), "{") {
				added[node.End()] += "}"
			}
		}
	})
	return added, lines
}

func isElseIf(node ast.Stmt, parent ast.Node) bool {
	_, isIf := node.(*ast.IfStmt)
	outer, ok := parent.(*ast.IfStmt)
	return isIf && ok && outer.Else == node
}

// gotoTargets returns the labels to which a goto jumps. The counter of a labeled loop must precede
// its label, and would miss those jumps.
func gotoTargets(file *ast.File) map[string]bool {
	targets := map[string]bool{}
	walk(file, func(path []ast.Node) {
		if branch, ok := path[len(path)-1].(*ast.BranchStmt); ok && branch.Tok == token.GOTO {
			targets[branch.Label.Name] = true
		}
	})
	return targets
}
