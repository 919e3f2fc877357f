/** The rule for lines, with the recorded samples of real nodes, and with shapes that are no leaks. */
import { assert, assertEquals } from "@std/assert";
import {
  judge,
  type LineSample,
  type Live,
} from "../../lib/leaks/by_line/rule.ts";
import { noCounts } from "../../lib/leaks/sample.ts";
import { recordings } from "./recordings.ts";

const CORRECT =
  /\/(fixed|patient|threaded|closes|alone|limited|recent)$|^gyre\/(?!callbacks-for)/;

const RECORDED = recordings();

Deno.test("rule: there are recordings of correct and of leaking nodes", () => {
  const correct = [...RECORDED.keys()].filter((name) => CORRECT.test(name));
  assert(correct.length >= 20 && RECORDED.size >= correct.length + 15);
});

for (const [name, all] of RECORDED) {
  const leaks = !CORRECT.test(name);
  Deno.test(`rule: the samples of ${name} show ${leaks ? "a" : "no"} leak`, () => {
    const questions = [...new Set(all.map(({ question }) => question))];
    const states = questions.map((question) =>
      judge(all.filter((one) => one.question === question), true).state
    );
    assertEquals(states.pop(), leaks ? "leak" : "clear");
    assertEquals(states.filter((state) => state !== "clear"), []);
  });
}

/** The bytes of each site after some rounds, with and without loss. */
type Shape = (
  rounds: number,
) => [Record<string, number>, Record<string, number>?];

/** Plays rounds as a run does. The quiet rounds keep `left` of the memory. */
function stateOf(shape: Shape, left = 1): string {
  const live = (sites: Record<string, number> = {}, share = 1): Live =>
    Object.fromEntries(
      Object.entries(sites).map(([site, bytes]) => [site, [1, bytes * share]]),
    );
  const samples: LineSample[] = [];
  for (let rounds = 1;; rounds *= 2) {
    const { state } = judge(samples, rounds > 64);
    if (state === "clear" || state === "leak") return state;
    const isQuiet = state === "convicted";
    const [sites, control] = shape(isQuiet ? rounds / 2 : rounds);
    samples.push({
      ...{ ...noCounts(), ms: 0, bytes: 0, threads: 0, files: 0, delivered: 0 },
      ...{ question: "lost", rounds, isQuiet, unanswered: 100 * rounds },
      live: live(sites, isQuiet ? left : 1),
      control: live(control),
    });
  }
}

const doubling = (n: number) => 2 ** Math.ceil(Math.log2(n));
const SHAPES: Record<string, [Shape, string]> = {
  "16 bytes for each message": [(n) => [{ a: 1600 * n }], "leak"],
  "a table that doubles": [(n) => [{ a: 20 * doubling(100 * n) }], "leak"],
  "a leak below callbacks with a long deadline": [
    (n) => [{ a: 1600 * n + (n <= 4 ? 20_000 * n : 0) }],
    "leak",
  ],
  "a leak beside a large jump in the run without loss": [
    (n) => [{ a: 1600 * n }, { b: n >= 64 ? 1e6 : 0 }],
    "leak",
  ],
  "a table that once has room for a doubling": [
    (n) => [{ a: 6000 * (n >= 8 ? n / 2 : n) }],
    "leak",
  ],
  "small changes after callbacks have expired": [
    (n) => [{ a: n <= 4 ? 1e6 * n : 1e5 + 1000 * n }],
    "clear",
  ],
  "a jump": [(n) => [{ a: n > 2 ? 1e6 : 0 }], "clear"],
  "two jumps": [(n) => [{ a: n > 8 ? 2e6 : n > 2 ? 1e6 : 0 }], "clear"],
  "a table with a limit": [(n) => [{ a: 5000 * Math.min(n, 40) }], "clear"],
  "growth that slows down": [(n) => [{ a: 1e5 * Math.log2(n) }], "clear"],
  "a log entry for each election": [(n) => [{ a: 600 * n }], "clear"],
  "growth only with pauses": [
    (n) => [{ a: 5000 * Math.max(0, n - 4) }],
    "clear",
  ],
  "data": [(n) => [{ a: 5000 * n }, { a: 5000 * n }], "clear"],
  "data that arrives in another way": [
    (n) => [{ a: 5000 * n }, { b: 5000 * n }],
    "clear",
  ],
};

for (const [name, [shape, state]] of Object.entries(SHAPES)) {
  Deno.test(`rule: ${name} is ${state === "leak" ? "a" : "no"} leak`, () =>
    assertEquals(stateOf(shape), state));
}

Deno.test("rule: a backlog that drains is no leak", () =>
  assertEquals(stateOf((n) => [{ a: 5000 * n }], 0.7), "clear"));
