/**
 * Records the stack of the user's code behind each message of a simulation, so
 * that a report can show the source line that sent the message.
 */
import type { ObservedRun } from "../../source_lines/observed_run.ts";
import { WATCHER, type Watcher } from "../../../core/node/watcher.ts";
import type { TestResult } from "../../runner/result.ts";
import {
  asHandler,
  type Report,
  type Stack,
} from "../../languages/shared/observer.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { ownCalls } from "./own_frames.ts";

/** Collects the stacks of one simulation. */
export class SimulationObserver implements Watcher<Stack> {
  /** The stack that scheduled the running callback, which the node sets. */
  startedBy: Stack | undefined;
  readonly #handlers = new Map<string, Stack>();
  /** The different stacks so far, and the index of each by its text. */
  readonly #stacks: Stack[] = [];
  readonly #indices = new Map<string, number>();
  /** The index of each message's stack. */
  readonly #senders: number[] = [];

  calls(): Stack {
    return ownCalls();
  }

  handles(type: string): void {
    this.#handlers.set(type, asHandler(ownCalls()));
  }

  /** Watches the nodes that are created while a function runs. */
  async during<T>(run: () => Promise<T>): Promise<T> {
    Object.assign(globalThis, { [WATCHER]: this });
    return await run().finally(() =>
      Object.assign(globalThis, { [WATCHER]: undefined })
    );
  }

  /**
   * Records the current stack. Call this for each message while it is being
   * sent.
   */
  recordSend(): void {
    const stack = ownCalls().concat(this.startedBy ?? []);
    const key = JSON.stringify(stack);
    const index = getOrInsert(this.#indices, key, () => {
      this.#stacks.push(stack);
      return this.#stacks.length - 1;
    });
    this.#senders.push(index);
  }

  /** Converts a simulation to the form that reports use for real processes. */
  toObservedRun(simulated: TestResult, nodes: number): ObservedRun {
    const processes = Array.from({ length: nodes }, (_, i) => {
      const node = `n${i}`;
      return { node, report: this.#createReport(node, simulated) };
    });
    const printed: ObservedRun["printed"][number][] = [];
    const messages = simulated.messages.map((message) => {
      const process = processes.find(({ node }) => node === message.src);
      if (!process) return message;
      printed.push({ process, text: message.line });
      return { ...message, printed: printed.length - 1 };
    });
    return { result: { ...simulated, messages }, processes, printed };
  }

  #createReport(node: string, { messages }: TestResult): Report {
    const writes = this.#senders.flatMap((stack, index) => {
      const message = messages[index];
      if (message?.src !== node) return [];
      return [[stack, `${message.line}\n`] as const];
    });
    return {
      runtime: "JavaScript",
      stacks: this.#stacks,
      writes,
      handlers: [...this.#handlers],
    };
  }
}
