/** Loading a user's workload, and the guards around its methods. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import type { Workload } from "../../../lib/testing/maelstrom/workload.ts";
import {
  createWorkload,
  isGyreOnlyWorkload,
} from "../../../lib/testing/maelstrom/workloads.ts";
import { WorkloadError } from "../../../lib/tools/modules/workload_error.ts";
import { loadWorkloadFile } from "../../../lib/tools/modules/workload_file.ts";
import { Random } from "../../../lib/util/random.ts";
import { WholeFloat } from "../../../lib/util/whole_float.ts";
import { folderWith } from "../../support/languages/fakes.ts";
import { client, OPTIONS } from "../../support/maelstrom/workloads.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { historyOf } from "../../support/runner/records.ts";

const REQUIRED = `generate: () => ({ f: "read" }),
  request: ({ f }) => ({ type: f }), check: () => []`;
const HISTORY = historyOf({ node: "n2" }, { node: "n1" }, { node: "n2" });
const READ = { f: "read" };
const REPLY = { type: "read_ok" };

async function loadText(text: string, limitMs = 60_000) {
  const path = join(folderWith({ "mine.js": text }), "mine.js");
  const url = pathToFileURL(path).href;
  await loadWorkloadFile({ path, url, name: "mine.js" }, limitMs);
  return createWorkload("mine.js", OPTIONS);
}

/** Loads a workload whose further members are on line 3. */
function load(members: string, limitMs?: number) {
  const text = `export const workload = { ${REQUIRED},\n${members} };`;
  return loadText(text, limitMs);
}

/** A call of each method that gets no other method's result. */
const CALLS: Record<string, (workload: Workload) => unknown> = {
  generate: (workload) => workload.generate(new Random(1, ""), 0, ["n0"]),
  request: (workload) => workload.request(READ),
  result: (workload) => workload.result!(READ, REPLY),
  followUp: (workload) => workload.followUp!(HISTORY[0]!, client("c1")),
  timeoutMs: (workload) => workload.timeoutMs!(0),
  prepare: (workload) => workload.prepare!({}),
  probe: (workload) => workload.probe!("n0", 0),
  final: (workload) => workload.final!(HISTORY),
  latencies: (workload) => workload.latencies!(HISTORY),
  check: (workload) => workload.check(HISTORY),
  checkStored: (workload) => workload.checkStored!(HISTORY),
  checkForHints: (workload) => workload.checkForHints!(HISTORY),
};

test("workload file: an error in any method is the workload's, and has its line", async () => {
  for (const [name, call] of Object.entries(CALLS)) {
    const workload = await load(`${name}: () => null.oops`);
    const { message } = assertThrows(() => call(workload), WorkloadError);
    assertStringIncludes(message, `'${name}' failed: TypeError: `);
    assertEquals(message.match(/[\w.]+:\d+(?=:\d+)/)?.[0], "mine.js:3");
  }
});

test("workload file: a method that never ends is stopped, and one that is async is refused", async () => {
  for (const [name, call] of Object.entries(CALLS)) {
    const workload = await load(`async ${name}() {}`);
    assertThrows(() => call(workload), WorkloadError, "must be synchronous");
  }
  for (const name of ["generate", "check"]) {
    const workload = await load(`${name}() { for (;;); }`, 200);
    const text = `'${name}' was stopped after 0.2 s`;
    assertThrows(() => CALLS[name]!(workload), WorkloadError, text);
  }
});

test("workload file: a result of the wrong type is refused before Gyre uses it", async () => {
  const finding = 'check: "a", outcome: "fail", text: "b"';
  const wrongResults = {
    generate: ["undefined", "{ key: 1 }"],
    request: ['{ f: "read" }', "null"],
    prepare: ['"topology"'],
    timeoutMs: ["0", "Infinity", '"5"'],
    followUp: ["undefined"],
    probe: ['{ f: "read" }'],
    final: ['["read"]', '[{ f: "read" }, {}]'],
    checkStored: ["true"],
    checkForHints: ["[null]"],
    check: [`{ ${finding} }`, "undefined"],
  };
  for (const [name, results] of Object.entries(wrongResults)) {
    for (const result of results) {
      const workload = await load(`${name}: () => (${result})`);
      const text = `'${name}' failed: it must return `;
      assertThrows(() => CALLS[name]!(workload), WorkloadError, text, result);
    }
  }
});

test("workload file: an error in a finding names the field", async () => {
  const fields = ["check: 1", 'outcome: "failed"', "text: undefined", "keys: 1"]
    .concat("operations: [{}]", "nodes: [0]", "values: 1");
  for (const field of fields) {
    const workload = await load(
      `check: () => [{ check: "a", outcome: "fail", text: "b", ${field} }]`,
    );
    const text = `a finding's '${field.split(":")[0]}' must be`;
    assertThrows(() => workload.check(HISTORY), WorkloadError, text);
  }
});

test("workload file: a method's console.log goes to stderr", async () => {
  const workload = await load('check: () => (console.log("mine"), [])');
  const printed: string[] = [];
  using _ = replaced(console, {
    log: (text: string) => printed.push(`stdout ${text}`),
    error: (text: string) => printed.push(`stderr ${text}`),
  });
  workload.check(HISTORY);
  console.log("Gyre's");
  assertEquals(printed, ["stderr mine", "stdout Gyre's"]);
});

