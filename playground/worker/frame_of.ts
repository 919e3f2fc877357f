/** Creates a frame from a snapshot. It only contains what the page shows, because the page gets 60 per second. */
import { isClient } from "../../lib/testing/explain/messages/message.ts";
import { looksLikeReply } from "../../lib/testing/diagram/message_colours.ts";
import type { Body } from "../../lib/core/rpc/message.ts";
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
  MOST_RINGS,
  type NodeCounts,
  type NodeView,
} from "../frame.ts";
import { errorOf } from "./error_of.ts";
import type { FirstBreak } from "./first_break.ts";
import { brokenOf } from "./result.ts";
import { shownBy, stateBefore } from "./shown.ts";

/** The number of classes of a histogram. */
const PARTS = 20;

/** The data of a frame that is not in the snapshot. */
export interface Beside {
  /** The time of the last frame. Callbacks that ended later are in this one. */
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
  /** Whether they keep their state in a crash, so that they need not join again. */
  hasDisks?: boolean;
  /** Their last two leaders. */
  elected?: Frame["elected"];
}

/** Creates the frame of a snapshot. */
export function frameOf(snapshot: Snapshot, beside: Beside): Frame {
  const { nowMs, steps, events, over, next, nodes } = snapshot;
  return {
    nowMs,
    step: steps,
    events,
    endMs: Math.max(beside.endMs, nowMs),
    nextMs: next?.atMs,
    ended: over,
    nodes: nodes.map((node) => nodeView(node, snapshot, beside)),
    clients: beside.clients,
    waitingClients: snapshot.clients.flatMap(({ id, asks }) =>
      asks
        ? [{
          id,
          node: asks.node,
          sinceMs: asks.invokedAt,
          isLost: hasLost(snapshot, id, asks),
        }]
        : []
    ),
    unanswered: snapshot.clients.filter(({ id, gaveUp }) =>
      gaveUp && beside.clients.includes(id)
    ).map(({ id }) => id),
    services: beside.services,
    stored: beside.stored,
    flying: snapshot.messages.map((message) => flying(message, snapshot)),
    lost: beside.lost,
    callbacksEnded: nodes.flatMap(({ id: node, ended }) =>
      ended.filter(({ atMs }) => atMs > beside.sinceMs)
        .map(({ id, how, atMs }) => ({ node, id, how, atMs }))
    ),
    cuts: nodes.flatMap(({ id: dest, unheard }) =>
      unheard.map((src): Cut => ({ src, dest }))
    ),
    partition: partitionIn(snapshot),
    elected: beside.elected,
    broken: brokenIn(snapshot, beside),
    hasError: beside.hasError === true,
  };
}

/** Returns the groups of the user's latest partition. */
function partitionIn({ interventions }: Snapshot): Frame["partition"] {
  const made = interventions.findLast(({ intervention, outcome }) =>
    outcome === "done" && intervention.kind === "partition"
  )?.intervention;
  return made?.kind === "partition" ? made.groups : undefined;
}

/** Whether a node was restarted after a client had asked it, and the request is not on its way. */
function hasLost(
  { interventions, messages }: Snapshot,
  client: string,
  { node, invokedAt }: HistoryEntry,
): boolean {
  return interventions.some(({ intervention: one, outcome }) =>
    one.kind === "restart" && one.node === node && outcome === "done" &&
    one.atMs! > invokedAt
  ) && !messages.some(({ src, dest }) => src === client || dest === client);
}

/** Returns the violations so far, in order. */
function brokenIn(
  { violations, steps }: Snapshot,
  { firstBreak, history = [] }: Beside,
): Broken[] {
  const broken = violations.map((violation) => brokenOf(violation, history));
  return firstBreak === undefined || steps < firstBreak.step
    ? broken
    : [firstBreak.broken, ...broken];
}

function flying(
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
    delayed: delayOf(message, interventions),
    isReply: looksLikeReply(body),
    isCut: nodes.some(({ id, unheard }) =>
      id === dest && unheard.includes(src)
    ),
    error: errorOf(body),
    term: termOf(body),
  };
}

