// Mutate prints all mutants of the Go file on stdin as JSON. Each differs from it
// in one line. Some of them don't compile.
package main

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"log"
	"os"
	"strconv"
)

// emptyStatement replaces a statement, because a blank line could not be quoted.
const emptyStatement = "_ = 0"

var otherOperators = map[string][]string{
	"<":  {"<=", ">", ">=", "=="},
	"<=": {"<", ">", ">=", "=="},
	">":  {"<", "<=", ">=", "=="},
	">=": {"<", "<=", ">", "=="},
	"==": {"!="},
	"!=": {"=="},
	"+":  {"-"},
	"-":  {"+"},
	"+=": {"-="},
	"-=": {"+="},
	"++": {"--"},
	"--": {"++"},
	"&&": {"||"},
	"||": {"&&"},
}

type mutant struct {
	Line   int    `json:"line"`
	Change string `json:"change"`
	Source string `json:"source"`
}

type mutator struct {
	source  string
	files   *token.FileSet
	mutants []mutant
}

func (m *mutator) text(from, to token.Pos) string {
	return m.source[m.files.Position(from).Offset:m.files.Position(to).Offset]
}

// replace adds a mutant, unless the node spans several lines.
func (m *mutator) replace(node ast.Node, text string) {
	from, to := m.files.Position(node.Pos()), m.files.Position(node.End())
	if from.Line == to.Line {
		change := m.text(node.Pos(), node.End()) + " → " + text
		source := m.source[:from.Offset] + text + m.source[to.Offset:]
		m.mutants = append(m.mutants, mutant{from.Line, change, source})
	}
}

func (m *mutator) replaceOperator(node ast.Node, operator token.Token, at token.Pos) {
	end := at + token.Pos(len(operator.String()))
	for _, other := range otherOperators[operator.String()] {
		m.replace(node, m.text(node.Pos(), at)+other+m.text(end, node.End()))
	}
}

func (m *mutator) visit(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.ExprStmt, *ast.GoStmt, *ast.DeferStmt, *ast.BranchStmt, *ast.ReturnStmt:
		m.replace(node, emptyStatement)
	case *ast.AssignStmt:
		if node.Tok != token.DEFINE {
			m.replace(node, emptyStatement)
			m.replaceOperator(node, node.Tok, node.TokPos)
		}
	case *ast.IncDecStmt:
		m.replace(node, emptyStatement)
		m.replaceOperator(node, node.Tok, node.TokPos)
	case *ast.IfStmt:
		m.replace(node.Cond, "true")
		m.replace(node.Cond, "false")
	case *ast.BinaryExpr:
		m.replaceOperator(node, node.Op, node.OpPos)
	case *ast.UnaryExpr:
		if node.Op == token.NOT {
			m.replace(node, m.text(node.X.Pos(), node.End()))
		}
	case *ast.BasicLit:
		if value, err := strconv.Atoi(node.Value); err == nil {
			m.replace(node, strconv.Itoa(value+1))
			m.replace(node, strconv.Itoa(value-1))
		}
	case *ast.Ident:
		if node.Name == "true" || node.Name == "false" {
			m.replace(node, strconv.FormatBool(node.Name == "false"))
		}
	}
	return true
}

func main() {
	source, err := io.ReadAll(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	m := mutator{source: string(source), files: token.NewFileSet()}
	file, err := parser.ParseFile(m.files, "stdin", source, 0)
	if err != nil {
		log.Fatal(err)
	}
	ast.Inspect(file, m.visit)
	if err := json.NewEncoder(os.Stdout).Encode(m.mutants); err != nil {
		log.Fatal(err)
	}
}
