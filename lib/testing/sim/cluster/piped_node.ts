/** Runs a node on simulated pipes, with the code that reads stdin and writes stdout. */
import type { AnyNode, Transport } from "../../../core/node/node.ts";
import { pipe } from "../../../core/stdio/pipe.ts";
import type { ServedNode } from "../../../core/stdio/pipe_parts.ts";
import type { Envelope } from "./envelope.ts";
import type { Pipes } from "./pipes.ts";
import type { ProcessObserver } from "./process_observer.ts";

/** The process of a node on pipes. */
export interface PipedProcess {
  /** Checks what the node does. */
  readonly observer: ProcessObserver;
  /** Whether the process has not ended. */
  isAlive(): boolean;
  /** Passes a line to the node. */
  read(envelope: Envelope): void;
  /** Called when the inbox starts or stops looking for unread input. */
  catchesUp(isCatchingUp: boolean): void;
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
    // The pipes know when a line arrived. The inbox would have to estimate it.
    receive: (line) => {
      if (!process.isAlive()) return;
      const envelope = pipes.received(line);
      if (envelope) process.read({ ...envelope, line });
    },
    reject: (start, error) => {
      if (!process.isAlive()) return;
      pipes.skipped(start);
      process.observer.oracle.invalid();
      node.reject(start, error);
    },
    close: (graceMs) => node.close(graceMs),
    stats: () => node.stats(),
    now: () => node.now(),
  };
  const { runtime, serveOptions: { lines, ...limits } } = pipes;
  const settings = { ...limits, runtime, log: () => {} };
  return pipe(runtime.stdin, lines, served, runtime.stdout, settings);
}

function observedTransport(
  transport: Transport,
  pipes: Pipes,
  process: PipedProcess,
): Transport {
  const { observer } = process;
  const send = (line: string, write: () => void, expiresAt?: number) => {
    if (!process.isAlive()) return;
    observer.mayRefuse(line);
    write();
    const envelope = observer.open(line);
    if (envelope) pipes.sent(envelope, expiresAt);
  };
  pipes.droppedReplies = () => transport.droppedReplies ?? 0;
  return {
    send: (line) => send(line, () => transport.send(line)),
    sendReply: (line, expiresAt) =>
      send(line, () => transport.sendReply!(line, expiresAt), expiresAt),
    get droppedReplies() {
      return transport.droppedReplies ?? 0;
    },
    caughtUp: (lateMs) => {
      observer.oracle.waitsForInput();
      const handled = transport.caughtUp!(lateMs);
      process.catchesUp(handled !== undefined);
      return handled?.then(() => {
        if (process.isAlive()) process.catchesUp(false);
      });
    },
  };
}
