/** Small frames and panels for tests, with only the fields that matter spelled out. */
import type {
  Broken,
  Flying,
  Frame,
  NodeView,
} from "../../playground/frame.ts";
import type { MessageDetails, Panels } from "../../playground/panels.ts";
import { countsOf } from "../../playground/worker/node_view.ts";

export function sampleNode(
  id: string,
  fields: Partial<NodeView> = {},
): NodeView {
  return {
    id,
    state: "up",
    rate: 1,
    wallAheadMs: 0,
    waiting: [],
    pending: 0,
    reaperMs: undefined,
    counts: countsOf(undefined),
    role: undefined,
    term: undefined,
    timers: undefined,
    shown: undefined,
    alert: false,
    ...fields,
  };
}

/** Returns the nodes n0, n1 and so on. */
export function sampleNodes(...all: Partial<NodeView>[]): NodeView[] {
  return all.map((fields, i) => sampleNode(`n${i}`, fields));
}

export function sampleFrame(fields: Partial<Frame> = {}): Frame {
  return {
    nowMs: 0,
    step: 0,
    events: 0,
    endMs: 1000,
    nextMs: undefined,
    ended: false,
    nodes: [],
    clients: [],
    waitingClients: [],
    unanswered: [],
    services: [],
    flying: [],
    lost: [],
    callbacksEnded: [],
    cuts: [],
    broken: [],
    hasError: false,
    ...fields,
  };
}

export function sampleFlying(
  m: number,
  type: string,
  src: string,
  dest: string,
): Flying {
  return {
    m,
    type,
    src,
    dest,
    sentMs: 0,
    arrivesMs: 10,
    isReply: false,
    error: undefined,
    term: undefined,
  };
}

/** Returns a violation whose `event` is its time. */
export function sampleBroken(
  atMs: number,
  fields: Partial<Broken> = {},
): Broken {
  return {
    check: "echo",
    said: `Wrong at ${atMs}`,
    title: "Wrong",
    details: [],
    event: atMs,
    atMs,
    nodes: [],
    ...fields,
  };
}

export function sampleMessage(
  m: number,
  fields: Partial<MessageDetails> = {},
): MessageDetails {
  return {
    m,
    atMs: 100,
    endedMs: 200,
    src: "n0",
    dest: "n1",
    type: "hello",
    isReply: false,
    error: undefined,
    fate: "arrived",
    why: undefined,
    body: "{}",
    ...fields,
  };
}

export function samplePanels(fields: Partial<Panels> = {}): Panels {
  return {
    messages: undefined,
    log: undefined,
    logs: undefined,
    chart: undefined,
    faults: [],
    verdicts: [],
    remark: undefined,
    isCheckDue: false,
    breaks: false,
    diagram: undefined,
    types: [],
    nodeTypes: [],
    hasLosses: false,
    interventions: [],
    changed: [],
    asked: [],
    codeError: undefined,
    ...fields,
  };
}

/** Returns the cuts that separate a node from others, in both directions. */
export function cutsBetween(node: string, ...others: string[]): Frame["cuts"] {
  return others.flatMap((
    other,
  ) => [{ src: node, dest: other }, { src: other, dest: node }]);
}
