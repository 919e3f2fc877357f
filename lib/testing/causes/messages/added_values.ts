/**
 * The values that clients added to a set, as in the broadcast and g-set
 * workloads.
 */
import { canonical } from "../../../util/canonical.ts";
import type { Cell } from "./fields.ts";
import type { Links } from "./links.ts";
import { isClient, type TracedMessage } from "./message.ts";
import { isCollection } from "./relevance.ts";

/**
 * Gives each added value a rank: the position of the first request that added
 * it. Unlike values, which may be any JSON, ranks can index an array.
 */
export class AddedValues {
  /**
   * The client requests that add a value, in order. Each entry's `parts` holds
   * just the rank of that value.
   */
  readonly requests: Cell<number>[] = [];
  /**
   * Maps values to ranks. This is an object rather than a `Map` so that 7
   * matches "7": numbers become strings when nodes use them as JSON keys.
   */
  readonly #rankByValue: Record<string, number> = Object.create(null);
  /** Whether any added value is an array or an object. */
  #hasCollections = false;

  constructor(links: Links) {
    const isSet = links.dataKind === "set";
    for (const request of links.messages) {
      if (!isClient(request.src)) continue;
      // Take the value from the history if possible, because custom workloads
      // may use other field names.
      const operation = isSet ? links.operationOf(request) : undefined;
      const value = operation?.f === "add"
        ? operation.value
        : readAddedValue(request);
      if (value !== undefined) this.#add(request, value);
    }
  }

  /** Returns the rank of a value, or `undefined` if no client added it. */
  rankOf(value: unknown): number | undefined {
    // Fast path: numbers need no conversion.
    if (typeof value === "number") return this.#rankByValue[value];
    if (!isCollection(value)) return this.#rankByValue[`${value}`];
    // Serializing is slow, so skip it if no client added a collection.
    return this.#hasCollections
      ? this.#rankByValue[canonical(value)]
      : undefined;
  }

  /** Whether the value at `rank` was added before the given message. */
  wasAddedBefore(rank: number, messageNumber: number): boolean {
    const request = this.requests[rank];
    return request !== undefined && request.message.m < messageNumber;
  }

  #add(request: TracedMessage, value: unknown): void {
    if (isCollection(value)) this.#hasCollections = true;
    const key = isCollection(value) ? canonical(value) : `${value}`;
    // A value that is added again keeps its rank, so ranks can have gaps.
    const rank = this.#rankByValue[key] ?? this.requests.length;
    this.#rankByValue[key] = rank;
    this.requests.push({ message: request, parts: [rank] });
  }
}

/** Returns the value in a `broadcast` request or a g-set `add` request. */
function readAddedValue({ body }: TracedMessage): unknown {
  return body["message"] ?? body["element"];
}
