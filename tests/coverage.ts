/** Runs the tests, and `deno coverage` with a threshold. */
import { numberIn } from "../lib/util/usage.ts";
import { readTask } from "../scripts/options.ts";

/** Tests of other processes, whose coverage isn't counted. */
const IGNORED = ["nodes", "programs"].map((name) =>
  `tests/all/${name}_test.ts`
);

const PERCENT = {
  value: "N",
  parse: numberIn({ min: 0, max: 100, whole: false }),
};
const { values } = readTask({
  name: "deno task verify coverage",
  does: "runs the tests, and reports how much of lib/ they cover",
  flags: {
    threshold: {
      ...PERCENT,
      help:
        "fail if lines, branches or functions are covered less, in per cent (default 90)",
    },
    lines: PERCENT,
    branches: PERCENT,
  },
  notes: [
    "--lines N and --branches N also set the threshold: the lowest counts.",
  ],
});
const given = Object.values(values).filter((value) => value !== undefined);
const threshold = given.length > 0 ? Math.min(...given) : 90;

/** Runs Deno in the project's directory; ends this process if that fails. */
async function deno(...args: string[]): Promise<void> {
  const { success } = await new Deno.Command(Deno.execPath(), {
    args,
    cwd: new URL("../", import.meta.url),
    stdin: "null",
    stdout: "inherit",
    stderr: "inherit",
  }).output();
  if (!success) Deno.exit(1);
}

await deno(
  ...["test", "--parallel", "--no-check", "-A", `--ignore=${IGNORED}`],
  ...["--clean", "--coverage=coverage", "--coverage-raw-data-only"],
);
await deno(
  ...["coverage", "coverage", "--include=/lib/", `--threshold=${threshold}`],
);
