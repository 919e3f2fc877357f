/**
 * Finds the fields in which nodes forward the values of a set, as in the
 * broadcast workload. Field names don't help, because users choose them. Values
 * are small numbers, and so are counters and ids. Two facts distinguish values
 * from other numbers:
 *
 * - A node can only send a value that it has received.
 * - A read can only return a value that has reached its node.
 *
 * A value's rank is its position in the order in which clients added values.
 *
 * A field is one position in the bodies of a type of message, and a cell is the
 * content of that field in one message. A candidate is a field that may carry
 * values. In its cells, `parts` has the ranks of those values.
 */
import { hasListResult } from "../../checkers/read_differ.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { groupBy } from "../../../util/group_by.ts";
import { lastItem } from "../../../util/non_empty.ts";
import { AddedValues } from "./added_values.ts";
import {
  type Candidate,
  dropLessPlausible,
  dropRangeEnds,
  hasSingleValues,
  isSequenceNumber,
  toCandidate,
} from "./candidates.ts";
import { type Cell, type Field, splitIntoFields } from "./fields.ts";
import type { Links } from "./links.ts";
import {
  arrivedBeforeSending,
  byArrival,
  bySendOrder,
  hasArrived,
  isBetweenNodes,
  type TracedMessage,
} from "./message.ts";

/** The first message to deliver a value to a node, by node id and rank. */
type FirstArrivals = Map<string, (TracedMessage | undefined)[]>;

/**
 * The assumption that certain fields carry the values, together with the
 * deliveries that this implies.
 */
interface Hypothesis {
  candidates: Candidate[];
  firstArrivals: FirstArrivals;
  /** Whether the deliveries account for the added values in all reads. */
  explainsReads: boolean;
}

/** The values that clients added to a set, and the messages that carry them. */
export class SetValues {
  /** All fields of the messages among nodes and services. */
  readonly fields: readonly Field[];
  /** The fields that carry values. */
  readonly valueFields: readonly Candidate[];
  /** The fields that could be neither confirmed nor ruled out. */
  readonly unconfirmedFields: readonly Candidate[];
  /**
   * Whether `valueFields` accounts for every added value that a read returned.
   * This is false if nodes send ranges or compress their values.
   */
  readonly isTraceable: boolean;
  /** The messages that first brought each value to each node. */
  readonly firstArrivals: FirstArrivals;
  readonly #links: Links;
  readonly #added: AddedValues;
  readonly #carriersByRank = new Map<number, Set<TracedMessage>>();

  constructor(links: Links) {
    this.#links = links;
    this.#added = new AddedValues(links);
    const isData = (part: unknown) =>
      (typeof part === "string" && links.internalIds.has(part)) ||
      this.has(part);
    this.fields = splitIntoFields(links.internal, isData);

    const candidates = this.fields
      .map((field) => toCandidate(field, this.#added))
      .filter((candidate) => candidate !== undefined);
    const widest = this.#buildHypothesis(candidates);
    const plausible = dropLessPlausible(widest.candidates);
    const best = this.#chooseHypothesis(dropRangeEnds(plausible), widest);
    // A field that is no candidate may have the values in an encoded form.
    const mayEncodeValues = candidates.length < this.fields.length;
    const chosen = mayEncodeValues ? this.#discardIfCoincidence(best) : best;

    this.valueFields = chosen.candidates;
    this.firstArrivals = chosen.firstArrivals;
    this.isTraceable = chosen.explainsReads;
    // The first arrivals are reliable only if they explain the reads.
    const isRuledOut = (candidate: Candidate) =>
      this.isTraceable &&
      !this.#sendersHadValues(candidate, this.firstArrivals);
    this.unconfirmedFields = plausible.filter((candidate) =>
      !this.valueFields.includes(candidate) && !isRuledOut(candidate)
    );
  }

  /** Whether a client added a value. */
  has(value: unknown): boolean {
    return this.#added.rankOf(value) !== undefined;
  }

  /**
   * Returns the requests that added a value and the messages that are known to
   * carry it, in send order.
   */
  findCarriers(value: unknown): ReadonlySet<TracedMessage> {
    const rank = this.#added.rankOf(value);
    if (rank === undefined) return new Set();
    return getOrInsert(this.#carriersByRank, rank, () => {
      const cells = this.#cellsWithRequests(
        this.isTraceable ? this.valueFields : [],
      );
      return new Set(selectMessages(cells, rank));
    });
  }

