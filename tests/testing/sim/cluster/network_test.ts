import { assertEquals } from "@std/assert";
import { findReplyIn } from "../../../../lib/core/rpc/reply_finder.ts";
import { Network } from "../../../../lib/testing/sim/cluster/network.ts";
import { ScriptedRandom } from "./fakes.ts";

const WINDOW = { at: 0, until: 1 };

Deno.test("Network: corrupts a line with junk, a numeric type or a cut", () => {
  const garble = (line: string, ints: number[]) =>
    new Network(new ScriptedRandom({ ints })).garble(line);
  const line = '{"body":{"type":"read"}}';
  assertEquals(garble(line, [0]), `\u0000\ufffd${line}`);
  assertEquals(garble(line, [1]), '{"body":{"type":7}}');
  const reply = '{"src":"a","body":{"type":"b","in_reply_to":1}}';
  assertEquals(findReplyIn(garble(reply, [1])), undefined);
  assertEquals(garble(line, [2, 3]), '{"b');
  assertEquals(garble('{"body":{}}', [1, 3]), '{"b');
});

Deno.test("Network: a slow link delays one direction up to a limit, and never speeds it up", () => {
  const network = new Network(new ScriptedRandom(), {
    latency: { distribution: "constant", meanMs: 2 },
  });
  network.begin({ kind: "slow", ...WINDOW, src: "n0", dest: "n1", factor: 3 });
  const latency = (src: string, dest: string, maxUs = Infinity) =>
    network.drawLatencyUs(src, dest, "cluster", maxUs);
  assertEquals(
    [latency("n0", "n1"), latency("n0", "n2"), latency("n2", "n1")],
    [6000, 2000, 2000],
  );
  assertEquals(
    [latency("n0", "n1", 5000), latency("n0", "n1", 0)],
    [5000, 2000],
  );
});

Deno.test("Network: reordering adds up to 20 latencies of at least 1 ms, except for clients", () => {
  const slowest = (meanMs: number, src: string) => {
    const random = new ScriptedRandom({ chances: [true], ints: [Infinity] });
    const network = new Network(random, {
      latency: { distribution: "constant", meanMs },
    });
    network.begin({ kind: "reordering", ...WINDOW, probability: 1 });
    return network.drawLatencyUs(
      src,
      "n1",
      src === "c1" ? "client" : "cluster",
      0,
    );
  };
  assertEquals(
    [slowest(0, "n0"), slowest(2, "n0"), slowest(2, "c1")],
    [19_999, 41_999, 0],
  );
});

Deno.test("Network: a partition separates only the receivers that it lists", () => {
  const network = new Network(new ScriptedRandom());
  network.begin({
    kind: "partition",
    ...WINDOW,
    shape: "links",
    drops: { n1: ["n0"] },
  });
  assertEquals(
    ["n1", "n2", "constructor"].map((dest) => network.separates("n0", dest)),
    [true, false, false],
  );
});
