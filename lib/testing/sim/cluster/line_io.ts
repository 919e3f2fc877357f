/** The input of a simulated process that has no pipes. */
import type { AnyNode } from "../../../core/node/node.ts";
import { mayAnswer, type ObservedRpc } from "../../checkers/observed_rpc.ts";
import type { Envelope } from "./envelope.ts";
import type { ProcessIo } from "./process_io.ts";
import type { ProcessTurns } from "./process_turns.ts";

/**
 * Passes messages to a node as whole lines, one per turn of the event loop. The
 * node's own messages go straight to the network, so no output is ever
 * buffered.
 */
export class LineIo implements ProcessIo {
  readonly hasBackpressure = false;
  // `step` passes each line on as it reads it, so none waits in between.
  readonly hasLineForNode = false;
  readonly isWriting = false;
  readonly isCatchingUp = false;
  readonly #turns: ProcessTurns;
  #unreadLines: Envelope[] = [];
  /** Set while the node is waiting for the input queue to drain. */
  #drained: PromiseWithResolvers<void> | undefined;

  constructor(turns: ProcessTurns) {
    this.#turns = turns;
  }

  get unreadLineCount(): number {
    return this.#unreadLines.length;
  }

  get canStep(): boolean {
    return this.#unreadLines.length > 0;
  }

  get hasBacklog(): boolean {
    return this.#unreadLines.length > 0;
  }

  get isExpiryDeferred(): boolean {
    return this.#drained !== undefined;
  }

  hasUnreadReply(rpc: ObservedRpc): boolean {
    return this.#unreadLines.some(({ message }) =>
      message?.body.in_reply_to === rpc.id && mayAnswer(rpc, message.src)
    );
  }

  step(node: AnyNode): void {
    const envelope = this.#unreadLines.shift();
    if (envelope === undefined) return;
    this.#turns.announceStart();
    this.#turns.passLine(node, envelope);
  }

  /** Adds a line to the input. */
  push(envelope: Envelope): void {
    this.#unreadLines.push(envelope);
  }

  /** Discards the unread lines. */
  clear(): void {
    this.#unreadLines = [];
  }

  /**
   * Returns a promise that `resumeIfDrained` resolves once all input has been
   * read, or `undefined` if no input is queued. A node calls this before RPCs
   * time out, because their replies may be unread.
   */
  waitUntilDrained(): Promise<void> | undefined {
    if (this.#unreadLines.length === 0) return undefined;
    this.#drained ??= Promise.withResolvers();
    return this.#drained.promise;
  }

  /**
   * Resumes a waiting node if all input has been read. Returns whether it did.
   */
  resumeIfDrained(): boolean {
    if (this.#unreadLines.length > 0 || this.#drained === undefined) {
      return false;
    }
    this.#drained.resolve();
    this.#drained = undefined;
    return true;
  }

  /** Abandons the promise from `waitUntilDrained`, which will never settle. */
  abandonWait(): void {
    this.#drained = undefined;
  }
}
