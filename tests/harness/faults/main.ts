/** `deno task verify faults`: plants faults in the checkout of the current folder. */
import { relative, sep } from "node:path";
import { readTask, usageError } from "../../../scripts/options.ts";
import { Checkout } from "./checkout.ts";
import {
  allTestFiles,
  type Choice,
  chooseFaults,
  isWithin,
  nearestFolder,
  PRODUCT_FOLDERS,
  sourcesWithin,
} from "./choose.ts";
import { EQUIVALENT } from "./equivalent.ts";
import { type Fault, idOf } from "./fault.ts";
import { judgeAll } from "./judge_all.ts";
import { listFaults } from "./list_faults.ts";
import { TASK } from "./options.ts";
import { BrokenTests } from "./reach.ts";
import {
  describeShare,
  describeSurvivors,
  isCaught,
  isSurvivor,
  isUndecided,
  type Judged,
} from "./report.ts";
import { canHideProcesses, PROCESS_CODE } from "./sandbox.ts";

const { values, positionals } = readTask(TASK);
if (positionals.length === 0 && values.since === undefined) {
  usageError(
    TASK,
    "name a file or folder in lib/ or playground/, or give --since COMMIT",
  );
}
// An exit removes the copies and ends their tests, and a signal alone would not.
Deno.addSignalListener("SIGINT", () => {
  console.error("\nInterrupted. To go on, repeat this command with --resume.");
  Deno.exit(130);
});
if (Deno.build.os !== "windows") {
  Deno.addSignalListener("SIGTERM", () => Deno.exit(143));
  Deno.addSignalListener("SIGHUP", () => Deno.exit(129));
}

const checkout = await Checkout.open(Deno.cwd());
try {
  Deno.exit(await main());
} catch (error) {
  if (!(error instanceof BrokenTests)) throw error;
  console.error(error.message);
  Deno.exit(2);
}

async function main(): Promise<number> {
  const paths = positionals.length > 0
    ? positionals.map(inCheckout)
    : PRODUCT_FOLDERS.filter((folder) =>
      sourcesWithin(checkout, folder).length > 0
    );
  const faultsByPath = await chooseForPaths(paths);
  // Paths may overlap.
  const byId = new Map(
    [...faultsByPath.values()].flat().map((fault) => [idOf(fault), fault]),
  );
  const faults = [...byId.values()];
  if (faults.length === 0) {
    if (values.only !== undefined || values.file !== undefined) {
      usageError(TASK, "no fault matches --file and --only");
    }
    const code = values.since === undefined
      ? "this code"
      : `the change since ${values.since}`;
    console.log(
      `Not checked: ${code} has no line in lib/ or playground/ in which to plant a fault.`,
    );
    return 0;
  }

  const judged = await judgeAll(checkout, faults, {
    testFiles: chooseTestFiles(faults),
    jobs: values.jobs,
    resumes: values.resume,
  });
  const outdated = await outdatedEntries(judged);
  const withFaults = [...faultsByPath].filter(([, found]) => found.length > 0);
  const shares = withFaults.map(([path, inPath]) => {
    const ids = new Set(inPath.map(idOf));
    const results = judged.filter(({ fault }) => ids.has(idOf(fault)));
    return describeShare(path, results);
  });
  for (const paragraph of [...describeSurvivors(judged), ...outdated]) {
    console.log(`\n${paragraph}`);
  }
  console.log(`\n${shares.join("\n")}`);
  if (judged.some(isUndecided)) return 2;
  return judged.some(isSurvivor) || outdated.length > 0 ? 1 : 0;
}

/** Spells a path as Git does. */
function inCheckout(path: string): string {
  return relative(Deno.cwd(), path).replaceAll(sep, "/");
}

async function chooseForPaths(paths: string[]): Promise<Map<string, Fault[]>> {
  const choice: Choice = {
    lines: values.since === undefined
      ? undefined
      : await changedLines(values.since),
    only: values.only ?? "",
    sample: values.sample ?? Infinity,
    seed: values.seed,
  };
  const faultsByPath = new Map<string, Fault[]>();
  // A wrong path is refused before the others are parsed.
  const filesByPath = new Map(paths.map((path) => [path, sourcesAt(path)]));
  for (const [path, files] of filesByPath) {
    faultsByPath.set(path, await chooseFaults(checkout, files, choice));
  }
  return faultsByPath;
}

async function changedLines(commit: string): Promise<Choice["lines"]> {
  const hash = await checkout.baseOf(commit) ??
    usageError(TASK, `there is no commit '${commit}'`);
  return await checkout.linesChangedSince(hash);
}

function sourcesAt(path: string): string[] {
  const all = sourcesWithin(checkout, path);
  if (all.length === 0) {
    usageError(
      TASK,
      `'${path}' is no TypeScript file or folder in lib/ or playground/`,
    );
  }
  const files = all.filter((file) => file.includes(values.file ?? ""));
  if (canHideProcesses) return files;
  const safe = files.filter((file) => !file.startsWith(PROCESS_CODE));
  if (safe.length < files.length) {
    console.log(
      `Not checked: ${PROCESS_CODE}, where a fault could end your other programs. It needs Linux with user namespaces.`,
    );
  }
  return safe;
}

function chooseTestFiles(faults: readonly Fault[]): string[] {
  let files = allTestFiles(checkout);
  const keepWithin = (paths: readonly string[]) => {
    files = files.filter((file) => paths.some((path) => isWithin(file, path)));
  };
  if (values.tests) {
    const paths = values.tests.map(inCheckout);
    for (const path of paths) {
      if (files.some((file) => isWithin(file, path))) continue;
      usageError(TASK, `there are no fast tests at '${path}'`);
    }
    keepWithin(paths);
  }
  if (values.nearest) {
    keepWithin(faults.map((fault) => nearestFolder(fault, files)));
  }
  return files;
}

/** Describes the equivalent faults of the judged files that were caught, or no longer exist. */
async function outdatedEntries(judged: readonly Judged[]): Promise<string[]> {
  const lines = judged
    .filter((result) => result.reason !== undefined && isCaught(result))
    .map(({ fault }) => `Listed as equivalent, but caught: ${idOf(fault)}`);
  for (const file of new Set(judged.map(({ fault }) => fault.file))) {
    const listed = Object.keys(EQUIVALENT[file] ?? {});
    if (listed.length === 0) continue;
    const faults = await listFaults(file, checkout.read(file));
    for (const name of listed) {
      if (faults.some((fault) => fault.name === name)) continue;
      lines.push(`Listed as equivalent, but no such fault: ${file} ${name}`);
    }
  }
  return lines;
}