  /**
   * Returns the messages that contain `value` in an unconfirmed field, in send
   * order.
   */
  findUnconfirmedCarriers(value: unknown): TracedMessage[] {
    const rank = this.#added.rankOf(value);
    if (rank === undefined) return [];
    return selectMessages(
      this.unconfirmedFields.flatMap(({ cells }) => cells),
      rank,
    );
  }

  /** Returns the first message that brought a value to a node. */
  firstArrivalAt(node: string, value: unknown): TracedMessage | undefined {
    const rank = this.#added.rankOf(value);
    if (rank === undefined) return undefined;
    return this.firstArrivals.get(node)?.[rank];
  }

  /**
   * Returns the first of these hypotheses that explains the reads, or else the
   * last:
   * 1. Only the fields that don't look like bookkeeping carry values.
   * 2. Bookkeeping-like fields also carry values, except in acknowledgements.
   * 3. All candidates carry values.
   *
   * @param widest The hypothesis with all possible fields. It is reused if none
   * of them has been dropped.
   */
  #chooseHypothesis(candidates: Candidate[], widest: Hypothesis): Hypothesis {
    const likely = candidates.filter((candidate) =>
      !this.#looksLikeBookkeeping(candidate)
    );
    // `likely` is a subset of `widest.candidates`, so the lengths suffice.
    const hasDropped = likely.length < widest.candidates.length;
    const narrow = hasDropped ? this.#buildHypothesis(likely) : widest;
    if (narrow.explainsReads) return narrow;

