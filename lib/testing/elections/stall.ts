/** Turns a probe that has failed into a finding. */
import { groupBy } from "../../util/group_by.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { lastItem, type NonEmpty } from "../../util/non_empty.ts";
import { problem } from "../checkers/finding.ts";
import {
  type Finding,
  type HistoryEntry,
  requestTypeOf,
} from "../checkers/history.ts";

/** A period in which a cluster served no probe. */
export interface Stall {
  fromMs: number;
  untilMs: number;
  /** Missing if the network was healthy. */
  partition?: {
    /** The nodes without which the cluster had served. They have returned since. */
    behind: readonly string[];
    cutOff: readonly string[];
  };
}

/**
 * Returns the failure of a cluster that has stalled. It names one request for each way in which they failed.
 *
 * Promise: A cluster that served before the faults serves again once the network is whole.
 * If it served without some nodes, it then also serves without as many others.
 * Source: docs/solutions/raft.md#checking-that-the-cluster-recovers
 */
export function checkRecovery(
  stall: Stall | undefined,
  history: readonly HistoryEntry[],
): Finding[] {
  if (stall === undefined) return [];
  const { fromMs, untilMs, partition } = stall;
  const probes = history.filter(({ probe, invokedAt }) =>
    probe && invokedAt >= fromMs && invokedAt < untilMs
  );
  const byOutcome = groupBy(probes, describeOutcome);
  const counts = [...byOutcome]
    .map(([outcome, { length }]) => `${length} ${outcome}`);
  const seconds = Math.round((untilMs - fromMs) / 1000);
  const text = `${describeStall(partition, seconds)}, ${joinWithAnd(counts)}`;
  const examples = [...byOutcome.values()].map((entries) =>
    chooseExample(entries, probes[0]?.node)
  )
    .filter(({ status }) => status !== "ok")
    // The diagnosis starts at the first one, and a silent node may be deadlocked.
    .sort((a, b) => Number(!a.unanswered) - Number(!b.unanswered));
  const period = { fromMs, untilMs };
  const facts = problem("no-recovery", examples, text, {
    period,
    ...partition && { cutOff: partition.cutOff },
  });
  return [{ check: "progress", outcome: "fail", ...facts }];
}

function describeStall(partition: Stall["partition"], seconds: number): string {
  if (partition === undefined) {
    return `the cluster stopped serving. In ${seconds} s on a healthy network`;
  }
  const behind = joinWithAnd(partition.behind);
  const cutOff = joinWithAnd(partition.cutOff);
  return `the cluster served without ${behind}, but after ${behind} had returned, it didn't serve without ${cutOff}. In ${seconds} s`;
}

/** Example: '"write" got error 11'. */
function describeOutcome(entry: HistoryEntry): string {
  const { status, code, unanswered } = entry;
  const type = `"${requestTypeOf(entry)}"`;
  if (status === "ok") return `${type} succeeded`;
  if (unanswered) return `${type} got no reply`;
  return `${type} got ${
    code === undefined ? "a wrong reply" : `error ${code}`
  }`;
}

/**
 * Returns the request that has waited longest, or else a late refusal. An early
 * refusal may be correct, and so may a follower's.
 *
 * @param leader The node that the probe has asked first.
 */
function chooseExample(
  entries: NonEmpty<HistoryEntry>,
  leader: string | undefined,
): HistoryEntry {
  if (entries[0].unanswered) return entries[0];
  return entries.findLast(({ node }) => node === leader) ?? lastItem(entries);
}
