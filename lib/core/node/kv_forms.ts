/** The signatures of the methods of `Kv`, against which calls are checked at run time. */
import {
  ANYTHING,
  CallForm,
  FUNCTION,
  JSON_VALUE,
  type Parameter,
} from "../../util/call_form.ts";
import { NODE, OPTIONAL_RPC_OPTIONS } from "./call_forms.ts";

const KEY: Parameter = ["key", JSON_VALUE, "expected"];
const VALUE: Parameter = ["value", JSON_VALUE, "expected"];

/** Builds the signature `kv.<name>(key, ...parameters, options?)`. */
function methodForm(name: string, ...parameters: Parameter[]): CallForm {
  return new CallForm(`kv.${name}`, KEY, ...parameters, OPTIONAL_RPC_OPTIONS);
}

export const KV_FORMS = {
  create: new CallForm(
    "new Kv",
    ["node", NODE, "expected"],
    ["service", ANYTHING, "expected"],
  ),
  read: methodForm("read"),
  readOr: methodForm("readOr", ["fallback", ANYTHING, "expected"]),
  write: methodForm("write", VALUE),
  cas: methodForm(
    "cas",
    ["from", JSON_VALUE, "expected"],
    ["to", JSON_VALUE, "expected"],
  ),
  createIfNotExists: methodForm("createIfNotExists", VALUE),
  update: methodForm("update", ["fn", FUNCTION, "essential"]),
} as const;
