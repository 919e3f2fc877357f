/** Builds the inbox, outbox and log that `pipe` connects to a node. */
import type { AnyNode } from "../node/node.ts";
import type { LogLevel, Transport } from "../node/options.ts";
import { guard } from "../../util/guard.ts";
import { ArrivalTimes } from "./arrivals.ts";
import type { EventLoop } from "./event_loop.ts";
import { Inbox, type Input } from "./inbox.ts";
import { InputDecoder } from "./input_decoder.ts";
import { SERVE_DEFAULTS, type ServeOptions } from "./options.ts";
import { Outbox, type Output } from "./outbox.ts";

/** The parts of a runtime, such as Deno, that `pipe` needs. */
export interface PipeRuntime {
  /** The default input. */
  stdin: Input;
  /** The default output. */
  stdout: Output;
  /**
   * Listens for termination signals until `stop` is called. `received` resolves
   * with the name of the first signal.
   */
  onSignals(): { received: Promise<string>; stop: () => void };
  eventLoop: EventLoop;
  /**
   * Whether to skip batching and write the reply immediately when a read
   * returns a single message. This saves about 10 % of the time of an echo
   * request.
   *
   * @default {false}
   */
  writesLoneReplyAtOnce?: boolean;
  /**
   * Requests a garbage collection once the node is idle. Called after each read
   * and before expired RPCs are removed, as both can leave garbage.
   */
  collectGarbageWhenIdle?: () => void;
  /**
   * Returns a hint on how to fix an invalid input line that was typed by hand.
   */
  hintFor?: Transport["hintFor"];
  /**
   * Whether the process and its pipes are simulated. If so, the inbox does not
   * estimate the arrival times of input.
   */
  isSimulated?: boolean;
  /** Wraps the streams to make them faster, if possible. */
  speedUpStreams?(
    input: Input,
    output: Output,
  ): { input: Input; output: Output };
}

/** The node to serve, or a wrapper around it. */
export type ServedNode = Pick<
  AnyNode,
  "close" | "connect" | "now" | "receive" | "reject" | "stats"
>;

/** The runtime, limits and log of a pipe. */
export interface PipeSettings
  extends Pick<ServeOptions, "logLevel" | "maxLineBytes" | "maxOutputBytes"> {
  runtime: PipeRuntime;
  /** Must filter by level itself: `logLevel` only enables the pipe's `debug` lines. */
  log: (level: LogLevel, text: string) => unknown;
}

/** The components that move messages between a node and its streams. */
export interface PipeParts {
  node: ServedNode;
  inbox: Inbox;
  outbox: Outbox;
  runtime: PipeRuntime;
  maxLineBytes: number;
  /** Writes a log line. It never throws. */
  log: (level: LogLevel, text: string) => void;
  /**
   * Logs at the `debug` level. Undefined at other log levels, so that
   * `debug?.(…)` skips building the text.
   */
  debug: ((text: string) => void) | undefined;
}

/** Creates the inbox and the outbox of a node, and fills in the default limits. */
export function buildParts(
  input: Input,
  node: ServedNode,
  output: Output,
  settings: PipeSettings,
): PipeParts {
  const {
    runtime,
    maxLineBytes = SERVE_DEFAULTS.maxLineBytes,
    maxOutputBytes = SERVE_DEFAULTS.maxOutputBytes,
  } = settings;
  const { eventLoop: loop } = runtime;
  const streams = runtime.speedUpStreams?.(input, output) ?? { input, output };
  const log = (level: LogLevel, text: string) =>
    guard(() => settings.log(level, text), () => {}); // a failure to log can't be logged
  const debug = settings.logLevel === "debug"
    ? (text: string) => log("debug", text)
    : undefined;
  const outbox = new Outbox(streams.output, maxOutputBytes, loop, {
    now: () => node.now(),
    onDropped: (count) =>
      log(
        "warn",
        `replies dropped as their clients had timed out: ${count}. The process was stopped, a handler kept it busy, or nothing read stdout`,
      ),
  });
  const inbox = new Inbox({
    input: streams.input,
    loop,
    nodeClock: node,
    decoder: new InputDecoder({
      maxLineBytes,
      onSkipped: (lineStart, error) => node.reject(lineStart, error),
    }),
    arrivalTimes: runtime.isSimulated ? undefined : new ArrivalTimes(loop),
  });
  return { node, inbox, outbox, runtime, maxLineBytes, log, debug };
}
