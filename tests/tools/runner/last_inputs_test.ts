/** The inputs that a crashed node may have been handling, and their description. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { describeLastInputs } from "../../../lib/tools/process/input_words.ts";
import { crashFailureText } from "../../../lib/tools/runner/crash_words.ts";
import { LastInputs } from "../../../lib/tools/runner/last_inputs.ts";

Deno.test("an input is forgotten once the node has survived it, which takes longer to show in real time", () => {
  const keptIn = (time: "real" | "virtual") => {
    const inputs = new LastInputs(time);
    inputs.add("old", 0);
    inputs.add("recent", 980_000);
    inputs.add("first", 1_000_000);
    inputs.add("second", 1_000_000);
    return inputs.lines;
  };
  assertEquals(keptIn("virtual"), ["first", "second"]);
  assertEquals(keptIn("real"), ["recent", "first", "second"]);
});

Deno.test("an answered input stays the last one until the next comes", () => {
  const inputs = new LastInputs("real");
  inputs.add("answered", 0);
  inputs.notePrint(0);
  assertEquals(inputs.lines, ["answered"]);
  inputs.add("next", 0);
  assertEquals(inputs.lines, ["next"]);
});

Deno.test("a line of output clears several inputs only if the node has had time for them", () => {
  const inputs = new LastInputs("real");
  inputs.add("old", 0);
  inputs.add("first", 100_000);
  inputs.add("second", 100_000);
  inputs.notePrint(100_100);
  assertEquals(inputs.lines, ["first", "second"]);
  inputs.notePrint(200_000);
  assertEquals(inputs.lines, ["second"]);
});

Deno.test("a long list of last inputs counts those that it doesn't name", () => {
  assertEquals(
    describeLastInputs(["a", "b", "c", "d", "e", "f", "f"], " before that"),
    "Its last 7 inputs before that came close together: a, b, c, d and 3 more",
  );
});

Deno.test("a line that is too long for Go's scanner is named, also if another input follows", () => {
  const describe = (text: string) =>
    crashFailureText({
      node: "n0",
      atMs: 0,
      how: "crashed",
      text,
      lastInputs: ["x".repeat(70_000), "short"],
    });
  assertStringIncludes(
    describe("bufio.Scanner: token too long"),
    "One of its last inputs was a line of 70000 bytes",
  );
  assertStringIncludes(describe("panic"), "Its last 2 inputs");
});

Deno.test("an error that ends with a full stop gets no second one", () => {
  const crash = { node: "n0", atMs: 0, how: "crashed", lastInputs: ["a"] };
  assertEquals(
    crashFailureText({ ...crash, text: "died at line 2." }),
    crashFailureText({ ...crash, text: "died at line 2" }),
  );
});
