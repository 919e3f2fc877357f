/**
 * Graceful shutdown: closes the node, flushes its output, and logs the reason.
 */
import type { NodeStats } from "../node/stats.ts";
import { plural } from "../../util/plural.ts";
import { type EventLoop, waitAtMost } from "./event_loop.ts";
import type { Outbox } from "./outbox.ts";
import type { PipeParts } from "./pipe_parts.ts";

/** Shutdown gives up on stdout if no write completes for this long. */
const STALL_TIMEOUT_MS = 5000;

/** Waits for a reason to stop a node, then closes the node and drains its output. */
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
   * Waits until the input ends, a signal arrives or a stream fails, and then
   * shuts down. Returns the exit code: 1 if stdin or stdout failed, otherwise
   * 0.
   */
  async runAfter(endOfInput: Promise<unknown>): Promise<number> {
    const { node, inbox, outbox, runtime, log } = this.#parts;
    const signals = runtime.onSignals();
    const reason: string | Error = await Promise.race([
      endOfInput.then(() => "the end of the input", toStdinError),
      signals.received,
      outbox.whenFailed.then(toStdoutError),
    ]);
    this.#hasBegun = true;
    signals.stop(); // a second signal ends the process at once
    await node.close();
    await inbox.stop();
    const writeError = await drain(outbox, runtime.eventLoop);
    // Lost output is a failure, even if the shutdown began normally.
    const outcome = writeError ?? reason;
    if (outcome instanceof Error) {
      log("error", outcome.message);
      return 1;
    }
    log("info", `stopped at ${outcome}: ${summarizeStats(node.stats())}`);
    return 0;
  }
}

function summarizeStats(stats: NodeStats): string {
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

/**
 * Writes the remaining output. Returns an error if writing fails, or makes no
 * progress for {@linkcode STALL_TIMEOUT_MS}.
 */
async function drain(
  outbox: Outbox,
  loop: EventLoop,
): Promise<Error | undefined> {
  while (outbox.unwrittenBytes > 0) {
    // Count writes, because `unwrittenBytes` falls only after a whole batch.
    const writeCountBefore = outbox.writeCount;
    await waitAtMost(loop, outbox.flush(), STALL_TIMEOUT_MS);
    const hasStalled = outbox.writeCount === writeCountBefore;
    if (hasStalled) break;
  }
  if (outbox.failure) return toStdoutError(outbox.failure);
  if (outbox.unwrittenBytes === 0) return undefined;
  return toStdoutError(
    new Error(
      `nobody read it for ${STALL_TIMEOUT_MS} ms, and ${outbox.unwrittenBytes} bytes are lost`,
    ),
  );
}

function toStdoutError(reason: Error): Error {
  return new Error(`stdout can't be written to: ${reason.message}`);
}

function toStdinError(reason: Error): Error {
  return new Error(`stdin can't be read: ${reason.message}`);
}
