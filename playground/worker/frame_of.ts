/**
 * Turns a snapshot of the simulation into a frame for the page. A frame
 * contains only what the page shows, because up to 60 are sent per second.
 */
import { isClient } from "../../lib/testing/causes/messages/message.ts";
import type { HistoryEntry, Snapshot } from "../../lib/testing/sim/mod.ts";
import type {
  Broken,
  Cut,
  Frame,
  Lost,
  Scene,
  WaitingClient,
} from "../frame.ts";
import type { FirstBreak } from "./first_break.ts";
import { toFlying } from "./flying.ts";
import { type ReplicaOptions, toNodeView } from "./node_view.ts";
import { describeViolation } from "./violation.ts";

/** The data of a frame that is not in the snapshot. */
export interface FrameContext extends ReplicaOptions {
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
  /** The value to show in the box of a key-value store. */
  stored?: Frame["stored"];
  /** The ids of the clients to show. */
  clients: readonly string[];
  /** The messages that were lost since the last frame. */
  lost: readonly Lost[];
  /** Whether the user's code has caused an error since the last frame. */
  hasError?: boolean;
  /** The last two leaders of Raft. */
  elected?: Frame["elected"];
}

/** Creates the frame of a snapshot. */
export function createFrame(snapshot: Snapshot, context: FrameContext): Frame {
  const { nowMs, steps, events, over, next } = snapshot;
  return {
    ...createScene(snapshot, context),
    nowMs,
    step: steps,
    events,
    endMs: Math.max(context.endMs, nowMs),
    nextMs: next?.atMs,
    ended: over,
    clients: context.clients,
    waitingClients: listWaitingClients(snapshot),
    unanswered: listUnansweredClients(snapshot, context.clients),
    services: context.services,
    unknownIds: context.services.filter((id) =>
      !snapshot.services.includes(id)
    ),
    stored: context.stored,
    lost: context.lost,
    callbacksEnded: listEndedCallbacks(snapshot, context.sinceMs),
    partition: findLastPartition(snapshot),
    elected: context.elected,
    broken: listViolations(snapshot, context),
    hasError: context.hasError === true,
  };
}

/** Returns the nodes and the network of a snapshot. */
export function createScene(
  snapshot: Snapshot,
  options: ReplicaOptions,
): Scene {
  return {
    nodes: snapshot.nodes.map((node) => toNodeView(node, snapshot, options)),
    flying: snapshot.messages.map((message) => toFlying(message, snapshot)),
    cuts: listCuts(snapshot),
  };
}

/** Returns the ids of the shown clients that have given up waiting for a reply. */
function listUnansweredClients(
  { clients }: Snapshot,
  shownIds: readonly string[],
): string[] {
  return clients.filter(({ id, gaveUp }) => gaveUp && shownIds.includes(id))
    .map(({ id }) => id);
}

function listEndedCallbacks(
  { nodes }: Snapshot,
  sinceMs: number,
): Frame["callbacksEnded"] {
  return nodes.flatMap(({ id: node, ended }) =>
    ended.filter(({ atMs }) => atMs > sinceMs)
      .map(({ id, how, atMs }) => ({ node, id, how, atMs }))
  );
}

/** Returns the links that lose all messages. Each direction counts separately. */
function listCuts({ nodes }: Snapshot): Cut[] {
  return nodes.flatMap(({ id: dest, unheard }) =>
    unheard.map((src) => ({ src, dest }))
  );
}

/** Returns the groups of the user's latest partition. */
function findLastPartition({ interventions }: Snapshot): Frame["partition"] {
  let groups: Frame["partition"];
  for (const { intervention, outcome } of interventions) {
    if (outcome === "done" && intervention.kind === "partition") {
      groups = intervention.groups;
    }
  }
  return groups;
}

function listWaitingClients(snapshot: Snapshot): WaitingClient[] {
  return snapshot.clients.flatMap(({ id, asks: request }) => {
    if (!request) return [];
    const isLost = isLostInRestart(snapshot, id, request);
    return [{ id, node: request.node, sinceMs: request.invokedAt, isLost }];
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

/** Returns the endpoints that are neither nodes nor clients. Ids that don't exist are drawn like services. */
export function listServices(
  { nodes }: Snapshot,
  endpoints: ReadonlySet<string>,
): string[] {
  return [...endpoints].filter((id) =>
    !isClient(id) && !nodes.some((node) => node.id === id)
  ).sort();
}
