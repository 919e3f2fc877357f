/**
 * The values that clients added to a set, as in the broadcast and g-set
 * workloads.
 */
import { canonical } from "../../../util/canonical.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import type { Cell } from "./fields.ts";
import type { Links } from "./links.ts";
import { isClient, type TracedMessage } from "./message.ts";
import { isCollection } from "./relevance.ts";

/** Whether an operation is a read that returned a list of values. */
export function isSetRead(
  operation: HistoryEntry,
): operation is HistoryEntry & { result: unknown[] } {
  return operation.f === "read" && Array.isArray(operation.result);
}

/**
 * Gives each added value a rank: the position of the first request that added
 * it. Unlike values, which may be any JSON, ranks can index an array.
 */
export class AddedValues {
  /**
   * The requests that add a value, in order, each with the rank of its value.
   */
  readonly requests: Cell<number>[] = [];
  /** Unlike a `Map`, an object treats 7 and "7" as the same key. */
  readonly #ranks: Record<string, number> = Object.create(null);
  #hasCollections = false;

  constructor(table: Links) {
    const hasSetReads = table.history.some(isSetRead);
    for (const request of table.messages) {
      if (!isClient(request.src)) continue;
      // Prefer the history, because a user's workload may use other field
      // names. Counters have an "add", too, but their reads return no lists.
      const operation = hasSetReads ? table.operationOf(request) : undefined;
      const value = operation?.f === "add"
        ? operation.value
        : request.body["message"] ?? request.body["element"];
      if (value !== undefined) this.#add(request, value);
    }
  }

  /** Returns the rank of a value, or `undefined` if no client added it. */
  rankOf(value: unknown): number | undefined {
    if (typeof value === "number") return this.#ranks[value]; // the fast path
    if (!isCollection(value)) return this.#ranks[`${value}`];
    return this.#hasCollections ? this.#ranks[canonical(value)] : undefined;
  }

  /** Whether the value with a rank was added before a message was sent. */
  wasAddedBefore(rank: number, messageNumber: number): boolean {
    const request = this.requests[rank];
    return request !== undefined && request.message.m < messageNumber;
  }

  #add(request: TracedMessage, value: unknown): void {
    if (isCollection(value)) this.#hasCollections = true;
    const key = isCollection(value) ? canonical(value) : `${value}`;
    const rank = this.#ranks[key] ?? this.requests.length;
    this.#ranks[key] = rank;
    this.requests.push({ message: request, parts: [rank] });
  }
}
