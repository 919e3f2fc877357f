/**
 * The signatures of this folder's public functions, which are checked at run time
 * for users of plain JavaScript. A wrong argument causes an error if its parameter
 * is "essential", and a warning otherwise.
 */
import {
  BODY,
  NODE,
  OPTIONAL_RPC_OPTIONS,
} from "../../core/node/call_forms.ts";
import {
  ARRAY,
  CallForm,
  JSON_VALUE,
  NUMBER,
  OPTIONAL_OPTIONS,
  type Parameter,
  withMethods,
} from "../../util/call_form.ts";

/**
 * The leading parameters of `rpcAll` and `rpcQuorum`. `node` and `body` are not
 * essential, because a call with an empty `dests` never uses them.
 */
const FAN_OUT_PARAMETERS: readonly Parameter[] = [
  ["node", NODE, "expected"],
  ["dests", ARRAY, "essential"],
  ["body", BODY, "expected"],
];

const GOSSIP_OPTIONS = withMethods(
  "an object with the functions merge, join and full",
  "merge",
  "join",
  "full",
);

/** The signatures, by function. */
export const FORMS = {
  rpcAll: new CallForm("rpcAll", ...FAN_OUT_PARAMETERS, OPTIONAL_RPC_OPTIONS),
  rpcQuorum: new CallForm(
    "rpcQuorum",
    ...FAN_OUT_PARAMETERS,
    ["n", NUMBER, "essential"],
    OPTIONAL_RPC_OPTIONS,
  ),
  rpcHedged: new CallForm(
    "rpcHedged",
    ["node", NODE, "essential"],
    ["dests", ARRAY, "expected"], // not essential, because any array-like value works
    ["body", BODY, "expected"],
    OPTIONAL_RPC_OPTIONS,
  ),
  gossip: new CallForm(
    "new Gossip",
    ["node", NODE, "essential"],
    ["options", GOSSIP_OPTIONS, "expected"],
  ),
  add: new CallForm("gossip.add", ["delta", JSON_VALUE, "expected"]),
  chunks: new CallForm(
    "chunks",
    ["list", ARRAY, "expected"],
    ["max", NUMBER, "expected"],
  ),
  star: new CallForm("star", OPTIONAL_OPTIONS),
} as const;
