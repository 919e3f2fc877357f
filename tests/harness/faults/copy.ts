/** Runs tests in a temporary copy of the checkout. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "../../support/permissions.ts";
import { TEST_PERMISSIONS } from "../groups/permissions.ts";
import type { Checkout } from "./checkout.ts";
import type { LogEvent, Plan } from "./run_tests.ts";
import { killTree, privateFolders, startDeno } from "./sandbox.ts";

/** The folder of a copy that has the runner of tests, its plan and its log. */
const RUNNER = "tests/harness/faults";
/** A fault may loop or allocate forever. */
const HEAP_MIB = 2048;
const LOAD_LIMIT_MS = 60_000;
const POLL_MS = 500;
/** The length of the output that an error shows, in characters. */
const OUTPUT_LENGTH = 4000;

export interface TestRun {
  ending: "passed" | "failed" | "timed out";
  events: LogEvent[];
  /** The position in the plan at which the run has ended. */
  lastIndex: number;
}

/** A copy of the checkout, which is removed when the process ends. */
export class Copy {
  /** The path of the file with the events of a run. */
  readonly log: string;
  readonly #checkout: Checkout;
  readonly #folder: string;
  readonly #outputPath: string;
  readonly #variables: Record<string, string>;

  constructor(checkout: Checkout) {
    const parent = temporaryFolder("faults-");
    this.#checkout = checkout;
    this.#folder = join(parent, "copy");
    this.#outputPath = join(parent, "output.txt");
    this.#variables = { ...privateFolders(parent), NO_COLOR: "1" };
    this.log = join(this.#folder, RUNNER, "log.jsonl");
    checkout.copyTo(this.#folder);
  }

  /**
   * Runs tests while some files have another source.
   *
   * @param limitMs Returns the time after which the test at a position of the plan counts as stuck.
   */
  async run(
    plan: Plan,
    sources: ReadonlyMap<string, string>,
    limitMs: (index: number) => number,
  ): Promise<TestRun> {
    this.#write(join(RUNNER, "plan.json"), JSON.stringify(plan));
    writeFileSync(this.log, "");
    for (const [file, source] of sources) this.#write(file, source);
    try {
      return await this.#runDeno(limitMs);
    } finally {
      for (const file of sources.keys()) {
        this.#write(file, this.#checkout.read(file));
      }
    }
  }

  /** Returns the end of what the latest run has printed. */
  output(): string {
    return readFileSync(this.#outputPath, "utf8").slice(-OUTPUT_LENGTH);
  }

  async #runDeno(limitMs: (index: number) => number): Promise<TestRun> {
    const args = [
      "test",
      "--no-check", // A type error must not count as a catch.
      `--v8-flags=--max-old-space-size=${HEAP_MIB}`,
      ...TEST_PERMISSIONS,
      join(RUNNER, "run_tests.ts"),
    ];
    const child = startDeno(args, {
      cwd: this.#folder,
      variables: this.#variables,
      outputPath: this.#outputPath,
    });

    let isStuck = false;
    let steps = 0;
    let sinceMs = performance.now();
    const watchdog = setInterval(() => {
      const begun = this.#events().filter(isStep);
      if (begun.length > steps) sinceMs = performance.now();
      steps = begun.length;
      const step = begun.at(-1);
      const allowedMs = step?.kind === "start"
        ? limitMs(step.index)
        : LOAD_LIMIT_MS;
      if (performance.now() - sinceMs <= allowedMs) return;
      isStuck = true;
      killTree(child);
    }, POLL_MS);
    const [code] = await once(child, "exit");
    clearInterval(watchdog);

    const events = this.#events();
    const lastIndex = events.findLast(isStep)?.index ?? 0;
    if (isStuck) return { ending: "timed out", events, lastIndex };
    return { ending: code === 0 ? "passed" : "failed", events, lastIndex };
  }

  #events(): LogEvent[] {
    // The last line is empty, or still being written.
    const lines = readFileSync(this.log, "utf8").split("\n").slice(0, -1);
    return lines.map((line) => JSON.parse(line));
  }

  #write(file: string, text: string): void {
    writeFileSync(join(this.#folder, file), text);
  }
}

/** Whether an event is the start of a test, or of loading its file. */
function isStep(event: LogEvent): event is LogEvent & { index: number } {
  return event.kind === "load" || event.kind === "start";
}

/** Does a job for each item. Each copy takes the next item when it is free. */
export async function shareOut<T>(
  copies: readonly Copy[],
  items: readonly T[],
  job: (copy: Copy, item: T) => Promise<void>,
): Promise<void> {
  const queue = items.values();
  await Promise.all(copies.map(async (copy) => {
    for (const item of queue) await job(copy, item);
  }));
}
