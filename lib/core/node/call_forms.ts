/**
 * The signatures of a node's methods, for checks at run time. A wrong "essential"
 * argument throws, and any other gets a warning. `rpc_forms.ts` has those of `rpc`.
 */
import {
  ANYTHING,
  CallForm,
  FUNCTION,
  type Kind,
  NUMBER,
  OPTIONS,
  type Parameter,
  STRING,
  withMethods,
} from "../../util/call_form.ts";
import { isObject } from "../../util/is_object.ts";

export const NODE: Kind = withMethods("a Node", "now");

export const DEST: Kind = { ...STRING, name: 'one id, such as "n2"' };

export const BODY: Kind = {
  name: 'an object, such as { type: "read" }',
  accepts: isObject,
};

const SERVICE: Kind = { ...STRING, name: 'an id, such as "lin-kv"' };

export const RPC_OPTIONS: Kind = {
  ...OPTIONS,
  name: "an object, such as { timeoutMs: 100 }",
};

export const OPTIONAL_RPC_OPTIONS: Parameter = [
  "options",
  RPC_OPTIONS,
  "optional",
];

const REQUEST: Kind = {
  name: "the whole message that the handler got",
  accepts: (value) => isObject(value) && isObject(value["body"]),
};

const TRANSPORT: Kind = {
  name: "an object with a method send",
  accepts: (value) => isObject(value) && ("send" in value || "sendTo" in value),
};

const LINE: Kind = { ...STRING, name: "a message as a string of JSON" };

const ERROR: Kind = { name: "an Error", accepts: isObject };

export const FORMS = {
  create: new CallForm("new Node", ["options", OPTIONS, "optional"]),
  receive: new CallForm(
    "node.receive",
    ["line", LINE, "expected"],
    ["readableAt", NUMBER, "optional"],
  ),
  on: new CallForm(
    "node.on",
    ["type", STRING, "essential"],
    ["handler", FUNCTION, "essential"],
    ["options", OPTIONS, "optional"],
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
    [
      "options",
      { ...OPTIONS, name: "an object, such as { signal }" },
      "optional",
    ],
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
 * Whether a call of `node.receive` is right. Such calls skip the general check,
 * which would add a twentieth to the cost of a message.
 */
export function isUsualReceive(
  argumentCount: number,
  line: unknown,
  readableAt: unknown,
): boolean {
  if (argumentCount > 2 || typeof line !== "string") return false;
  return readableAt === undefined || typeof readableAt === "number";
}

/** The same shortcut for `node.send`. */
export function isUsualSend(
  argumentCount: number,
  dest: unknown,
  body: unknown,
): boolean {
  return argumentCount === 2 && typeof dest === "string" && isObject(body);
}
