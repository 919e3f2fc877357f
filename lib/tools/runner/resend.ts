/**
 * Sends the unanswered requests of a short run again, to find those that hang
 * for good.
 */
import { problem } from "../../testing/checkers/finding.ts";
import {
  type Finding,
  type HistoryEntry,
  type Operation,
  requestTypeOf,
} from "../../testing/checkers/history.ts";
import type { Workload } from "../../testing/maelstrom/workload.ts";
import { FIRST_PROBE_KEY } from "../../testing/maelstrom/workloads/keys.ts";
import { canonical } from "../../util/canonical.ts";
import type { Scheduler } from "../../testing/util/scheduler.ts";
import type { TestNetwork } from "./network.ts";

/** The default wait for a reply is at least this long, in ms. */
const MIN_PATIENCE_MS = 30_000;
/**
 * A request is sent this often during that wait, because a node may drop it
 * until it knows a leader.
 */
const QUIET_ATTEMPTS = 4;
/**
 * The most attempts for one request. More than `QUIET_ATTEMPTS` can be needed,
 * because a late reply to an earlier request shows a backlog and restarts the
 * wait.
 */
const MAX_ATTEMPTS = 12;
/** After this time, each node gets only one request of each type, in ms. */
const BUDGET_MS = 10_000;

/** A request that is sent again, without its times and its outcome. */
type Attempt = Omit<
  HistoryEntry,
  "status" | "invokedAt" | "completedAt" | "final"
>;

/** A request that hangs for good. */
export interface Hang {
  /** The first attempt to send it again. */
  entry: HistoryEntry;
  finding: Finding;
}

/** The environment of a {@linkcode Resender}. All faults must have ended. */
export interface ResendContext {
  time: Scheduler;
  network: TestNetwork;
  workload: Workload;
  /**
   * The duration of the faults, in ms. A node that backs off may sleep for
   * longer than that.
   */
  loadMs: number;
  /** Replaces the wait for a reply, in ms. */
  patienceMs: number | undefined;
}

/**
 * Sends requests again, one at a time. Any reply counts, even an error or a
 * late one.
 *
 * Promise: In a search, a node answers a request that is sent again after the
 * faults.
 * Source: docs/reference/verdicts.md#the-checks-of-a-search
 */
export class Resender {
  /**
   * The indices of the operations for which the same or a similar request has
   * now got a reply.
   */
  readonly answered: Set<number> = new Set();
  readonly #context: ResendContext;
  readonly #patienceMs: number;
  /** The number of replies to the test's own clients since the search began. */
  #lateReplies = 0;
  /** The next value to write. No request of the test has used it. */
  #nextValue = FIRST_PROBE_KEY;

  constructor(context: ResendContext) {
    this.#context = context;
    this.#patienceMs = findPatienceMs(context);
  }

  /**
   * Sends the unanswered requests again, and returns the first one that still
   * gets no reply. Gives up if a node keeps working off a backlog. Leaves the
   * history unchanged.
   */
  async findHang(history: readonly HistoryEntry[]): Promise<Hang | undefined> {
    const { time, network } = this.#context;
    const budgetEndUs = time.nowUs() + BUDGET_MS * 1000;
    const last = history.at(-1);
    const nextIndex = last ? last.index + 1 : 0;
    // This holds both the requests and the types that each node has answered.
    const answeredKeys = new Set<string>();
    network.replaceClients(() => this.#lateReplies++);
    for (const entry of history.filter(isNeverAnswered)) {
      const typeKey = `${entry.node} ${entry.f}`;
      const requestKey = `${entry.node} ${canonical(entry.request)}`;
      const isOverBudget = time.nowUs() > budgetEndUs;
      const key = isOverBudget ? typeKey : requestKey;
      if (!answeredKeys.has(key)) {
        const outcome = await this.#resend(entry, nextIndex);
        if (outcome === "undecided") break;
        if (outcome !== "answered") return this.#toHang(entry, outcome);
        answeredKeys.add(typeKey).add(requestKey);
      }
      this.answered.add(entry.index);
    }
    return undefined;
  }

  /**
   * Sends one request until the node answers. Returns the first attempt's
   * history entry if the request hangs, or "undecided" if late replies kept
   * arriving.
   */
  async #resend(
    { f, key, value, node }: HistoryEntry,
    index: number,
  ): Promise<HistoryEntry | "answered" | "undecided"> {
    const { time, network, workload } = this.#context;
    let onReply = () => {};
    const client = network.connect(() => onReply());
    const waitUs = Math.round(this.#patienceMs / QUIET_ATTEMPTS * 1000);
    let first: HistoryEntry | undefined;
    let quietAttempts = 0;
    for (let msg_id = 1; msg_id <= MAX_ATTEMPTS; msg_id++) {
      const renewed = this.#withNewValues({ f, key, value });
      const request = workload.request(renewed);
      first ??= this.#createUnansweredEntry({
        ...renewed,
        index,
        process: `${client}.0`,
        node,
        request,
      });
      const lateRepliesBefore = this.#lateReplies;
      const isAnswered = await new Promise<boolean>((resolve) => {
        onReply = () => resolve(true);
        time.schedule(time.nowUs() + waitUs, () => resolve(false));
        network.send({ src: client, dest: node, body: { ...request, msg_id } });
      });
      if (isAnswered) return "answered";
      const hasBacklog = this.#lateReplies > lateRepliesBefore;
      quietAttempts = hasBacklog ? 0 : quietAttempts + 1;
      if (quietAttempts === QUIET_ATTEMPTS) return first;
    }
    return "undecided";
  }

  /** Gives an operation unused values, if the workload needs unique ones. */
  #withNewValues(operation: Operation): Operation {
    const { workload } = this.#context;
    const takeValue = () => this.#nextValue++;
    return workload.withNewValues?.(operation, takeValue) ?? operation;
  }

  /**
   * Returns the history entry of an attempt that is sent now and gets no reply.
   */
  #createUnansweredEntry(attempt: Attempt): HistoryEntry {
    return {
      ...attempt,
      status: "info",
      invokedAt: this.#context.time.nowUs() / 1000,
      completedAt: Infinity,
      error: "no reply",
      unanswered: "timeout",
      final: false,
      probe: true,
    };
  }

  #toHang(original: HistoryEntry, resent: HistoryEntry): Hang {
    const { node, index } = original;
    const type = requestTypeOf(original);
    const seconds = Math.round(this.#patienceMs / 1000);
    const text =
      `${node} never answered operation ${index}, "${type}". Sent again on a healed network, it got no reply in ${seconds} s`;
    // The new request comes first, because no fault can explain its fate.
    const facts = problem("no-progress", [resent, original], text, { type });
    const finding: Finding = { check: "hang", outcome: "fail", ...facts };
    return { entry: resent, finding };
  }
}

/** Returns the time that a node gets to serve a request after the faults, in ms. */
export function findPatienceMs(
  { patienceMs, loadMs }: Pick<ResendContext, "patienceMs" | "loadMs">,
): number {
  return patienceMs ?? Math.max(MIN_PATIENCE_MS, 2 * loadMs);
}

/** Whether an operation got no reply, not even after its client's timeout. */
export function isNeverAnswered(entry: HistoryEntry): boolean {
  return entry.unanswered !== undefined && !entry.isAnsweredLate;
}