    const isInAcknowledgement = ({ cells }: Candidate) =>
      this.#links.isAcknowledgement(cells[0].message);
    const widerCandidates = candidates.filter((candidate) =>
      likely.includes(candidate) ||
      !isInAcknowledgement(candidate)
    );
    const wider = this.#buildHypothesis(widerCandidates);
    return wider.explainsReads ? wider : this.#buildHypothesis(candidates);
  }

  /**
   * Returns a hypothesis without fields if `hypothesis` may hold by chance.
   *
   * If no read has returned a value from another node, any small numbers
   * explain the reads, such as a counter beside encoded values. The fields then
   * count only if they have the values that clients gave to their senders,
   * which a counter rarely does.
   */
  #discardIfCoincidence(hypothesis: Hypothesis): Hypothesis {
    const withoutFields = this.#buildHypothesis([]);
    const mayBeCoincidence = withoutFields.explainsReads &&
      this.#omitsAddedValue(hypothesis.candidates);
    return mayBeCoincidence ? withoutFields : hypothesis;
  }

  /**
   * Whether a node never put a value that a client gave it into the fields,
   * although it sent them afterwards.
   */
  #omitsAddedValue(candidates: readonly Candidate[]): boolean {
    const allCells = candidates
      .flatMap(({ cells }) => cells)
      .sort((a, b) => bySendOrder(a.message, b.message));
    const cellsBySender = groupBy(allCells, ({ message }) => message.src);
    return [...cellsBySender].some(([sender, cells]) => {
      const lastSent = lastItem(cells).message;
      const sentRanks = new Set(cells.flatMap(({ parts }) => parts));
      const givenRanks = this.#added.requests
        .filter(({ message }) =>
          message.dest === sender && arrivedBeforeSending(message, lastSent)
        )
        .flatMap(({ parts }) => parts);
      return givenRanks.some((rank) => !sentRanks.has(rank));
    });
  }

  /** Whether a field probably holds a counter or an id, rather than values. */
  #looksLikeBookkeeping(candidate: Candidate): boolean {
    const { cells, rankLimit } = candidate;
    const lastMessage = lastItem(cells).message;
    // Ranks start at 0, so the nth value has the rank n - 1.
    const addedAtLeast = (count: number) =>
      this.#added.wasAddedBefore(count - 1, lastMessage.m);
    // The field only ever holds the first `rankLimit` values. Compare that with
    // how many values clients had added by the time the field was last sent.
    const lacksNewerHalf = addedAtLeast(2 * rankLimit);
    if (lacksNewerHalf) return true;
    const lacksNewest = addedAtLeast(rankLimit + 1);
    if (lacksNewest && isSequenceNumber(candidate)) return true;
    // A single number in an acknowledgement may be an id or a count.
    return hasSingleValues(candidate) && isBetweenNodes(lastMessage) &&
      this.#links.isAcknowledgement(lastMessage);
  }

  /**
   * Builds the hypothesis that `candidates` carry values. Drops any field in
   * which a node sent a value before receiving it. Dropping a field removes
   * deliveries, which can rule out more fields, so this recurses until no field
   * is dropped.
   */
  #buildHypothesis(candidates: Candidate[]): Hypothesis {
    const firstArrivals = this.#findFirstArrivals(candidates);
    const possible = candidates.filter((candidate) =>
      this.#sendersHadValues(candidate, firstArrivals)
    );
    if (possible.length < candidates.length) {
      return this.#buildHypothesis(possible);
    }
    const explainsReads = this.#explainsReads(firstArrivals);
    return { candidates, firstArrivals, explainsReads };
  }

  #findFirstArrivals(candidates: readonly Candidate[]): FirstArrivals {
    const firstArrivals: FirstArrivals = new Map();
    const createRow = () =>
      new Array<TracedMessage | undefined>(this.#added.requests.length);
    const cells = this.#cellsWithRequests(candidates);
    for (const { message, parts: ranks } of cells) {
      if (!hasArrived(message)) continue;
      const byRank = getOrInsert(firstArrivals, message.dest, createRow);
      for (const rank of ranks) {
        const first = byRank[rank];
        if (!first || byArrival(message, first) < 0) byRank[rank] = message;
      }
    }
    return firstArrivals;
  }

  /** Returns the cells of the clients' add requests and of `candidates`. */
  #cellsWithRequests(candidates: readonly Candidate[]): Cell<number>[] {
    return this.#added.requests.concat(...candidates.map(({ cells }) => cells));
  }

  /**
   * Whether each sender had received all the values that it put into a field.
   * Values that were added before the complete part of the trace count as
   * received.
   */
  #sendersHadValues(
    { cells }: Candidate,
    firstArrivals: FirstArrivals,
  ): boolean {
    const { completeFromMessage = 0 } = this.#links.facts;
    return cells.every(({ message, parts: ranks }) => {
      const byRank = firstArrivals.get(message.src) ?? [];
      return ranks.every((rank) => {
        const first = byRank[rank];
        if (first && arrivedBeforeSending(first, message)) return true;
        // The value may have come in a part of the run that the trace lacks.
        return this.#added.wasAddedBefore(rank, completeFromMessage);
      });
    });
  }

  /**
   * Whether each added value that a read returned had reached the node when it
   * replied. Skips reads whose reply the trace lacks.
   */
  #explainsReads(firstArrivals: FirstArrivals): boolean {
    const allReads = this.#links.history.filter(hasListResult);
    for (const [node, reads] of groupBy(allReads, (read) => read.node)) {
      // A run needs about a million lookups here, hence the typed array. A
      // value that never reached the node has the arrival time `Infinity`.
      const arrivedMs = Float64Array.from(
        this.#added.requests,
        (_, rank) => firstArrivals.get(node)?.[rank]?.arrivedMs ?? Infinity,
      );
      for (const read of reads) {
        const reply = this.#links.replyTo(read);
        if (reply === undefined) continue;
        const hasUnexplainedValue = read.result.some((value) => {
          const rank = this.#added.rankOf(value);
          if (rank === undefined) return false; // No client added the value.
          return arrivedMs[rank]! > reply.sentMs;
        });
        if (hasUnexplainedValue) return false;
      }
    }
    return true;
  }
}

/** Returns the messages whose cells contain `rank`, in send order. */
function selectMessages(
  cells: readonly Cell<number>[],
  rank: number,
): TracedMessage[] {
  return cells
    .filter(({ parts }) => parts.includes(rank))
    .map(({ message }) => message)
    .sort(bySendOrder);
}
