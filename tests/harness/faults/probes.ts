/**
 * Adds probes to source files. A probe reports its key when a test first runs it.
 * Probes add neither lines nor imports, so stacks and module graphs stay the same.
 */
import type { Fault } from "./fault.ts";
import { nodeAround, nodesIn, parse, ts } from "./syntax.ts";

/** A file with probes. The key of its functions is the file's path. */
export interface Probed {
  source: string;
  /** The key of each fault's probe. A fault in a constant of the module has none. */
  keys: Map<Fault, string>;
}

interface Insertion {
  offset: number;
  text: string;
}

/**
 * Adds a probe before the code of each fault, and one at the start of each function.
 *
 * @param log The path of the file to which the probes append their keys.
 */
export function addProbes(
  file: string,
  source: string,
  faults: readonly Fault[],
  log: string,
): Probed {
  const tree = parse(source, file);
  const insertions = nodesIn(tree).filter(isEntry)
    .flatMap((node) => probeAt(node, file));
  const keys = new Map<Fault, string>();
  const probed = new Set<ts.Node>();
  for (const fault of faults) {
    const site = siteOf(nodeAround(tree, fault));
    if (!site) continue;
    const key = `${file}:${site.getStart()}-${site.end}`;
    keys.set(fault, key);
    if (!probed.has(site)) insertions.push(...probeAt(site, key));
    probed.add(site);
  }
  const afterShebang = /^#!.*\n/.exec(source)?.[0].length ?? 0;
  insertions.unshift({ offset: afterShebang, text: reporterCode(log) });
  return { source: insert(source, insertions), keys };
}

/**
 * Returns the code that defines the probes' function. A process that may not write
 * files reports through `localStorage`, which it shares with `run_tests.ts`.
 */
function reporterCode(log: string): string {
  const code = `
    globalThis.gyreReached ??= new Set();
    globalThis.gyreProbe ??= (key) => {
      if (gyreReached.has(key)) return;
      gyreReached.add(key);
      const path = ${JSON.stringify(log)};
      try {
        if (Deno.permissions.querySync({ name: "write", path }).state === "granted") {
          Deno.writeTextFileSync(path, JSON.stringify({ kind: "reached", key }) + "\\n", { append: true });
        } else localStorage.setItem("reached " + key, "");
      } catch { /* The runtime isn't Deno. */ }
    };`;
  return code.replace(/\n */g, "");
}

/** Whether a node is the body of a function, or a statement of a script. */
function isEntry(node: ts.Node): boolean {
  const { parent } = node;
  if (!parent) return false;
  if (ts.isSourceFile(parent)) return isScriptStatement(node);
  return ts.isFunctionLike(parent) && "body" in parent && parent.body === node;
}

function isScriptStatement(node: ts.Node): boolean {
  return ts.isExpressionStatement(node) || ts.isIfStatement(node) ||
    ts.isIterationStatement(node, false) || ts.isTryStatement(node) ||
    ts.isSwitchStatement(node);
}

/** Returns the smallest piece of code that runs whenever a node does, or nothing for a constant of the module. */
function siteOf(node: ts.Node): ts.Node | undefined {
  // Stryker changes an arrow function as a whole, but that shows only in a call.
  if (ts.isArrowFunction(node)) return node.body;
  const isRunLater = (outer: ts.Node) =>
    isEntry(outer) || ts.isParameter(outer) || isInstanceField(outer);
  if (!ts.findAncestor(node, isRunLater)) return undefined;
  return ts.findAncestor(node, isSite);
}

function isInstanceField(node: ts.Node): boolean {
  return ts.isPropertyDeclaration(node) &&
    !(ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Static);
}

/** Whether a node is a statement, or an expression that may run without the code around it. */
function isSite(node: ts.Node): boolean {
  const { parent } = node;
  if (!parent || ts.isLabeledStatement(parent)) return false;
  if (ts.isStatement(node) || isEntry(node)) return true;
  if (ts.isConditionalExpression(parent)) return node !== parent.condition;
  if (ts.isBinaryExpression(parent)) {
    return node === parent.right &&
      ["&&", "||", "??"].includes(parent.operatorToken.getText());
  }
  const hasDefault = ts.isParameter(parent) || ts.isBindingElement(parent) ||
    ts.isPropertyDeclaration(parent);
  return hasDefault && node === parent.initializer;
}

function probeAt(node: ts.Node, key: string): Insertion[] {
  const probe = `globalThis.gyreProbe?.(${JSON.stringify(key)})`;
  const start = node.getStart();
  const around = (open: string, close: string): Insertion[] => [
    { offset: start, text: open },
    { offset: node.end, text: close },
  ];
  if (ts.isBlock(node)) return [{ offset: start + 1, text: `${probe};` }];
  if (!ts.isStatement(node)) return around(`(${probe}, `, ")");
  const isInList = "statements" in node.parent;
  return isInList ? around(`${probe};`, "") : around(`{${probe};`, "}");
}

function insert(source: string, insertions: readonly Insertion[]): string {
  const sorted = insertions.toSorted((a, b) => a.offset - b.offset);
  let result = "";
  let copied = 0;
  for (const { offset, text } of sorted) {
    result += source.slice(copied, offset) + text;
    copied = offset;
  }
  return result + source.slice(copied);
}
