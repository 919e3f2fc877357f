/** Runs a node on simulated pipes, using the library's real stdio code. */
import type { AnyNode, Transport } from "../../../core/node/node.ts";
import { pipe } from "../../../core/stdio/pipe.ts";
import type { ServedNode } from "../../../core/stdio/pipe_parts.ts";
import type { ObservedRpc } from "../../checkers/observed_rpc.ts";
import type { Pipes } from "./pipes.ts";
import type { ProcessObserver } from "./process_observer.ts";
import type { ProcessIo } from "./process_io.ts";
import type { ProcessTurns } from "./process_turns.ts";

/** The parts of a process that a {@linkcode PipeIo} needs. */
export interface PipedProcess {
  /** Checks the node. Its `oracle` predicts the node's RPCs and counters. */
  readonly observer: ProcessObserver;
  /** Runs the node's code, one timer or step of I/O at a time. */
  readonly turns: ProcessTurns;
  /** Whether the process still runs on these pipes. */
  isAlive(): boolean;
}

/** The input and output of a process on pipes, from one start until it ends. */
export class PipeIo implements ProcessIo {
  readonly #pipes: Pipes;
  readonly #process: PipedProcess;
  /**
   * Whether the process is checking stdin for replies before it expires RPCs.
   */
  #isCatchingUp = false;

  constructor(pipes: Pipes, process: PipedProcess) {
    this.#pipes = pipes;
    this.#process = process;
  }

  get unreadLineCount(): number {
    return this.#pipes.stdin.unreadLineCount;
  }

  get hasBacklog(): boolean {
    return this.#pipes.isReading || this.#pipes.hasBackpressure;
  }

  get canStep(): boolean {
    return this.#pipes.canStep;
  }

  get hasBackpressure(): boolean {
    return this.#pipes.hasBackpressure;
  }

  get hasLineForNode(): boolean {
    return this.#pipes.hasLineForNode;
  }

  get isWriting(): boolean {
    return this.#pipes.isWriting;
  }

  get isCatchingUp(): boolean {
    return this.#isCatchingUp;
  }

  /** On pipes, RPC timeouts are deferred for as long as catching up lasts. */
  get isExpiryDeferred(): boolean {
    return this.#isCatchingUp;
  }

  hasUnreadReply(rpc: ObservedRpc): boolean {
    return this.#pipes.stdin.hasUnreadReply(rpc);
  }

  step(): void {
    this.#process.turns.announceAsyncStart();
    this.#pipes.step();
  }

  /** Runs a node until it ends, and resolves with the exit code. */
  run(node: AnyNode): Promise<number> {
    const pipes = this.#pipes;
    const process = this.#process;
    const servedNode: ServedNode = {
      connect: (transport) => node.connect(this.#observeTransport(transport)),
      // The envelope has the exact time of arrival, so the process's estimate
      // (the second argument) is ignored.
      receive: (line) => {
        if (!process.isAlive()) return;
        const envelope = pipes.stdin.consumeExpectedLine(line);
        // Pass on the text that was read: unlike the envelope's, it may be padded.
        if (envelope) process.turns.passLine(node, { ...envelope, line });
      },
      reject: (linePrefix, error) => {
        if (!process.isAlive()) return;
        pipes.stdin.consumeExpectedSkip(linePrefix);
        process.observer.oracle.onInvalidLine();
        node.reject(linePrefix, error);
      },
      close: (graceMs) => node.close(graceMs),
      stats: () => node.stats(),
      now: () => node.now(),
    };
    const { runtime } = pipes;
    const { lines, ...limits } = pipes.createServeOptions();
    const settings = { ...limits, runtime, log: () => {} };
    return pipe(runtime.stdin, lines, servedNode, runtime.stdout, settings);
  }

  /**
   * Wraps the real transport, so that the simulation can inject send failures
   * and validate the node's messages, and knows when the node catches up.
   */
  #observeTransport(transport: Transport): Transport {
    const { observer, isAlive } = this.#process;
    const { sendReply, caughtUp } = transport;
    if (sendReply === undefined || caughtUp === undefined) {
      throw new TypeError(
        "a transport on pipes needs 'sendReply' and 'caughtUp'",
      );
    }
    const countDropped = () => transport.droppedReplies ?? 0;
    const observeSend = (
      line: string,
      write: () => void,
      expiresAtMs?: number,
    ): void => {
      if (!isAlive()) return;
      observer.throwIfRefused(line);
      write(); // if this throws, the line must not be expected on stdout
      const envelope = observer.readSentLine(line);
      if (envelope) this.#pipes.expectOutput(envelope, expiresAtMs);
    };
    this.#pipes.trackDroppedReplies(countDropped);
    return {
      send: (line) => observeSend(line, () => transport.send(line)),
      sendReply: (line, expiresAtMs) => {
        const write = () => sendReply.call(transport, line, expiresAtMs);
        observeSend(line, write, expiresAtMs);
      },
      get droppedReplies() {
        return countDropped();
      },
      caughtUp: (lateMs) => {
        observer.oracle.onWaitForInput();
        // The transport returns no promise if there is no input to wait for.
        const inputRead = caughtUp.call(transport, lateMs);
        this.#isCatchingUp = inputRead !== undefined;
        return inputRead?.then(() => {
          this.#isCatchingUp = false;
        });
      },
    };
  }
}
