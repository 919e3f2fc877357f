/** The table of all checks. It drives `deno task verify`, `.ci/run` and the workflows. */
import { fileURLToPath } from "node:url";
import config from "../../deno.json" with { type: "json" };
import { OLD_DENO } from "../support/npm_program.ts";
import { root } from "../support/root.ts";

/** A command of Deno, in a full and a short form. */
export interface Check {
  does: string;
  /** Deno's arguments for the full form. */
  full: string;
  /** Those for the short form, if it differs by more than `GYRE_FORM`. */
  short?: string;
  /** Only the tests whose names match one of these run in the short form. */
  shortTests?: readonly string[];
  /** The npm package of another Deno that runs it. */
  deno?: string;
  /** The npm package of the runtime for its nodes, which becomes `GYRE_NODE`. */
  node?: string;
  env?: Record<string, string>;
  /** Variables for builds of earlier stages. They are set only if all checks run, and the build exists. */
  reuses?: Record<string, string>;
  /** A run of all checks skips it unless this variable is set. */
  needsVariable?: string;
  /** Whether the workflow also runs it on macOS and Windows. */
  isPortable?: true;
  /** Marks a long check, whose full form is too slow for `--all`. The weekly workflow runs it. */
  isSearch?: true;
}

export type Checks = Readonly<Record<string, Check>>;

/** Checks that may run at the same time. */
export interface Stage {
  title: string;
  checks: Checks;
  /** The number of checks that run at once. */
  jobs: number;
  /** Whether a failure ends the whole run. */
  isRequired?: true;
}

const inDist = (name: string) => fileURLToPath(new URL(`dist/${name}`, root));
const BINARY = {
  GYRE_BIN: inDist(Deno.build.os === "windows" ? "gyre.exe" : "gyre"),
};
const PACKAGE = { GYRE_PACKAGE: inDist(`gyre-node-${config.version}.tgz`) };

/** Returns the arguments that run test files. Their paths are relative to `tests/`, and may have wildcards. */
function tests(...paths: string[]): string {
  const files = paths.map((path) => `tests/${path}.ts`);
  return `test --no-check --parallel -A ${files.join(" ")}`;
}

/** Returns the forms of a script, given the options of the short one. */
function script(command: string, short: string): Omit<Check, "does"> {
  return { full: `run ${command}`, short: `run ${command} ${short}` };
}

function search(command: string, short: string): Omit<Check, "does"> {
  return { ...script(command, short), isSearch: true };
}

/** Runs the rest of the line on a terminal, without the variables of CI. */
const AS_TYPED = "run -A tests/harness/as_typed.ts";

const END_TO_END = [
  "end_to_end/node/binary.process_test",
  "end_to_end/node/process_faults.process_test",
];
const STREAMS = [
  "end_to_end/node/console.process_test",
  "end_to_end/node/sockets.process_test",
];
const MAIN_CASES = [
  "pending",
  "unanswered RPC",
  "SIGTERM",
  "SIGSTOP",
  "closed stdout",
];

/** The tests use all cores themselves. Later stages need the two builds. */
const BASICS: Checks = {
  "format": {
    does: "the format of all files",
    full: "fmt --check",
    isPortable: true,
  },
  "lint": {
    does: "the lint rules, for code and doc comments",
    full: "task lint",
    isPortable: true,
  },
  "types": {
    does: "the types of code and examples",
    full: "task check",
    isPortable: true,
  },
  "unit": {
    does: "a plain deno test, which runs the core's tests",
    full: `${AS_TYPED} deno test`,
    isPortable: true,
  },
  "tests": {
    does: "deno task test; the full form has more seeds, and fresh ones",
    full: `${AS_TYPED} npx task test`,
    isPortable: true,
  },
  "slow": {
    does: "the tests that need only Deno, but many processes or long runs",
    full: `${AS_TYPED} deno ${tests("**/*.slow")}`,
    env: { DENO_JOBS: "4" },
    isPortable: true,
  },
  "tests-2.7": {
    does: "both with Deno 2.7",
    // With a filter, the task includes the slow tests.
    full: "task test --filter=/./",
    short: tests(
      "core/stdio/idle_test",
      "core/stdio/stdio_test",
      "tools/languages/probes.process_test",
      "protocols/raft/file_journal.process_test",
      "protocols/raft/journal_option.process_test",
      "testing/unit/testing_test",
    ),
    deno: OLD_DENO,
    env: { GYRE_FORM: "short" },
    isPortable: true,
  },
  "binary": {
    does: "deno task compile; it builds dist/gyre",
    full: tests("scripts/binary.system"),
    isPortable: true,
  },
  "package": {
    does: "deno task npm; it builds the package, and dist/node",
    full: tests("scripts/package.system"),
  },
};

