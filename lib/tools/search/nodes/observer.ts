/**
 * Records the stack of the user's code behind each message of a simulation, so
 * that a report can show the source line that sent the message.
 */
import type { ObservedRun } from "../../source_lines/observed_run.ts";
import type { AnyNode, Transport } from "../../../core/node/node.ts";
import type { NodeOptions } from "../../../core/node/options.ts";
import { WATCHER, type Watcher } from "../../../core/node/watcher.ts";
import type { SourceLine } from "../../../testing/checkers/facts.ts";
import { SNAPSHOTS_CHECK } from "../../../testing/checkers/snapshots/check_snapshots.ts";
import type { TestResult } from "../../runner/result.ts";
import {
  asHandler,
  type Report,
  type Stack,
} from "../../languages/shared/observer.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { ownCalls } from "../../modules/own_frames.ts";

type NodeClass = new (options?: NodeOptions) => AnyNode;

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
  /** The index of the stack that wrote each line into a node's output buffer. */
  readonly #bufferedBy = new Map<string, number>();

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
    this.#senders.push(this.#addCurrentStack());
  }

  /**
   * Returns a subclass whose nodes record a stack for each line that they buffer.
   * On simulated pipes, a message is sent only when the buffer is flushed, so
   * `recordSend` no longer finds the user's code on the stack.
   */
  watchBuffers(Base: NodeClass): NodeClass {
    const record = (line: string) => this.#recordBuffered(line);
    return class extends Base {
      override connect(transport: Transport): void {
        super.connect(reportBufferedLines(transport, record));
      }
    };
  }

  #recordBuffered(line: string): void {
    const index = this.#addCurrentStack();
    const earlier = this.#bufferedBy.get(line);
    // A crash loses buffered lines, so equal ones can't be told apart by their order.
    const isAmbiguous = earlier !== undefined && earlier !== index;
    this.#bufferedBy.set(line, isAmbiguous ? this.#addStack([]) : index);
  }

  #addCurrentStack(): number {
    return this.#addStack(ownCalls().concat(this.startedBy ?? []));
  }

  /** Adds a stack unless it is known, and returns its index. */
  #addStack(stack: Stack): number {
    return getOrInsert(this.#indices, JSON.stringify(stack), () => {
      this.#stacks.push(stack);
      return this.#stacks.length - 1;
    });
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
    const findings = simulated.findings.map((finding) =>
      finding.check === SNAPSHOTS_CHECK
        ? { ...finding, places: this.#locateReplica() }
        : finding
    );
    return { result: { ...simulated, messages, findings }, processes, printed };
  }

  /** Returns the line with `new Replica`, which has registered Raft's handlers. */
  #locateReplica(): SourceLine[] {
    const [{ file, line } = {}] = this.#handlers.get("appendEntries") ?? [];
    return file && line ? [{ file, line, name: "" }] : [];
  }

  #createReport(node: string, { messages }: TestResult): Report {
    const writes = this.#senders.flatMap((sender, index) => {
      const message = messages[index];
      if (message?.src !== node) return [];
      const stack = this.#bufferedBy.get(message.line) ?? sender;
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

/** Wraps a transport so that it reports each line that its buffer has accepted. */
function reportBufferedLines(
  transport: Transport,
  onBuffered: (line: string) => void,
): Transport {
  const { sendReply } = transport;
  // Only transports with a buffer have this method.
  if (sendReply === undefined) return transport;
  return {
    ...transport,
    send(line) {
      transport.send(line);
      onBuffered(line);
    },
    sendReply(line, expiresAt) {
      sendReply.call(transport, line, expiresAt);
      onBuffered(line);
    },
    get droppedReplies() {
      return transport.droppedReplies ?? 0;
    },
  };
}
