/**
 * Turns a snapshot of the simulation into a frame for the page. A frame
 * contains only what the page shows, because up to 60 are sent per second.
 */
import type { Body } from "../../lib/core/rpc/message.ts";
import { looksLikeReply } from "../../lib/testing/diagram/message_colours.ts";
import { isClient } from "../../lib/testing/explain/messages/message.ts";
import type {
  HistoryEntry,
  InterventionOutcome,
  MessageInFlight,
  NodeSnapshot,
  Snapshot,
} from "../../lib/testing/sim/mod.ts";
import {
  type Broken,
  COUNTERS,
  type Cut,
  type Flying,
  type Frame,
  type Lost,
  MAX_RINGS,
  type NodeCounts,
  type NodeState,
  type NodeView,
  type WaitingClient,
} from "../frame.ts";
import { classifyError } from "./error_of.ts";
import type { FirstBreak } from "./first_break.ts";
import { unreadyState } from "./replica.ts";
import { readShown, toSimulatedMs } from "./shown.ts";
import { describeViolation } from "./violation.ts";

/** The number of bins of a histogram. */
const BINS = 20;
/** The resolution of the simulated clock, in ms. */
const TICK_MS = 0.001;

/** The data of a frame that is not in the snapshot. */
export interface FrameContext {
  /**
   * The time of the previous frame. Callbacks that ended after it belong to the
   * new frame.
   */
  sinceMs: number;
  /** The expected end of the run. */
  endMs: number;
  /** The first step after which the checker fails. */
  firstBreak?: FirstBreak | undefined;
  /** The clients' operations. */
  history?: readonly HistoryEntry[];
  /** The receivers that are neither nodes nor clients. */
  services: readonly string[];
  stored?: Frame["stored"];
  /** The ids of the clients to show. */
  clients: readonly string[];
  /** The messages that were lost since the last frame. */
  lost: readonly Lost[];
  /** Whether the user's code has caused an error since the last frame. */
  hasError?: boolean;
  /** Whether the nodes are Raft replicas. */
  isReplicated?: boolean;
  /** Whether replicas keep their state in a crash, so that they need not join again. */
  hasDisks?: boolean;
  /** The last two leaders of Raft. */
  elected?: Frame["elected"];
}

/** Creates the frame of a snapshot. */
export function createFrame(snapshot: Snapshot, context: FrameContext): Frame {
  const { nowMs, steps, events, over, next, nodes } = snapshot;
  return {
    nowMs,
    step: steps,
    events,
    endMs: Math.max(context.endMs, nowMs),
    nextMs: next?.atMs,
    ended: over,
    nodes: nodes.map((node) => toNodeView(node, snapshot, context)),
    clients: context.clients,
    waitingClients: listWaitingClients(snapshot),
    unanswered: snapshot.clients.filter(({ id, gaveUp }) =>
      gaveUp && context.clients.includes(id)
    ).map(({ id }) => id),
    services: context.services,
    stored: context.stored,
    flying: snapshot.messages.map((message) => toFlying(message, snapshot)),
    lost: context.lost,
    callbacksEnded: nodes.flatMap(({ id: node, ended }) =>
      ended.filter(({ atMs }) => atMs > context.sinceMs)
        .map(({ id, how, atMs }) => ({ node, id, how, atMs }))
    ),
    cuts: nodes.flatMap(({ id: dest, unheard }) =>
      unheard.map((src): Cut => ({ src, dest }))
    ),
    partition: findLastPartition(snapshot),
    elected: context.elected,
    broken: listViolations(snapshot, context),
    hasError: context.hasError === true,
  };
}

/** Returns the groups of the user's latest partition. */
function findLastPartition({ interventions }: Snapshot): Frame["partition"] {
  const latest = interventions.findLast(({ intervention, outcome }) =>
    outcome === "done" && intervention.kind === "partition"
  )?.intervention;
  return latest?.kind === "partition" ? latest.groups : undefined;
}

function listWaitingClients(snapshot: Snapshot): WaitingClient[] {
  return snapshot.clients.flatMap(({ id, asks }) => {
    if (!asks) return [];
    const isLost = isLostInRestart(snapshot, id, asks);
    return [{ id, node: asks.node, sinceMs: asks.invokedAt, isLost }];
  });
}

/** Whether a node was restarted after a client had asked it, and neither the request nor a reply is in flight. */
function isLostInRestart(
  { interventions, messages }: Snapshot,
  client: string,
  { node, invokedAt }: HistoryEntry,
): boolean {
  const wasRestarted = interventions.some(({ intervention, outcome }) =>
    outcome === "done" && intervention.kind === "restart" &&
    intervention.node === node && (intervention.atMs ?? 0) > invokedAt
  );
  return wasRestarted &&
    !messages.some(({ src, dest }) => src === client || dest === client);
}

/** Returns the violations so far, in order. */
function listViolations(
  { violations, steps }: Snapshot,
  { firstBreak, history = [] }: FrameContext,
): Broken[] {
  const broken = violations.map((violation) =>
    describeViolation(violation, history)
  );
  return firstBreak === undefined || steps < firstBreak.step
    ? broken
    : [firstBreak.broken, ...broken];
}

