// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that users don't download it
/** Parses TypeScript. */
import ts from "npm:typescript@6.0.3";

export { ts };

/** @param file Its extension says whether the source may have JSX. */
export function parse(source: string, file = "x.ts"): ts.SourceFile {
  return ts.createSourceFile(file, source, ts.ScriptTarget.Latest, true);
}

/** Returns a node and all nodes inside it. */
export function nodesIn(root: ts.Node): ts.Node[] {
  const nodes: ts.Node[] = [];
  function visit(node: ts.Node): void {
    nodes.push(node);
    node.forEachChild(visit);
  }
  visit(root);
  return nodes;
}

/** Returns the innermost node that contains a range of the source. */
export function nodeAround(
  root: ts.Node,
  range: { start: number; end: number },
): ts.Node {
  const inner = root.forEachChild((child) => {
    const contains = range.end <= child.end && child.getStart() <= range.start;
    return contains ? child : undefined;
  });
  return inner ? nodeAround(inner, range) : root;
}
