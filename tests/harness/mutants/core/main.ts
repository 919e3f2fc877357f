/** Checks that a plain `deno test` catches each mutant of the core. */
import { readTask, usageError } from "../../../../scripts/options.ts";
import { Copy, type Outcome } from "./copy.ts";
import { mutantsOf } from "./mutate.ts";
import { TARGETS } from "./targets.ts";

const TASK = {
  name: "deno task verify core-mutants",
  does: "breaks the core, one change at a time, and runs a plain deno test",
  flags: {
    file: { value: "TEXT", help: "only files whose paths contain this" },
    only: { value: "TEXT", help: "only mutants whose names contain this" },
    nearest: {
      help: "run only each file's nearest tests; more mutants may survive",
    },
  },
  notes: [
    "Exits with 1 unless the survivors are exactly the equivalent mutants in tests/harness/mutants/core/targets.ts.",
  ],
} as const;
const { values } = readTask(TASK);

// An exit removes the copy, and a signal alone would not.
Deno.addSignalListener("SIGINT", () => Deno.exit(130));
const copy = new Copy();
const targets = Object.entries(TARGETS)
  .filter(([file]) => file.includes(values.file ?? ""))
  .map(([file, target]) => {
    const all = mutantsOf(copy.read(file));
    const chosen = all.filter(({ name }) => name.includes(values.only ?? ""));
    return { ...target, file, all, chosen };
  });
const total = targets.flatMap(({ chosen }) => chosen).length;
if (total === 0) usageError(TASK, "no mutant matches --file and --only");

console.log(`Testing the unbroken code, and then ${total} mutants`);
const whole = values.nearest ? [] : [await copy.baseline([])];
const summary: string[] = [];
const problems: string[] = [];
let done = 0;
for (const { file, nearest, equivalent, all, chosen } of targets) {
  for (const name of Object.keys(equivalent)) {
    if (all.some((mutant) => mutant.name === name)) continue;
    problems.push(`listed, but no such mutant: ${file} ${name}`);
  }
  if (chosen.length === 0) continue;
  const groups = [await copy.baseline(nearest), ...whole];
  const counts: Record<Outcome, number> = {
    "failed": 0,
    "timed out": 0,
    "survived": 0,
  };
  for (const { name, line, source } of chosen) {
    const outcome = await copy.outcomeOf(file, source, groups);
    counts[outcome]++;
    const mutant = `${file}:${line} ${name}`;
    console.log(`${++done}/${total} ${outcome}: ${mutant}`);
    const reason = equivalent[name];
    if (outcome !== "survived") {
      if (reason) problems.push(`listed, but ${outcome}: ${mutant}`);
    } else if (reason) summary.push(`equivalent: ${mutant}\n  ${reason}`);
    else problems.push(`survived: ${mutant}`);
  }
  const parts = Object.entries(counts).map(([outcome, count]) =>
    `${count} ${outcome}`
  );
  summary.push(`${file}: of ${chosen.length} mutants, ${parts.join(", ")}`);
}
console.log(["", ...summary, ...problems].join("\n"));
Deno.exit(problems.length === 0 ? 0 : 1);
