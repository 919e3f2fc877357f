import { assertEquals, assertThrows } from "@std/assert";
import {
  CallForm,
  NUMBER,
  OPTIONS,
  optionsOrEmpty,
  withMethods,
} from "../../lib/util/call_form.ts";
import { checkNames } from "../../lib/util/check_names.ts";
import { MistakeLogger, setMistakeLogger } from "../../lib/util/mistakes.ts";

Deno.test("call forms: an object needs all of its kind's methods", () => {
  const kind = withMethods("a store", "get", "set");
  assertEquals(
    [kind.accepts(new Map()), kind.accepts({ get() {} })],
    [true, false],
  );
});

Deno.test("call forms: neither a signal nor a primitive value counts as options", () => {
  assertEquals(OPTIONS.accepts(AbortSignal.abort()), false);
  assertEquals(optionsOrEmpty(5 as never), {});
});

Deno.test("call forms: each parameter gets one warning, with the start of its value", () => {
  const node = {};
  const warnings: string[] = [];
  setMistakeLogger(node, new MistakeLogger((text) => warnings.push(text)));
  const form = new CallForm(
    "f",
    ["a", NUMBER, "expected"],
    ["b", NUMBER, "optional"],
  );
  for (const args of [["x".repeat(41)], [null], [1, null]]) {
    form.check(args, node);
  }
  assertEquals(warnings, [
    `'a' must be a number, got "${"x".repeat(40)}": use f(a, b?)`,
    "'b' must be a number, got null: use f(a, b?)",
  ]);
});

Deno.test("checkNames: an unknown option counts only if it has a value", () => {
  const check = () => checkNames({ x: undefined, y: 0 }, { a: 1, b: 1 }, "f");
  assertThrows(check, TypeError, "f has no option 'y': there are a, b");
});
