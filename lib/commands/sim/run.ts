/** Runs the seeds of `gyre sim`, and prints their results. */
import { writeFileSync } from "node:fs";
import process from "node:process";
import { type DiagramOptions, diagrams, SOMETIMES } from "../../sim/mod.ts";
import { UsageError } from "../../util/command_line.ts";
import { moduleUrl } from "../../util/installation.ts";
import { plural } from "../../util/plural.ts";
import { errorText, urlOf } from "../../search/nodes/load.ts";
import type { Settings } from "./options.ts";
import {
  type Choices,
  linkOf,
  plan,
  type SeedResult,
} from "../../search/nodes/plan.ts";
import {
  type Ask,
  runAll,
  runSeed,
  simWorker,
  type Stalled,
} from "../../search/nodes/pool.ts";
import {
  command,
  faultText,
  problemsText,
  ShrinkProgress,
  Summary,
  usageText,
} from "../../search/nodes/tables.ts";
import { StatusLine } from "../../search/status_line.ts";
import type {
  WatchedWorker,
  WorkerError,
} from "../../search/watched_worker.ts";

/** The settings, and the worker that runs single seeds. */
interface Run extends Settings {
  worker: WatchedWorker<Ask>;
}

/**
 * Runs the simulations, and returns the exit code.
 *
 * @throws {UsageError} A flag names a fault, an operation or a node that the run doesn't have.
 */
export async function simulate(settings: Settings): Promise<number> {
  const worker = simWorker(settings.stallSeconds);
  const cleanUps = [() => worker.end()];
  try {
    const run = { ...settings, worker };
    const { node } = run.choices;
    if (node !== undefined) {
      try {
        run.choices = {
          ...run.choices,
          nodeUrl: await prepare(node, cleanUps),
        };
        await worker.ask({ task: "load", choices: run.choices });
      } catch (error) {
        return fail(
          `--node: ${node}${loadingProblem(error as WorkerError)}`,
          2,
        );
      }
    }
    return await (run.isSingle ? runOne(run) : runMany(run)) ? 0 : 1;
  } catch (error) { // for example, a file can't be written
    if (error instanceof UsageError) throw error;
    const { kind, message } = error as WorkerError;
    if (kind === "usage") throw new UsageError(message);
    if (kind === "forbidden" && settings.isSingle) {
      return fail(`the node ${message}`, 1);
    }
    return fail(kind === undefined ? errorText(error) : message, 1);
  } finally {
    for (const cleanUp of cleanUps) cleanUp();
  }
}

/** Returns the URL from which workers can load a user's node. */
async function prepare(
  node: string,
  cleanUps: (() => void)[],
): Promise<string> {
  const url = urlOf(node);
  const { Deno: deno } = globalThis as {
    Deno?: { build: { standalone: boolean } };
  };
  if (deno?.build.standalone === false) return url;
  // Not a literal: Deno would download the package that strips types.
  const { Translation }: typeof import("../../search/nodes/translate.ts") =
    await import(
      moduleUrl("search/nodes/translate")
    );
  const translation = new Translation();
  const interrupt = () => {
    translation.remove();
    process.exit(130);
  };
  process.once("SIGINT", interrupt);
  cleanUps.push(() => {
    process.off("SIGINT", interrupt);
    translation.remove();
  });
  return translation.of(url);
}

function loadingProblem({ kind, message }: WorkerError): string {
  if (kind === "forbidden") return ` ${message}`;
  return `: ${
    kind === "stalled" ? "while it was being loaded, " : ""
  }${message}`;
}

function fail(text: string, code: 1 | 2): number {
  console.error(`gyre sim: ${text}`);
  return code;
}

/** Prints why one of several seeds failed, and how to reproduce it. */
async function explain(
  run: Run,
  choices: Choices,
  result: SeedResult | Stalled,
): Promise<void> {
  if ("stalled" in result) {
    console.log(`\nSeed ${result.seed}: hangs\n${result.stalled}`);
    return console.log(`Run it: ${command(choices)}`);
  }
  const { seed, workload, outcome } = result;
  console.log(`\nSeed ${seed}, workload ${workload}: ${outcome}`);
  console.log(problemsText(result));
  await reproduce(run, choices, result);
}

