/** Finds requests and messages that the user's code doesn't answer, or doesn't handle. */
import type {
  HistoryEntry,
  LogEntry,
  Workload,
} from "../../lib/testing/sim/mod.ts";
import { ErrorCode } from "../../lib/util/errors.ts";
import type { Failure } from "../failure.ts";
import { type Problem, summarizeProblem } from "./headline.ts";
import type { LoggedError } from "./log.ts";
import {
  findCalls,
  findHandler,
  findLineInHandler,
  listHandlers,
  onlyCode,
} from "./script_lines.ts";

/** From this many timeouts on, the network is unlikely to be their cause. */
const MANY_TIMEOUTS = 10;
/** Matches a `return` without a value. */
const BARE_RETURN = /\breturn\s*(?:;|\}|$)/;

/** The level at which a node logs a missing reply, by the sender of the request. */
const SILENCE_LEVELS = { client: "info", node: "debug" } as const;

/** A log entry about a handler that has returned nothing. */
interface Silence extends LogEntry {
  /** The type of the request. */
  type: string;
}

/**
 * Returns a handler's error with a line number. If the stack has no line of the
 * user's code, the line is looked up in the handler's source.
 */
export function addHandlerLine(
  { failure, entry: { type, field } }: LoggedError,
  script: string,
): Failure {
  if (type === undefined || failure.line !== undefined) return failure;
  if (field === undefined) {
    return { ...failure, line: findHandler(type, script)?.line };
  }
  // The log names a field only if the handler's reply has a promise in it.
  const assignment = new RegExp(`\\b${RegExp.escape(field)}\\s*[:=]`);
  return {
    ...failure,
    message: `'${field}' in the reply to "${type}" is a promise: add await`,
    line: findLineInHandler(type, assignment, script),
  };
}

/** Reports the first malformed reply whose handler can be found, at the handler's line. */
export function findMalformedReply(
  problems: readonly Problem[],
  script: string,
): Failure | undefined {
  for (const problem of problems) {
    const { kind, type } = problem;
    if (kind !== "malformed-reply" || type === undefined) continue;
    const handler = findHandler(type, script);
    if (handler === undefined) continue;
    return { message: summarizeProblem(problem, []), line: handler.line };
  }
  return undefined;
}

/** Reports the first handler that has left a client without a reply. */
export function findSilentHandler(
  log: readonly LogEntry[],
  nowMs: number,
  script: string,
  { replies }: Pick<Workload, "replies">,
): Failure | undefined {
  const silence = findSilence("client", log, nowMs, script);
  if (silence === undefined) return undefined;
  const { type, atMs } = silence;
  const fix = suggestReply(type, Object.keys(replies?.[type] ?? {}));
  return {
    message:
      `The handler of "${type}" returned nothing, so the client gets no reply. ${fix}`,
    line: findLineInHandler(type, BARE_RETURN, script),
    atMs,
  };
}

function suggestReply(type: string, fields: readonly string[]): string {
  if (type === "cas") {
    return "Return {} if the value was changed, or throw new RpcError(22, …)";
  }
  if (fields.length === 0) return "Return {} to acknowledge";
  return `Add: return { ${fields.map((name) => `${name}: …`).join(", ")} }`;
}

/** Explains a timeout of a request between nodes, if a handler of such a request has returned nothing. */
export function explainTimeout(
  log: readonly LogEntry[],
  nowMs: number,
  script: string,
): Failure | undefined {
  const silence = findSilence("node", log, nowMs, script);
  if (silence === undefined) return undefined;
  const { node, type, atMs } = silence;
  return {
    firstMs: atMs,
    message:
      `${node} got "${type}", but sent no reply, as the handler returned nothing. Return {} to acknowledge`,
    line: findLineInHandler(type, BARE_RETURN, script),
  };
}

/**
 * Returns the first log entry about a handler that returned nothing to a kind of
 * sender. Code that mentions `reply` is never blamed, because it may answer later.
 */
function findSilence(
  sender: keyof typeof SILENCE_LEVELS,
  log: readonly LogEntry[],
  nowMs: number,
  script: string,
): Silence | undefined {
  if (/\breply\b/.test(onlyCode(script))) return undefined;
  return log.find((entry): entry is Silence =>
    entry.kind === "no-reply" && entry.level === SILENCE_LEVELS[sender] &&
    entry.atMs <= nowMs
  );
}

/**
 * Whether the timeouts of requests between nodes are worth explaining: there
 * are many, or a client has got a timeout error.
 */
export function timeoutsMatter(
  timeoutCount: number,
  history: readonly HistoryEntry[],
  nowMs: number,
): boolean {
  if (timeoutCount === 0) return false;
  return timeoutCount >= MANY_TIMEOUTS ||
    history.some(({ code, invokedAt }) =>
      code === ErrorCode.timeout && invokedAt <= nowMs
    );
}

/** Reports the first request of a client that the nodes have no handler for. */
export function findUnhandledRequest(
  history: readonly HistoryEntry[],
  nowMs: number,
): Failure | undefined {
  const refused = history.find(({ code, completedAt }) =>
    code === ErrorCode.notSupported && completedAt <= nowMs
  );
  if (refused?.request === undefined) return undefined;
  const { type } = refused.request;
  return {
    atMs: refused.completedAt,
    message:
      `Clients send "${type}", but the node has no handler for it: add node.on("${type}", …), or choose other requests in “New run”`,
  };
}

/**
 * Reports the first type of message that nodes send each other without a handler.
 * A message that expects no reply gets no error, so only the script reveals this.
 *
 * @param oneWayTypes The types that nodes have sent each other without expecting a reply.
 */
export function findUnhandledMessage(
  oneWayTypes: readonly string[],
  script: string,
): Failure | undefined {
  const handled = listHandlers(script).map(({ type }) => type);
  // A call such as `node.on(type, …)` may register any type.
  const hasComputedTypes = handled.length < findCalls("on", script).length;
  if (hasComputedTypes) return undefined;
  const type = oneWayTypes.find((sent) => !handled.includes(sent));
  if (type === undefined) return undefined;
  return {
    message:
      `Nodes send each other "${type}", but have no handler for it: add node.on("${type}", …)`,
  };
}
