/** The checks that try many seeds or mutants. Their short forms only show that they still work. */
import config from "../../../deno.json" with { type: "json" };
import { BINARY, type Checks, script, tests } from "../check.ts";

/** The reaper, its table and its heap. */
const CORE_FILES = [
  "lib/util/deadline_heap.ts",
  ...["pending_rpcs", "ended_rpcs", "timeout_errors", "input_wait", "reaper"]
    .map((name) => `lib/core/rpc/${name}.ts`),
];
const PLAIN_DENO_TEST = config.test.include.join(",");
const PLANT_FAULTS = "run -A tests/harness/faults/main.ts";
const PLANT_IN_CORE = [
  PLANT_FAULTS,
  ...CORE_FILES,
  `--tests=${PLAIN_DENO_TEST}`,
].join(" ");

export const LONG: Checks = {
  "exercise": {
    does:
      "whether gyre test or gyre leaks fails each wrong solution of the exercise",
    details:
      "It changes one statement, comparison or duration at a time in four reapers in Python. A mutant that passes must be listed in tests/end_to_end/exercise/survivors.ts. It also tests reapers in Go and Python that lose their last replies, or keep late ones.",
    isLong: true,
    commands: [
      {
        full: tests("end_to_end/exercise/mutants.system"),
        reuses: BINARY,
        coveredBy: "tests/end_to_end/exercise/verdicts_test.ts",
      },
      {
        full: tests("end_to_end/exercise/cases.system"),
        reuses: BINARY,
        coveredBy: "tests/tools/leaks/by_line/late_replies.process_test.ts",
      },
    ],
  },
  "leaks": {
    does: "the verdicts of gyre leaks on leaking and correct nodes",
    details:
      "With ten seeds for each node, it takes hours. If you change how gyre leaks sends requests or measures memory, record the measurements for the fast tests again with --seeds 1 --record.",
    ...script(
      "-A tests/tools/leaks/verdicts.ts",
      "--only go/table,python/ticks,gyre/callbacks --seeds 1",
    ),
    isLong: true,
    reuses: BINARY,
    coveredBy:
      "tests/tools/leaks/by_line/rule.process_test.ts, which replays its measurements",
  },
  "simulation": {
    does:
      "that many seeds of each workload pass, and that they find bugs planted in Raft",
    details:
      "The faults are bugs that published implementations have had. Without options, it first simulates each workload in both versions of Deno, and looks for leaks in generated nodes. To check that every rare event happens, and that each seed repeats exactly, run deno task sim --seeds 2000 --twice --sometimes.",
    isLong: true,
    commands: [
      {
        full: tests(
          "testing/sim/seeds.system",
          "end_to_end/generated_leaks.system",
        ),
        short: tests("testing/sim/seeds.system"),
        coveredBy: "the tests in tests/testing/sim/",
      },
      {
        ...script("-A tests/harness/mutants/main.ts", "--limit 1"),
        coveredBy: "the tests in tests/protocols/raft/",
      },
    ],
  },
  "bugs": {
    does:
      "whether gyre sim --bin finds and shrinks learners' bugs, and quotes their lines",
    details:
      "The bugs are in tests/fixtures/bugs/. Their corrected versions must pass. Without options, it also tests mutants in Python and Go: the output must quote the changed line for nine in ten that fail. deno task bench quotes prints the percentages, and the mutants whose line wasn't quoted.",
    isLong: true,
    commands: [
      {
        ...script(
          "-A tests/tools/search/find_bugs.ts",
          "--only retry-gives-up,first-write-races --seeds 10",
        ),
        coveredBy: "tests/tools/search/programs/sim_programs.process_test.ts",
      },
      {
        full: tests("end_to_end/mutants/quotes.system"),
        reuses: BINARY,
        coveredBy: "the gallery's Bug comments",
      },
    ],
  },
  "elections": {
    does: "whether gyre sim finds the mistakes in two Rafts in Python",
    details:
      "From each of three seeds, a default search must find ten of the twelve mistakes in raft.py, and all but one of those in full_raft.py. The correct nodes and Gyre's own must pass 2,000 seeds each, and five other protocols 200. That takes about an hour. Both forms also play a scripted story for each mistake in tests/fixtures/raft/full_mistakes.ts, which shows that it does harm.",
    full: tests(
      "end_to_end/raft/staged.system",
      "end_to_end/raft/search.system",
    ),
    isLong: true,
    reuses: BINARY,
    coveredBy: "tests/tools/search/programs/election_runs.process_test.ts",
  },
  "faults": {
    does: "whether the tests notice small faults that it plants in lib/",
    details:
      `Without options, it checks that a plain deno test catches each fault in the reaper, its table and its heap: ${
        CORE_FILES.join(", ")
      }.`,
    script: PLANT_FAULTS,
    full: PLANT_IN_CORE,
    short: `${PLANT_IN_CORE} --file heap --only firstDeadline: --nearest`,
    env: { GYRE_FORM: "short" },
    isLong: true,
    coveredBy: "tests/harness/faults/faults.slow.ts",
  },
  "coverage": {
    does: "how much of lib/ the tests cover",
    ...script("-A tests/harness/coverage.ts", "--folder rpc"),
    isLong: true,
    env: { GYRE_FORM: "short" },
    coveredBy: "tests/scripts/tasks.process_test.ts, which starts it",
  },
  "explore": {
    does: "every order of events in small systems",
    details:
      "The models in tests/testing/sim/explore/ are RPCs between real nodes, and elections among three members. A failure prints a shortest sequence of actions for --replay. It finds planted bugs that take up to six actions. For bugs that take several elections, use gyre sim -w lin-kv.",
    ...script("--allow-env tests/testing/sim/explore/main.ts", "--depth 3"),
    isLong: true,
    coveredBy: "tests/testing/sim/explore_elections_test.ts",
  },
  "fuzz": {
    does: "a node with mutated conversations",
    ...script(
      "-A --v8-flags=--expose-gc tests/end_to_end/node/fuzz.ts",
      "--lines 20000 --seed 1",
    ),
    isLong: true,
    coveredBy: "tests/end_to_end/node/fuzz.process_test.ts",
  },
};
