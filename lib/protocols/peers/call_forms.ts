/** The right forms of the calls of this folder's public functions. */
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
  OPTIONS,
  type Parameter,
  withMethods,
} from "../../util/call_form.ts";

/** A call with an empty list works whatever its node and body are. */
const FAN_OUT: readonly Parameter[] = [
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

export const FORMS = {
  rpcAll: new CallForm("rpcAll", ...FAN_OUT, OPTIONAL_RPC_OPTIONS),
  rpcQuorum: new CallForm(
    "rpcQuorum",
    ...FAN_OUT,
    ["n", NUMBER, "essential"],
    OPTIONAL_RPC_OPTIONS,
  ),
  rpcHedged: new CallForm(
    "rpcHedged",
    ["node", NODE, "essential"],
    ["dests", ARRAY, "expected"], // a string runs, as a list of its characters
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
  star: new CallForm("star", ["options", OPTIONS, "optional"]),
} as const;
