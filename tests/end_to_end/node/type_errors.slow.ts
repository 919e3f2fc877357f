/** The compiler's messages for wrong calls of `rpc` and `send`. */
import { assert, assertStringIncludes } from "@std/assert";
import { temporaryFolder, test } from "../../support/permissions.ts";
import { typeCheck } from "../../support/type_check.ts";

/** Wrong bodies: the node, the body, and a part of the error. */
const BODIES = [
  ["typed", '{ type: "write", key: 1 }', "Property 'value' is missing"],
  ["typed", '{ type: "writ", key: 1 }', `Did you mean '"write"'?`],
  ["typed", '{ type: "read", key: 1, to: 2 }', "'to' does not exist"],
  ["typed", "{ key: 1 }", "Property 'type' is missing"],
  ["untyped", "{ key: 1 }", "Property 'type' is missing"],
  ["any", "{ key: 1 }", "Property 'type' is missing"],
] as const;

const READ = '{ type: "read", key: 1 }';

/** Wrong calls, each with a part of its error. */
function* wrongCalls(): Generator<[call: string, expected: string]> {
  for (const [node, body, expected] of BODIES) {
    yield [`${node}.send("n2", ${body});`, expected];
    for (const rest of ["", ", {}", ", () => {}", ", () => {}, {}"]) {
      yield [`${node}.rpc("n2", ${body}${rest});`, expected];
    }
  }
  for (const node of ["typed", "untyped"]) {
    for (const rest of ["{ timeout: 5 }", "() => {}, { timeout: 5 }"]) {
      yield [`${node}.rpc("n2", ${READ}, ${rest});`, "to write 'timeoutMs'?"];
    }
  }
  yield [`typed.rpc<{ value: 1 }>("n2", ${READ});`, "without a type argument"];
}

test("the compiler names the mistake in a wrong rpc or send", async () => {
  const calls = new Map(wrongCalls());
  const file = `${temporaryFolder()}/wrong.ts`;
  await Deno.writeTextFile(
    file,
    [
      'import type { AnyNode, KvProtocol, Node } from "@gyre/node";',
      "declare const typed: Node<KvProtocol>, untyped: Node, any: AnyNode;",
      ...calls.keys(),
    ].join("\n"),
  );
  const { stderr: output } = await typeCheck([file]);
  const errors = output.split(/^TS\d+/m);
  for (const [call, expected] of calls) {
    const error = errors.find((error) => error.includes(`\n${call}`));
    assert(error, `no error for ${call} in:\n${output}`);
    assertStringIncludes(error, expected);
    assert(!error.includes("'never'"), error);
  }
});
