/**
 * The workload `callbacks`, which has no Maelstrom counterpart. It tests that a
 * node removes the callbacks of its RPCs. The operation "fire" makes a node
 * send an RPC, and "pending" asks for its number of pending callbacks.
 */
import type { SendBody } from "../../../core/node/node.ts";
import { formatCallLine } from "../../../util/call_line.ts";
import { plural } from "../../../util/plural.ts";
import { MAX_LIFETIME_MS } from "../../checkers/callback_counts.ts";
import type { CallbackEvent } from "../../checkers/callback_events.ts";
import { checkCallbacks } from "../../checkers/callbacks.ts";
import type { CheckName } from "../../checkers/check_name.ts";
import { checkEcho } from "../../checkers/echo.ts";
import type {
  Finding,
  HistoryEntry,
  Operation,
} from "../../checkers/history.ts";
import {
  checkReportedNumber,
  checkScanErrors,
} from "../../checkers/callback_scans.ts";
import { traitsOf } from "../../checkers/traits.ts";
import { countAcknowledged, type WorkloadOptions } from "../built_in.ts";
import type { Workload } from "../workload.ts";
import { seekCalls } from "./callback_rounds.ts";
import { callbackSamples } from "./callback_samples.ts";
import { CallbackTarget } from "./callback_target.ts";

/** The share of a simulation's operations that send an RPC. */
const SIMULATION_FIRE_SHARE = 0.6;
/** The share of a simulation's other operations that are an `echo`. */
const ECHO_SHARE = 0.5;
/** The share of the operations of `gyre test` that send an RPC. */
const TEST_FIRE_SHARE = 0.5;
/** The share of a simulation's RPCs whose type the target has a handler for. */
const SUPPORTED_RPC_SHARE = 0.8;
/**
 * The extra wait beyond a deadline, such as a callback's maximum lifetime, before a
 * final request.
 */
const RECOVERY_MARGIN_MS = 10;

/** The checks that say that a node's calls are not proven. */
const UNPROVEN_CALLS: readonly CheckName[] = [
  "unlogged-calls",
  "repeated-calls",
  "surplus-calls",
  "awaited-calls",
  "unseen-calls",
];
/** The details that the exercise leaves open. */
const OPEN_DETAILS = [
  "whether the node logs how many it reaped",
  "whether it also reaps while it is idle",
  "when a callback goes between 2 and 3 s",
  "the reaper's CPU time",
  "a wall clock that jumps",
  "unknown or malformed requests",
];

/** The value of a "fire" operation: the RPC that the node must send. */
interface RpcToSend {
  target: string;
  payload: SendBody;
}

/**
 * Creates a "pending" operation. Its key is a label in histories and traces.
 * The node never sees it.
 */
function createCountQuery(): Operation {
  return { f: "pending", key: "pending" };
}

/**
 * The workload for the example node `callbacks`. Clients tell nodes to send
 * RPCs, both within the cluster and to a nonexistent node. Clients also send
 * `echo`, and query the number of pending callbacks, which must be 0 at the
 * end.
 */
export const callbacksWorkload: Workload = {
  dataKind: "callbacks",
  generate(random, index, nodes) {
    if (random.chance(SIMULATION_FIRE_SHARE)) {
      const target = random.pick([...nodes, "nobody"]);
      const type = random.chance(SUPPORTED_RPC_SHARE) ? "echo" : "unheard-of";
      return { f: "fire", value: { target, payload: { type, echo: index } } };
    }
    return random.chance(ECHO_SHARE)
      ? { f: "echo", value: index }
      : createCountQuery();
  },
  request({ f, value }) {
    if (f === "echo") return { type: "echo", echo: value };
    if (f === "pending") return { type: "pending_count" };
    return { type: "send_fire_forget", ...(value as RpcToSend) };
  },
  result({ f }, reply) {
    if (f === "echo") return reply["echo"];
    // Both other replies hold the number of pending callbacks. `pending_count_ok`
    // calls it `count`, and `send_fire_forget_ok` calls it `pending`.
    return f === "pending" ? reply["count"] : reply["pending"];
  },
  probe: (node) => [
    { f: "fire", value: { target: node, payload: { type: "echo" } } },
    { f: "echo", value: node },
    createCountQuery(),
  ],
  final: () => [createCountQuery()],
  check: (history) => [
    ...checkEcho(history),
    ...history.filter(hasWrongCount).map(toWrongCountFinding),
  ],
};

/**
 * Whether a reported count is wrong. A final count must be 0, and any other a
 * non-negative integer.
 *
 * Promise: No callback stays pending for good.
 * Source: the exercise, "Removes expired callbacks"
 */
function hasWrongCount(
  { f, status, final, result }: HistoryEntry,
): boolean {
  if (f !== "pending" || status !== "ok") return false;
  if (final) return result !== 0;
  return !Number.isSafeInteger(result) || Number(result) < 0;
}

function toWrongCountFinding(
  { index, node, result, final }: HistoryEntry,
): Finding {
  const when = final ? " at the end" : "";
  return {
    check: "drained",
    outcome: "fail",
    kind: "wrong-value",
    nodes: [node],
    operations: [index],
    values: [result],
    text:
      `operation ${index}: ${node} reported ${result} pending callbacks${when}`,
  };
}

