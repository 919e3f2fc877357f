/** The words for lines that the network rejects. */
import { assertEquals } from "@std/assert";
import {
  type Rejection,
  TestNetwork,
} from "../../../lib/tools/runner/network.ts";
import { Random } from "../../../lib/util/random.ts";
import { ManualScheduler } from "../../support/runner/manual_scheduler.ts";

/** Returns the rejection of a line from n0, if c0 is gone and c1 isn't. */
function rejectionOf(line: string, isGyreOnlyWorkload = false) {
  const rejections: Rejection[] = [];
  const network = new TestNetwork(["n0"], {
    time: new ManualScheduler(),
    random: new Random(0, ""),
    latency: { distribution: "constant", meanMs: 0 },
    services: {},
    isGyreOnlyWorkload,
    onSend() {},
    onRejection: (rejection) => rejections.push(rejection),
  });
  network.disconnect(network.connect(() => {}), "it left");
  network.connect(() => {});
  network.fromNode("n0", line);
  return rejections[0];
}

const lineOf = (src: string, dest: string, fields = '"type":"a"') =>
  `{"src":"${src}","dest":"${dest}","body":{${fields}}}`;

Deno.test("a rejection says what Maelstrom would do, unless only Gyre has the workload or the limit", () => {
  assertEquals(
    rejectionOf(lineOf("x", "c1"))?.text,
    "n0 printed a message whose 'src' is 'x' instead of 'n0'. Maelstrom ignores all later output of n0",
  );
  assertEquals(
    rejectionOf(lineOf("n0", "x"), true)?.text,
    "n0 printed a message to 'x', which does not exist",
  );
  const { text, line } = rejectionOf("[".repeat(1001))!;
  assertEquals(
    [text, line.length],
    [
      "n0 printed JSON that is nested more than 1000 levels deep. That is Gyre's limit, and it ignores the node's later output",
      1000,
    ],
  );
});

Deno.test("a message to a client that is gone names it, and a second init_ok has its own words", () => {
  assertEquals(rejectionOf(lineOf("n0", "c0")), {
    goneClient: "c0",
    atUs: 0,
    kind: "invalid-output",
    nodes: ["n0"],
    text:
      "n0 printed a message to c0, which is gone: it left. Maelstrom ignores all later output of n0",
    line: '{"src":"n0","dest":"c0","body":{"type":"a"}}',
  });
  assertEquals(rejectionOf(lineOf("n0", "c0", '"type":"init_ok"')), {
    goneClient: "c0",
    pitfall: "secondInit",
    atUs: 0,
    kind: "invalid-output",
    nodes: ["n0"],
    text:
      `n0 printed a second "init_ok": it answered "init" twice. Maelstrom only sometimes notices, and then ignores the node's later output`,
    line: '{"src":"n0","dest":"c0","body":{"type":"init_ok"}}',
  });
});

Deno.test("a reply to 1.0 is misread only by a client", () => {
  assertEquals(
    rejectionOf(lineOf("n0", "c1", '"in_reply_to":1.0'))?.text,
    "n0 printed a reply whose 'in_reply_to' is 1.0, which no client recognizes: send it as an integer",
  );
  assertEquals(rejectionOf(lineOf("n0", "n0", '"in_reply_to":1.0')), undefined);
});
