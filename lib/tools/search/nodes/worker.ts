/** The simulator's worker: loads nodes and runs simulations, one after the other. */
import { provenCause } from "../../diagnosis/case.ts";
import type { ObservedRun } from "../../source_lines/observed_run.ts";
import { LOG_LEVELS } from "../../../core/node/options.ts";
import { guardConsole } from "../../report/terminal/safe_console.ts";
import type { ThreadError } from "../../runner/log_errors.ts";
import { LoggedMistakes } from "../../runner/logged_mistakes.ts";
import {
  type LogEntry,
  shrink,
  Simulation,
  type SimulationOptions,
} from "../../../testing/sim/mod.ts";
import { nextEventLoopTurn } from "../../../testing/unit/macrotask.ts";
import { joinParent } from "../../process/worker_thread.ts";
import { type Answer, WorkerError } from "../watched_worker.ts";
import { FLOOD, withFloodLimit } from "./flood_limit.ts";
import { beating, followed } from "./followed_node.ts";
import {
  errorText,
  forbidProcess,
  framesOf,
  placeAt,
  usageText,
} from "./load.ts";
import { SimulationObserver } from "./observer.ts";
import {
  linkOf,
  plan,
  type Planned,
  runPlanned,
  settingsLines,
} from "./plan.ts";
import { seedResult } from "./tables.ts";
import type { Ran, Shrank, Task } from "./tasks.ts";
import { EMPTY_RESULT, testResultOf } from "./test_result.ts";
import { TracedRetries } from "./traced_retries.ts";
import type { LogLine } from "../../diagnosis/words/event_words.ts";
import { requestCount, sizeText } from "../../diagnosis/words/remarks.ts";

/** The maximum number of lines of the trace, and of the log, that are kept to explain a failure. */
const MAX_EXPLAINED = 500_000;

guardConsole();

const say = joinParent<Task, Answer>(async (task) => {
  try {
    await forbidden;
    say({ done: await answer(task) });
  } catch (error) {
    say(
      error instanceof WorkerError
        ? { failed: error.kind, text: error.message }
        : { failed: "error", text: errorText(error) },
    );
  }
});

const forbidden = forbidProcess((why) => {
  say({ failed: "forbidden", text: why });
  throw new Error(`the node ${why}`);
});

/** @throws {WorkerError} The library refuses the options. */
function check({ options }: Planned): void {
  try {
    new Simulation(options);
  } catch (error) {
    const usage = usageText(error);
    const text = usage ?? (error as Error).message;
    throw new WorkerError(usage ? "usage" : "error", text);
  }
}

/** Plans a seed's run, with nodes that report their progress. */
async function planFollowed(
  { choices, task }: Task,
  retries?: TracedRetries,
): Promise<Planned> {
  const { options, ...planned } = await plan(choices);
  const nodeClass = task === "follow"
    ? followed((what) => say({ alive: what }))
    : beating(() => say({ alive: undefined }));
  const limited = choices.node === undefined
    ? options
    : withFloodLimit(options, choices.floodShare, retries);
  return { ...planned, options: { ...limited, nodeClass } };
}

