/** The output of the user's code in the playground. */
import { assert, assertEquals } from "@std/assert";
import { OwnConsole } from "../../playground/worker/own_console.ts";
import { formatLogged } from "../../playground/worker/own_values.ts";

Deno.test('the console names a node after "init", also if its start was repeated before', () => {
  const output = new OwnConsole();
  output.now = () => ({ step: 1, atMs: 25 });
  const nodes = () => output.until(1).map(({ node }) => node);
  output.createConsole(() => undefined).log("hello");
  output.markComplete(1);
  assertEquals(nodes(), [undefined]);
  const ids: string[] = [];
  output.createConsole(() => ids[0]).log("hello");
  ids.push("n0");
  output.markComplete(2);
  assertEquals(nodes(), ["n0"]);
});

Deno.test("the console shows values like code, also those that JSON lacks", () => {
  const cycle: Record<string, unknown> = {};
  cycle["self"] = cycle;
  const shared = {};
  class Log {
    at = 1;
  }
  for (
    const [value, text] of [
      ["it's", "it's"],
      [
        { total: NaN, next: undefined, "a-b": -Infinity },
        '{ total: NaN, next: undefined, "a-b": -Infinity }',
      ],
      [[1n, null, "x", [], {}], '[1n, null, "x", [], {}]'],
      [new Map([["a", { b: 1 }]]), 'Map { "a" => { b: 1 } }'],
      [new Set([new Set()]), "Set { Set {} }"],
      [
        [function setUp() {}, () => 1],
        "[[Function: setUp], [Function: anonymous]]",
      ],
      [new Error("oh"), "Error: oh"],
      [{ at: new Date(0) }, `{ at: ${new Date(0)} }`],
      [/a/g, "/a/g"],
      [new Log(), "Log { at: 1 }"],
      [new Uint8Array(2), "Uint8Array { 0, 0 }"],
      [Object.create(null), "{}"],
      [cycle, "{ self: [Circular] }"],
      [[shared, shared], "[{}, {}]"],
      [Symbol("s"), "Symbol(s)"],
      [{
        get a() {
          throw 1;
        },
      }, "[object Object]"],
    ]
  ) assertEquals(formatLogged(value, 2000), text);
});

Deno.test("the console leaves out the rest of a long value", () => {
  assertEquals(formatLogged([1, 2, 3, 4, 5], 10), "[1, 2, 3, …]");
  assertEquals(
    formatLogged({ one: 1, two: 2, three: 3 }, 12),
    "{ one: 1, two: 2, … }",
  );
  assert(formatLogged(["x".repeat(10_000)], 100).length < 110);
  const output = new OwnConsole();
  output.now = () => ({ step: 1, atMs: 25 });
  output.createConsole(() => "n0").log("x".repeat(10_000), "y");
  assertEquals(output.until(1)[0]!.text.length, 2000);
});

Deno.test("the console keeps each step's output once, unless the run has changed before that step", () => {
  const output = new OwnConsole();
  const { debug, info, error } = output.createConsole(() => "n0");
  const lines = () =>
    output.until(9).map(({ step, level, text }) => `${step} ${level} ${text}`);
  const playSteps = (text: string) => {
    for (const [step, write] of [debug, info, error].entries()) {
      output.now = () => ({ step, atMs: 0 });
      write(text, step);
      output.markComplete(step);
    }
  };
  info("ignored before the run");
  playSteps("first");
  playSteps("again");
  output.forgetAfter(5);
  assertEquals(lines(), [
    "0 debug first 0",
    "1 info first 1",
    "2 error first 2",
  ]);
  output.forgetAfter(1);
  playSteps("changed");
  assertEquals(lines(), [
    "0 debug first 0",
    "1 info first 1",
    "2 error changed 2",
  ]);
});

Deno.test("the console quotes only the keys that need it, and counts keys and strings towards its limit", () => {
  assertEquals(
    formatLogged({ "1a": 1, $a_1: 2, "a b": 3 }, 99),
    '{ "1a": 1, $a_1: 2, "a b": 3 }',
  );
  assertEquals(formatLogged({ lengthy: 1, b: 2 }, 11), "{ lengthy: 1, … }");
  assertEquals(formatLogged(["abcdefgh", 1, 2], 6), '["abcde", …]');
});

Deno.test("the console shows the other fields of an object that has a DataView", () => {
  const view = new DataView(new ArrayBuffer(1));
  assertEquals(formatLogged({ view, a: 1 }, 99), "{ view: DataView {}, a: 1 }");
});

Deno.test("the console shortens a string whose key has used up the length limit", () => {
  assertEquals(
    formatLogged({ lengthy: "x".repeat(50) }, 5),
    '{ lengthy: "x" }',
  );
});
