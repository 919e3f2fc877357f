/** Ends a pipe: closes the node, writes its last output, and logs why it stopped. */
import type { NodeStats } from "../node/stats.ts";
import { plural } from "../../util/plural.ts";
import { type EventLoop, withTimeout } from "./event_loop.ts";
import type { Outbox } from "./outbox.ts";
import type { PipeParts } from "./pipe_parts.ts";

/** A stopping node's longest wait for a stalled reader of stdout, in ms. */
const STALLED_MS = 5000;

export class Shutdown {
  readonly #parts: PipeParts;
  #hasBegun = false;

  constructor(parts: PipeParts) {
    this.#parts = parts;
  }

  /** Whether the node is closing, and must get no more input. */
  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  /**
   * Shuts down when the input ends, or earlier at a signal or a closed stdout.
   * Returns the exit code.
   */
  async after(endOfInput: Promise<unknown>): Promise<number> {
    const { node, inbox, outbox, runtime, log } = this.#parts;
    const signals = runtime.onSignals();
    const reason: string | Error = await Promise.race([
      endOfInput.then(() => "the end of the input", unreadable),
      signals.received,
      outbox.failed.then(unwritable),
    ]);
    this.#hasBegun = true;
    signals.stop(); // a second signal ends the process at once
    await node.close();
    await inbox.stop();
    const writeError = await drain(outbox, runtime.eventLoop);
    const outcome = writeError ?? reason;
    if (outcome instanceof Error) {
      log("error", outcome.message);
      return 1;
    }
    log("info", `stopped at ${outcome}: ${summarize(node.stats())}`);
    return 0;
  }
}

function summarize(stats: NodeStats): string {
  const { registered, replied, reaped, cancelled, dropped_replies } = stats;
  const rpcs = plural(registered, "RPC");
  const parts = [
    `${rpcs}: ${replied} answered, ${reaped} reaped, ${cancelled} cancelled`,
    plural(stats.invalid_lines, "invalid line"),
  ];
  if (dropped_replies > 0) {
    parts.push(`overdue replies dropped: ${dropped_replies}`);
  }
  return parts.join("; ");
}

/** Waits until everything is written, writing fails, or nothing was written for {@linkcode STALLED_MS}. Returns the error. */
async function drain(
  outbox: Outbox,
  loop: EventLoop,
): Promise<Error | undefined> {
  while (outbox.waiting > 0) {
    const writesBefore = outbox.writes;
    await withTimeout(loop, outbox.flush(), STALLED_MS);
    if (outbox.writes === writesBefore) break;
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

function unreadable(reason: Error): Error {
  return new Error(`stdin can't be read: ${reason.message}`);
}
