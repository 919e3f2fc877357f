/** The manual explains the names that users meet in results, in the help and in its own examples. */
import { assert, assertEquals } from "@std/assert";
import { ALL_RULES } from "../../lib/testing/causes/rules/programs.ts";
import { WORKLOAD_NAMES } from "../../lib/testing/maelstrom/workloads.ts";
import { SCENARIOS } from "../../lib/testing/sim/scenarios/scenarios.ts";
import { test } from "../support/permissions.ts";
import { readFromRoot } from "../support/root.ts";

/** The causes that come from a program's stacks, and so have no rule for messages. */
const STACK_CAUSES = ["data-race", "thread-switch"];
/** The library's files that declare the options of the recipes' functions. */
const OPTION_FILES = [
  "lib/core/node/call_options.ts",
  "lib/protocols/peers/gossip.ts",
  "lib/protocols/peers/topology.ts",
];
const CODE_BLOCK = /^```.*?^```$/gms;

/** Returns the names in the first column of the table below a heading. */
function namesInTable(path: string, heading: string): string[] {
  const [, section = ""] = readFromRoot(path).split(`# ${heading}\n`);
  const [, rows = ""] = /^\| -.*\n((?:\|.*\n)+)/m.exec(section) ?? [];
  return rows.match(/(?<=^\| `)[^`]+/gm) ?? [];
}

/** Returns the fields of the interfaces in a file whose names end in "Options". */
function optionsDeclaredIn(path: string): string[] {
  const interfaces = readFromRoot(path).match(
    /^export interface \w+Options\b.*?^}/gms,
  );
  assert(interfaces, `${path} declares no options`);
  return interfaces.join("\n").match(/(?<=^ {2})\w+(?=\??[:(])/gm) ?? [];
}

test("the reference lists exactly the kinds of cause that results.json can have", () => {
  const causes = Object.entries(ALL_RULES)
    .filter(([, { label }]) => label === "Cause")
    .map(([kind]) => kind);
  assertEquals(
    namesInTable("docs/reference/stored-runs.md", "Kinds of cause").sort(),
    [...causes, ...STACK_CAUSES].sort(),
  );
});

test("the manual lists exactly the simulator's nodes that aren't named after a workload", () => {
  assertEquals(
    namesInTable("docs/nodes/workloads.md", "Nodes for the simulator").sort(),
    Object.keys(SCENARIOS).filter((name) => !WORKLOAD_NAMES.includes(name))
      .sort(),
  );
});

test("the manual's text explains each option that the tutorial or a recipe uses", () => {
  const options = OPTION_FILES.flatMap(optionsDeclaredIn);
  const reference = readFromRoot("docs/reference/node-api.md");
  for (const page of ["docs/nodes/first-node.md", "docs/nodes/recipes.md"]) {
    const code = readFromRoot(page).match(CODE_BLOCK)!.join("\n");
    const fieldsInCode: string[] = code.match(/(?<![\w.])\w+(?=[:(])/g) ?? [];
    const used = options.filter((name) => fieldsInCode.includes(name));
    assert(used.length > 0, page);
    const text = `${readFromRoot(page)}\n${reference}`.replace(CODE_BLOCK, "");
    const namedInText: string[] = text.match(/(?<=`(?:{ )?)\w+/g) ?? [];
    assertEquals(used.filter((name) => !namedInText.includes(name)), [], page);
  }
});
