/**
 * Runs the tests of `plan.json` in their order, and writes events to `log.jsonl`.
 * `deno test` alone can't do that: it loads all files first, and runs them by name.
 * Both files are beside this one, in a copy of the checkout.
 */
import { forgetProbes } from "../../support/forget_probes.ts";

export interface Plan {
  /** An entry without a name stands for all tests of its file. */
  tests: readonly { file: string; name?: string }[];
  stopsAtFailure: boolean;
}

export type LogEvent =
  /** `index` is the position in the plan. */
  | { kind: "load"; index: number }
  | { kind: "start"; index: number; file: string; name: string }
  | { kind: "end"; ms: number }
  | { kind: "reached"; key: string }
  | { kind: "finished" };

// Tests may replace these.
const { readTextFileSync, writeTextFileSync, test: realTest } = Deno;
const now = performance.now.bind(performance);
const storage = localStorage;

const registered: Deno.TestStepDefinition[] = [];
const cleanups: (() => unknown)[] = [];

/** Takes the place of `Deno.test`, with all its forms of arguments. */
function register(...args: unknown[]): void {
  const fn = args.find((arg) => typeof arg === "function");
  const options = args.find((arg) => typeof arg === "object");
  const name = typeof args[0] === "string" ? args[0] : fn?.name;
  const test = { name, fn, ...options } as Deno.TestStepDefinition;
  if (!test.ignore) registered.push(test);
}

function log(event: LogEvent): void {
  const path = new URL("log.jsonl", import.meta.url);
  writeTextFileSync(path, `${JSON.stringify(event)}\n`, { append: true });
}

/** Logs the probes of processes that may not write files. */
function collectProbes(): void {
  for (const item of Object.keys(storage)) {
    if (!item.startsWith("reached ")) continue;
    log({ kind: "reached", key: item.slice("reached ".length) });
    storage.removeItem(item);
  }
  forgetProbes();
}

async function runPlan(t: Deno.TestContext, plan: Plan): Promise<void> {
  const testsByFile = new Map<string, Deno.TestStepDefinition[]>();
  for (const [index, { file, name }] of plan.tests.entries()) {
    let tests = testsByFile.get(file);
    if (!tests) {
      log({ kind: "load", index });
      await import(new URL(`../../../${file}`, import.meta.url).href);
      tests = registered.splice(0);
      testsByFile.set(file, tests);
      collectProbes();
    }
    for (const test of tests) {
      if (name !== undefined && test.name !== name) continue;
      log({ kind: "start", index, file, name: test.name });
      const startMs = now();
      const passed = await t.step(test);
      if (!passed && plan.stopsAtFailure) return;
      collectProbes();
      log({ kind: "end", ms: now() - startMs });
    }
  }
  log({ kind: "finished" });
}

realTest("the planned tests", async (t) => {
  Object.assign(Deno, {
    test: Object.assign(register, {
      ignore: () => {},
      afterAll: (cleanup: () => unknown) => cleanups.push(cleanup),
    }),
  });
  const plan = readTextFileSync(new URL("plan.json", import.meta.url));
  try {
    await runPlan(t, JSON.parse(plan));
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
});
