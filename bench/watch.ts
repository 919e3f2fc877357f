/** Measures the time from saving a solution of 5b until a watch shows its results. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import {
  IDLE,
  save,
  startWatch,
} from "../tests/commands/test/watch/running_watch.ts";
import { mainOf } from "./commit.ts";
import type { Sample, Suite } from "./harness.ts";

/** The last release without a short search. */
const BASE = "674ccfe";
const CHECKOUT = "this checkout";

/** The time in which the user edits the file, in ms. */
const EDIT_MS = 2000;

const pathOf = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const read = (name: string) =>
  Deno.readTextFileSync(pathOf(`peers/go/${name}`));
const CORRECT = read("log/main.go");
const MALFORMED = CORRECT.replace('"msgs"', '"messages"');
/** The first round fails at once with this, but fills the caches. */
const UNFINISHED = CORRECT.replace("func main() {", '$& log.Fatal("to do")');

/** Saves a source during a watch. Returns the seconds from then until each pattern has appeared. */
async function timesOf(
  variant: string,
  source: string,
  patterns: Readonly<Record<string, RegExp>>,
): Promise<Sample> {
  const cwd = Deno.makeTempDirSync({ prefix: "bench-watch-" });
  for (const name of ["go.mod", "go.sum"]) save(join(cwd, name), read(name));
  save(join(cwd, "main.go"), UNFINISHED);
  const main = variant === BASE ? mainOf(BASE) : pathOf("../main.ts");
  const gyre = [Deno.execPath(), "run", "-A", main];
  const watch = startWatch(cwd, "test 5b --watch", {}, gyre);
  try {
    await watch.until(IDLE);
    await sleep(EDIT_MS);
    const start = performance.now();
    save(join(cwd, "main.go"), source);
    const times: Sample = {};
    for (const [name, pattern] of Object.entries(patterns)) {
      const text = await watch.until(
        RegExp(`${pattern.source}|${IDLE.source}`),
      );
      if (!pattern.test(text)) throw new Error(`expected ${pattern}:\n${text}`);
      times[`${name}, s`] = (performance.now() - start) / 1000;
    }
    return times;
  } finally {
    await watch.interrupt();
    Deno.removeSync(cwd, { recursive: true });
  }
}

export default {
  rounds: 5,
  benchmarks: {
    malformed: {
      title:
        "The time from a save until a malformed reply is named, and until its lines are shown.",
      variants: [BASE, CHECKOUT],
      base: BASE,
      run: (variant) =>
        timesOf(variant, MALFORMED, {
          verdict: /is malformed/,
          lines: /Details:/,
        }),
    },
    correct: {
      title:
        "The time from a save until the short search has passed, with both builds, and that of the test after it.",
      variants: [CHECKOUT],
      async run(variant) {
        const [search = NaN, both = NaN] = Object.values(
          await timesOf(variant, CORRECT, {
            search: /seeds passed/,
            both: /log: passed/,
          }),
        );
        const test = both - search;
        return {
          "search, s": search,
          "test, s": test,
          "search / test, %": 100 * search / test,
        };
      },
    },
  },
} satisfies Suite;
