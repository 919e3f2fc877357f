/** `deno task verify leaks`: `gyre leaks` finds each leak, and calls no correct node leaking. */
import { listOf, numberIn, oneOf } from "../../../lib/util/command_line.ts";
import { readTask } from "../../../scripts/options.ts";
import { outcome } from "../../command.ts";
import { GYRE } from "../native/gyre.ts";
import { CASES, verdictOf } from "./nodes.ts";

/** Each kind of verdict, each kind of machine, and the fix in the docs. */
const SAMPLE = [
  ...["go/table", "go/stuck", "go/fixed", "wasm/waits", "rust/waits"],
  ...["python/files", "python/ticks", "node/patient"],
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
    seeds: {
      value: "N",
      help: "seeds for each node (default 10)",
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
const cwd = Deno.makeTempDirSync({ prefix: "gyre-leaks-" });
let [passed, failed] = [0, 0];
for (let seed = 1; seed <= seeds; seed++) {
  for (const name of names) {
    const { args, expected } = CASES.find((one) => one.name === name)!;
    const words = args();
    const flags = [`--seed=${seed}`, `--max-seconds=${values["max-seconds"]}`];
    const startMs = performance.now();
    const { stdout, stderr } = await outcome(
      [...GYRE, "leaks", ...flags, "--json", ...words],
      { cwd },
    );
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
    const isRight = stdout !== "" && expected.includes(verdictOf(stdout));
    const text = stdout === "" ? stderr : JSON.parse(stdout).text[0];
    const word = isRight ? "ok" : `FAILED, expected ${expected.join(" or ")}`;
    console.log(`${name}, seed ${seed}, ${seconds} s: ${word}: ${text}`);
    isRight ? passed++ : failed++;
  }
}
Deno.removeSync(cwd, { recursive: true });
console.log(
  `${failed ? "FAILED" : "ok"} | ${passed} passed | ${failed} failed`,
);
Deno.exit(failed ? 1 : 0);
