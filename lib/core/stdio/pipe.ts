/**
 *     stdin ─▶ inbox ─▶ TextLineStream ─▶ node ─▶ outbox ─▶ stdout
 *
 * The inbox decodes stdin, and detects when all available input has been read.
 * The outbox batches outgoing lines, so that one system call writes many.
 */
import type { Input } from "./inbox.ts";
import type { Output } from "./outbox.ts";
import {
  buildParts,
  type PipeParts,
  type PipeSettings,
  type ServedNode,
} from "./pipe_parts.ts";
import { Shutdown } from "./shutdown.ts";

/** Runs a node until end of input, a signal or a stream error. Returns the exit code. */
export function pipe(
  stdin: Input,
  lines: TransformStream<string, string>,
  node: ServedNode,
  stdout: Output,
  settings: PipeSettings,
): Promise<number> {
  const parts = buildParts(stdin, node, stdout, settings);
  const shutdown = new Shutdown(parts);
  nodeToStdout(parts, settings);
  return shutdown.runAfter(Promise.all([
    linesToNode(parts, lines.readable.getReader(), shutdown),
    stdinToLines(parts, lines.writable.getWriter()),
  ]));
}

async function stdinToLines(
  parts: PipeParts,
  writer: WritableStreamDefaultWriter<string>,
): Promise<void> {
  const { inbox, outbox, runtime } = parts;
  for (;;) {
    while (outbox.isBackedUp) await outbox.flush();
    const text = await inbox.read();
    if (text === undefined) return writer.close();
    if (!shouldReplyAtOnce(parts)) outbox.batchWrites();
    if (text.length > 0) await writer.write(text);
    runtime.collectGarbageWhenIdle?.();
  }
}

async function linesToNode(
  parts: PipeParts,
  reader: ReadableStreamDefaultReader<string>,
  shutdown: Shutdown,
): Promise<void> {
  const { inbox, node, outbox, debug } = parts;
  // Creating this closure inside the loop would cost 10 % more CPU time.
  const receiveAndFlush = (line: string) =>
    outbox.runAndFlush(() => node.receive(line, inbox.readableAt));
  for (;;) {
    const { done, value: line } = await reader.read();
    if (done || shutdown.hasBegun) return;
    debug?.(`received ${line}`);
    if (shouldReplyAtOnce(parts)) receiveAndFlush(line);
    else node.receive(line, inbox.readableAt);
  }
}

/** Replies are batched, but a runtime may opt out for reads of a single line. */
function shouldReplyAtOnce({ inbox, runtime }: PipeParts): boolean {
  return inbox.isSingleLine && runtime.writesLoneReplyAtOnce === true;
}

function nodeToStdout(parts: PipeParts, { log }: PipeSettings): void {
  const { inbox, node, outbox, runtime, maxLineBytes, debug } = parts;
  function send(line: string, expiresAt?: number): void {
    outbox.send(line, expiresAt);
    debug?.(`sent ${line}`);
  }
  node.connect({
    send: (line) => send(line), // never expires
    sendReply: send, // a reply expires when its client has timed out
    caughtUp(lateMs) { // awaited before RPCs expire, as replies may be unread
      runtime.collectGarbageWhenIdle?.();
      return inbox.caughtUp(lateMs);
    },
    get droppedReplies() {
      return outbox.droppedLineCount;
    },
    maxMessageBytes: maxLineBytes, // the other nodes run the same program
    hintFor: runtime.hintFor,
    log,
  });
}
