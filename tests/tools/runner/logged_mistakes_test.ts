import { assertEquals, assertStringIncludes } from "@std/assert";
import {
  isMistake,
  LoggedMistakes,
} from "../../../lib/tools/runner/logged_mistakes.ts";
import { testProgram } from "../../support/runner/test_program.ts";

Deno.test("a run keeps its first three warnings that differ in more than numbers", () => {
  const mistakes = new LoggedMistakes();
  mistakes.add("n0", "gyre n0 warn: dropped a reply");
  mistakes.add("n0", 'gyre n0 debug: sent {"text":"mistake: none"}');
  mistakes.add("n1", "gyre n1 warn: mistake: deadline 17");
  mistakes.add("n0", "gyre n0 warn: mistake: deadline 180");
  for (const text of ["a", "b", "c"]) {
    mistakes.add("n2", `warn: mistake: ${text}`);
  }
  assertEquals(mistakes.first, [
    { node: "n1", text: "deadline 17" },
    { node: "n2", text: "a" },
    { node: "n2", text: "b" },
  ]);
});

Deno.test("a warning is recognized in the log of a process and of a simulation", () => {
  const lines = ["n0 warn: mistake: a", "mistake: a", "my mistake: a"];
  assertEquals(lines.map(isMistake), [true, true, false]);
});

Deno.test("a failing test quotes the warning that a node has logged", async () => {
  const { text } = await testProgram("1 --time-limit 1", (node) => () => {
    node.options.onLog?.(`gyre ${node.id} warn: mistake: that is a Map`);
    return { echo: {} };
  });
  assertStringIncludes(text, "Seen: n0 logged a warning: that is a Map");
});
