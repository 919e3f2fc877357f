/** `deno task verify leaks`: `gyre leaks` finds each leak, and calls no correct node leaking. */
import { listOf, numberIn, oneOf } from "../../../lib/util/command_line.ts";
import { readTask } from "../../../scripts/options.ts";
import { outcome } from "../../support/outcome.ts";
import { GYRE } from "../../support/gyre.ts";
import { record } from "./recordings.ts";
import { CASES, isRight } from "../../fixtures/leaks/nodes.ts";

/** Each probe and each kind of machine. The tests on the fake machine have each kind of verdict. */
const SAMPLE = [
  ...["go/table", "wasm/fixed", "rust/table", "python/ticks", "node/small"],
  ...["deno/patient", "java/fixed", "gyre/callbacks"],
  ...["go-binary/table", "python-isolated/files"],
];
const NAMES = CASES.map(({ name }) => name);

const { values } = readTask({
  name: "deno task verify leaks",
  does:
    "checks the verdicts of gyre leaks; needs Go, Rust, Python, Node.js and Java",
  about: "GYRE_BIN names the binary to use.",
  flags: {
    only: {
      value: "A,B,…",
      help: `the nodes: ${NAMES.join(", ")}`,
      parse: listOf(oneOf(NAMES)),
    },
    sample: { help: `only ${SAMPLE.join(", ")}, with one seed` },
    record: {
      help:
        "store the samples of runs with probes for tests/tools/leaks/by_line/rule.process_test.ts",
    },
    seeds: {
      value: "N",
      help: "seeds for each node (default 10)",
      parse: numberIn({ min: 1 }),
    },
    jobs: {
      value: "N",
      help: "the number of runs at the same time",
      default: 1,
      parse: numberIn({ min: 1 }),
    },
    "max-seconds": {
      value: "S",
      help: "the limit of each run, which leaves room for a busy machine",
      default: 600,
      parse: numberIn({ min: 1 }),
    },
  },
});

const names = values.only ?? (values.sample ? SAMPLE : NAMES);
const seeds = values.seeds ?? (values.sample ? 1 : 10);
const runs = Array.from({ length: seeds }, (_, i) => i + 1)
  .flatMap((seed) => names.map((name) => ({ name, seed })));
let [passed, failed] = [0, 0];

async function check(name: string, seed: number, cwd: string) {
  const { args, env = {}, expected } = CASES.find((one) => one.name === name)!;
  const words = args();
  const flags = [
    `--seed=${seed}`,
    `--max-seconds=${values["max-seconds"]}`,
    // A leak needs no long run to be found, and a correct node keeps the default.
    ...expected === "no-leak" ? [] : ["--table-limit=100"],
  ];
  const startMs = performance.now();
  const { stdout, stderr } = await outcome(
    [...GYRE, "leaks", ...flags, "--json", ...words],
    { cwd, env },
  );
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  const passes = stdout !== "" && isRight(stdout, expected);
  const text = stdout === ""
    ? stderr
    : JSON.parse(stdout).text.slice(0, passes ? 1 : undefined).join("\n");
  const word = passes ? "ok" : `FAILED, expected ${expected}`;
  console.log(`${name}, seed ${seed}, ${seconds} s: ${word}: ${text}`);
  if (passes && values.record) record(name, `${cwd}/store/latest`);
  passes ? passed++ : failed++;
}

await Promise.all(Array.from({ length: values.jobs }, async () => {
  const cwd = Deno.makeTempDirSync({ prefix: "gyre-leaks-" });
  for (let run; (run = runs.shift());) await check(run.name, run.seed, cwd);
  Deno.removeSync(cwd, { recursive: true });
}));
console.log(
  `${failed ? "FAILED" : "ok"} | ${passed} passed | ${failed} failed`,
);
Deno.exit(failed ? 1 : 0);