/**
 * The flags of `gyre test` for this workload. One node and a few seconds are
 * enough. With faults or latency, the checker wouldn't know when a reply
 * reaches its node.
 */
export const CALLBACKS_FLAGS: { defaults: string[]; refused: string[] } = {
  defaults: ["--nodes=n1", "--time-limit=7", "--rate=20"],
  refused: ["nemesis", "latency"],
};

/**
 * Creates the `callbacks` workload for `gyre test`. A simulated peer receives
 * the RPCs.
 */
export function callbacksTest(options: WorkloadOptions): Workload {
  const { nodeIds, pauseToleranceMs, seed, aimsAtReaper = false } = options;
  const callbackEvents = options.callbackEvents ?? (() => []);
  const target = new CallbackTarget(nodeIds, seed, { aimsAtReaper });
  // The payload carries the operation's index, which links the RPC to the history.
  const fire = (index: number): Operation => ({
    f: "fire",
    value: { target: target.id, payload: { type: "echo", echo: index } },
  });
  const mayBeInFlight = ({ f, index, status }: HistoryEntry) =>
    f === "fire" && status !== "fail" && !target.rpcs.has(index);
  // A scan may count a callback that an aimed reply takes from it at the last moment.
  const checkNumber = (events: readonly CallbackEvent[]) =>
    aimsAtReaper ? [] : checkReportedNumber(events);
  const withTolerance = (ms: number) =>
    ms + RECOVERY_MARGIN_MS + (pauseToleranceMs?.() ?? 0);

  function check(history: readonly HistoryEntry[]): Finding[] {
    const events = callbackEvents();
    const graceMs = pauseToleranceMs?.();
    return [
      ...checkCallbacks(history, target.rpcs, nodeIds, graceMs, events),
      ...checkNumber(events).filter(({ outcome }) => outcome === "pass"),
    ];
  }

  return {
    ...callbacksWorkload,
    generate(random, index) {
      // Start with an RPC, so that even the shortest test has one to check.
      const isFirstOperation = index === 0;
      if (isFirstOperation || random.chance(TEST_FIRE_SHARE)) {
        return fire(index);
      }
      return { f: "pending" }; // `checkCallbacks` needs no key
    },
    /** Promise: Each reply has the number of pending callbacks. Source: the exercise, "returns the number of currently pending callbacks" */
    replies: {
      send_fire_forget: { pending: "integer" },
      pending_count: { count: "integer" },
    },
    keepsClients: true,
    repliesAtOnce: true,
    leakLoad: {
      createUpdate: fire,
      repeated: [fire(0)],
      maxCallbackLifetimeMs: MAX_LIFETIME_MS,
    },
    listUnchecked: (checks) => ({
      major: listUncheckedRequirements(checks),
      minor: OPEN_DETAILS,
    }),
    samples: callbackSamples(),
    // This is a getter because the tolerance can grow during the test.
    get recoveryMs() {
      return withTolerance(MAX_LIFETIME_MS);
    },
    peer: target,
    check,
    seekEvidence: (history) =>
      seekCalls({ check: () => check(history), fire, target, withTolerance }),
    // The exercise doesn't say how to report the number, so a wrong one is only a hint.
    checkForHints() {
      const events = callbackEvents();
      return [...checkNumber(events), ...checkScanErrors(events)];
    },
    isProvisional(finding, history) {
      const isFailedRequest = traitsOf(finding).lacks === "success";
      // Only the final count proves that a callback was removed.
      if (finding.kind === "mishandled-callback") return true;
      // A count may include an RPC that the target has yet to see.
      return !isFailedRequest && history.some(mayBeInFlight);
    },
    summary(history, checks) {
      const rpcs = plural(countAcknowledged(history, "fire"), "RPC");
      const calls = checks && hasProvenCalls(checks)
        ? " the callbacks got as many calls as there were RPCs,"
        : "";
      return `both sample cases match, the counts were right for ${rpcs},${calls} and the count after the last deadline was 0`;
    },
  };
}

function hasProvenCalls(checks: ReadonlySet<string>): boolean {
  return checks.has("calls") &&
    !UNPROVEN_CALLS.some((name) => checks.has(name));
}

/** Returns the requirements that only the events inside a node can verify, unless they have. */
function listUncheckedRequirements(checks: ReadonlySet<string>): string[] {
  const calls = `whether each callback is called exactly once (${
    explainUnprovenCalls(checks)
  })`;
  const number = "whether the node counts the callbacks that it reaps";
  return [
    ...hasProvenCalls(checks) ? [] : [calls],
    ...checks.has("reported-number") ? [] : [number],
  ];
}

function explainUnprovenCalls(checks: ReadonlySet<string>): string {
  const line = `"${formatCallLine("ID")}"`;
  if (checks.has("unlogged-calls")) {
    return `the log lacks ${line} for some RPCs`;
  }
  if (checks.has("repeated-calls")) {
    return `the log has each ${line} several times, which a logger may cause`;
  }
  if (checks.has("calls")) return "Gyre saw that only in some seeds or nodes";
  return `to test that, let it log ${line} to stderr, where ID is the msg_id of its RPC`;
}
