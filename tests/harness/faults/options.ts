/** The command line of `deno task verify faults`. */
import { availableParallelism } from "node:os";
import { listOf, nonEmpty, numberIn } from "../../../lib/util/usage.ts";

/** Each job needs a copy of the checkout, which Deno compiles again. */
const MAX_DEFAULT_JOBS = 6;

export const TASK = {
  name: "deno task verify faults",
  does:
    "plants small faults in lib/ and playground/, and lists those that no test notices",
  usage: ["--since COMMIT [PATH...] [options]", "PATH... [options]"],
  examples: {
    "your uncommitted change": "--since HEAD",
    "a folder's share": "lib/tools/report --sample 40 --seed 1",
    "a quick look at one file": "lib/util/deadline_heap.ts --nearest",
  },
  about:
    "It works on copies of your clone. First, it runs the fast tests and the gallery once, to see which of them reach each fault. Then it plants one fault at a time, and runs those tests, the fastest first, until one fails.",
  positionals: true,
  flags: {
    since: {
      value: "COMMIT",
      help:
        "only the lines that have changed since this commit, or since your branch has left it",
      parse: nonEmpty,
    },
    sample: {
      value: "N",
      help: "draw this many faults at random from each path",
      parse: numberIn({ min: 1 }),
    },
    seed: {
      value: "N",
      help: "the seed of that draw",
      default: 1,
      parse: numberIn({ min: 0 }),
    },
    file: { value: "TEXT", help: "only files whose paths contain this" },
    only: {
      value: "TEXT",
      help:
        "only faults whose names, such as 'push: a < b → a <= b', contain this",
    },
    tests: {
      value: "PATH,...",
      help: "run only the tests in these files and folders",
      parse: listOf(nonEmpty),
    },
    nearest: {
      help:
        "run only the tests of the faults' folders, such as tests/util for lib/util; it is quicker, but more faults may survive",
    },
    jobs: {
      value: "N",
      help: "the number of faults to try at once",
      default: Math.min(availableParallelism(), MAX_DEFAULT_JOBS),
      parse: numberIn({ min: 1, max: 64 }),
    },
    resume: {
      help:
        "go on after an interruption, unless a file or the choice of faults has changed",
    },
  },
  notes: [
    "Give each survivor a test. If no input can show a fault, delete the needless code, or add the fault to tests/harness/faults/equivalent.ts with the reason.",
    "Of the slow tests, only the gallery runs. Neither the system tests nor the type checker do. Code that only those check is listed as not reached.",
    "Exits with 0 if all faults are caught, and with 1 if one survives or is not reached, or if the list of equivalent faults is out of date. Exits with 2 if it can't tell, as when a test fails without a fault. The results for --resume are in dist/.",
  ],
} as const;
