/** The right forms of the calls of `serve` and `run`. */
import { CallForm, type Kind, OPTIONS } from "../../util/call_form.ts";
import { isObject } from "../../util/is_object.ts";
import { NODE } from "../node/call_forms.ts";

const SET_UP: Kind = {
  name: "a function that gets the node, or an object with subcommands",
  accepts: (value) =>
    typeof value === "function" || (isObject(value) && !NODE.accepts(value)),
};

export const FORMS = {
  serve: new CallForm(
    "serve",
    ["node", NODE, "essential"],
    ["options", OPTIONS, "optional"],
  ),
  run: new CallForm(
    "run",
    ["setUp", SET_UP, "essential"],
    ["options", OPTIONS, "optional"],
  ),
} as const;
