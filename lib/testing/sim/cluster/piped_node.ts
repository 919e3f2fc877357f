/** Runs a node on simulated pipes, with the code that reads stdin and writes stdout. */
import type { AnyNode, Transport } from "../../../core/node/node.ts";
import { pipe } from "../../../core/stdio/pipe.ts";
import type { ServedNode } from "../../../core/stdio/pipe_parts.ts";
import type { Envelope } from "./envelope.ts";
import type { Pipes } from "./pipes.ts";
import type { ProcessObserver } from "./process_observer.ts";

/** The process of a node on pipes. */
export interface PipedProcess {
  /** Checks the node. Its `oracle` predicts the node's RPCs and counters. */
  readonly observer: ProcessObserver;
  /** Whether the process has not ended. */
  isAlive(): boolean;
  /** Passes a line to the node. */
  read(envelope: Envelope): void;
  /** Called when the process starts to look for unread replies, before RPCs time out. */
  startCatchingUp(): void;
  /** Called when it has found that no input is left. */
  stopCatchingUp(): void;
}

/**
 * Runs a node on pipes until it ends.
 *
 * @returns The exit code.
 */
export function runOnPipes(
  node: AnyNode,
  pipes: Pipes,
  process: PipedProcess,
): Promise<number> {
  const served: ServedNode = {
    connect: (transport) =>
      node.connect(observedTransport(transport, pipes, process)),
    // The envelope has the exact time of arrival, so the process's estimate is ignored.
    receive: (line) => {
      if (!process.isAlive()) return;
      const envelope = pipes.stdin.checkReceived(line);
      if (envelope) process.read({ ...envelope, line });
    },
    reject: (start, error) => {
      if (!process.isAlive()) return;
      pipes.stdin.checkSkipped(start);
      process.observer.oracle.invalid();
      node.reject(start, error);
    },
    close: (graceMs) => node.close(graceMs),
    stats: () => node.stats(),
    now: () => node.now(),
  };
  const { runtime } = pipes;
  const { lines, ...limits } = pipes.createServeOptions();
  const settings = { ...limits, runtime, log: () => {} };
  return pipe(runtime.stdin, lines, served, runtime.stdout, settings);
}

/** Wraps the real transport, so that the simulation can refuse and check the node's messages. */
function observedTransport(
  transport: Transport,
  pipes: Pipes,
  process: PipedProcess,
): Transport {
  const { observer } = process;
  const { sendReply, caughtUp } = transport;
  if (sendReply === undefined || caughtUp === undefined) {
    throw new TypeError(
      "a transport on pipes needs 'sendReply' and 'caughtUp'",
    );
  }
  const countDropped = () => transport.droppedReplies ?? 0;
  const send = (line: string, write: () => void, expiresAt?: number) => {
    if (!process.isAlive()) return;
    observer.throwIfRefused(line);
    write();
    const envelope = observer.readSentLine(line);
    if (envelope) pipes.expectOutput(envelope, expiresAt);
  };
  pipes.trackDroppedReplies(countDropped);
  return {
    send: (line) => send(line, () => transport.send(line)),
    sendReply: (line, expiresAt) =>
      send(line, () => sendReply.call(transport, line, expiresAt), expiresAt),
    get droppedReplies() {
      return countDropped();
    },
    caughtUp: (lateMs) => {
      observer.oracle.waitsForInput();
      const inputRead = caughtUp.call(transport, lateMs);
      if (inputRead === undefined) process.stopCatchingUp();
      else process.startCatchingUp();
      return inputRead?.then(() => {
        if (process.isAlive()) process.stopCatchingUp();
      });
    },
  };
}
