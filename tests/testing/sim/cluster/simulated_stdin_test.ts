import { assert, assertEquals } from "@std/assert";
import { toEnvelope } from "../../../../lib/testing/sim/cluster/envelope.ts";
import { SimulatedStdin } from "../../../../lib/testing/sim/cluster/simulated_stdin.ts";
import {
  envelope,
  FakePipesWorld,
  pendingRpc,
  ScriptedRandom,
} from "./fakes.ts";

/** By default, lines arrive whole and at once, and the limit is too high for padding. */
function setUp({ maxLineBytes = 1e6, crlf = false, mark = false } = {}) {
  const world = new FakePipesWorld();
  const random = new ScriptedRandom({ chances: [crlf, mark] });
  random.usually = true;
  const stdin = new SimulatedStdin(world, random, maxLineBytes);
  async function read(size = 100): Promise<string | null> {
    const buffer = new Uint8Array(size);
    const result = stdin.read(buffer);
    assert(stdin.completeRead());
    const count = await result;
    if (count === null) return null;
    return new TextDecoder("utf-8", { ignoreBOM: true }).decode(
      buffer.subarray(0, count),
    );
  }
  return { world, random, stdin, read };
}

Deno.test("SimulatedStdin: a read takes the bytes that fit, and null follows the last", async () => {
  const { world, stdin, read } = setUp({ mark: true });
  stdin.deliver(envelope("abc"));
  stdin.deliver(envelope("d"), "unterminated");
  stdin.close();
  assertEquals(
    [await read(5), await read(), await read()],
    ["\ufeffab", "c\nd", null],
  );
  assertEquals(world.transfers, ["read 5", "read 3", "read 0"]);
  assertEquals(world.wakes, 5);
});

Deno.test("SimulatedStdin: chunks keep their order, and a line counts once its last has arrived", async () => {
  const { world, random, stdin, read } = setUp();
  random.chances = [false, false, true, false]; // cut and delayed; whole and delayed
  random.ints = [1, 100, 50];
  stdin.deliver(envelope("abc"));
  stdin.deliver(envelope("d"));
  stdin.close();
  world.runTo(149);
  assertEquals([await read(), stdin.unreadLineCount], ["ab", 0]);
  const count = stdin.read(new Uint8Array(10));
  assertEquals(stdin.completeRead(), false);
  world.runTo(150);
  assertEquals(
    [stdin.completeRead(), await count, stdin.unreadLineCount],
    [true, 4, 2],
  );
});

Deno.test("SimulatedStdin: the node must get each line, without its final carriage return", () => {
  const { world, stdin } = setUp({ crlf: true });
  const first = envelope("a\rb");
  stdin.deliver(first);
  stdin.deliver(envelope("c"));
  assertEquals(stdin.consumeExpectedLine("a\rb"), first);
  stdin.consumeExpectedLine("x");
  assertEquals(stdin.consumeExpectedLine("y".repeat(201)), undefined);
  assertEquals(world.violations, [
    'the node got "x" from stdin instead of "c"',
    `the node got "${"y".repeat(200)}" from stdin instead of nothing`,
  ]);
});

Deno.test("SimulatedStdin: the process must skip a line beyond the limit, and report its start", () => {
  const { world, stdin } = setUp({ maxLineBytes: 120 });
  for (const length of [120, 121, 121]) {
    stdin.deliver(envelope("a".repeat(length)));
  }
  assertEquals([stdin.unreadLineCount, stdin.pendingSkipCount], [1, 2]);
  const start = "a".repeat(100);
  stdin.consumeExpectedSkip(`\ufeff${start}\r`);
  stdin.consumeExpectedSkip(`\r${start}`);
  stdin.consumeExpectedSkip("b");
  assertEquals(world.violations, [
    `the process skipped "\\r${start}" instead of "${start}"`,
    'the process skipped "b" instead of nothing',
  ]);
});

Deno.test("SimulatedStdin: a line that isn't UTF-8 arrives, but must be skipped", async () => {
  const { stdin, read } = setUp();
  stdin.deliver(envelope("ab", { garbled: true }));
  assertEquals(
    [await read(), stdin.unreadLineCount, stdin.pendingSkipCount],
    ["\ufffdb\n", 0, 1],
  );
});

Deno.test("SimulatedStdin: finds an unread reply by its id and sender", () => {
  const { stdin } = setUp();
  stdin.deliver(envelope("other"));
  stdin.deliver(
    toEnvelope({ src: "n1", dest: "n0", body: { type: "ok", in_reply_to: 7 } }),
  );
  const rpcs = [pendingRpc(7, "n1"), pendingRpc(8, "n1"), pendingRpc(7, "n2")];
  assertEquals(rpcs.map((rpc) => stdin.hasUnreadReply(rpc)), [
    true,
    false,
    false,
  ]);
});