async function run(
  task: Task & { task: "run" },
  observer?: SimulationObserver,
): Promise<Ran> {
  const { choices, inFull, logLevel } = task;
  const retries = new TracedRetries();
  const planned = await planFollowed(task, retries);
  check(planned);
  const trace: string[] = [];
  const logs: LogLine[] = [];
  const mistakes = new LoggedMistakes();
  let sent = 0;
  let threadError: ThreadError | undefined;
  const simulated = await runPlanned(planned, choices, {
    onLog(entry) {
      const { atMs, node, level, text } = entry;
      if (LOG_LEVELS.indexOf(level) <= LOG_LEVELS.indexOf(logLevel!)) {
        console.error(`${atMs} ms ${node} ${level}: ${text}`);
      }
      mistakes.add(node, `${level}: ${text}`);
      threadError ??= threadErrorOf(entry);
      if (logs.length < MAX_EXPLAINED) logs.push(...logLines(entry, sent));
    },
    onTrace(line) {
      if (choices.node !== undefined) retries.add(line);
      if (line.includes('"e":"send"')) {
        sent++;
        if (trace.length < MAX_EXPLAINED) observer?.sent();
      }
      if (inFull || trace.length < MAX_EXPLAINED) trace.push(line);
    },
  });
  const { workload, options } = planned;
  const isFlood = simulated.violations[0]?.check === FLOOD;
  // A challenge's run passes even if it had nothing to check.
  const outcome = isFlood
    ? "undecided"
    : choices.challenge && simulated.outcome === "undecided"
    ? "pass"
    : simulated.outcome;
  const result = { ...simulated, outcome };
  const isShown = outcome !== "pass" || inFull && !!choices.challenge;
  const hasLink = outcome !== "pass" && choices.node === undefined &&
    choices.replay === undefined;
  const notes = settingsLines(options);
  if (hasLink) notes.push(`Its link: #${await linkOf(workload, options)}`);
  return {
    // A challenge's hints need the faults and messages of the runs that pass, too.
    result: isShown || choices.challenge
      ? {
        ...testResultOf(result, options, trace.slice(0, MAX_EXPLAINED)),
        mistakes: mistakes.first,
        threadError,
        endlessLoop: retries.endless,
      }
      : { ...EMPTY_RESULT, outcome: "valid" },
    logs: isShown ? logs : [],
    seed: options.seed,
    nodes: options.nodes ?? 3,
    clientsPerNode: options.clientsPerNode,
    notes,
    counted: seedResult(planned, result),
    trace: inFull ? trace : [],
  };
}

/** Returns an unhandled rejection, or another error with a line of the user's code. */
function threadErrorOf(
  { atMs, node, text, kind, place = "" }: LogEntry,
): ThreadError | undefined {
  const stack = placeAt(place);
  return kind === "rejection" || stack.length > 0
    ? { atMs, node, text, stack }
    : undefined;
}

/**
 * Returns the lines of a log entry. Of a stack, only the user's frames are left.
 *
 * @param sent The number of messages before it.
 */
function logLines(
  { atMs, node, level, text }: LogEntry,
  sent: number,
): LogLine[] {
  const isStack = level === "debug" && /\n\s+at /.test(text);
  const texts = isStack ? framesOf(text) : text.split("\n");
  return texts.map((text) => ({ atMs, node, text, sent }));
}

async function observe({ choices }: Task): Promise<ObservedRun> {
  const observer = new SimulationObserver();
  const { result, nodes } = await observer.during(() =>
    run({ task: "run", choices, inFull: false }, observer)
  );
  return observer.runOf(result, nodes);
}

async function causeOf(
  options: SimulationOptions,
): Promise<string | undefined> {
  const trace: string[] = [];
  const result = await new Simulation({
    ...options,
    onTrace: (line) => trace.length < MAX_EXPLAINED && trace.push(line),
  }).run();
  return provenCause(testResultOf(result, options, trace));
}

/** Finds a smaller failing run. */
async function shrank(task: Task & { task: "shrink" }): Promise<Shrank> {
  const { options } = await planFollowed(task);
  const { cause } = task;
  const small = await shrink(options, {
    ...cause &&
      { accepts: async (smaller) => await causeOf(smaller) === cause },
    maxMs: task.maxMs,
    onRun: ({ options: { nodes, onlyFaults }, result: { faults, history } }) =>
      say({
        left: sizeText(
          nodes!,
          requestCount(history),
          (onlyFaults ?? faults).length,
        ),
      }),
  }).catch(() => undefined); // the seed did not fail again
  const { nodes, onlyFaults, onlyOperations } = small?.options ?? {};
  const cut = small && {
    nodes: [...Array(nodes).keys()],
    faults: onlyFaults,
    requests: onlyOperations,
  };
  return { cut, isCutShort: small?.cutShort !== undefined };
}

async function answer(task: Task): Promise<unknown> {
  switch (task.task) {
    case "load":
      await plan(task.choices);
      return await nextEventLoopTurn(); // a module may go on after it has been loaded
    case "run":
      return await run(task);
    case "follow":
      return await runPlanned(await planFollowed(task), task.choices)
        .then(() => undefined);
    case "observe":
      return await observe(task);
    case "shrink":
      return await shrank(task);
  }
}

say({ alive: undefined });
