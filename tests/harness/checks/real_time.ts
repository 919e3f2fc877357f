/** These checks have timeouts in real time, so no compiler or browser runs beside them. */
import { BINARY, type Checks, script, tests } from "../check.ts";

const WITH_MAELSTROM =
  "MAELSTROM names a real Maelstrom, as in MAELSTROM=../maelstrom/maelstrom.";

export const REAL_TIME: Checks = {
  "nats": {
    does: "clusters over NATS; nats-server must be in the PATH",
    details:
      "GYRE_SEEDS=30 adds runs in which a simulated operator acts at random, and GYRE_BIN=dist/gyre adds tests of TLS. It fails if nodes need 5 s to recover from the outage of a server; deno task bench outages prints those times.",
    full: tests("tools/up/*.system"),
    short: tests(
      "tools/up/crashes.system",
      "tools/up/data.system",
      "tools/up/direct.system",
      "tools/up/frozen_server.system",
      "tools/up/server_restart.system",
      "tools/up/transcript.system",
      "tools/up/twins.system",
      "tools/up/upgrade.system",
    ),
    env: { DENO_JOBS: "4" },
    reuses: BINARY,
  },
  "soak": {
    does:
      "memory and counters after millions of RPCs, and the counts in the benchmarks",
    details:
      "Without options, it also runs deno task bench check, which fails only on counts.",
    isLong: true,
    commands: [
      {
        ...script("-A tests/end_to_end/node/soak.ts", "--rpcs 1000000"),
        reuses: BINARY,
        coveredBy:
          "the fast tests that the table of RPCs releases its callbacks",
      },
      {
        full: "task bench check",
        coveredBy: "tests/scripts/bench.process_test.ts",
      },
    ],
  },
  "verdicts": {
    does:
      "gyre test's verdicts in real time: against Maelstrom's, and on solutions of the exercise",
    details:
      `To add a node, extend its workload's file in tests/fixtures/verdicts/; deno run tests/fixtures/verdicts/main.ts echo/extra-field runs one. Record its verdict with deno task verify maelstrom --verdicts. If the simulator is stricter, give the reason as stricter in table.json. Without options, it also tests solutions of the exercise, and compares the exit codes of programs in Python with tests/fixtures/verdicts/programs.json. With Maelstrom, it checks that file instead. ${WITH_MAELSTROM}`,
    isLong: true,
    commands: [
      {
        ...script(
          "-A tests/tools/runner/verdicts.ts",
          "echo/correct echo/wrong-value",
        ),
        coveredBy: "tests/tools/runner/program.slow.ts",
      },
      {
        full: tests("tools/runner/programs.system"),
        coveredBy: "tests/tools/runner/program.slow.ts",
      },
      {
        full: tests("end_to_end/exercise/real_time.system"),
        coveredBy: "tests/end_to_end/exercise/verdicts_test.ts",
      },
    ],
  },
  "maelstrom": {
    does: "the workloads with a real Maelstrom",
    details: `It tests dist/gyre. ${WITH_MAELSTROM}`,
    ...script("-A tests/end_to_end/maelstrom/main.ts", "echo --seconds 5"),
    needsVariable: "MAELSTROM",
  },
};