/** Returns where a message was when it was last delayed. It goes on from there. */
function delayOf(
  { message, sentAtMs, arrivesAtMs }: MessageInFlight,
  interventions: readonly InterventionOutcome[],
): Flying["delayed"] {
  const delays = interventions.flatMap(({ intervention: one, outcome }) =>
    one.kind === "delay" && one.message === message && outcome === "done"
      ? [{ atMs: one.atMs ?? sentAtMs, ms: one.ms ?? 0 }]
      : []
  );
  let untilMs = delays.reduce((at, { ms }) => at - ms, arrivesAtMs);
  let last: Flying["delayed"];
  for (const { atMs, ms } of delays) {
    const { atMs: fromMs, part } = last ?? { atMs: sentAtMs, part: 0 };
    const covered = (atMs - fromMs) / Math.max(1e-3, untilMs - fromMs);
    last = { atMs, part: part + (1 - part) * Math.min(1, covered) };
    untilMs += ms;
  }
  return last;
}

/** Returns the term in which a message was sent. */
export function termOf(
  { term, preVote, voteGranted }: Body,
): number | undefined {
  if (typeof term !== "number") return undefined;
  // Raft's trial is about the next term, which has not begun.
  return preVote === true && voteGranted !== false ? term - 1 : term;
}

function nodeView(
  node: NodeSnapshot,
  { nowMs, ready }: Snapshot,
  { isReplicated, hasDisks }: Beside,
): NodeView {
  const {
    id,
    state,
    incarnation,
    clockMs,
    clockRate,
    ready: hasAnswered = true,
    pending,
    reapsAtMs,
    stats,
  } = node;
  /** Returns the simulated time at which the node's clock shows a time. */
  const at = (ms: number) => nowMs + (ms - clockMs) / clockRate;
  const many = pending.length > MOST_RINGS;
  const inOrder = many
    ? [pending.reduce((a, b) => b.deadlineMs < a.deadlineMs ? b : a)]
    : pending.toSorted((a, b) => a.deadlineMs - b.deadlineMs || a.id - b.id);
  const shown = shownBy(node, at, isReplicated === true);
  const isOut = state === "up" &&
    (!ready || !hasAnswered ||
      isReplicated === true && shown.term === undefined);
  return {
    id,
    state: incarnation !== 0 && !isOut
      ? state
      : isReplicated
      ? stateBefore(incarnation, hasDisks)
      : "starting",
    rate: clockRate,
    unread: node.unread,
    wallAheadMs: node.wallOffsetMs,
    waiting: inOrder.map(({ id, dest, registeredAtMs, deadlineMs }) => ({
      id,
      dest,
      sinceMs: at(registeredAtMs),
      untilMs: at(deadlineMs),
    })),
    pending: pending.length,
    left: many ? histogram(pending.map(({ left }) => left)) : undefined,
    reaperMs: reapsAtMs === undefined ? undefined : at(reapsAtMs),
    counts: countsOf(stats),
    ...shown,
  };
}

function histogram(left: readonly number[]): number[] {
  const parts: number[] = Array(PARTS).fill(0);
  for (const part of left) {
    parts[Math.max(0, Math.min(PARTS - 1, Math.floor(part * PARTS)))]!++;
  }
  return parts;
}

/** Returns the counters of a node. They are 0 while it is down. */
export function countsOf(stats: NodeCounts | undefined): NodeCounts {
  return Object.fromEntries(
    COUNTERS.map((name) => [name, stats?.[name] ?? 0]),
  ) as NodeCounts;
}

/** Returns the ids that are neither nodes nor clients: services, and ids that don't exist. */
export function othersOf(
  { nodes }: Snapshot,
  ends: ReadonlySet<string>,
): string[] {
  return [...ends].filter((id) =>
    !isClient(id) && !nodes.some((node) => node.id === id)
  ).sort();
}
