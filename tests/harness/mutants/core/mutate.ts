// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that only this check downloads it
/** Breaks TypeScript source, one statement, condition or operator at a time. */
import ts from "npm:typescript@5.9.3";

/** A file with one change. */
export interface Mutant {
  /** Such as `push: a < b → a <= b`. It is unique in the file, and has no line number. */
  name: string;
  line: number;
  source: string;
}

const OPERATORS: Readonly<Record<string, string[]>> = {
  "<": ["<=", ">="],
  "<=": ["<", ">"],
  ">": [">=", "<="],
  ">=": [">", "<"],
  "===": ["!=="],
  "!==": ["==="],
  "&&": ["||"],
  "||": ["&&"],
  "+": ["-"],
  "-": ["+"],
  "+=": ["-="],
  "-=": ["+="],
};

const OPPOSITES: ReadonlyMap<string, string> = new Map([
  ["true", "false"],
  ["false", "true"],
  ["Math.min", "Math.max"],
  ["Math.max", "Math.min"],
]);

/** Declarations stay, because any test would notice a missing name. An `if` gets a false condition instead. */
function isDeletable(node: ts.Node): boolean {
  return ts.isExpressionStatement(node) || ts.isReturnStatement(node) ||
    ts.isThrowStatement(node) || ts.isBreakOrContinueStatement(node);
}

/** Returns the constants that replace a condition, an operand of `&&` or `||`, or the body of an arrow function. */
function constantsFor(node: ts.Node): string[] {
  const { parent } = node;
  if (ts.isConditionalExpression(parent) || ts.isForStatement(parent)) {
    return parent.condition === node ? ["true", "false"] : [];
  }
  if (
    ts.isIfStatement(parent) || ts.isWhileStatement(parent) ||
    ts.isDoStatement(parent)
  ) return ["true", "false"];
  if (ts.isArrowFunction(parent)) return ["undefined"];
  if (!ts.isBinaryExpression(parent)) return [];
  return { "&&": ["true"], "||": ["false"] }[parent.operatorToken.getText()] ??
    [];
}

function replacementsOf(node: ts.Node): string[] {
  if (isDeletable(node)) return [";"];
  if (!ts.isExpression(node)) return [];
  const text = node.getText();
  const replacements = new Set(constantsFor(node));
  replacements.add(OPPOSITES.get(text) ?? text);
  if (ts.isBinaryExpression(node)) {
    const { left, operatorToken, right } = node;
    for (const operator of OPERATORS[operatorToken.getText()] ?? []) {
      replacements.add(`${left.getText()} ${operator} ${right.getText()}`);
    }
  }
  replacements.delete(text);
  return [...replacements];
}

/** Returns the name of the function or class member around a node. */
function scopeOf(node: ts.Node): string {
  const scope = ts.findAncestor(node, ts.isClassElement) ??
    ts.findAncestor(node, ts.isFunctionDeclaration);
  return scope ? scope.name?.getText() ?? "constructor" : "module";
}

/** Returns all mutants of a file, in the order of its text. */
export function mutantsOf(source: string): Mutant[] {
  const file = ts.createSourceFile(
    "x.ts",
    source,
    ts.ScriptTarget.Latest,
    true,
  );
  const mutants: Mutant[] = [];
  const counts = new Map<string, number>();
  function visit(node: ts.Node): void {
    if (ts.isTypeNode(node)) return;
    const start = node.getStart();
    for (const replacement of replacementsOf(node)) {
      const name = `${scopeOf(node)}: ${node.getText()} → ${replacement}`
        .replace(/\s+/g, " ");
      const count = (counts.get(name) ?? 0) + 1;
      counts.set(name, count);
      const code = ts.isExpression(node) ? `(${replacement})` : replacement;
      mutants.push({
        name: count === 1 ? name : `${name} (${count})`,
        line: file.getLineAndCharacterOfPosition(start).line + 1,
        source: source.slice(0, start) + code + source.slice(node.end),
      });
    }
    node.forEachChild(visit);
  }
  file.forEachChild(visit);
  return mutants;
}
