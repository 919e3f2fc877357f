import { assertEquals } from "@std/assert";
import {
  type HistoryEntry,
  isLinearizable,
  registerModel,
  type SequentialModel,
} from "../../../../lib/testing/sim/mod.ts";

const { constrainsState, isReadOnly, ...basic } = registerModel;
const oldNames: SequentialModel<unknown> = {
  ...basic,
  tells: constrainsState!,
  looks: isReadOnly!,
};

function operation(
  f: string,
  invokedAt: number,
  fields: Partial<HistoryEntry>,
): HistoryEntry {
  return {
    ...{ index: invokedAt, process: `c${invokedAt}`, node: "n1", final: false },
    ...{ f, invokedAt, completedAt: 100, status: "ok", ...fields },
  };
}

Deno.test("isLinearizable accepts the old names `tells` and `looks` in a model", () => {
  const write = operation("write", 1, { value: 1, completedAt: 2 });
  const refused = operation("read", 3, { status: "fail", code: 20 });
  const reads = Array.from(
    { length: 8 },
    (_, i) => operation("read", 10 + i, { result: 1 }),
  );
  for (const model of [registerModel, oldNames]) {
    assertEquals(isLinearizable([write, refused], model).outcome, "fail");
    assertEquals(isLinearizable([write, refused], basic).outcome, "pass");
  }
  const history = [write, ...reads, operation("write", 20, { value: 2 })];
  assertEquals(
    isLinearizable(history, oldNames),
    isLinearizable(history, registerModel),
  );
});