/** Prints how to run a seed again, and a smaller run that fails in the same way. */
async function reproduce(
  { worker, shrinkSeconds, isSingle }: Run,
  choices: Choices,
  { workload, violations }: SeedResult,
): Promise<void> {
  console.log(`Run it: ${command(choices)}`);
  if (choices.replay !== undefined) return;
  if (choices.node === undefined) {
    const { options } = await plan(choices);
    console.log(`Its link: #${await linkOf(workload, options)}`);
  }
  const check = violations[0]?.check;
  if (check === undefined || check === "repeatable") return;
  if (shrinkSeconds === 0) return;
  const progress = new ShrinkProgress(check, shrinkSeconds);
  const ask = {
    task: "shrink",
    choices,
    seconds: shrinkSeconds,
    showsErrors: !isSingle, // otherwise they have been printed
  } as const;
  try {
    const shrunk = await worker.ask<string>(ask, (answer) => {
      if ("runs" in answer) progress.show(answer.runs, answer.left);
    });
    progress.end();
    console.log(`\n${shrunk}`);
  } catch (error) { // `shrink` throws if the simulation doesn't fail again
    progress.end();
    const { message, kind } = error as WorkerError;
    console.log(
      kind === "stalled"
        ? `No smaller run: in one of them ${message}`
        : `${message}. The same seed gave two different results: --twice shows where they differ`,
    );
  }
}

/** Draws a trace into a file, or into several files if it is too long for one. */
function draw(file: string, trace: string[], drawn: DiagramOptions): void {
  let pages;
  try {
    pages = diagrams(trace, drawn);
  } catch (error) {
    const usage = usageText(error);
    throw usage === undefined ? error : new UsageError(usage);
  }
  pages.forEach((svg, i) => {
    const name = i === 0 ? file : file.replace(/(\.\w+)?$/, `-${i + 1}$1`);
    writeFileSync(name, svg);
    if (pages.length > 1) console.log(`Diagram ${i + 1}: ${name}`);
  });
}

async function runOne(run: Run): Promise<boolean> {
  const { worker, choices, logLevel, traceFile, diagramFile } = run;
  const keepsTrace = traceFile !== undefined || diagramFile !== undefined;
  const ran = await runSeed(worker, {
    task: "run",
    choices,
    ...logLevel ? { logLevel } : {},
    keepsTrace,
  });
  if ("stalled" in ran) {
    await explain(run, choices, ran);
    return false;
  }
  const { result, nodes, operations, faults, findings, errors, trace } = ran;
  if (traceFile) {
    writeFileSync(traceFile, trace.join("\n") + "\n");
  }
  if (diagramFile) draw(diagramFile, trace, run.diagram);
  const summary = new Summary();
  summary.add(result);
  const passes = result.outcome === "pass";
  console.log(
    `Seed ${result.seed}: workload ${result.workload}, ${
      plural(nodes, "node")
    }, ${plural(operations, "operation")}`,
  );
  if (!passes) {
    console.log(`\n${problemsText(result)}`);
    for (const error of errors) console.log(error);
    const isAny = choices.onlyFaults?.length !== 0 && faults.length > 0;
    if (isAny) console.log("\nFaults:");
  }
  faults.forEach((fault, i) => {
    const left = choices.onlyFaults?.includes(i) ?? true;
    if (left) console.log(`  fault ${i}: ${faultText(fault)}`);
  });
  console.log(`\n${summary.counts()}\n\n${summary.metrics()}\n`);
  if (run.countsRareEvents) console.log(`${summary.sometimes()}\n`);
  for (const { check, outcome, text } of findings) {
    if (outcome === "pass") console.log(`pass: ${check}: ${text}`);
  }
  console.log(
    `${result.outcome}; ${result.events} events, hash ${result.hash}`,
  );
  if (!passes) {
    console.log();
    await reproduce(run, choices, result);
    suggestFaults(choices);
  }
  return passes && happenedAll(run, summary);
}

