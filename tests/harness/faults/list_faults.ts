// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that users don't download it
/**
 * Lists the faults that can be planted in a file. They are Stryker's mutants, which
 * change conditions, operators, literals, regular expressions, calls and blocks, and
 * the removal of the statements that Stryker leaves alone.
 */
import { Instrumenter } from "npm:@stryker-mutator/instrumenter@10.3.0";
import type { Fault } from "./fault.ts";
import { nodeAround, nodesIn, parse, ts } from "./syntax.ts";

type Edit = Pick<Fault, "start" | "end" | "replacement">;
type Logger = ConstructorParameters<typeof Instrumenter>[0];

/** The longest code in a fault's name, in characters. */
const MAX_CODE_LENGTH = 80;

/** Stryker asks whether a level is enabled, and logs at that level. */
const SILENT = new Proxy({}, { get: () => () => false }) as Logger;

/** Returns all faults of a file, in the order of its text. */
export async function listFaults(
  file: string,
  source: string,
): Promise<Fault[]> {
  const tree = parse(source, file);
  const edits = [...await strykerEdits(file, tree), ...removals(tree)];
  edits.sort((a, b) => a.start - b.start);

  const counts = new Map<string, number>();
  return edits.map((edit) => {
    const node = nodeAround(tree, edit);
    const before = shorten(source.slice(edit.start, edit.end));
    const name = `${scopeName(node)}: ${before} → ${shorten(edit.replacement)}`;
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    return {
      ...edit,
      replacement: needsParentheses(node, edit.replacement)
        ? `(${edit.replacement})`
        : edit.replacement,
      file,
      name: count === 1 ? name : `${name} (${count})`,
      line: tree.getLineAndCharacterOfPosition(edit.start).line + 1,
    };
  });
}

async function strykerEdits(
  name: string,
  tree: ts.SourceFile,
): Promise<Edit[]> {
  const { mutants } = await new Instrumenter(SILENT).instrument(
    [{ name, content: tree.text, mutate: true }],
    {
      plugins: null,
      legacyDecorators: false,
      excludedMutations: [],
      // Stryker lists an ignored mutant, but saves the work of building it into the file.
      ignorers: [{ shouldIgnore: () => "only listed" }],
    },
  );
  const offsetOf = ({ line, column }: { line: number; column: number }) =>
    tree.getPositionOfLineAndCharacter(line, column);
  return mutants.map(({ location, replacement }) => ({
    start: offsetOf(location.start),
    end: offsetOf(location.end),
    replacement,
  }));
}

function removals(tree: ts.SourceFile): Edit[] {
  return nodesIn(tree).filter(isRemovable).map((node) => ({
    start: node.getStart(),
    end: node.end,
    replacement: ";",
  }));
}

/** Stryker removes calls, and empties blocks. A declaration stays, because any test would miss its name. */
function isRemovable(node: ts.Node): boolean {
  const isWholeBlock = node.parent && ts.isBlock(node.parent) &&
    node.parent.statements.length === 1;
  if (isWholeBlock) return false;
  if (ts.isExpressionStatement(node)) {
    return !ts.isCallExpression(node.expression);
  }
  if (ts.isThrowStatement(node)) return !ts.isNewExpression(node.expression);
  return ts.isReturnStatement(node) || ts.isBreakOrContinueStatement(node);
}

/** Whether a new operator could bind differently than the old one, as in `a && b && c`. */
function needsParentheses(node: ts.Node, replacement: string): boolean {
  return ts.isBinaryExpression(node) && ts.isBinaryExpression(node.parent) &&
    /&&|\|\|/.test(replacement);
}

/** Returns the name of the class member, function or constant around a node. */
function scopeName(node: ts.Node): string {
  const member = ts.findAncestor(node, ts.isClassElement);
  if (member) return member.name?.getText() ?? "constructor";
  const scope = ts.findAncestor(node, ts.isFunctionDeclaration) ??
    ts.findAncestor(node, ts.isVariableDeclaration);
  return scope?.name?.getText() ?? "module";
}

function shorten(code: string): string {
  const line = code.replace(/\s+/g, " ");
  if (line.length <= MAX_CODE_LENGTH) return line;
  return `${line.slice(0, MAX_CODE_LENGTH - 1)}…`;
}
