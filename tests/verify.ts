/** `deno task verify NAME`: runs a check that is too slow for `deno task test`, or needs other programs. */
import { helpEntry } from "../lib/util/usage.ts";
import { didYouMean } from "../lib/util/suggest.ts";
import { usageError } from "../scripts/options.ts";

/** A check, and Deno's arguments for it. */
interface Check {
  does: string;
  deno: string;
  env?: Record<string, string>;
}

const TEST = "test --no-check -A";

/** The checks by name. */
export const CHECKS: Readonly<Record<string, Check>> = {
  npm: {
    does: "the npm package in Node.js and Chromium, and all commands",
    deno: `${TEST} tests/npm/package.ts`,
  },
  smoke: {
    does: "a learner's steps on this system; needs Go, Python and Node.js",
    deno: `${TEST} --parallel tests/smoke/deno.ts tests/smoke/node.ts`,
  },
  projects: {
    does: "types and tests of projects that use Gyre",
    deno: `${TEST} tests/projects.ts`,
  },
  playground: {
    does: "the playground in Chromium and Firefox",
    deno:
      `${TEST} --parallel tests/playground/all/*.ts tests/playground/firefox.ts tests/report/report_page.ts`,
  },
  nats: {
    does: "clusters over NATS; nats-server must be in the PATH",
    deno: `${TEST} --parallel tests/nats/*.ts`,
    env: { DENO_JOBS: "4" },
  },
  verdicts: {
    does: "gyre test's verdicts against Maelstrom's",
    deno: "run -A tests/runner/verdicts.ts",
  },
  programs: {
    does: "gyre test's verdicts on programs in Python against Maelstrom's",
    deno: `${TEST} tests/runner/programs.ts`,
  },
  callbacks: {
    does: "gyre test -w callbacks with right and wrong solutions in Python",
    deno: `${TEST} tests/runner/callbacks.ts`,
  },
  virtual: {
    does: "programs in many languages in virtual time; needs their compilers",
    deno:
      `${TEST} --parallel tests/virtual/wasi.ts tests/virtual/leaks/command.ts tests/virtual/leaks/probes.ts tests/virtual/leaks/python_probe.ts tests/virtual/real_time.ts tests/virtual/runtimes.ts tests/virtual/source.ts tests/virtual/switches.ts tests/virtual/threads.ts tests/virtual/native/calls.ts tests/virtual/native/command.ts tests/virtual/native/isolation.ts tests/virtual/native/languages.ts tests/virtual/native/scheduling.ts`,
  },
  bugs: {
    does: "whether gyre sim --bin finds and shrinks learners' bugs",
    deno: "run -A tests/virtual/find_bugs.ts",
  },
  leaks: {
    does: "the verdicts of gyre leaks on leaking and correct nodes",
    deno: "run -A tests/virtual/leaks/verdicts.ts",
  },
  maelstrom: {
    does: "the workloads with a real Maelstrom",
    deno: "run -A tests/real_maelstrom/main.ts",
  },
  explore: {
    does: "every order of events in small systems",
    deno: "run --allow-env tests/explore/main.ts",
  },
  mutants: {
    does: "whether simulation finds faults planted in Raft",
    deno: "run -A tests/mutants/main.ts",
  },
  fuzz: {
    does: "a node with mutated conversations",
    deno: "run -A --v8-flags=--expose-gc tests/stdio/fuzz.ts",
  },
  soak: {
    does: "memory and counters after millions of RPCs",
    deno: "run -A tests/stdio/soak.ts",
  },
  coverage: {
    does: "how much of lib/ the tests cover",
    deno: "run --allow-run --allow-read tests/coverage.ts",
  },
  runs: {
    does: "the runs that the docs show; it draws them again",
    deno: "run --allow-read --allow-write=docs/runs tests/diagrams/main.ts",
  },
  picture: {
    does: "the report that the README shows; it takes the picture again",
    deno: "run -A tests/diagrams/report_picture.ts",
  },
};

const TASK = { name: "deno task verify" };
const HELP = `${TASK.name}: runs a check that is slow or needs other programs

Usage: ${TASK.name} NAME [options]

${
  Object.entries(CHECKS).map(([name, { does }]) => helpEntry(name, does)).join(
    "\n",
  )
}

Run '${TASK.name} NAME --help' to see a check's options.`;

async function main([name = "--help", ...args]: string[]): Promise<number> {
  if (name === "--help" || name === "-h") {
    console.log(HELP);
    return 0;
  }
  if (!Object.hasOwn(CHECKS, name)) {
    const hint = didYouMean(name, Object.keys(CHECKS));
    usageError(TASK, `there is no check '${name}'${hint}`);
  }
  const { deno, env = {} } = CHECKS[name]!;
  const child = new Deno.Command(Deno.execPath(), {
    args: [...deno.split(" "), ...args],
    env,
  }).spawn();
  return (await child.status).code;
}

if (import.meta.main) Deno.exit(await main(Deno.args));
