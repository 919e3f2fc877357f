/** Finds nodes that don't read stdin while a handler waits for a reply. */
import { isClient } from "../runner/network.ts";
import type { TestResult } from "../runner/result.ts";
import { seconds } from "./story.ts";

/** A node that needs longer than this after every reply doesn't read it, in µs. */
const SLOW_US = 400_000;
/** The number of such replies that are enough. */
const MIN_REPLIES = 3;

/**
 * Returns a hint on a node that did nothing for a long time after each reply that it got.
 *
 * @param result The result of a test.
 */
export function blockedReader({ messages }: TestResult): string | undefined {
  /** By node: when the reply arrived that it has not reacted to. */
  const waiting = new Map<string, number>();
  const waits = new Map<string, number[]>();
  const steps = messages.flatMap(({ src, dest, line, sentUs, arrivedUs }) => [
    { node: src, us: sentUs, isReply: false },
    ...arrivedUs !== undefined && !isClient(dest) &&
        line.includes('"in_reply_to"')
      ? [{ node: dest, us: arrivedUs, isReply: true }]
      : [],
  ]).sort((a, b) => a.us - b.us);
  for (const { node, us, isReply } of steps) {
    const since = waiting.get(node);
    if (isReply) {
      if (since === undefined) waiting.set(node, us);
    } else if (since !== undefined) {
      waiting.delete(node);
      const all = waits.get(node) ?? [];
      all.push(us - since);
      waits.set(node, all);
    }
  }
  for (const [node, all] of waits) {
    if (all.length < MIN_REPLIES || all.some((us) => us < SLOW_US)) continue;
    const shortest = seconds(Math.min(...all));
    return `${node} did nothing for at least ${shortest} s after each reply that it got: a handler that waits for a reply must not keep the node from reading stdin`;
  }
  return undefined;
}
