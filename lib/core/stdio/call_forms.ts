/** The signatures of `serve` and `run`, against which calls are checked at run time. */
import {
  CallForm,
  OPTIONAL_OPTIONS,
  type ParameterKind,
} from "../../util/call_form.ts";
import { isObject } from "../../util/is_object.ts";
import { NODE } from "../node/call_forms.ts";

/**
 * The first argument of `run`. A node is rejected even though it is an object,
 * because a caller who writes `run(node)` means `serve(node)`.
 */
const SET_UP_OR_WORKLOADS: ParameterKind = {
  name: "a function that gets the node, or an object with subcommands",
  accepts: (value) =>
    typeof value === "function" || (isObject(value) && !NODE.accepts(value)),
};

export const CALL_FORMS = {
  serve: new CallForm(
    "serve",
    ["node", NODE, "essential"],
    OPTIONAL_OPTIONS,
  ),
  run: new CallForm(
    "run",
    ["setUp", SET_UP_OR_WORKLOADS, "essential"],
    OPTIONAL_OPTIONS,
  ),
} as const;