/** The longest come first, so that no core is idle at the end. */
const SYSTEMS: Checks = {
  "lines": {
    does:
      "the source lines behind failures, in each language; needs their compilers",
    full: tests("tools/source_lines/*.system"),
    reuses: BINARY,
  },
  "smoke": {
    does: "a learner's steps on this system; needs Go, Python and Node.js",
    full: tests("end_to_end/smoke/deno.system", "end_to_end/smoke/node.system"),
    shortTests: [
      "it installs",
      "Deno: test and sim .* Python",
      "Node.js: a wrong reply",
      "test all",
      "wrapper",
      "no process is left",
    ],
    reuses: PACKAGE,
    isPortable: true,
  },
  "playground": {
    does: "the playground in Chromium and Firefox",
    full: tests(
      "playground/groups/*",
      "playground/firefox.system",
      "tools/report/player.system",
      "tools/report/report_page.system",
    ),
    short: tests(
      "playground/page/start.system",
      "tools/report/player.system",
      "tools/report/report_page.system",
    ),
  },
  "virtual": {
    does:
      "programs in many languages, mostly in virtual time; needs their compilers",
    full: tests(
      "commands/tables.system",
      "tools/languages/*.system",
      "tools/leaks/*.system",
      "tools/process/**/*.system",
      "tools/search/*.system",
    ),
    short: tests(
      "tools/process/native/calls.system",
      "tools/process/native/forks.system",
      "tools/process/native/go_stdin.system",
      "tools/process/native/isolation.system",
      "tools/search/overtaken.system",
      "tools/process/run_folder.system",
      "tools/languages/runtimes.system",
      "commands/tables.system",
      "tools/process/wasi/wasi.system",
      "tools/leaks/python_probe.system",
    ),
    reuses: BINARY,
  },
  "gallery": {
    does:
      "all that Gyre prints about faulty nodes in Python, Go and JavaScript",
    full: tests("gallery/programs.system", "gallery/wrong_rules.system"),
    short: tests("gallery/programs.system"),
  },
  "exercise": {
    does:
      "whether gyre test or gyre leaks fails each mutant of four reapers in Python",
    full: tests("end_to_end/exercise/mutants.system"),
    isSearch: true,
    reuses: BINARY,
  },
  "exercise-cases": {
    does:
      "reapers in Go and Python that lose their last replies, or keep late ones",
    full: tests("end_to_end/exercise/cases.system"),
    isSearch: true,
    reuses: BINARY,
  },
  "quotes": {
    does:
      "whether a failure quotes the changed line of mutants in Python and Go",
    full: tests("end_to_end/mutants/quotes.system"),
    isSearch: true,
    reuses: BINARY,
  },
  "watch": {
    does: "a watch on a small terminal, with learners' mistakes in Go and Rust",
    full: tests("commands/watch.system"),
  },
  "guide": {
    does: "the commands and the output of the README and the guides; needs Go",
    full: tests("docs/guide.system"),
  },
  "release": {
    does: "a release's archives, and its trial of dist/gyre; after binary",
    full: tests("scripts/release.system"),
  },
  "languages": {
    does: "format, lint and types of the Python, Go, Rust and Java in lib/",
    full: tests("repository/embedded.system"),
  },
  "seeds": {
    does:
      "simulations of each workload in both versions of Deno, and leaks of generated nodes",
    full: tests(
      "testing/sim/seeds.system",
      "end_to_end/generated_leaks.system",
    ),
    short: tests("testing/sim/seeds.system"),
    isSearch: true,
  },
  "npm": {
    does: "the npm package in Node.js and Chromium, and all commands",
    full: tests("end_to_end/npm/package.system"),
    shortTests: [
      "the package has",
      "Node.js: ",
      "Chromium: ",
      "strictest",
      "(npm|binary): gyre test stores",
      "embedded files",
    ],
    reuses: { ...BINARY, ...PACKAGE },
  },
  "card": {
    does: "Deno's and the README's commands in a fresh copy; after binary",
    full: tests("end_to_end/card.system"),
  },
  "projects": {
    does: "types, tests and binaries of projects that use Gyre",
    full: tests("end_to_end/projects.system", "end_to_end/npm_script.system"),
    shortTests: ["strictest", "binary", "npm test"],
    isPortable: true,
  },
  "projects-2.7": {
    does: "the same with Deno 2.7",
    full: tests("end_to_end/projects.system"),
    shortTests: ["first project", "embedded files"],
    deno: OLD_DENO,
    isPortable: true,
  },
  "no-permissions": {
    does: "the other unit tests, on a terminal and without permissions",
    full: `${AS_TYPED} deno test --no-check ./tests`,
    // These format tables and verdicts, which must not read TERM.
    short:
      `${AS_TYPED} deno test --no-check tests/commands/rows_test.ts tests/end_to_end/exercise/verdicts_test.ts`,
    isPortable: true,
  },
  "types-2.7": {
    does: "the types, with Deno 2.7",
    full: "task check",
    short: "check main.ts lib/",
    deno: OLD_DENO,
    isPortable: true,
  },
  "leaks": {
    does: "the verdicts of gyre leaks on leaking and correct nodes",
    ...search(
      "-A tests/tools/leaks/verdicts.ts",
      "--only go/table,python/ticks,gyre/callbacks --seeds 1",
    ),
    reuses: BINARY,
  },
  "bugs": {
    does: "whether gyre sim --bin finds and shrinks learners' bugs",
    ...search(
      "-A tests/tools/search/find_bugs.ts",
      "--only retry-gives-up,first-write-races --seeds 10",
    ),
  },
  "in-binary": {
    does: "the end-to-end tests with dist/gyre; after binary",
    full: tests(...END_TO_END, "docs/docs.process_test"),
    shortTests: [...MAIN_CASES, "commands of the binary"],
    env: BINARY,
    isPortable: true,
  },
  "in-node-20": {
    does: "the end-to-end tests in Node.js 20; after package",
    full: tests(...END_TO_END, ...STREAMS),
    node: "node@20",
  },
  "in-node-24": {
    does: "the same in Node.js 24",
    full: tests(...END_TO_END, ...STREAMS),
    shortTests: MAIN_CASES,
    node: "node@24",
  },
  "in-bun": {
    does: "the same in Bun",
    full: tests(...END_TO_END),
    shortTests: MAIN_CASES,
    node: "bun@1.3.3",
  },
  "mutants": {
    does: "whether simulation finds faults planted in Raft",
    ...search("-A tests/harness/mutants/main.ts", "--limit 1"),
  },
  "site": {
    does:
      "the static site: its links, titles and colours, and its width on a phone",
    full: tests("playground/site.system"),
  },
  "core-mutants": {
    does:
      "whether a plain deno test catches each mutant of the reaper, its table and its heap",
    ...search(
      "-A tests/harness/mutants/core/main.ts",
      "--file heap --only firstDeadline: --nearest",
    ),
  },
  "coverage": {
    does: "how much of lib/ the tests cover",
    ...search("-A tests/harness/coverage.ts", "--folder rpc"),
    env: { GYRE_FORM: "short" },
  },
  "explore": {
    does: "every order of events in small systems",
    ...search("--allow-env tests/testing/sim/explore/main.ts", "--depth 3"),
  },
  "fuzz": {
    does: "a node with mutated conversations",
    ...search(
      "-A --v8-flags=--expose-gc tests/end_to_end/node/fuzz.ts",
      "--lines 20000 --seed 1",
    ),
  },
  "publish": {
    does: "a dry run of publishing to JSR",
    full: "publish --dry-run --no-check --allow-dirty",
  },
};

