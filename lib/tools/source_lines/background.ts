/**
 * Finds the background senders of a program: the threads and timers that send
 * messages to peers or services, or that seem to be meant to.
 */
import {
  isInternal,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import { groupBy } from "../../util/group_by.ts";
import { isNonEmpty, lastItem } from "../../util/non_empty.ts";
import { linesOf } from "../source/span.ts";
import type { CodeIndex } from "./code_index.ts";
import { failedNodeOf } from "./failed_repeat.ts";
import { contains, idOf, type Part } from "./program_text.ts";
import { hasStopped, TIMER_GAPS } from "./stopped.ts";
import { findTasks, type Task } from "./tasks.ts";

/** A task, and the messages that it has sent in all nodes. */
interface Sender {
  task: Task;
  sent: readonly TracedMessage[];
}

/** The code that runs in the threads and timers of one program. */
export class Background {
  /** The tasks, without those that only pass messages on. */
  readonly tasks: readonly Task[];
  readonly #code: CodeIndex;

  constructor(code: CodeIndex) {
    const { run, text, counts, helpers, stacks: { sites } } = code;
    // Such a task runs the handlers, each in a thread of its own.
    const dispatches = (part: Part) =>
      linesOf(part).some((line) =>
        sites.isDispatcher({ file: part.file, line })
      );
    // A single node has nobody to send to, so it may leave its sender unstarted.
    const nodes = new Set(run.processes.map(({ node }) => node));
    const needsUnstarted = nodes.size > 1 || run.symptoms.keepsCallback;
    this.#code = code;
    this.tasks = findTasks(text, counts)
      .filter(({ code: part }) => !helpers.has(part) && !dispatches(part))
      .filter(({ code: part }) =>
        needsUnstarted || counts.phaseOf(part) !== "never"
      );
  }

  /** Returns the code of all tasks. */
  all(): Part[] {
    return this.tasks.flatMap((task) => this.#partsOf(task));
  }

  /**
   * Returns the code of the senders that have stopped in the failed node. The
   * function that sends comes before its callers.
   *
   * @param options.includesBusy Whether to add the senders that still work.
   */
  senders({ includesBusy }: { includesBusy: boolean }): Part[] {
    const senders = this.#listSenders();
    const stopped = senders.filter(({ sent }) => this.#haveStopped(sent));
    const chosen = includesBusy ? new Set([...stopped, ...senders]) : stopped;
    return [...chosen].flatMap(({ task, sent }) => [
      ...this.#code.sendersOf(sent.at(-1)?.m),
      ...this.#partsOf(task),
    ]);
  }

  #listSenders(): Sender[] {
    const { run, stacks, text } = this.#code;
    const byStack = groupBy(
      run.table.messages.filter(isInternal),
      ({ m }) => stacks.wholeStackOf(m),
    );
    const possibleSenders = new Set(text.senders().map(idOf));
    const couldSend = (part: Part) =>
      [part, ...this.#code.calleesOf([part])]
        .some((reached) => possibleSenders.has(idOf(reached)));
    return this.tasks.flatMap((task) => {
      const sent = [...byStack]
        .filter(([stack]) => stack.some((call) => contains(task.code, call)))
        .flatMap(([, messages]) => messages)
        .sort((a, b) => a.m - b.m);
      return sent.length > 0 || couldSend(task.code) ? { task, sent } : [];
    });
  }

  /** Whether a task's messages from the failed node have ended long before the run did, or have never started. */
  #haveStopped(sent: readonly TracedMessage[]): boolean {
    const { run } = this.#code;
    const node = failedNodeOf(run);
    const own = sent.filter(({ src }) => src === node);
    if (!isNonEmpty(own)) return true;
    const series = {
      // One turn of a timer may send several messages.
      count: new Set(own.map(({ sentMs }) => Math.round(sentMs))).size,
      firstMs: own[0].sentMs,
      lastMs: lastItem(own).sentMs,
    };
    const endMs = run.table.messages.at(-1)?.sentMs ?? 0;
    return hasStopped(series, endMs, TIMER_GAPS);
  }

  /** Returns the code of a task, and its start if that sets a time or has never happened. */
  #partsOf({ code, start, isTimedAtStart }: Task): Part[] {
    if (start === undefined) return [code];
    const isTelling = isTimedAtStart ||
      this.#code.constantsOf(start).length > 0 ||
      this.#code.counts.phaseOf(code) === "never";
    return isTelling ? [code, start] : [code];
  }
}
