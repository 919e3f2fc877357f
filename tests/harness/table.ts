/** The table of all checks. It drives `deno task verify`, `.ci/run` and the workflow. */
import { fileURLToPath } from "node:url";
import config from "../../deno.json" with { type: "json" };
import { OLD_DENO } from "../support/npm_program.ts";
import { root } from "../support/root.ts";

/** The stages run in this order. Each runs a number of checks at once. */
export const STAGES = {
  /** Format, lint and types. After a failure, no other stage runs. */
  static: 2,
  /** These tests start many processes themselves. */
  tests: 1,
  /** Builds the binary and the npm package for later stages. */
  builds: 2,
  systems: 2,
  /** These checks have timeouts in real time, so no compiler or browser runs beside them. */
  quiet: 2,
  last: 1,
} as const;

/** A command of Deno, in up to three forms. */
export interface Check {
  does: string;
  stage: keyof typeof STAGES;
  /** Deno's arguments for the full form. */
  full: string;
  /** Those for the short form, if it differs by more than `GYRE_FORM`. */
  short?: string;
  /** Those for `--all`, if the full form takes too long even for that. */
  sample?: string;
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

/** Returns the forms of a script, given the options of the shorter ones. */
function script(command: string, short: string, sample?: string) {
  const full = `run ${command}`;
  return {
    full,
    short: `${full} ${short}`,
    ...sample && { sample: `${full} ${sample}` },
  };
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
const BASICS = [
  "pending",
  "unanswered RPC",
  "SIGTERM",
  "SIGSTOP",
  "closed stdout",
];

/** The checks by name. In each stage, the longest come first, so that no core is idle at its end. */
export const CHECKS: Readonly<Record<string, Check>> = {
  "types": {
    does: "the types of code and examples",
    stage: "static",
    full: "task check",
    isPortable: true,
  },
  "format": {
    does: "the format of all files",
    stage: "static",
    full: "fmt --check",
    isPortable: true,
  },
  "lint": {
    does: "the lint rules, for code and doc comments",
    stage: "static",
    full: "task lint",
    isPortable: true,
  },
  "types-2.7": {
    does: "the types, with Deno 2.7",
    stage: "static",
    full: "task check",
    short: "check main.ts lib/",
    deno: OLD_DENO,
    isPortable: true,
  },
  "publish": {
    does: "a dry run of publishing to JSR",
    stage: "static",
    full: "publish --dry-run --no-check --allow-dirty",
  },

  "tests": {
    does: "deno task test; the full form has more seeds, and fresh ones",
    stage: "tests",
    full: `${AS_TYPED} npx task test`,
    isPortable: true,
  },
  "tests-2.7": {
    does: "the same with Deno 2.7",
    stage: "tests",
    full: "task test",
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
  "coverage": {
    does: "how much of lib/ the tests cover",
    stage: "tests",
    ...script("-A tests/harness/coverage.ts", "--folder core/rpc"),
    env: { GYRE_FORM: "short" },
  },

  "unit": {
    does: "a plain deno test, which runs the core's tests",
    stage: "builds",
    full: `${AS_TYPED} deno test`,
    isPortable: true,
  },
  "no-permissions": {
    does: "the other unit tests, on a terminal and without permissions",
    stage: "builds",
    full: `${AS_TYPED} deno test ./tests`,
    // These format tables and verdicts, which must not read TERM.
    short:
      `${AS_TYPED} deno test --no-check tests/commands/rows_test.ts tests/end_to_end/exercise/verdicts_test.ts`,
    isPortable: true,
  },
  "binary": {
    does: "deno task compile; it builds dist/gyre",
    stage: "builds",
    full: tests("scripts/binary.system"),
    isPortable: true,
  },
  "package": {
    does: "deno task npm; it builds the package, and dist/node",
    stage: "builds",
    full: tests("scripts/package.system"),
  },

  "playground": {
    does: "the playground in Chromium and Firefox",
    stage: "systems",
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
    does: "programs in many languages in virtual time; needs their compilers",
    stage: "systems",
    full: tests(
      "commands/tables.system",
      "tools/languages/*.system",
      "tools/leaks/*.system",
      "tools/process/**/*.system",
      "tools/search/*.system",
      "tools/source_lines/*.system",
    ),
    short: tests(
      "tools/source_lines/*.system",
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
    stage: "systems",
    full: tests("gallery/programs.system", "gallery/wrong_rules.system"),
    short: tests("gallery/programs.system"),
  },
  "exercise": {
    does:
      "whether gyre test or gyre leaks fails each mutant of four reapers in Python",
    stage: "systems",
    full: tests("end_to_end/exercise/mutants.system"),
    reuses: BINARY,
  },
  "exercise-cases": {
    does:
      "reapers in Go and Python that lose their last replies, or keep late ones",
    stage: "systems",
    full: tests("end_to_end/exercise/cases.system"),
    reuses: BINARY,
  },
  "watch": {
    does: "a watch on a small terminal, with learners' mistakes in Go and Rust",
    stage: "systems",
    full: tests("commands/watch.system"),
  },
  "guide": {
    does: "the commands and the output of docs/guide.md; needs Go",
    stage: "systems",
    full: tests("docs/guide.system"),
  },
  "release": {
    does: "a release's archives, and its trial of dist/gyre; after binary",
    stage: "systems",
    full: tests("scripts/release.system"),
  },
  "smoke": {
    does: "a learner's steps on this system; needs Go, Python and Node.js",
    stage: "systems",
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
  "languages": {
    does: "format, lint and types of the Python, Go, Rust and Java in lib/",
    stage: "systems",
    full: tests("repository/embedded.system"),
  },
  "seeds": {
    does: "simulations of each workload, with both versions of Deno",
    stage: "systems",
    full: tests("testing/sim/seeds.system"),
  },
  "npm": {
    does: "the npm package in Node.js and Chromium, and all commands",
    stage: "systems",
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
    stage: "systems",
    full: tests("end_to_end/card.system"),
  },
  "leaks": {
    does: "the verdicts of gyre leaks on leaking and correct nodes",
    stage: "systems",
    ...script(
      "-A tests/tools/leaks/verdicts.ts",
      "--only go/table,python/ticks,gyre/callbacks --seeds 1",
      "--sample",
    ),
    reuses: BINARY,
  },
  "bugs": {
    does: "whether gyre sim --bin finds and shrinks learners' bugs",
    stage: "systems",
    ...script(
      "-A tests/tools/search/find_bugs.ts",
      "--only retry-gives-up,first-write-races --seeds 10",
      "--sample",
    ),
  },
  "projects": {
    does: "types, tests and binaries of projects that use Gyre",
    stage: "systems",
    full: tests("end_to_end/projects.system"),
    shortTests: ["strictest", "binary"],
    isPortable: true,
  },
  "projects-2.7": {
    does: "the same with Deno 2.7",
    stage: "systems",
    full: tests("end_to_end/projects.system"),
    shortTests: ["first project", "embedded files"],
    deno: OLD_DENO,
    isPortable: true,
  },
  "in-binary": {
    does: "the end-to-end tests with dist/gyre; after binary",
    stage: "systems",
    full: tests(...END_TO_END, "docs/docs.process_test"),
    shortTests: [...BASICS, "commands of the binary"],
    env: BINARY,
    isPortable: true,
  },
  "in-node-20": {
    does: "the end-to-end tests in Node.js 20; after package",
    stage: "systems",
    full: tests(...END_TO_END, ...STREAMS),
    node: "node@20",
  },
  "in-node-24": {
    does: "the same in Node.js 24",
    stage: "systems",
    full: tests(...END_TO_END, ...STREAMS),
    shortTests: BASICS,
    node: "node@24",
  },
  "in-bun": {
    does: "the same in Bun",
    stage: "systems",
    full: tests(...END_TO_END),
    shortTests: BASICS,
    node: "bun@1.3.3",
  },
  "mutants": {
    does: "whether simulation finds faults planted in Raft",
    stage: "systems",
    ...script("-A tests/harness/mutants/main.ts", "--limit 1", "--limit 3"),
  },
  "core-mutants": {
    does:
      "whether a plain deno test catches each mutant of the reaper, its table and its heap",
    stage: "systems",
    ...script(
      "-A tests/harness/mutants/core/main.ts",
      "--file heap --only firstDeadline: --nearest",
      "--file heap --only firstDeadline:",
    ),
  },
  "explore": {
    does: "every order of events in small systems",
    stage: "systems",
    ...script(
      "--allow-env tests/testing/sim/explore/main.ts",
      "--depth 3",
      "--seconds 2",
    ),
  },
  "fuzz": {
    does: "a node with mutated conversations",
    stage: "systems",
    ...script(
      "-A --v8-flags=--expose-gc tests/end_to_end/node/fuzz.ts",
      "--lines 20000 --seed 1",
      "--lines 200000",
    ),
  },
  "site": {
    does:
      "the static site: its links, titles and colours, and its width on a phone",
    stage: "systems",
    full: tests("playground/site.system"),
  },

  "nats": {
    does: "clusters over NATS; nats-server must be in the PATH",
    stage: "quiet",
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
    stage: "quiet",
    ...script(
      "-A tests/end_to_end/node/soak.ts",
      "--rpcs 1000000",
      "--rpcs 1000000",
    ),
    reuses: BINARY,
  },
  "programs": {
    does: "gyre test's verdicts on programs in Python against Maelstrom's",
    stage: "quiet",
    full: tests("tools/runner/programs.system"),
  },
  "real-time-lines": {
    does: "whether the gallery's nodes get their lines without the tracer",
    stage: "quiet",
    full: tests("gallery/real_time.system"),
    reuses: BINARY,
  },
  "callbacks": {
    does: "gyre test -w callbacks with right and wrong solutions in Python",
    stage: "quiet",
    full: tests("end_to_end/exercise/real_time.system"),
  },
  "figures": {
    does: "deno task bench check, which fails only on counts",
    stage: "quiet",
    full: "task bench check",
  },
  "verdicts": {
    does: "gyre test's verdicts against Maelstrom's",
    stage: "quiet",
    ...script(
      "-A tests/tools/runner/verdicts.ts",
      "echo/correct echo/wrong-value",
      "echo",
    ),
  },
  "maelstrom": {
    does: "the workloads with a real Maelstrom",
    stage: "quiet",
    ...script("-A tests/end_to_end/maelstrom/main.ts", "echo --seconds 5"),
    needsVariable: "MAELSTROM",
  },

  "clean": {
    does: "whether the other checks have changed files of the checkout",
    stage: "last",
    full: tests("repository/clean.system"),
    isPortable: true,
  },
};

/** These names of `deno task verify` make files of the docs again. They check nothing. */
export const UPDATES: Readonly<Record<string, Pick<Check, "does" | "full">>> = {
  runs: {
    does: "draws the runs that the docs show",
    full:
      "run --allow-read --allow-write=docs/runs tests/docs/pictures/main.ts",
  },
  picture: {
    does: "takes the README's picture of a report",
    full: "run -A tests/docs/pictures/report_picture.ts",
  },
};
