/** The worker of `gyre sim`: loads nodes and runs simulations, one after the other. */
import { causeLines } from "../../report/cause_lines.ts";
import { milliseconds } from "../../report/cause_words.ts";
import {
  explain,
  shrink,
  Simulation,
  type SimulationResult,
} from "../../sim/mod.ts";
import { byImportance } from "../../sim/shrink.ts";
import { nextTurn } from "../../testing/macrotask.ts";
import { beating, followed } from "./followed_node.ts";
import { errorText, forbidProcess } from "./load.ts";
import type { Ask, Ran } from "./pool.ts";
import { NodesLog, shrunkText, sizeText, usageText } from "./tables.ts";
import { linkOf, plan, type Planned, runPlanned, seedResult } from "./plan.ts";
import { joinParent } from "../threads.ts";
import type { Answer } from "../watched_worker.ts";

/** The maximum number of trace lines that are kept to explain a failure. */
const MAX_EXPLAINED = 500_000;

const say = joinParent<Ask, Answer>(async (ask) => {
  try {
    await forbidden;
    say({ done: await answer(ask) });
  } catch (error) {
    say(
      error instanceof RefusedError
        ? { refused: error.message, usage: usageText(error.cause) }
        : { error: errorText(error) },
    );
  }
});

const forbidden = forbidProcess((why) => {
  say({ forbidden: why });
  throw new Error(`the node ${why}`);
});

/** The error if an option names a fault or an operation that the seed doesn't have. */
class RefusedError extends Error {}

function check({ options }: Planned): void {
  try {
    new Simulation(options);
  } catch (error) {
    throw new RefusedError((error as Error).message, { cause: error });
  }
}

/** Plans a seed's run, with nodes that report their progress. */
async function planFollowed({ choices, task }: Ask): Promise<Planned> {
  const { options, ...planned } = await plan(choices);
  const nodeClass = task === "follow"
    ? followed((what) => say({ alive: what }))
    : beating(() => say({ alive: undefined }));
  return { ...planned, options: { ...options, nodeClass } };
}

async function run(ask: Ask & { task: "run" }): Promise<Ran> {
  const planned = await planFollowed(ask);
  check(planned);
  const log = new NodesLog(ask.logLevel);
  const trace: string[] = [];
  const result = await runPlanned(planned, ask.choices, {
    onLog: (entry) => log.add(entry),
    onTrace(line) {
      if (ask.keepsTrace || trace.length < MAX_EXPLAINED) trace.push(line);
    },
  });
  const { nodes = 3, operations = 100 } = planned.options;
  const { faults, findings } = result;
  const errors = result.outcome === "pass" ? [] : log.errors();
  return {
    result: seedResult(planned, result, causesOf(result, trace)),
    nodes,
    operations,
    faults,
    findings,
    errors,
    trace: ask.keepsTrace ? trace : [],
  };
}

/** Explains the first violation of a run, or else its undecided checks. */
function causesOf(
  result: SimulationResult,
  trace: readonly string[],
): string[] {
  const { outcome, history, events } = result;
  if (outcome === "pass") return [];
  const findings = outcome === "fail" ? byImportance(result) : result.findings;
  const isTruncated = trace.length < events;
  return causeLines(
    explain({ findings, history, trace, isTruncated }),
    milliseconds,
  );
}

/** Finds a smaller failing run, and describes it. */
async function shrunk(ask: Ask & { task: "shrink" }): Promise<string> {
  const { workload, options } = await planFollowed(ask);
  const small = await shrink(options, {
    maxMs: ask.seconds * 1000,
    onRun: ({ runs, options, result }) =>
      say({ runs, left: sizeText(options, result) }),
  });
  const log = new NodesLog(undefined);
  const trace: string[] = [];
  const result = await new Simulation({
    ...small.options,
    onLog: (entry) => log.add(entry),
    onTrace: (line) => trace.length < MAX_EXPLAINED && trace.push(line),
  }).run();
  const lines = [shrunkText(small, ask.choices, causesOf(result, trace))];
  if (ask.choices.node === undefined) {
    lines.push(`Its link: #${await linkOf(workload, small.options)}`);
  }
  if (ask.showsErrors) lines.push(...log.errors().map((error) => `  ${error}`));
  return lines.join("\n");
}

async function answer(ask: Ask): Promise<unknown> {
  switch (ask.task) {
    case "load":
      await plan(ask.choices);
      return await nextTurn(); // a module may go on after it has been loaded
    case "run":
      return await run(ask);
    case "follow":
      return await runPlanned(await planFollowed(ask), ask.choices)
        .then(() => undefined);
    case "shrink":
      return await shrunk(ask);
  }
}

say({ alive: undefined });
