/** Deadlines from `Date.now()`. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { type Node, retry, rpcAll } from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

const GET = { type: "get" };
const CALLS: Record<
  string,
  (node: Node, deadline: number) => Promise<unknown>
> = {
  "rpc": (node, deadline) => node.rpc("n2", GET, { deadline }),
  "rpcAll": (node, deadline) => rpcAll(node, ["n2"], GET, { deadline }),
  "retry": (node, deadline) =>
    retry(node, (limits) => node.rpc("n2", GET, limits), { deadline }),
  "a read of lin-kv": (node, deadline) =>
    node.kv("lin-kv").read("x", { deadline }),
};

async function warningsOf(
  call: typeof CALLS[string],
  deadlines: number[],
): Promise<string[]> {
  const warnings: string[] = [];
  const test = new TestNode(() => {}, {
    log: (level, text) => level === "warn" && warnings.push(text),
  });
  const settled = Promise.allSettled(
    deadlines.map((deadline) => call(test.node, deadline)),
  );
  await test.advance(60_000);
  await settled;
  return warnings;
}

for (const [name, call] of Object.entries(CALLS)) {
  Deno.test(`${name}: deadlines from Date.now() get one warning, and others none`, async () => {
    const warnings = await warningsOf(call, [
      Date.now() + 100,
      Date.now() + 200,
    ]);
    assertEquals(warnings.length, 1);
    assertStringIncludes(
      warnings[0]!,
      "use node.now() + 500, not Date.now() + 500",
    );
    assertEquals(
      await warningsOf(call, [
        100,
        86_400_000,
        Number.MAX_SAFE_INTEGER,
        Infinity,
      ]),
      [],
    );
  });
}