/** These checks have timeouts in real time, so no compiler or browser runs beside them. */
const REAL_TIME: Checks = {
  "nats": {
    does: "clusters over NATS; nats-server must be in the PATH",
    full: tests("tools/up/*.system"),
    short: tests(
      "tools/up/crashes.system",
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
    does: "memory and counters after millions of RPCs",
    ...search("-A tests/end_to_end/node/soak.ts", "--rpcs 1000000"),
    reuses: BINARY,
  },
  "figures": {
    does: "deno task bench check, which fails only on counts",
    full: "task bench check",
  },
  // Its last tests need a quiet machine, so only short checks that mostly wait follow.
  "real-time-lines": {
    does: "whether the gallery's nodes get their lines without the tracer",
    full: tests("gallery/real_time.system"),
    reuses: BINARY,
  },
  "programs": {
    does: "gyre test's verdicts on programs in Python against Maelstrom's",
    full: tests("tools/runner/programs.system"),
  },
  "callbacks": {
    does: "gyre test -w callbacks with right and wrong solutions in Python",
    full: tests("end_to_end/exercise/real_time.system"),
  },
  "verdicts": {
    does: "gyre test's verdicts against Maelstrom's",
    ...search(
      "-A tests/tools/runner/verdicts.ts",
      "echo/correct echo/wrong-value",
    ),
  },
  "maelstrom": {
    does: "the workloads with a real Maelstrom",
    ...script("-A tests/end_to_end/maelstrom/main.ts", "echo --seconds 5"),
    needsVariable: "MAELSTROM",
  },
};

/** The stages run in this order. */
export const STAGES: readonly Stage[] = [
  { title: "Basics", checks: BASICS, jobs: 1, isRequired: true },
  { title: "With other programs", checks: SYSTEMS, jobs: 2 },
  { title: "In real time", checks: REAL_TIME, jobs: 2 },
];

export const CHECKS: Checks = { ...BASICS, ...SYSTEMS, ...REAL_TIME };

/** `deno task verify` runs these only if it is given their names. */
export const ON_REQUEST: Checks = {
  runs: {
    does: "draws the runs that the docs show",
    full:
      "run --allow-read --allow-write=docs/runs tests/docs/pictures/main.ts",
  },
  picture: {
    does: "takes the screenshots of the reaper and of a report",
    full: "run -A tests/docs/pictures/screenshots.ts",
  },
  clean: {
    does: "tests that a run of all checks notices changes to the checkout",
    full: `${tests("harness/run_checks.process_test")} --filter=checkout`,
  },
};
