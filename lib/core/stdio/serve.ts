/** Prepares a process for a node: its log, console, memory and unhandled rejections. */
import { idOf } from "../node/hooks.ts";
import type { AnyNode } from "../node/node.ts";
import { onUnhandledRejection } from "../../util/unhandled.ts";
import { consoleToStderr } from "./console.ts";
import { currentProcess } from "./current_process.ts";
import { nextTurn } from "./event_loop.ts";
import { inputHint } from "./input_hint.ts";
import { filteredLog, stderrLog } from "./log.ts";
import { IdleCollector } from "./memory.ts";
import { SERVE_DEFAULTS, type ServeOptions } from "./options.ts";
import { pipe } from "./pipe.ts";
import type { PipeSettings, ServedNode } from "./pipe_parts.ts";
import { collectGarbage, plainEventLoop, type Process } from "./runtime.ts";
import { TextLineStream } from "./text_line_stream.ts";

/** Runs a node on a program's streams, and resolves with the exit code. */
export type Connect = (
  node: ServedNode,
  settings: PipeSettings,
) => Promise<number>;

/**
 * Returns a function that runs a node on the given streams. The defaults are
 * the process's stdin and stdout.
 */
export function connectTo(
  streams: Pick<ServeOptions, "input" | "lines" | "output">,
): Connect {
  return (node, settings) => {
    const {
      input = settings.runtime.stdin,
      lines = new TextLineStream(),
      output = settings.runtime.stdout,
    } = streams;
    return pipe(input, lines, node, output, settings);
  };
}

/**
 * Serves a node until it shuts down, and returns the exit code. A node that writes to
 * stdout owns the process, so it also gets the process's unhandled rejections.
 *
 * @param connect Connects the node to its streams. It must write to `options.output`.
 */
export async function serveNode(
  node: AnyNode,
  options: Omit<ServeOptions, "input" | "lines">,
  connect: Connect,
): Promise<number> {
  const loading = currentProcess();
  // The node may have no log until the runtime has loaded.
  const listen = () =>
    onUnhandledRejection((reason) =>
      loading.then(() => node.unhandled(reason))
    );
  // Start listening before the first `await`, because the node's setup may have
  // left a rejected promise. An explicit `output` has to wait: it can be
  // compared with stdout only after the runtime has loaded.
  let stopListening = options.output === undefined ? listen() : undefined;
  try {
    const process = await loading;
    if (options.output === process.stdout) stopListening ??= listen();
    return await serveInProcess(process, node, options, connect);
  } finally {
    stopListening?.();
  }
}

/** Sets up the log, console and idle collector, runs the node, and cleans up. */
async function serveInProcess(
  process: Process,
  node: AnyNode,
  options: Omit<ServeOptions, "input" | "lines">,
  connect: Connect,
): Promise<number> {
  const {
    output = process.stdout,
    logLevel = SERVE_DEFAULTS.logLevel,
  } = options;
  // A caller that passes its own log also flushes it.
  const { log, flush } = options.log
    ? { log: filteredLog(options.log, logLevel), flush: () => {} }
    : stderrLog(logLevel, () => idOf(node) ?? "node");
  const collector = new IdleCollector(() => node.pendingCount, {
    ...process,
    collectGarbage: process.collectGarbage ?? collectGarbage,
    now: () => performance.now(),
  });
  const restoreConsole = output === process.stdout
    ? consoleToStderr()
    : () => {};
  try {
    const runtime = {
      ...process,
      writesLoneReplyAtOnce: true,
      hintFor: inputHint,
      collectGarbageWhenIdle: () => collector.recordActivity(),
    };
    return await connect(node, { ...options, log, runtime });
  } finally {
    restoreConsole();
    collector.stop();
    await nextTurn(plainEventLoop); // lets the runtime report remaining unhandled rejections
    await flush();
  }
}