test("workload file: a request that JSON would change is refused, but a large integer is sent", async () => {
  const request = async (field: string) =>
    (await load(`request: () => ({ type: "a", n: ${field} })`)).request(READ);
  await assertRejects(() => request("NaN"), WorkloadError, "'body.n' is NaN");
  assertEquals((await request("2n ** 63n"))["n"], 2n ** 63n);
});

test("workload file: Math.random is refused only within a call", async () => {
  const workload = await load("generate: () => ({ f: `${Math.random()}` })");
  assertThrows(() => CALLS["generate"]!(workload), WorkloadError, "'random'");
  assert(Math.random() < 1);
});

test("workload file: a wrong or misspelt member is refused when the file is loaded", async () => {
  const problems = {
    "check: undefined": "'workload.check' must be a function",
    "final: []": "'final' must be a function, but got []",
    "keepsClients: 1": "'keepsClients' must be true or false, but got 1",
    'replies: { read: { value: "int" } }': "'replies' must be",
    'replies: { read: { value: { listOf: "int" } } }': "'replies' must be",
    'replies: { read: { value: { tuple: ["any", 1] } } }': "'replies' must be",
    'replies: { read: { value: { literal: "a", b: 1 } } }': "'replies' must be",
    'replies: { read: "integer" }': "'replies' must be",
    "leakLoad: { createUpdate() {}, repeated: [] }": "'leakLoad' must be",
    'leakLoad: { repeated: [{ f: "read" }] }': "'leakLoad' must be",
    "replies: { read_ok: {} }": "must be types of requests",
    "finals: () => []": "'finals' is unknown: did you mean final?",
    "settings: {}": "'settings' must be an export of its own",
  };
  for (const [member, text] of Object.entries(problems)) {
    await assertRejects(() => load(member), WorkloadError, text);
  }
  const schemas = `a: { mapOf: { listOf: { literal: "" } } },
    b: { oneOf: [{ tuple: ["any"] }, "number"] }`;
  await load(`replies: { read: { ${schemas} } }, requests: 0, seatCount: 3`);
});

test("workload file: a module that can't be loaded is reported with its line", async () => {
  for (const text of ["\nconst = 1;", "\nnull.oops;"]) {
    const { message } = await assertRejects(
      () => loadText(text),
      WorkloadError,
    );
    assertEquals(message.match(/[\w.]+:\d+(?=:\d+)/g), ["mine.js:2"]);
  }
  await assertRejects(() => loadText(""), WorkloadError, "no 'workload'");
});

test("workload file: a function gives each run a state of its own", async () => {
  const first = await loadText(`export function workload() {
    let value = 0;
    return { ${REQUIRED}, generate: () => ({ f: "add", value: value++ }) };
  }`);
  const second = createWorkload("mine.js", OPTIONS);
  assertEquals([first, first, second].map(CALLS["generate"]!), [
    { f: "add", value: 0 },
    { f: "add", value: 1 },
    { f: "add", value: 0 },
  ]);
});

test("workload file: a result has 1 for 1.0, and keeps the digits of a large integer", async () => {
  const reply = { ...REPLY, value: [new WholeFloat(1), 2n ** 63n] };
  for (const members of ["", "result: (_, { value }) => value"]) {
    assertEquals((await load(members)).result!(READ, reply), [1, 2n ** 63n]);
  }
});

test("workload file: a finding gets the nodes of its operations, unless it names its own", async () => {
  const findings = [
    "operations: [1, 0, 2]",
    'operations: [0], nodes: ["n7"]',
    "",
  ]
    .map((facts) => `{ check: "a", outcome: "fail", text: "b", ${facts} }`);
  for (const name of ["check", "checkForHints"] as const) {
    const workload = await load(`${name}: () => [${findings}]`);
    assertEquals(workload[name]!(HISTORY).map(({ nodes }) => nodes), [
      ["n1", "n2"],
      ["n7"],
      undefined,
    ]);
  }
});

test("workload file: the defaults demand nothing of a program that the file doesn't state", async () => {
  const traitsOf = (workload: Workload) => [
    workload.keepsClients,
    workload.needsAllNodes,
    workload.needsWholeHistory,
    workload.endsLikeMaelstrom,
  ];
  assertEquals(traitsOf(await load("")), [true, true, true, false]);
  assertEquals(
    traitsOf(await load("keepsClients: false, needsAllNodes: false")),
    [false, false, true, false],
  );
  assert(isGyreOnlyWorkload("mine.js"));
});

test("workload file: follow-ups that never end are the workload's error, but many short chains are not", async () => {
  /** Plays the chain of one operation, and returns its length. */
  function playChain({ followUp }: Workload, value: number) {
    const waiting: unknown[] = [value];
    let length = 0;
    for (; waiting.length > 0; length++) {
      const entry = { ...HISTORY[0]!, value: waiting.shift() };
      waiting.push(...followUp!(entry, client("c1")).map(({ value }) => value));
    }
    return length - 1;
  }
  const workload = await load(`followUp: ({ value }) =>
    value === 0 ? [] : [{ f: "read", value: 0 }, { f: "read", value: value - 1 }]`);
  assertEquals([1000, 1000].map((n) => playChain(workload, n)), [2000, 2000]);
  assertThrows(() => playChain(workload, -1), WorkloadError, "more than 2000");
});

test("workload file: a finding may name any keys and values", async () => {
  const finding = {
    check: "a",
    outcome: "fail",
    text: "",
    keys: [1],
    values: [{}],
  };
  const workload = await load(`check: () => [${JSON.stringify(finding)}]`);
  assertEquals<unknown>(workload.check(HISTORY), [finding]);
});
