/**
 * The signatures of `TestNode`'s methods, which are checked at run time for
 * users of plain JavaScript. A wrong argument throws if it is "essential", and
 * causes a warning otherwise.
 */
import {
  ANYTHING,
  CallForm,
  FUNCTION,
  OPTIONAL_OPTIONS,
  type ParameterKind,
} from "../../util/call_form.ts";

const SET_UP_FUNCTION: ParameterKind = {
  ...FUNCTION,
  name:
    `a function that adds the node's handlers, such as (node) => node.on("ping", () => ({}))`,
};

/**
 * The signatures by method. `deliver` and `advance` validate argument values
 * themselves.
 */
export const FORMS = {
  create: new CallForm(
    "new TestNode",
    ["setUp", SET_UP_FUNCTION, "essential"],
    OPTIONAL_OPTIONS,
  ),
  deliver: new CallForm("test.deliver", ["message", ANYTHING, "essential"]),
  sent: new CallForm("test.sent"),
  advance: new CallForm("test.advance", ["ms", ANYTHING, "expected"]),
} as const;
