import { assertEquals, assertThrows } from "@std/assert";
import { checkSize } from "../../../lib/protocols/raft/message_size.ts";
import { RpcError } from "../../../lib/util/errors.ts";

function refusal(nodeIds: string[]) {
  const node = { nodeIds, maxMessageBytes: 100 };
  const command = { session: "a/0", number: 0, settled: 0, command: 1 };
  return assertThrows(() => checkSize(node as never, command), RpcError);
}

Deno.test("message size: even a small command is checked against a low limit, with the longest node id", () => {
  const bytes = (...nodeIds: string[]) =>
    Number(/needs (\d+) bytes/.exec(refusal(nodeIds).message)![1]);
  // A message names each of its two nodes twice.
  assertEquals(bytes("a", "bb", "c") - bytes("a"), 4);
  assertEquals(refusal(["a"]).details, {});
});
