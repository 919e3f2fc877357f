/**
 *     stdin ─▶ inbox ─▶ TextLineStream ─▶ node ─▶ outbox ─▶ stdout
 *
 * The inbox decodes stdin, and knows whether input is unread: a read that keeps
 * waiting shows that none is. The outbox writes many lines with one system call.
 */
import type { Input } from "./inbox.ts";
import type { Output } from "./outbox.ts";
import {
  buildParts,
  type PipeParts,
  type ServedNode,
  type Settings,
} from "./pipe_parts.ts";
import { Shutdown } from "./shutdown.ts";

/** Runs a node until its input ends, and returns the exit code. */
export function pipe(
  stdin: Input,
  lines: TransformStream<string, string>,
  node: ServedNode,
  stdout: Output,
  settings: Settings,
): Promise<number> {
  const parts = buildParts(stdin, node, stdout, settings);
  const shutdown = new Shutdown(parts);
  nodeToStdout(parts, settings);
  return shutdown.after(Promise.all([
    linesToNode(parts, lines.readable.getReader(), shutdown),
    stdinToLines(parts, lines.writable.getWriter()),
  ]));
}

async function stdinToLines(
  parts: PipeParts,
  lines: WritableStreamDefaultWriter<string>,
): Promise<void> {
  const { inbox, outbox, runtime } = parts;
  for (;;) {
    while (outbox.isBackedUp) await outbox.flush();
    const text = await inbox.read();
    if (text === undefined) return lines.close();
    if (!skipsBatch(parts)) outbox.batchWrites();
    if (text.length > 0) await lines.write(text);
    runtime.collectGarbageWhenIdle?.();
  }
}

async function linesToNode(
  parts: PipeParts,
  lines: ReadableStreamDefaultReader<string>,
  shutdown: Shutdown,
): Promise<void> {
  const { inbox, node, outbox, debug } = parts;
  // Inside the loop, this closure would cost 10 % more CPU time.
  const answerAtOnce = (line: string) =>
    outbox.writeAfter(() => node.receive(line, inbox.readableAt));
  for (;;) {
    const { done, value: line } = await lines.read();
    if (done || shutdown.hasBegun) return;
    debug?.(`received ${line}`);
    if (skipsBatch(parts)) answerAtOnce(line);
    else node.receive(line, inbox.readableAt);
  }
}

/** The replies to several lines leave together, but the reply to one need not wait. */
function skipsBatch({ inbox, runtime }: PipeParts): boolean {
  return inbox.isSingleLine && runtime.writesLoneReplyAtOnce === true;
}

function nodeToStdout(parts: PipeParts, { log }: Settings): void {
  const { inbox, node, outbox, runtime, maxLineBytes, debug } = parts;
  function send(line: string, expiresAt?: number): void {
    outbox.send(line, expiresAt);
    debug?.(`sent ${line}`);
  }
  node.connect({
    send: (line) => send(line),
    sendReply: send, // a reply expires when its client has timed out
    caughtUp(lateMs) { // the reaper's `afterInput` waits for this
      runtime.collectGarbageWhenIdle?.();
      return inbox.caughtUp(lateMs);
    },
    get droppedReplies() {
      return outbox.dropped;
    },
    maxMessageBytes: maxLineBytes, // the other nodes run the same program
    hintFor: runtime.hintFor,
    log,
  });
}
