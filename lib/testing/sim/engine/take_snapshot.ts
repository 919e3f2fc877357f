/** Copies the state of a running simulation into plain data. */
import type { Client } from "../cluster/client.ts";
import type { InFlightMessages } from "../cluster/in_flight_messages.ts";
import type { ClientSnapshot, NextEvent, Snapshot } from "../snapshot.ts";
import type { Engine } from "./engine.ts";

/** Returns the state of a simulation at the scheduler's current time. */
export function takeSnapshot(
  engine: Engine,
  inFlight: InFlightMessages,
): Snapshot {
  const { scheduler, recorder, processes, services, counts } = engine.parts;
  return {
    nowMs: scheduler.nowMs,
    steps: engine.loop.stepCount,
    events: recorder.eventCount,
    ready: engine.isClusterReady,
    ...snapshotNextEvent(engine, inFlight),
    nodes: [...processes.values()].map((process) => ({
      ...process.snapshot(),
      ready: engine.isNodeReady(process.id),
      unheard: engine.faults.sendersCutOffFrom(process.id),
    })),
    clients: engine.clients.all.map(snapshotClient),
    services: [...services.keys()],
    messages: inFlight.list(),
    faults: engine.faults.listWithNumbers(),
    interventions: [...engine.interventions],
    operations: engine.clients.history.length,
    counts: { ...counts },
    violations: [...recorder.violations],
  };
}

function snapshotClient({ id, current, gaveUp }: Client): ClientSnapshot {
  const snapshot: ClientSnapshot = { id };
  if (current) snapshot.asks = { ...current };
  if (gaveUp) snapshot.gaveUp = true;
  return snapshot;
}

function snapshotNextEvent(
  engine: Engine,
  inFlight: InFlightMessages,
): Pick<Snapshot, "over" | "next"> {
  const { first: event, nextTime } = engine.parts.scheduler.queue;
  if (engine.isOver || event === undefined) return { over: engine.isOver };
  const details = identifyEvent(event, engine, inFlight);
  return { over: false, next: { atMs: nextTime / 1000, ...details } };
}

/**
 * Finds the message, node or client that an event belongs to. Queued events are
 * plain functions without metadata, so they are matched by identity.
 */
function identifyEvent(
  event: () => void,
  { parts, clients }: Engine,
  inFlight: InFlightMessages,
): Omit<NextEvent, "atMs"> {
  // A duplicated message has several copies in flight, each with its own event.
  const copy = inFlight.findByEvent(event);
  if (copy) {
    return { kind: "message", message: copy.envelope.number, copy: copy.index };
  }
  for (const { id, turns } of parts.processes.values()) {
    if (turns.wakeEvent === event) return { kind: "node", node: id };
  }
  for (const { id, timeoutEvent } of clients.all) {
    if (timeoutEvent === event) return { kind: "client", client: id };
  }
  return { kind: "other" };
}
