/** The right forms of the calls of `TestNode`. */
import {
  ANYTHING,
  CallForm,
  FUNCTION,
  type Kind,
  OPTIONS,
} from "../../util/call_form.ts";

const SET_UP: Kind = {
  ...FUNCTION,
  name:
    `a function that adds the node's handlers, such as (node) => node.on("ping", () => ({}))`,
};

/** `deliver` and `advance` check the values themselves. */
export const FORMS = {
  create: new CallForm(
    "new TestNode",
    ["setUp", SET_UP, "essential"],
    ["options", OPTIONS, "optional"],
  ),
  deliver: new CallForm("test.deliver", ["message", ANYTHING, "essential"]),
  sent: new CallForm("test.sent"),
  advance: new CallForm("test.advance", ["ms", ANYTHING, "expected"]),
} as const;
