/** The part of a test that its report shows first. */
import type { CausedFault } from "../../runner/nemesis.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { causesOfTest, problemsOf } from "../analysis/test_causes.ts";

/** The largest number of lanes that fit on the page with their labels. */
const MAX_LANES = 6;
/** The largest number of messages in a diagram. */
const MAX_MESSAGES = 200;

/** The time, participants and messages of a test's first problem or hint. */
export interface Focus {
  /** The time of its first event, in ms. */
  startMs: number;
  /** The nodes, clients and services involved. */
  lanes: string[];
  /** The messages between those lanes that show the problem, in order. */
  messages: SentMessage[];
  /** The number of relevant messages that don't fit in the diagram. */
  leftOut: number;
  /** The faults, as far as they concern the lanes and the time of the messages. */
  faults: CausedFault[];
}

/** Finds the focus. Without a problem, it has only the time of the first message. */
export function focusOf(result: TestResult): Focus {
  const [cause] = causesOfTest(result);
  const facts = problemsOf(result)[0] ?? result.faults[0] ?? result.hints[0];
  const operations = cause?.operations ??
    result.history.filter(({ index }) => facts?.operations?.includes(index));
  const evidence = [...new Set(cause?.messages.map(({ m }) => m))]
    .sort((a, b) => a - b).map((m) => result.messages[m]!);
  const nodes = [cause?.node ?? [], operations.map(({ node }) => node)].flat();
  const lanes = lanesOf(nodes, evidence);
  const messages = evidence.filter(({ src, dest }) =>
    lanes.includes(src) && lanes.includes(dest)
  ).slice(0, MAX_MESSAGES);
  const firstMs = Math.min(
    cause?.atMs ?? Infinity,
    (messages[0]?.sentUs ?? Infinity) / 1000,
    ...operations.map(({ invokedAt }) => invokedAt),
  );
  return {
    startMs: firstMs < Infinity
      ? firstMs
      : (result.messages[0]?.sentUs ?? 0) / 1000,
    lanes,
    messages,
    leftOut: evidence.length - messages.length,
    faults: result.causedFaults
      .filter(({ untilUs }) => untilUs >= (messages[0]?.sentUs ?? Infinity))
      .flatMap((fault) => within(fault, lanes)),
  };
}

/**
 * Chooses up to `MAX_LANES` lanes: first the given nodes, then those that
 * exchange messages with the first node, and then the other senders and
 * receivers.
 */
function lanesOf(
  nodes: readonly string[],
  messages: readonly SentMessage[],
): string[] {
  const own = messages.filter(({ src, dest }) =>
    src === nodes[0] || dest === nodes[0]
  );
  let lanes = [...new Set(nodes)].slice(0, MAX_LANES);
  for (const { src, dest } of own.concat(messages)) {
    const more = [...new Set([...lanes, src, dest])];
    if (more.length <= MAX_LANES) lanes = more;
  }
  return lanes;
}

/**
 * Restricts a fault to the given lanes. Returns an empty array if it affects
 * none of them.
 */
function within(fault: CausedFault, lanes: readonly string[]): CausedFault[] {
  const isLane = (id: string) => lanes.includes(id);
  const nodes = fault.nodes.filter(isLane);
  const drops = Object.entries(fault.drops)
    .map(([dest, senders]) => [dest, senders.filter(isLane)] as const)
    .filter(([dest, senders]) => isLane(dest) && senders.length > 0);
  return (fault.kind === "partition" ? drops : nodes).length === 0
    ? []
    : [{ ...fault, nodes, drops: Object.fromEntries(drops) }];
}
