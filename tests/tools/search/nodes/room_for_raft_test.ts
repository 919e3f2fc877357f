import { assertEquals } from "@std/assert";
import { type AnyNode, echo, linKv } from "../../../../lib/mod.ts";
import { plan } from "../../../../lib/tools/search/nodes/plan.ts";
import { withRoomForRaft } from "../../../../lib/tools/search/nodes/room_for_raft.ts";

const TIGHT = { maxLineBytes: 70_000, maxOutputBytes: 2048 };

Deno.test("only nodes with a replica get more than a tight output buffer", async () => {
  const bytesFor = async (setUp: (node: AnyNode) => void, bytes?: object) =>
    (await withRoomForRaft({ seed: 1, setUp, bytes })).bytes;
  const withReplica = (node: AnyNode) => linKv(node);
  assertEquals(await bytesFor(withReplica, TIGHT), {
    ...TIGHT,
    maxOutputBytes: 524_288,
  });
  assertEquals(await bytesFor(withReplica), undefined);
  assertEquals(await bytesFor(echo, TIGHT), TIGHT);
  assertEquals(await bytesFor(() => JSON.parse(""), TIGHT), TIGHT);
});

Deno.test("no seed gives a user's replica a tight output buffer", async () => {
  const library = new URL("../../../../lib/mod.ts", import.meta.url);
  const source =
    `import { linKv } from "${library}"; export default (node) => linKv(node);`;
  const node = `data:text/javascript,${encodeURIComponent(source)}`;
  for (let seed = 1; seed <= 8; seed++) {
    const { options } = await plan({
      seed,
      node,
      workload: "echo",
      bytes: true,
    });
    assertEquals(options.bytes?.maxOutputBytes, 524_288);
  }
});
