/** Finds requests and messages that the user's code doesn't answer, or doesn't handle. */
import type {
  HistoryEntry,
  LogEntry,
  SimulationOptions,
} from "../../lib/testing/sim/mod.ts";
import { ErrorCode } from "../../lib/util/errors.ts";
import type { Failure } from "../failure.ts";
import type { LoggedError } from "./log.ts";
import { type Problem, titleOf } from "./result.ts";

/** The number of timeouts from which they are hardly the network's fault. */
const MANY = 10;
/** Adds a handler. */
const ON = /\.on\(\s*(["'`])(.*?)\1/g;
/** Adds a handler, whose type may be computed. */
const ANY_ON = /\.on\(/g;
/** Sends a request to another node. */
const REQUEST = /\.rpc\(/g;
/** Updates a key of a store. */
const UPDATE = /\.update\(/g;

/** A log line about a handler that has returned nothing. */
interface Silence extends LogEntry {
  /** The type of the request. */
  type: string;
}

/** Adds the handler's line to its error, if the stack doesn't contain the code. */
export function placeHandler(
  { failure: error, entry: { type, field } }: LoggedError,
  script: string,
): Failure {
  if (type === undefined || error.line !== undefined) return error;
  if (field === undefined) return { ...error, line: lineOf(type, script) };
  return {
    ...error,
    message: `'${field}' in the reply to "${type}" is a promise: add await`,
    line: lineInside(
      type,
      new RegExp(`\\b${RegExp.escape(field)}\\s*[:=]`),
      script,
    ),
  };
}

/** Returns the first of some failed checks that is about the form of a reply, at its handler's line. */
export function malformedIn(
  problems: readonly Problem[],
  script: string,
): Failure | undefined {
  for (const problem of problems) {
    const line = problem.kind === "malformed-reply"
      ? lineOf(problem.type!, script)
      : undefined;
    if (line !== undefined) {
      return { message: titleOf(problem, []).join(": "), line };
    }
  }
  return undefined;
}

/**
 * Returns the first handler that has left a client without a reply, as an error.
 *
 * @param workload The workload, which knows the fields of replies.
 */
export function silentIn(
  log: readonly LogEntry[],
  nowMs: number,
  script: string,
  workload: SimulationOptions["workload"],
): Failure | undefined {
  const [found] = silencesIn(log, nowMs, script)
    .filter(({ level }) => level === "info");
  if (found === undefined) return undefined;
  const { type, atMs } = found;
  const { replies } = typeof workload === "function"
    ? workload()
    : workload ?? {};
  const fields = Object.keys(replies?.[type] ?? {})
    .map((name) => `${name}: …`);
  const fix = type === "cas"
    ? "Return {} if the value was changed, or throw new RpcError(22, …)"
    : fields.length === 0
    ? "Return {} to acknowledge"
    : `Add: return { ${fields.join(", ")} }`;
  return {
    message:
      `The handler of "${type}" returned nothing, so the client gets no reply. ${fix}`,
    line: silentLine(type, script),
    atMs,
  };
}

/** Explains a timeout of a request between nodes, if a handler of such a request has returned nothing. */
export function explainTimeout(
  log: readonly LogEntry[],
  nowMs: number,
  script: string,
): Failure | undefined {
  const found = silencesIn(log, nowMs, script).find(({ level }) =>
    level === "debug"
  );
  return found && {
    firstMs: found.atMs,
    message:
      `${found.node} got "${found.type}", but sent no reply, as the handler returned nothing. Return {} to acknowledge`,
    line: silentLine(found.type, script),
  };
}

/** Whether timeouts have reached a client, or are too many for the network's fault. `reaped` is their number. */
export function timeoutsMatter(
  reaped: number,
  history: readonly HistoryEntry[],
  nowMs: number,
): boolean {
  return reaped >= MANY ||
    reaped > 0 &&
      history.some(({ code, invokedAt }) =>
        code === ErrorCode.timeout && invokedAt <= nowMs
      );
}

/**
 * Returns the first type of message that nodes send each other without a handler.
 * Without `msg_id`, such a message gets no error.
 *
 * @param told The types of messages that nodes have sent each other without expecting a reply.
 */
export function unheardIn(
  told: readonly string[],
  script: string,
): Failure | undefined {
  const known = [...script.matchAll(ON)].map(([, , type]) => type!);
  if (known.length < [...script.matchAll(ANY_ON)].length) return undefined;
  const type = told.find((type) => !known.includes(type));
  return type === undefined ? undefined : {
    message:
      `Nodes send each other "${type}", but have no handler for it: add node.on("${type}", …)`,
  };
}

/** Returns the line of a handler's bare `return`, or else its first line. */
function silentLine(type: string, script: string): number | undefined {
  return lineInside(type, /\breturn\s*(?:;|\}|$)/, script);
}

/** Returns the first line of a handler that matches a pattern, or else its first line. */
function lineInside(
  type: string,
  pattern: RegExp,
  script: string,
): number | undefined {
  const first = lineOf(type, script);
  const { code = "" } = handlersIn(script).find(({ line }) => line === first) ??
    {};
  return first &&
    first +
      Math.max(0, code.split("\n").findIndex((text) => pattern.test(text)));
}

/** Returns the handlers that have returned nothing, unless the code may reply later. */
function silencesIn(
  log: readonly LogEntry[],
  nowMs: number,
  script: string,
): Silence[] {
  if (/\breply\b/.test(script)) return [];
  return log.filter((entry): entry is Silence =>
    entry.kind === "no-reply" && entry.atMs <= nowMs
  );
}

/** Returns the line that sends requests to other nodes; `undefined` unless there is exactly one. */
export function requestLine(script: string): number | undefined {
  return onlyLine([...script.matchAll(REQUEST)], script);
}

/** Returns the first line that calls a method, such as `cas` of a store. */
export function callLine(method: string, script: string): number | undefined {
  const calls = script.matchAll(new RegExp(`\\.${method}\\(`, "g"));
  return onlyLine([...calls].slice(0, 1), script);
}

/** Returns the line that updates a key; `undefined` unless there is exactly one. */
export function updateLine(script: string): number | undefined {
  return onlyLine([...script.matchAll(UPDATE)], script);
}

/** The code that adds a handler. */
export interface HandlerCode {
  type: string;
  /** The number of its first line. */
  line: number;
  /** The arguments of `node.on`. */
  code: string;
}

/** Returns the handlers whose types are written out. */
export function handlersIn(script: string): HandlerCode[] {
  return [...script.matchAll(ON)].map(({ 2: type, index }) => {
    const rest = script.slice(index);
    let depth = 0;
    const end = [...rest.matchAll(/[()]/g)].find(([bracket]) =>
      (depth += bracket === "(" ? 1 : -1) === 0
    );
    const line = script.slice(0, index).split("\n").length;
    return { type: type!, line, code: rest.slice(0, end?.index) };
  });
}

/** Returns the line that adds the handler of a type; `undefined` unless there is exactly one. */
function lineOf(type: string, script: string): number | undefined {
  const added = [...script.matchAll(ON)].filter((match) => match[2] === type);
  return onlyLine(added, script);
}

function onlyLine(
  [first, ...others]: RegExpExecArray[],
  script: string,
): number | undefined {
  if (first === undefined || others.length > 0) return undefined;
  return script.slice(0, first.index).split("\n").length;
}
