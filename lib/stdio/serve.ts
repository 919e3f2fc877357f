/** Runs a node on an inbox and an outbox. */
import { guard } from "../util/guard.ts";
import type { AnyNode, LogLevel } from "../node/node.ts";
import { plural } from "../util/plural.ts";
import type { Transport } from "../node/options.ts";
import { ArrivalTimes } from "./arrivals.ts";
import { type EventLoop, withTimeout } from "./event_loop.ts";
import { Inbox, type Input } from "./inbox.ts";
import { InputDecoder } from "./input_decoder.ts";
import { Outbox, type Output } from "./outbox.ts";

/** Options of {@linkcode serve}. */
export interface ServeOptions {
  /**
   * Splits text into lines.
   *
   * @default a stream that splits at `\n` and `\r\n`
   */
  lines?: TransformStream<string, string> | undefined;
  /**
   * The stream to read messages from.
   *
   * @default {Deno.stdin}
   */
  input?: Input | undefined;
  /**
   * The stream to write messages to.
   *
   * @default {Deno.stdout}
   */
  output?: Output | undefined;
  /**
   * Maximum length of an input line in bytes. Longer lines are skipped.
   *
   * @default {16_777_216}
   */
  maxLineBytes?: number | undefined;
  /**
   * Maximum number of unwritten bytes, approximately. Beyond it, sending fails
   * with error 11. Input is read only while at most half as many, and at most
   * 256 KiB, are unwritten.
   *
   * @default {134_217_728}
   */
  maxOutputBytes?: number | undefined;
  /**
   * Receives the log lines of `serve`, and those of a node without a `log`
   * option. Its errors are ignored.
   *
   * @default stderr, with the node's id before each line: see `stderrLog`
   */
  log?: ((level: LogLevel, text: string) => unknown) | undefined;
  /**
   * The least important level that is logged: `"error"`, `"warn"`, `"info"` or
   * `"debug"`, which includes every message received and sent.
   *
   * @default {"info"}
   */
  logLevel?: LogLevel | undefined;
}

/** {@linkcode ServeOptions} with the defaults that depend on the runtime. */
export type FullServeOptions =
  & ServeOptions
  & { [Key in "lines" | "log"]-?: NonNullable<ServeOptions[Key]> };

/** The parts of a runtime, such as Deno, that `serveOn` needs. */
export interface Runtime {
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
  repliesAtOnce?: boolean;
  /** Called after each read and before each reap, which may use or free memory. */
  used?: () => void;
  /** Advice on invalid lines, for a person who types them. */
  hintFor?: Transport["hintFor"];
  /** Whether the process and its pipes are simulated: see {@linkcode InboxOptions}. */
  isSimulated?: boolean;
}

/** Default values of {@linkcode ServeOptions}. */
export const SERVE_DEFAULTS = {
  maxLineBytes: 16 * 1024 * 1024,
  maxOutputBytes: 128 * 1024 * 1024,
  logLevel: "info",
} as const satisfies ServeOptions;

/** The node to serve, or a wrapper around it. */
export type ServedNode = Pick<
  AnyNode,
  "close" | "connect" | "now" | "receive" | "reject" | "stats"
>;

/**
 * No input is read while more bytes than this are unwritten. A larger backlog
 * costs memory, and CPU time if it survives a garbage collection: 1 MiB costs
 * 10 % more per echo under full load.
 */
const PAUSE_BYTES = 262_144;
/** A stopping node's longest wait for a stalled reader of stdout, in ms. */
const STALLED_MS = 5000;

/**
 * Runs a node on a runtime's stdin and stdout: see `serve` in `mod.ts`.
 *
 * @param options The line splitter, limits, log; lines of every level are logged.
 * @returns The exit code.
 */
