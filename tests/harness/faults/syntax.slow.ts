/** Faults and probes in Gyre's own source. A syntax error would count as a catch. */
import { assert, assertEquals } from "@std/assert";
import { byForm } from "../../support/form.ts";
import { filesLike } from "../../support/files.ts";
import { test } from "../../support/permissions.ts";
import { root } from "../../support/root.ts";
import { plant } from "./fault.ts";
import { listFaults } from "./list_faults.ts";
import { addProbes } from "./probes.ts";
import { nodesIn, parse, ts } from "./syntax.ts";

/** TypeScript's parser accepts `a && b ?? c`, but JavaScript doesn't. */
function mixesOperators(node: ts.Node): boolean {
  if (!ts.isBinaryExpression(node) || !ts.isBinaryExpression(node.parent)) {
    return false;
  }
  const operators = [node, node.parent].map((operation) =>
    operation.operatorToken.getText()
  );
  return /^(&&|\|\|)\?\?$|^\?\?(&&|\|\|)$/.test(operators.join(""));
}

function isValid(source: string): boolean {
  const tree = parse(source);
  const { parseDiagnostics } = tree as unknown as { parseDiagnostics: [] };
  return parseDiagnostics.length === 0 && !nodesIn(tree).some(mixesOperators);
}

async function assertSound(file: string, source: string) {
  const faults = await listFaults(file, source);
  for (const fault of faults) {
    const planted = plant(fault, source);
    assert(planted !== source && isValid(planted), `${file} ${fault.name}`);
  }
  assertEquals(new Set(faults.map(({ name }) => name)).size, faults.length);
  const probed = addProbes(file, source, faults, "log").source;
  assert(isValid(probed), file);
  assertEquals(probed.split("\n").length, source.split("\n").length, file);
}

test("faults: faults and probes leave valid code, and faults have unique names", async () => {
  const files = filesLike(/(?<!\.d|embedded)\.ts$/, "lib/");
  // For each change, the awkward code below is enough.
  for (const file of byForm([], files.filter((_, i) => i % 20 === 0))) {
    await assertSound(file, Deno.readTextFileSync(new URL(file, root)));
  }
  await assertSound(
    "awkward.ts",
    `#!/usr/bin/env deno
    const face = "😀", chosen = a ?? b ?? c;\r
    export function f({ x = "" }, y = () => ({ z: 1 })) {
      outer: for (;;) if (x) continue outer; else if (y) break; else return;
      switch (x) { case "a": g?.(x)?.y.z(); default: x = a && b && c ? 1 : 2 }
    }`,
  );
});

test("faults: statements of each kind are removed, and a changed operator keeps its operands", async () => {
  const source = `function f(list) {
    count = 0;
    list.reverse();
    if (a && b && c) return;
    throw error;
  }`;
  const faults = await listFaults("f.ts", source);
  const names = faults.map(({ name }) => name);
  for (
    const code of ["count = 0;", "list.reverse();", "return;", "throw error;"]
  ) {
    assert(names.includes(`f: ${code} → ;`), code);
  }
  const changed = faults.find(({ name }) => name === "f: a && b → a || b")!;
  assert(plant(changed, source).includes("if ((a || b) && c)"));
});