function toFlying(
  message: MessageInFlight,
  { nodes, interventions }: Snapshot,
): Flying {
  const { message: m, src, dest, body, sentAtMs, arrivesAtMs } = message;
  return {
    m,
    src,
    dest,
    type: body.type,
    sentMs: sentAtMs,
    arrivesMs: arrivesAtMs,
    delayed: findLastDelay(message, interventions),
    isReply: looksLikeReply(body),
    isCut: nodes.some(({ id, unheard }) =>
      id === dest && unheard.includes(src)
    ),
    error: classifyError(body),
    term: termOf(body),
  };
}

/**
 * Returns when a message was last delayed, and how far it had got by then. The
 * picture moves it on from there.
 */
function findLastDelay(
  { message, sentAtMs, arrivesAtMs }: MessageInFlight,
  interventions: readonly InterventionOutcome[],
): Flying["delayed"] {
  const delays = interventions.flatMap(({ intervention, outcome }) => {
    if (intervention.kind !== "delay" || outcome !== "done") return [];
    if (intervention.message !== message) return [];
    const { atMs = sentAtMs, ms = 0 } = intervention;
    return [{ atMs, ms }];
  });
  // Start from the arrival without any delay, and apply the delays in order.
  let untilMs = delays.reduce((atMs, { ms }) => atMs - ms, arrivesAtMs);
  let last: Flying["delayed"];
  for (const { atMs, ms } of delays) {
    const { atMs: fromMs, part } = last ?? { atMs: sentAtMs, part: 0 };
    const covered = (atMs - fromMs) / Math.max(TICK_MS, untilMs - fromMs);
    last = { atMs, part: part + (1 - part) * Math.min(1, covered) };
    untilMs += ms;
  }
  return last;
}

/** Returns the Raft term in which a message was sent, if it has one. */
export function termOf(
  { term, preVote, voteGranted }: Body,
): number | undefined {
  if (typeof term !== "number") return undefined;
  // A pre-vote carries the next term, which has not begun. A refused pre-vote
  // carries the current term.
  return preVote === true && voteGranted !== false ? term - 1 : term;
}

function toNodeView(
  node: NodeSnapshot,
  snapshot: Snapshot,
  context: FrameContext,
): NodeView {
  const { pending, reapsAtMs } = node;
  const fromClock = (clockMs: number) =>
    toSimulatedMs(clockMs, node, snapshot.nowMs);
  // A crowded node shows a histogram, and a ring only for the next deadline.
  const isCrowded = pending.length > MAX_RINGS;
  const rings = isCrowded
    ? [pending.reduce((a, b) => b.deadlineMs < a.deadlineMs ? b : a)]
    : pending.toSorted((a, b) => a.deadlineMs - b.deadlineMs || a.id - b.id);
  const shown = readShown(node, snapshot.nowMs, context);
  return {
    id: node.id,
    state: stateOf(node, shown.term, snapshot, context),
    rate: node.clockRate,
    unread: node.unread,
    wallAheadMs: node.wallOffsetMs,
    waiting: rings.map(({ id, dest, registeredAtMs, deadlineMs }) => ({
      id,
      dest,
      sinceMs: fromClock(registeredAtMs),
      untilMs: fromClock(deadlineMs),
    })),
    pending: pending.length,
    left: isCrowded ? histogram(pending.map(({ left }) => left)) : undefined,
    reaperMs: reapsAtMs === undefined ? undefined : fromClock(reapsAtMs),
    counts: countsOf(node.stats),
    ...shown,
  };
}

/** Returns the state to show. A node that has never run, or is up but not ready, is still starting. */
function stateOf(
  node: NodeSnapshot,
  term: number | undefined,
  snapshot: Snapshot,
  context: FrameContext,
): NodeState {
  const lacksTerm = context.isReplicated && term === undefined;
  const isReady = snapshot.ready && node.ready !== false && !lacksTerm;
  const hasNeverRun = node.incarnation === 0;
  const isStarting = hasNeverRun || (node.state === "up" && !isReady);
  if (!isStarting) return node.state;
  return context.isReplicated ? unreadyState(node, context) : "starting";
}

/**
 * Counts fractions from 0 to 1 in bins of equal width. Values outside that
 * range count for the nearest bin.
 */
function histogram(fractions: readonly number[]): number[] {
  const counts: number[] = Array(BINS).fill(0);
  for (const fraction of fractions) {
    const bin = Math.max(0, Math.min(BINS - 1, Math.floor(fraction * BINS)));
    counts[bin]!++;
  }
  return counts;
}

/**
 * Returns the counters of a node, which are all 0 if it has no `stats` because
 * it is down.
 */
export function countsOf(stats: NodeCounts | undefined): NodeCounts {
  return Object.fromEntries(
    COUNTERS.map((name) => [name, stats?.[name] ?? 0]),
  ) as NodeCounts;
}

/** Returns the endpoints that are neither nodes nor clients. Ids that don't exist are drawn like services. */
export function listServices(
  { nodes }: Snapshot,
  endpoints: ReadonlySet<string>,
): string[] {
  return [...endpoints].filter((id) =>
    !isClient(id) && !nodes.some((node) => node.id === id)
  ).sort();
}
