/**
 * Counts how far runs have put replication and partitions to the test, so that
 * a pass can warn if they had no effect.
 */
import {
  type ListedOffset,
  listedOffsets,
} from "../../testing/checkers/kafka/listed_offsets.ts";
import type { Offset } from "../../testing/checkers/kafka/operations.ts";
import { transactionReads } from "../../testing/checkers/transaction_reads.ts";
import { isBetweenNodes } from "../../testing/causes/messages/message.ts";
import { type Disruption, findDisruptions } from "./disruptions.ts";
import type { TestResult } from "./result.ts";

/**
 * The time that nodes get to replicate, after the first write and after each
 * fault, in ms. They may replicate in batches.
 */
const CATCH_UP_MS = 2000;
/**
 * Replaces `CATCH_UP_MS` if the nodes never send each other a message. Faults
 * don't matter then, because they can't have delayed any message.
 */
const SILENT_CATCH_UP_MS = 1000;
/**
 * The smallest number of `chances` that proves a lack of replication. With
 * fewer, it may be luck that no read returned another node's write.
 */
const ENOUGH_CHANCES = 10;

/** An offset that a node did not list, although another node had confirmed it long before. */
export interface UnsharedCommit {
  key: string;
  offset: Offset;
  confirmedBy: string;
  missedBy: string;
  /** The time between the commit's reply and the listing, in ms. */
  ageMs: number;
}

/** The counts of one run, or the sums of several. */
export class Exercised {
  /**
   * The number of reads that could have shown replication: another node had
   * written the key last, and the nodes had had time to replicate.
   */
  chances = 0;
  /** The number of reads that returned another node's write. */
  sharedReads = 0;
  /** The number of runs with a partition. */
  partitioned = 0;
  /** The number of runs in which a partition cut a message. */
  cut = 0;
  /** Whether a node has listed an offset that only other nodes were asked to commit. */
  #sharesCommits = false;
  /** Whether a node has listed any commit. If none has, the mistake isn't in the sharing. */
  #listsCommits = false;
  #unsharedCommit: UnsharedCommit | undefined;

  /** An example of a missing offset, if the nodes have only ever listed their own commits. */
  get unsharedCommit(): UnsharedCommit | undefined {
    const listsOnlyOwn = this.#listsCommits && !this.#sharesCommits;
    return listsOnlyOwn ? this.#unsharedCommit : undefined;
  }

  /**
   * Whether no node has read another node's write, although there were enough
   * chances.
   */
  get lacksReplication(): boolean {
    return this.sharedReads === 0 && this.chances >= ENOUGH_CHANCES;
  }

  /** Whether there were partitions, and none had any effect. */
  get cutsNothing(): boolean {
    return this.partitioned > 0 && this.cut === 0;
  }

  /** Adds a run that broke no check. */
  add(result: TestResult): this {
    const { causedFaults, dataKind } = result;
    // A disruption is a fault that had an effect.
    const disruptions = findDisruptions(result);
    const isPartition = ({ kind }: { kind: string }) => kind === "partition";
    if (causedFaults.some(isPartition)) this.partitioned++;
    if (disruptions.some(isPartition)) this.cut++;
    // A single shared read proves replication, so further runs need no search.
    if (dataKind === "transactions" && this.sharedReads === 0) {
      this.#countReads(result, disruptions);
    }
    if (dataKind === "logs" && !this.#sharesCommits) {
      this.#checkListings(result, disruptions);
    }
    return this;
  }

  #checkListings(
    { history, messages }: TestResult,
    disruptions: readonly Disruption[],
  ): void {
    // Nodes that share their logs through a service need no batches.
    const isSilent = !messages.some(isBetweenNodes);
    for (const listed of listedOffsets(history)) {
      if ((listed.offset ?? 0) > 0) this.#listsCommits = true;
      if (listed.isFromOtherNode) this.#sharesCommits = true;
      this.#unsharedCommit ??= findUnsharedCommit(listed, {
        isSilent,
        disruptions,
      });
    }
  }

  /**
   * Counts the reads that returned another node's write, and those that could
   * have.
   */
  #countReads(
    { history, messagesBetweenNodes }: TestResult,
    disruptions: readonly Disruption[],
  ): void {
    const network = { isSilent: messagesBetweenNodes === 0, disruptions };
    const reads = transactionReads(history);
    const firstWrite = reads.find((read) => read.latestWriter)?.latestWriter;
    const firstWriteMs = firstWrite?.completedAt ?? 0;
    for (const { reader, writers, latestWriter } of reads) {
      const isRemote = ({ node }: { node: string }) => node !== reader.node;
      if (writers.some(isRemote)) this.sharedReads++;
      if (!latestWriter || !isRemote(latestWriter)) continue;
      const times = { writeMs: firstWriteMs, readMs: reader.invokedAt };
      if (hadTimeToReplicate(times, network)) this.chances++;
    }
  }
}

/** The facts that decide how long replication may take. */
interface NetworkFacts {
  isSilent: boolean;
  disruptions: readonly Disruption[];
}

function findUnsharedCommit(
  { listing, key, missed }: ListedOffset,
  network: NetworkFacts,
): UnsharedCommit | undefined {
  if (missed === undefined) return undefined;
  const { entry: commit, offset } = missed;
  const times = { writeMs: commit.completedAt, readMs: listing.invokedAt };
  if (!hadTimeToReplicate(times, network)) return undefined;
  const ageMs = times.readMs - times.writeMs;
  const nodes = { confirmedBy: commit.node, missedBy: listing.node };
  return { key, offset, ...nodes, ageMs };
}

function hadTimeToReplicate(
  { writeMs, readMs }: { writeMs: number; readMs: number },
  { isSilent, disruptions }: NetworkFacts,
): boolean {
  if (isSilent) return readMs > writeMs + SILENT_CATCH_UP_MS;
  return readMs > writeMs + CATCH_UP_MS && isCalm(readMs, disruptions);
}

/** Whether a time is neither during a disruption nor shortly after one. */
function isCalm(ms: number, disruptions: readonly Disruption[]): boolean {
  return disruptions.every(({ fromMs, untilMs }) =>
    ms < fromMs || ms > untilMs + CATCH_UP_MS
  );
}
