/** The rule for lines, with the recorded samples of real nodes, and with shapes that are no leaks. */
import { assert, assertEquals } from "@std/assert";
import { judge } from "../../../../lib/tools/leaks/by_line/rule.ts";
import type { LineSample } from "../../../../lib/tools/leaks/by_line/samples.ts";
import { noCounts } from "../../../../lib/tools/leaks/sample.ts";
import { hasPermissions, test } from "../../../support/permissions.ts";
import { recordings } from "../recordings.ts";

const CORRECT =
  /\/(fixed|patient|threaded|closes|alone|limited|recent)$|^unusual\/|^gyre\/(?!callbacks-for)/;

const RECORDED = hasPermissions ? recordings() : new Map<string, never>();

test("rule: there are recordings of correct and of leaking nodes", () => {
  const correct = [...RECORDED.keys()].filter((name) => CORRECT.test(name));
  assert(correct.length >= 20 && RECORDED.size >= correct.length + 15);
});

for (const [name, all] of RECORDED) {
  const leaks = !CORRECT.test(name);
  Deno.test(`rule: the samples of ${name} show ${leaks ? "a" : "no"} leak`, () => {
    const questions = [...new Set(all.map(({ question }) => question))];
    const states = questions.map((question) =>
      judge(all.filter((one) => one.question === question)).state
    );
    assertEquals(states.pop(), leaks ? "leak" : "clear");
    assertEquals(states.filter((state) => state !== "clear"), []);
  });
}

/** The bytes of each site after some rounds, with and without loss. */
type Shape = (
  rounds: number,
) => [Record<string, number>, Record<string, number>?];

/** Plays rounds as a run does. A wait keeps `left` of the memory. */
function stateOf(shape: Shape, left = 1): string {
  // A site called "table" is one object, and the others have one for each 100 bytes.
  const live = (sites: Record<string, number> = {}, share = 1) =>
    Object.fromEntries(
      Object.entries(sites).map(([name, size]) => {
        const bytes = name === "table" ? size : size * share;
        const objects = name === "table" ? 1 : Math.ceil(bytes / 100) + 1;
        return [name, { site: { name }, objects, bytes }];
      }),
    );
  const samples: LineSample[] = [];
  // `busy` counts the rounds with requests, and `kept` those whose memory is still there.
  for (let [busy, kept, rounds] = [0, 0, 0]; rounds < 1e6;) {
    const { state } = judge(samples);
    if (!["open", "level", "steady", "in-wait"].includes(state)) return state;
    const isQuiet = state === "steady" && rounds > 64;
    const count = state === "in-wait"
      ? busy
      : Math.ceil(state === "level" ? rounds / 4 : rounds || 1);
    rounds += count;
    if (!isQuiet) busy += count;
    // A backlog returns to its peak after a wait.
    if (!isQuiet && (state !== "in-wait" || left === 1)) kept += count;
    const [sites, control] = shape(kept);
    samples.push({
      ...{ ...noCounts(), ms: 0, bytes: 0, threads: 0, files: 0, writes: 0 },
      ...{ question: "lost", nodes: 3, rounds, isQuiet, delivered: 0 },
      answers: 0,
      released: 0,
      unanswered: 100 * busy,
      requests: busy,
      live: live(sites, isQuiet ? left : 1),
      control: live(control),
    });
  }
  return "endless";
}

const doubling = (n: number) => 2 ** Math.ceil(Math.log2(n));
const SHAPES: Record<string, [Shape, string]> = {
  "16 bytes for each message": [(n) => [{ a: 1600 * n }], "leak"],
  "a table that doubles": [(n) => [{ table: 20 * doubling(100 * n) }], "leak"],
  "a table that once has room for a doubling": [
    (n) => [{ table: 20 * doubling(100 * n + 100) }],
    "leak",
  ],
  "a leak that starts late": [
    (n) => [{ a: 5000 * Math.max(0, n - 3) }],
    "leak",
  ],
  "a leak beside a large jump in the run without loss": [
    (n) => [{ a: 1600 * n }, { b: n >= 64 ? 1e6 : 0 }],
    "leak",
  ],
  "a leak in a line with data": [
    (n) => [{ a: 9000 * n }, { a: 5000 * n }],
    "leak",
  ],
  "a small leak whose table grows by less than double": [
    (n) => [{ table: 480 * n * (n === 16 || n === 20 ? 0.7 : 1) }],
    "leak",
  ],
  "a jump": [(n) => [{ a: n > 2 ? 1e6 : 0 }], "clear"],
  "two jumps": [(n) => [{ a: n > 4 ? 2e6 : n > 2 ? 1e6 : 0 }], "clear"],
  "a level that swings": [
    (n) => [{ a: Math.log2(n) % 2 ? 5e5 : 1e6 }],
    "clear",
  ],
  "a table with a limit": [(n) => [{ a: 5000 * Math.min(n, 40) }], "clear"],
  "a full table whose size swings": [
    (n) => [{ a: n <= 32 ? 5000 * n : n % 5 ? 140_000 : 160_000 }],
    "clear",
  ],
  "growth that slows down": [(n) => [{ a: 1e5 * Math.log2(n) }], "clear"],
  "a log entry for each election": [(n) => [{ a: 300 * n }], "clear"],
  "data": [(n) => [{ a: 5000 * n }, { a: 5000 * n }], "clear"],
  "a table of data that is larger in one run": [
    (n) => [{ table: 9000 * n }, { table: 5000 * n }],
    "clear",
  ],
  "data that arrives in another way": [
    (n) => [{ a: 5000 * n }, { b: 5000 * n }],
    "like-data",
  ],
};

for (const [name, [shape, state]] of Object.entries(SHAPES)) {
  Deno.test(`rule: ${name} ends as "${state}"`, () =>
    assertEquals(stateOf(shape), state));
}

Deno.test("rule: a backlog that drains is no leak, although its table keeps its size", () =>
  assertEquals(
    stateOf((n) => [{ a: 5000 * n, table: 5000 * n }], 0.7),
    "clear",
  ));
