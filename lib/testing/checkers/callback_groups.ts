/**
 * Sorts the calls of a node's callbacks by their RPCs. If RPCs share their callback,
 * a call names its RPC only if it carries the reply. The other calls and RPCs stay
 * together, and only their totals can be compared.
 */
import { ErrorCode } from "../../util/errors.ts";
import { groupBy } from "../../util/group_by.ts";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import type { Rpc } from "./callback_counts.ts";
import type {
  Argument,
  Call,
  CallbackEvent,
  LoggedCall,
  Registration,
} from "./callback_events.ts";

/** An RPC whose callback Gyre has watched. Its `atMs` is on the clock of its calls. */
export interface WatchedRpc extends Rpc, Pick<Registration, "atMs"> {
  oldestId?: Registration["oldestId"];
}

/** A call, as far as the checks need it. */
export type SeenCall = Pick<Call, "atMs" | "arguments" | "place">;

/** Some RPCs, with all calls of their callbacks, in the order of time. */
export interface CallGroup {
  rpcs: readonly WatchedRpc[];
  calls: readonly SeenCall[];
  /** The numbers of all RPCs with the same callback, and of its calls. */
  totals: { rpcs: number; calls: number };
  /** Set if the calls carry no reply, so that any RPC with the same callback may have caused them. */
  isRest?: true;
  /** Whether nothing else can have caused these calls. */
  isExclusive: boolean;
}

/** A log line doesn't show the argument, which may therefore be anything. */
const UNKNOWN: Argument = {};

/** Returns a group for each RPC, with its lines. A line of any other RPC is ignored. */
export function groupLoggedCalls(
  rpcs: readonly Rpc[],
  lines: readonly LoggedCall[],
): CallGroup[] {
  const linesById = groupBy<LoggedCall, unknown>(lines, ({ msgId }) => msgId);
  return rpcs.map((rpc) => {
    const calls = (linesById.get(rpc.msgId) ?? [])
      .map(({ atMs }) => ({ atMs, arguments: [UNKNOWN], place: null }));
    return {
      rpcs: [{ ...rpc, atMs: rpc.trigger.invokedAt }],
      calls,
      totals: { rpcs: 1, calls: calls.length },
      isExclusive: true,
    };
  });
}

/** Groups the calls that Gyre has watched. Leaves out the RPCs that it hasn't. */
export function groupWatchedCalls(
  rpcs: readonly Rpc[],
  events: readonly CallbackEvent[],
): CallGroup[] {
  const rpcsByOperation = new Map(rpcs.map((rpc) => [rpc.trigger.index, rpc]));
  const callbackOf = ({ callback }: Registration | Call) => callback;
  const registrations = groupBy<Registration, number>(
    events.filter((event) => event.kind === "rpc"),
    callbackOf,
  );
  const allCalls = groupBy<Call, number>(
    events.filter((event) => event.kind === "call").sort(byTime),
    callbackOf,
  );
  return [...registrations].flatMap(([callback, registered]) => {
    const watched = registered.flatMap(({ operation, atMs, oldestId }) => {
      const rpc = rpcsByOperation.get(operation);
      return rpc ? { ...rpc, atMs, oldestId } : [];
    });
    if (!isNonEmpty(watched)) return [];
    const calls: Call[] = allCalls.get(callback) ?? [];
    // A node may have refused a request after it had registered the callback.
    const isExclusive = watched.length === registered.length &&
      calls.every((call) => call.isExclusive);
    const totals = { rpcs: watched.length, calls: calls.length };
    return splitByReply(watched, calls)
      .map((group) => ({ ...group, totals, isExclusive }));
  });
}

function byTime(a: SeenCall, b: SeenCall): number {
  return a.atMs - b.atMs;
}

/** Returns a group for each RPC whose reply a call carries, and then one for the rest. */
function splitByReply(
  rpcs: NonEmpty<WatchedRpc>,
  calls: readonly SeenCall[],
): Pick<CallGroup, "rpcs" | "calls" | "isRest">[] {
  if (rpcs.length === 1) return [{ rpcs, calls }];
  const byEcho = new Map<unknown, WatchedRpc>();
  const byRefusal = new Map<unknown, WatchedRpc>();
  for (const rpc of rpcs) {
    byEcho.set(rpc.trigger.index, rpc);
    if (rpc.isRefused) byRefusal.set(rpc.msgId, rpc);
  }
  const callsByRpc = groupBy(
    calls,
    (call) =>
      byEcho.get(call.arguments.find(isSuccess)?.echo) ??
        byRefusal.get(call.arguments.find(isRefusal)?.inReplyTo),
  );
  const answered = [...callsByRpc].flatMap(([rpc, calls]) =>
    rpc ? { rpcs: [rpc], calls } : []
  );
  const rest = rpcs.filter((rpc) => !callsByRpc.has(rpc));
  const otherCalls = callsByRpc.get(undefined) ?? [];
  return [...answered, { rpcs: rest, calls: otherCalls, isRest: true }];
}

/** Whether an argument is the reply of the RPCs' target. A callback may be bound to other messages. */
export function isSuccess(argument: Argument): boolean {
  return argument?.type === "echo_ok";
}

function isRefusal(argument: Argument): boolean {
  return argument?.code === ErrorCode.notSupported;
}
