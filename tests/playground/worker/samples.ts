/** Small inputs for the worker's functions. */
import { runInThisContext } from "node:vm";
import type {
  HistoryEntry,
  NodeSnapshot,
  Snapshot,
} from "../../../lib/testing/sim/mod.ts";

/** Stands in for a worker's `importScripts`. */
export function runScript(text: string): void {
  runInThisContext(text, { filename: "node.ts" });
}

export function operation(fields: Partial<HistoryEntry> = {}): HistoryEntry {
  return {
    index: 0,
    process: "c1.0",
    node: "n0",
    f: "read",
    invokedAt: 10,
    completedAt: 20,
    status: "ok",
    final: false,
    ...fields,
  };
}

export function nodeSnapshot(fields: Partial<NodeSnapshot> = {}): NodeSnapshot {
  return {
    id: "n0",
    state: "up",
    ready: true,
    incarnation: 1,
    unheard: [],
    clockMs: 0,
    clockRate: 1,
    wallOffsetMs: 0,
    unread: 0,
    pending: [],
    ended: [],
    ...fields,
  };
}

export function snapshot(fields: Partial<Snapshot> = {}): Snapshot {
  return {
    nowMs: 100,
    steps: 0,
    events: 0,
    ready: true,
    over: false,
    nodes: [],
    clients: [],
    services: [],
    messages: [],
    faults: [],
    interventions: [],
    operations: 0,
    counts: {} as Snapshot["counts"],
    violations: [],
    ...fields,
  };
}

export function send(
  t: number,
  m: number,
  src: string,
  dest: string,
  body: object,
) {
  return { t, e: "send", m, src, dest, body };
}

export function toTrace(...events: object[]): string[] {
  return events.map((event) => JSON.stringify(event));
}
