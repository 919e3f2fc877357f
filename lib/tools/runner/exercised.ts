/**
 * Counts how far runs have put replication and partitions to the test, so that
 * a pass can warn if they had no effect.
 */
import { transactionReads } from "../../testing/checkers/transaction_reads.ts";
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
    const { causedFaults } = result;
    // A disruption is a fault that had an effect.
    const disruptions = findDisruptions(result);
    const isPartition = ({ kind }: { kind: string }) => kind === "partition";
    if (causedFaults.some(isPartition)) this.partitioned++;
    if (disruptions.some(isPartition)) this.cut++;
    // A single shared read proves replication, so further runs need no search.
    if (this.sharedReads === 0) this.#countReads(result, disruptions);
    return this;
  }

  /**
   * Counts the reads that returned another node's write, and those that could
   * have.
   */
  #countReads(
    { history, messagesBetweenNodes }: TestResult,
    disruptions: readonly Disruption[],
  ): void {
    const reads = transactionReads(history);
    const firstWrite = reads.find((read) => read.latestWriter)?.latestWriter;
    const firstWriteMs = firstWrite?.completedAt ?? 0;
    const hadTimeToReplicate = (readMs: number) => {
      if (messagesBetweenNodes === 0) {
        return readMs > firstWriteMs + SILENT_CATCH_UP_MS;
      }
      return readMs > firstWriteMs + CATCH_UP_MS && isCalm(readMs, disruptions);
    };
    for (const { reader, writers, latestWriter } of reads) {
      const isRemote = ({ node }: { node: string }) => node !== reader.node;
      if (writers.some(isRemote)) this.sharedReads++;
      if (!latestWriter || !isRemote(latestWriter)) continue;
      if (hadTimeToReplicate(reader.invokedAt)) this.chances++;
    }
  }
}

/** Whether a time is neither during a disruption nor shortly after one. */
function isCalm(ms: number, disruptions: readonly Disruption[]): boolean {
  return disruptions.every(({ fromMs, untilMs }) =>
    ms < fromMs || ms > untilMs + CATCH_UP_MS
  );
}
