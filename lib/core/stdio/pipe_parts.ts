/** Builds the parts that `pipe` joins, with their limits and their log. */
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
export interface PipeHost {
  /** The default input. */
  stdin: Input;
  /** The default output. */
  stdout: Output;
  /** Listens for signals that end the process, until `stop`. `received` resolves with the name of the first. */
  onSignals(): { received: Promise<string>; stop: () => void };
  /** The event loop. */
  eventLoop: EventLoop;
  /**
   * Whether the reply to a single message is written before anything else
   * happens. Waiting for the event loop takes a tenth of the time of an echo.
   *
   * @default {false}
   */
  writesLoneReplyAtOnce?: boolean;
  /** Called after each read and before each reap, which may leave garbage. */
  collectGarbageWhenIdle?: () => void;
  /** Advice on invalid lines, for a person who types them. */
  hintFor?: Transport["hintFor"];
  /** Whether the process and its pipes are simulated: see {@linkcode InboxOptions}. */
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
export interface Settings
  extends Pick<ServeOptions, "logLevel" | "maxLineBytes" | "maxOutputBytes"> {
  runtime: PipeHost;
  /** Gets the lines of every level. */
  log: (level: LogLevel, text: string) => unknown;
}

export interface PipeParts {
  node: ServedNode;
  inbox: Inbox;
  outbox: Outbox;
  runtime: PipeHost;
  maxLineBytes: number;
  /** Writes a log line. It never throws. */
  log: (level: LogLevel, text: string) => void;
  /** Logs a message. It exists only at the level `debug`, which saves building the text. */
  debug: ((text: string) => void) | undefined;
}

/** Creates the inbox and the outbox of a node, and fills in the default limits. */
export function buildParts(
  input: Input,
  node: ServedNode,
  output: Output,
  settings: Settings,
): PipeParts {
  const {
    runtime,
    maxLineBytes = SERVE_DEFAULTS.maxLineBytes,
    maxOutputBytes = SERVE_DEFAULTS.maxOutputBytes,
  } = settings;
  const { eventLoop: loop } = runtime;
  const streams = runtime.speedUpStreams?.(input, output) ?? { input, output };
  const log = (level: LogLevel, text: string) =>
    guard(() => settings.log(level, text), () => {}); // nowhere is left to report its error
  const debug = settings.logLevel === "debug"
    ? (text: string) => log("debug", text)
    : undefined;
  const outbox = new Outbox(streams.output, maxOutputBytes, loop, {
    now: () => node.now(),
    dropped: (count) =>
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
      skipped: (start, reason) => node.reject(start, new Error(reason)),
    }),
    arrivalTimes: runtime.isSimulated ? undefined : new ArrivalTimes(loop),
  });
  return { node, inbox, outbox, runtime, maxLineBytes, log, debug };
}