export async function serveOn(
  node: ServedNode,
  options: FullServeOptions,
  runtime: Runtime,
): Promise<number> {
  const {
    lines,
    input = runtime.stdin,
    output = runtime.stdout,
    maxLineBytes = SERVE_DEFAULTS.maxLineBytes,
    maxOutputBytes = SERVE_DEFAULTS.maxOutputBytes,
    log,
    logLevel,
  } = options;
  const { eventLoop: loop } = runtime;
  const say = (level: LogLevel, text: string) =>
    guard(() => log(level, text), () => {}); // there is no other log
  let droppedReplies = 0;
  const outbox = new Outbox(output, maxOutputBytes, loop, {
    now: () => node.now(),
    dropped(count) {
      droppedReplies += count;
      say(
        "warn",
        `replies dropped as their clients had timed out: ${count}. The process was stopped, a handler kept it busy, or nothing read stdout`,
      );
    },
  });
  const pauseBytes = Math.min(PAUSE_BYTES, maxOutputBytes / 2);
  const inbox = new Inbox({
    input,
    loop,
    decoder: new InputDecoder({
      maxLineBytes,
      skipped: (start, reason) => node.reject(start, new Error(reason)),
    }),
    arrivalTimes: runtime.isSimulated ? undefined : new ArrivalTimes(loop),
  });
  const logsMessages = logLevel === "debug";
  function send(line: string, expiresAt?: number): void {
    outbox.send(line, expiresAt);
    if (logsMessages) say("debug", `sent ${line}`);
  }
  node.connect({
    send: (line) => send(line),
    sendReply: send,
    hintFor: runtime.hintFor,
    maxMessageBytes: maxLineBytes, // the other nodes run the same program
    get droppedReplies() {
      return droppedReplies;
    },
    caughtUp: (lateMs) => {
      runtime.used?.();
      return inbox.caughtUp(lateMs);
    },
    log,
  });

  // The input flows from the inbox through `lines`, a TextLineStream, to the node.
  const writer = lines.writable.getWriter();
  const reader = lines.readable.getReader();
  let stopping = false;
  /** The time at which the current lines became readable, in ms on the node's clock. */
  let readableAt = 0;
  /** Whether the latest input was a single line. */
  let isSingle = false;
  async function readAll(): Promise<void> {
    for (;;) {
      while (outbox.waiting > pauseBytes) await outbox.flush();
      const text = await inbox.read();
      if (text === undefined) return writer.close();
      readableAt = node.now() - (loop.now() - inbox.readableAt);
      isSingle = runtime.repliesAtOnce === true && text !== "" &&
        text.indexOf("\n") === text.length - 1;
      if (!isSingle) outbox.gather();
      if (text !== "") await writer.write(text);
      runtime.used?.();
    }
  }
  // Inlining this closure costs 10 % more CPU.
  function receiveSingle(line: string): void {
    outbox.writeAfter(() => node.receive(line, readableAt));
  }
  async function handleAll(): Promise<string> {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return "the end of the input";
      if (stopping) return "";
      if (logsMessages) say("debug", `received ${value}`);
      if (isSingle) receiveSingle(value);
      else node.receive(value, readableAt);
    }
  }
  const signals = runtime.onSignals();
  const reason = await Promise.race([
    Promise.all([handleAll(), readAll()]).then(
      ([reason]) => reason,
      (error) => new Error(`stdin can't be read: ${error.message}`),
    ),
    signals.received,
    outbox.failed.then(unwritable),
  ]);
  stopping = true;
  signals.stop(); // a second signal ends the process at once
  await node.close();
  await inbox.stop();
  const problem = await drain(outbox, loop);
  if (reason instanceof Error || problem !== undefined) {
    say("error", ((problem ?? reason) as Error).message);
    return 1;
  }
  const {
    registered,
    replied,
    reaped,
    cancelled,
    invalid_lines,
    dropped_replies,
  } = node.stats();
  const dropped = dropped_replies === 0
    ? ""
    : `; overdue replies dropped: ${dropped_replies}`;
  say(
    "info",
    `stopped at ${reason}: ${
      plural(registered, "RPC")
    }: ${replied} answered, ${reaped} reaped, ${cancelled} cancelled; ${
      plural(invalid_lines, "invalid line")
    }${dropped}`,
  );
  return 0;
}

/** Waits until everything is written, writing fails, or nothing was written for {@linkcode STALLED_MS}. Returns the error. */
async function drain(
  outbox: Outbox,
  loop: EventLoop,
): Promise<Error | undefined> {
  let written = -1;
  while (outbox.waiting > 0 && written < outbox.writes) {
    written = outbox.writes;
    await withTimeout(loop, outbox.flush(), STALLED_MS);
  }
  if (outbox.failure) return unwritable(outbox.failure);
  if (outbox.waiting === 0) return undefined;
  return unwritable(
    new Error(
      `nobody read it for ${STALLED_MS} ms, and ${outbox.waiting} bytes are lost`,
    ),
  );
}

function unwritable(reason: Error): Error {
  return new Error(`stdout can't be written to: ${reason.message}`);
}