/** With `--sometimes`, returns whether every rare event has happened, and prints the missing ones. */
function happenedAll(run: Run, { missing, seeds }: Summary): boolean {
  if (!run.countsRareEvents || missing.length === 0) return true;
  console.log(
    `Rare events that never happened in ${plural(seeds, "seed")}: ${
      missing.map((what) => `${what} (${SOMETIMES[what]})`).join("; ")
    }`,
  );
  return false;
}

/** If a user's node has failed under all faults, prints how to choose easier ones. */
function suggestFaults({ node, faults, replay }: Choices): void {
  if (node === undefined || faults !== undefined || replay !== undefined) {
    return;
  }
  console.log(
    "\nThese runs have all kinds of faults, including crashes. Maelstrom's challenges have only partitions: --faults partition",
  );
}

/** The maximum number of failed seeds to explain. The others are only listed. */
const EXPLAINED = 3;

/** Runs the seeds on all cores. Returns the seeds that did not pass, and the number of all. */
async function runSeeds(
  { choices: first, seeds, minutes, stallSeconds }: Run,
  summary: Summary,
): Promise<{ failed: (SeedResult | Stalled)[]; ended: number }> {
  const began = performance.now();
  const failed: (SeedResult | Stalled)[] = [];
  const status = new StatusLine();
  let asked = 0;
  let ended = 0;
  const remainingMs = () => {
    const elapsedMs = performance.now() - began;
    return minutes === undefined
      ? elapsedMs / ended * (seeds - ended)
      : Math.max(0, minutes * 60_000 - elapsedMs);
  };
  try {
    await runAll(stallSeconds, () => {
      const goesOn = minutes === undefined ? asked < seeds : remainingMs() > 0;
      return goesOn ? { ...first, seed: first.seed + asked++ } : undefined;
    }, (result) => {
      if (!("stalled" in result)) summary.add(result);
      if ("stalled" in result || result.outcome !== "pass") failed.push(result);
      const count = `${++ended}${minutes === undefined ? `/${seeds}` : ""}`;
      const seconds = Math.ceil(remainingMs() / 1000);
      status.show(
        `${count} seeds, ${failed.length} failed, ${seconds} s to go`,
      );
    });
  } finally {
    status.end();
  }
  return { failed, ended };
}

async function runMany(run: Run): Promise<boolean> {
  const { choices: first, seeds, minutes } = run;
  console.log(
    `Seeds from ${first.seed}: ${command(first)} ${
      minutes === undefined ? `--seeds ${seeds}` : `--minutes ${minutes}`
    }`,
  );
  const began = performance.now();
  const summary = new Summary();
  const { failed, ended } = await runSeeds(run, summary);
  const seconds = (performance.now() - began) / 1000;
  if (summary.seeds > 0) {
    console.log(`\n${summary.counts()}\n\n${summary.metrics()}\n`);
    if (run.countsRareEvents) console.log(`${summary.sometimes()}\n`);
  }
  const undecided =
    failed.filter((result) =>
      "outcome" in result && result.outcome === "undecided"
    ).length;
  console.log(
    `${plural(ended, "seed")} in ${seconds.toFixed(1)} s${
      first.twice ? ", each twice" : ""
    }: ${failed.length - undecided} failed, ${undecided} undecided`,
  );
  const happened = happenedAll(run, summary);
  // Failures come last, where a reader of a long log looks first.
  failed.sort((a, b) => a.seed - b.seed);
  const others = failed.slice(EXPLAINED).map(({ seed }) => seed);
  if (others.length > 0) {
    console.log(`\nOther seeds that did not pass: ${others.join(", ")}`);
  }
  for (const result of failed.slice(0, EXPLAINED)) {
    await explain(run, { ...first, seed: result.seed }, result);
  }
  if (failed.length > 0) suggestFaults(first);
  return happened && failed.length === 0;
}
