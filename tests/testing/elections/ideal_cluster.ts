/** Plays steps of an election run on a cluster that only goes through the motions. */
import { assert, assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import { Chase } from "../../../lib/testing/elections/chase.ts";
import type { KeyRequest } from "../../../lib/testing/elections/key_request.ts";
import type { Step } from "../../../lib/testing/elections/plan.ts";
import { ManualTime } from "./manual_time.ts";

export const ELECTION_MS = 1000;

export const CUT = { kind: "cut", isolates: "leader" } as const;
export const HEAL = { kind: "cut", isolates: "nobody" } as const;
export const WRITE = {
  kind: "request",
  request: { kind: "write", key: 1 },
  to: "leader",
} as const;
export const READ = { ...WRITE, request: { kind: "read", key: 1 } } as const;

export interface ClusterOptions {
  nodes?: string;
  /** The time after which the first connected node replaces a leader that is cut off. */
  failoverMs?: number;
  /** The time of the first election. */
  firstMs?: number;
  replyMs?: number;
  heartbeatMs?: number;
  /** Whether all messages have one type, including the followers' answers. */
  isOpaque?: boolean;
  /** Whether nodes answer the requests for votes, and the heartbeats. */
  hasAnswers?: boolean;
  /** Whether a connected node's reply is a success. */
  serves?: (
    request: KeyRequest,
    node: string,
    nowMs: number,
    cutOff: readonly string[],
  ) => boolean;
  calmFromMs?: number;
  mustRecover?: boolean;
}

/** Returns all that the chase has done, with the times. */
export function play(
  steps: readonly Partial<Step>[],
  {
    nodes = "abc",
    failoverMs = 700,
    firstMs = 500,
    replyMs = 20,
    heartbeatMs = 100,
    isOpaque = false,
    hasAnswers = isOpaque,
    serves = () => true,
    calmFromMs = 0,
    mustRecover = true,
  }: ClusterOptions = {},
) {
  const time = new ManualTime();
  const nodeIds = [...nodes];
  const events: string[] = [];
  const times: number[] = [];
  const requests: KeyRequest[] = [];
  const note = (event: string) => (events.push(event), times.push(time.nowMs));
  let cutOff: string[] = [];
  let leader: string | undefined;
  let cancelElection = () => {};
  const defaults = { awaits: "nothing", pauseMs: 0, seed: 1 };
  const plan = {
    electionMs: ELECTION_MS,
    keyCount: 1,
    steps: steps.map((step) => ({ ...defaults, ...step }) as Step),
  };
  const chase = new Chase(plan, {
    time,
    nodeIds,
    begin(fault) {
      if (fault.kind === "reordering") return note("delay");
      const { drops = {} } = fault;
      cutOff = nodeIds.filter((id) => 2 * drops[id]!.length > nodeIds.length);
      note(`cut ${cutOff.join("")}`);
      if (cutOff.includes(leader!)) electAfter(failoverMs);
    },
    end(kind) {
      if (kind !== "partition" || cutOff.length === 0) return;
      cutOff = [];
      cancelElection();
    },
    request({ request, node }, onEnded) {
      note(`${request.kind} ${node}`);
      requests.push(request);
      if (cutOff.includes(node)) return;
      const status = serves(request, node, time.nowMs, cutOff) ? "ok" : "fail";
      time.after(replyMs, () => onEnded({ status } as HistoryEntry));
    },
    restart(node, onReady) {
      note(`restart ${node}`);
      time.after(1, onReady);
      if (node !== leader) return;
      leader = undefined;
      electAfter(failoverMs);
    },
    calmFromMs: () => calmFromMs,
    mustRecover: () => mustRecover,
  });
  const send = (src: string, dest: string, name: string) =>
    chase.route({ src, dest, type: isOpaque ? "any" : name }, () => {
      const isLost = cutOff.includes(src) !== cutOff.includes(dest);
      if (!hasAnswers || isLost || src === dest) return;
      const type = isOpaque ? "any" : `${name} ok`;
      chase.route({ src: dest, dest: src, type }, () => {});
    });
  const broadcast = (src: string, type: string) =>
    nodeIds.forEach((dest) => send(src, dest, type));
  const beat = (node: string) => {
    if (node !== leader) return;
    broadcast(node, "beat");
    time.after(heartbeatMs, () => beat(node));
  };
  function electAfter(ms: number) {
    cancelElection = time.after(ms, () => {
      const winner = nodeIds.find((id) => !cutOff.includes(id))!;
      const takeOver = () => beat(leader = winner);
      broadcast(winner, "vote");
      if (hasAnswers) time.after(10, takeOver);
      else takeOver();
    });
  }
  electAfter(firstMs);
  let isOver = false;
  chase.start(() => isOver = true);
  time.pass(1e7, () => isOver);
  assert(isOver);
  assertEquals(cutOff, [], "the network has healed");
  return { events, times, requests, endMs: time.nowMs, chase };
}
