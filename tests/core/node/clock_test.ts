import { Node, retry, type RetryOptions } from "../../../lib/mod.ts";
import { assertEquals, assertRejects, assertThrows } from "@std/assert";

/** A string in place of a number of ms, as read from the environment or JSON. */
const text = "500" as unknown as number;

Deno.test("a string as duration throws a RangeError that shows the string", async () => {
  const node = new Node();
  node.connect({ send: () => {} });
  node.receive(
    '{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}',
  );
  for (
    const use of [
      () => new Node({ rpcTimeoutMs: text }),
      () => new Node({ inputGraceMs: text }),
      () => new Node({ reapIntervalMs: text }),
      () => new Node({ maxPending: text }),
      () => node.rpc("n2", { type: "x" }, () => {}, { timeoutMs: text }),
      () => node.rpc("n2", { type: "x" }, () => {}, { deadline: text }),
      () => node.every(text, () => {}),
      () => node.after(text, () => {}),
    ]
  ) assertThrows(use, RangeError, 'got "500"');
  const attempt = () => Promise.resolve();
  const options: RetryOptions[] = [{ totalMs: text }, { deadline: text }];
  for (
    const use of [
      () => node.sleep(text),
      () => node.close(text),
      ...options.map((options) => () => retry(node, attempt, options)),
    ]
  ) await assertRejects(use, RangeError, 'got "500"');
  assertEquals(node.pendingCount, 0);
  await node.close();
});
