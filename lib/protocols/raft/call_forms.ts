/** The signatures of `Replica`, against which calls are checked at run time. */
import { NODE, RPC_OPTIONS } from "../../core/node/call_forms.ts";
import {
  CallForm,
  JSON_VALUE,
  OPTIONAL_OPTIONS,
  type Parameter,
  withMethods,
} from "../../util/call_form.ts";

const MACHINE = withMethods("an object with a method apply", "apply");

const LIMITS: Parameter = ["limits", RPC_OPTIONS, "optional"];

export const FORMS = {
  create: new CallForm(
    "new Replica",
    ["node", NODE, "essential"],
    ["machine", MACHINE, "expected"],
    OPTIONAL_OPTIONS,
  ),
  command: new CallForm(
    "replica.command",
    ["command", JSON_VALUE, "expected"],
    LIMITS,
  ),
  // The query is optional, because a machine may have only one thing to read.
  read: new CallForm("replica.read", ["query", JSON_VALUE, "optional"], LIMITS),
} as const;
