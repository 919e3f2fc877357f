/**
 * Checks the members of a user's workload, and the results of its methods. Gyre loads
 * that file without checking its types, and a wrong value could fail a correct program.
 */
import { show } from "../../core/rpc/message.ts";
import { isSchema } from "../../testing/maelstrom/reply_schema.ts";
import type { Workload } from "../../testing/maelstrom/workload.ts";
import type { PublicMember } from "../../testing/sim/isolate_workload.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import { isObject } from "../../util/is_object.ts";
import { describeLostContents } from "../../util/lost_contents.ts";
import { shorten } from "../../testing/util/shorten.ts";
import { didYouMean } from "../../util/suggest.ts";

/** A type, with its description for errors. */
interface Type {
  description: string;
  accepts(value: unknown): boolean;
}

/** An error quotes this many characters of a wrong value. */
const MAX_QUOTED = 200;

const FUNCTION: Type = {
  description: "a function",
  accepts: (value) => typeof value === "function",
};
const BOOLEAN: Type = {
  description: "true or false",
  accepts: (value) => typeof value === "boolean",
};
const TEXT: Type = { description: "a string", accepts: isText };
const TIME: Type = {
  description: "a positive number of ms",
  accepts: (value) => Number.isFinite(value) && Number(value) > 0,
};
const OPERATION: Type = {
  description: 'an operation, such as { f: "read" }',
  accepts: isOperation,
};
const OPERATIONS: Type = {
  description: 'a list of operations, such as [{ f: "read" }]',
  accepts: (value) => isListOf(value, isOperation),
};
const BODY: Type = {
  description: 'the body of a request, such as { type: "read" }',
  accepts: (value) => isObject(value) && isText(value["type"]),
};
const FINDINGS: Type = {
  description: "a list of findings, or [] for a pass",
  accepts: (value) => isListOf(value, isObject),
};
const REPLIES: Type = {
  description:
    'the fields of each reply, such as { read: { value: "integer" } }, with the types "any", "boolean", "integer", "number", "string", or an object with literal, listOf, mapOf, tuple or oneOf',
  accepts: (value) => isMapOf(value, (fields) => isMapOf(fields, isSchema)),
};
const LEAK_LOAD: Type = {
  description:
    "an object with the function 'createUpdate', and at least one operation in the list 'repeated'",
  accepts: (value) =>
    isObject(value) && FUNCTION.accepts(value["createUpdate"]) &&
    OPERATIONS.accepts(value["repeated"]) &&
    Object(value["repeated"]).length > 0,
};

const MEMBER_TYPES: Readonly<Record<PublicMember, Type>> = {
  generate: FUNCTION,
  request: FUNCTION,
  replies: REPLIES,
  result: FUNCTION,
  followUp: FUNCTION,
  timeoutMs: FUNCTION,
  keepsClients: BOOLEAN,
  prepare: FUNCTION,
  probe: FUNCTION,
  needsAllNodes: BOOLEAN,
  final: FUNCTION,
  repeatsFinal: BOOLEAN,
  latencies: FUNCTION,
  check: FUNCTION,
  checkStored: FUNCTION,
  checkForHints: FUNCTION,
  dataKind: TEXT,
  leakLoad: LEAK_LOAD,
};

const FINDING_TYPES: Readonly<Record<string, Type>> = {
  check: TEXT,
  outcome: {
    description: '"pass", "fail" or "unknown"',
    accepts: (value) =>
      value === "pass" || value === "fail" || value === "unknown",
  },
  text: TEXT,
  operations: optionalList("the operations' 'index'", Number.isInteger),
  nodes: optionalList("the nodes' ids", isText),
  keys: optionalList("keys"),
  values: optionalList("values"),
};

const RESULT_TYPES: Readonly<Record<string, Type>> = {
  "generate": OPERATION,
  "request": BODY,
  "followUp": OPERATIONS,
  "timeoutMs": TIME,
  "prepare": BODY,
  "probe": OPERATIONS,
  "final": OPERATIONS,
  "check": FINDINGS,
  "checkStored": FINDINGS,
  "checkForHints": FINDINGS,
  "leakLoad.createUpdate": OPERATION,
};

/**
 * Checks the members of a workload.
 *
 * @throws {Error} A member has the wrong type, or is misspelt, which would drop its check.
 */
export function checkMembers(workload: Workload): void {
  const absent: string[] = [];
  for (const [name, type] of Object.entries(MEMBER_TYPES)) {
    const member: unknown = Reflect.get(workload, name);
    if (member === undefined) absent.push(name);
    else if (!type.accepts(member)) {
      throw mismatch(`'${name}' must be`, type, member);
    }
  }
  const replyType = Object.keys(workload.replies ?? {}).find((type) =>
    type.endsWith("_ok")
  );
  if (replyType !== undefined) {
    throw new Error(
      `the keys of 'replies' must be types of requests, but got '${replyType}'`,
    );
  }
  if ("settings" in workload) {
    throw new Error(
      "'settings' must be an export of its own, beside 'workload'",
    );
  }
  for (const name of Object.keys(workload)) {
    const advice = name in MEMBER_TYPES ? "" : didYouMean(name, absent);
    if (advice) throw new Error(`the member '${name}' is unknown${advice}`);
  }
}

/**
 * Checks the result of a workload's method.
 *
 * @throws {Error} It has the wrong type, or is a request that JSON would change.
 */
export function checkResult(method: string, result: unknown): void {
  const type = RESULT_TYPES[method];
  if (type === undefined) return;
  if (!type.accepts(result)) throw mismatch("it must return", type, result);
  stringifyExact(result); // throws for a cycle
  if (type === FINDINGS) {
    (result as Record<string, unknown>[]).forEach(checkFinding);
  }
  const loss = type === BODY && describeLostContents(result, "body");
  if (loss) throw new Error(loss);
}

function mismatch(
  subject: string,
  { description }: Type,
  value: unknown,
): Error {
  const isData = typeof value === "object" && value !== null;
  const actual = isData
    ? shorten(stringifyExact(value), MAX_QUOTED)
    : show(value);
  return new Error(`${subject} ${description}, but got ${actual}`);
}

function isText(value: unknown): boolean {
  return typeof value === "string";
}

function isListOf(value: unknown, isItem: Type["accepts"]): boolean {
  return Array.isArray(value) && value.every(isItem);
}

function isMapOf(value: unknown, isField: Type["accepts"]): boolean {
  return isObject(value) && Object.values(value).every(isField);
}

function isOperation(value: unknown): boolean {
  return isObject(value) && isText(value["f"]);
}

/** Checks each field of a finding that Gyre reads. */
function checkFinding(finding: Record<string, unknown>): void {
  for (const [name, type] of Object.entries(FINDING_TYPES)) {
    const field = finding[name];
    if (type.accepts(field)) continue;
    throw mismatch(`a finding's '${name}' must be`, type, field);
  }
}

/** Returns the type of an optional list. */
function optionalList(
  items: string,
  isItem: Type["accepts"] = () => true,
): Type {
  return {
    description: `a list of ${items}`,
    accepts: (value) => value === undefined || isListOf(value, isItem),
  };
}
