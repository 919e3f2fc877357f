/**
 * The signatures of a node's methods, used to validate arguments at run time. An
 * invalid argument throws if it is "essential" or "essential if given", and
 * otherwise only logs a warning.
 * The signatures of `node.rpc` are in `rpc_forms.ts`.
 */
import {
  ANYTHING,
  CallForm,
  FUNCTION,
  NUMBER,
  OPTIONAL_OPTIONS,
  OPTIONS,
  type Parameter,
  type ParameterKind,
  STRING,
  withMethods,
} from "../../util/call_form.ts";
import { isObject } from "../../util/is_object.ts";

export const NODE: ParameterKind = withMethods("a Node", "now");

export const DEST: ParameterKind = { ...STRING, name: 'one id, such as "n2"' };

export const BODY: ParameterKind = {
  name: 'an object, such as { type: "read" }',
  accepts: isObject,
};

const SERVICE: ParameterKind = { ...STRING, name: 'an id, such as "lin-kv"' };

export const RPC_OPTIONS: ParameterKind = {
  ...OPTIONS,
  name: "an object, such as { timeoutMs: 100 }",
};

export const OPTIONAL_RPC_OPTIONS: Parameter = [
  "options",
  RPC_OPTIONS,
  "optional",
];

const SLEEP_OPTIONS: ParameterKind = {
  ...OPTIONS,
  name: "an object, such as { signal }",
};

const REQUEST: ParameterKind = {
  name: "the whole message that the handler got",
  accepts: (value) => isObject(value) && isObject(value["body"]),
};

const TRANSPORT: ParameterKind = {
  name: "an object with a method send",
  accepts: (value) => isObject(value) && ("send" in value || "sendTo" in value),
};

const LINE: ParameterKind = {
  ...STRING,
  name: "a message as a string of JSON",
};

const ERROR: ParameterKind = { name: "an Error", accepts: isObject };

/** The signatures by method name. `create` is the constructor. */
export const FORMS = {
  create: new CallForm("new Node", OPTIONAL_OPTIONS),
  receive: new CallForm(
    "node.receive",
    ["line", LINE, "expected"],
    ["readableAt", NUMBER, "optional"],
  ),
  on: new CallForm(
    "node.on",
    ["type", STRING, "essential"],
    ["handler", FUNCTION, "essential"],
    OPTIONAL_OPTIONS,
  ),
  reply: new CallForm(
    "node.reply",
    ["request", REQUEST, "essential"],
    ["body", ANYTHING, "essential"], // `checkReplyBody` has a more specific error
  ),
  send: new CallForm(
    "node.send",
    ["dest", DEST, "essential"],
    ["body", BODY, "essential"],
  ),
  kv: new CallForm("node.kv", ["service", SERVICE, "expected"]),
  tso: new CallForm("node.tso", OPTIONAL_RPC_OPTIONS),
  now: new CallForm("node.now"),
  random: new CallForm("node.random"),
  every: new CallForm(
    "node.every",
    ["ms", NUMBER, "essential"],
    ["fn", FUNCTION, "expected"],
  ),
  after: new CallForm(
    "node.after",
    ["ms", NUMBER, "essential"],
    ["fn", FUNCTION, "expected"],
  ),
  sleep: new CallForm(
    "node.sleep",
    ["ms", NUMBER, "essential"],
    ["options", SLEEP_OPTIONS, "optional"],
  ),
  stats: new CallForm("node.stats"),
  connect: new CallForm("node.connect", ["transport", TRANSPORT, "expected"]),
  reject: new CallForm(
    "node.reject",
    ["line", STRING, "expected"],
    ["error", ERROR, "expected"],
    ["readableAt", NUMBER, "optional"],
  ),
  unhandled: new CallForm("node.unhandled", ["reason", ANYTHING, "expected"]),
  close: new CallForm("node.close", ["graceMs", NUMBER, "essential if given"]),
} as const;

/**
 * Fast path for validating the arguments of `node.receive`. Valid calls skip
 * `FORMS.receive.check`, which would add 5% to the cost of a message.
 */
export function isValidReceiveCall(
  argumentCount: number,
  line: unknown,
  readableAt: unknown,
): boolean {
  if (argumentCount > 2 || typeof line !== "string") return false;
  return readableAt === undefined || typeof readableAt === "number";
}

/** Fast path for validating the arguments of `node.send`. */
export function isValidSendCall(
  argumentCount: number,
  dest: unknown,
  body: unknown,
): boolean {
  return argumentCount === 2 && typeof dest === "string" && isObject(body);
}
