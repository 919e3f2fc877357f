/** `deno task coverage`: runs the tests, and `deno coverage` with a threshold. */
import { Task } from "../scripts/options.ts";

const HELP = `Runs the tests and reports how much of lib/ they cover.
Exits with 1 below the threshold.

Usage: deno task coverage [options]

  --threshold N  least coverage of lines, branches and functions, in per cent
                 (default 90)
  -h, --help     show this

--lines N and --branches N also set the threshold: the lowest counts.`;

/** Tests of other processes, whose coverage isn't counted. */
const IGNORED = ["nodes", "programs"].map((name) =>
  `tests/all/${name}_test.ts`
);

const task: Task = new Task("coverage", HELP);
const values = task.options({
  threshold: { type: "string" },
  lines: { type: "string" },
  branches: { type: "string" },
});
const percent = { min: 0, max: 100, whole: false };
const given = Object.entries(values)
  .flatMap(([name, text]) => task.number(name, text, percent) ?? []);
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
