/** Checks the claims of the stored runs in the given folders. Without any, it prints the table. */
import { claimsOf, failedClaims } from "./check.ts";
import { runsIn } from "./run.ts";
import { FACTS } from "./table.ts";

function printTable(): void {
  for (const [kind, { fact, except }] of FACTS) {
    console.log(`${kind}: ${fact}`);
    if (except) console.log(`  Not checked: ${except}.`);
  }
}

function checkRuns(directories: readonly string[]): void {
  const kinds: string[] = [];
  for (const directory of directories) {
    const runs = runsIn(directory);
    kinds.push(...runs.flatMap(claimsOf).map(({ kind }) => kind));
    for (const failure of new Set(runs.flatMap(failedClaims))) {
      console.log(`${directory}: ${failure}`);
      Deno.exitCode = 1;
    }
  }
  console.log(
    `Checked ${kinds.length} claims of ${new Set(kinds).size} kinds.`,
  );
}

if (Deno.args.length === 0) printTable();
else checkRuns(Deno.args);
