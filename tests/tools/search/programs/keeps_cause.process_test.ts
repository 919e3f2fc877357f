/** Shrinking keeps the cause that the longer run has proven. */
import { assert, assertEquals } from "@std/assert";
import type { FakeProgram } from "../../../support/runner/fake_machine.ts";
import { test } from "../../../support/permissions.ts";
import { sim } from "../../../support/search/fake_sim.ts";

/** Overwrites other additions. Its sum also lacks each 4, for which the messages prove no cause. */
const twoBugs: FakeProgram = (node) => async ({ type, delta }) => {
  const { value = 0 } = await node.call("lin-kv", { type: "read", key: "sum" });
  if (type === "read") return { value };
  if (delta === 4) return {};
  await node.call("lin-kv", {
    type: "write",
    key: "sum",
    value: value + delta,
  });
  return {};
};

test("the smallest run has the cause of the whole one", async () => {
  const causeOf = async (flags: string) =>
    /^Cause: .* (overwrote)/m.exec(
      (await sim(`4 --bin BIN ${flags}`, twoBugs)).text,
    )?.[1];
  let withCause = 0;
  for (let seed = 1; seed <= 12; seed++) {
    const cause = await causeOf(`--seed ${seed} --shrink-seconds 0`);
    if (cause === undefined) continue;
    withCause++;
    assertEquals(await causeOf(`--seed ${seed}`), cause, `seed ${seed}`);
  }
  assert(withCause > 0);
});
