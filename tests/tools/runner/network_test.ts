/** The network of `gyre test` reads, numbers and delays messages as Maelstrom does. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { maelstromServices } from "../../../lib/testing/maelstrom/services.ts";
import type { Coverage } from "../../../lib/tools/languages/runtime.ts";
import { MessageLog } from "../../../lib/tools/runner/message_log.ts";
import {
  type Rejection,
  TestNetwork,
} from "../../../lib/tools/runner/network.ts";
import { askOnce } from "../../../lib/tools/runner/set_up.ts";
import { blameThreads } from "../../../lib/tools/runner/threads/collisions.ts";
import { Random } from "../../../lib/util/random.ts";
import { ManualScheduler } from "../../support/runner/manual_scheduler.ts";

function setUp(meanMs = 0) {
  const time = new ManualScheduler();
  const rejections: Rejection[] = [];
  /** The lines that n1 gets, and their times in ms. */
  const got: [number, string][] = [];
  const log = new MessageLog();
  const random = new Random(1, "test");
  const network = new TestNetwork(["n0", "n1"], {
    ...{ time, random, services: maelstromServices(random) },
    latency: { distribution: "constant", meanMs },
    onSend: (message) => log.add(message),
    onArrive() {},
    onRejection: (one) => rejections.push(one),
  });
  network.started("n1", (line) => got.push([time.nowUs() / 1000, line]));
  return { time, network, rejections, got, log };
}

const from = (src: string, dest: string, body: string) =>
  `{"src":"${src}","dest":"${dest}","body":${body}}`;

Deno.test("network: a node gets each message with an id, and its numbers unchanged", () => {
  const { network, got, rejections } = setUp();
  const body = '{"a":1.0,"b":[12345678901234567890,0.5],"c":"1.0"}';
  network.fromNode(
    "n0",
    `{"id": 7, "src": "n0", "dest": "n1", "body": ${body}}`,
  );
  network.fromNode("n0", '{"src":"n0","dest":"n1"}');
  assertEquals(got.map(([, line]) => line), [
    `{"id":0,"src":"n0","dest":"n1","body":${body}}`,
    '{"id":1,"src":"n0","dest":"n1","body":{}}',
  ]);
  assertEquals(rejections, []);
});

Deno.test("network: after a line that Maelstrom rejects, a node's output is ignored", () => {
  for (
    const [line, reason] of [
      ["", "an empty line"],
      ["got an echo", "print logs to stderr"],
      ["[1]", "print logs to stderr"],
      ["{", "on one line"],
      ['{"src":n0}', "invalid JSON. "],
      ["\ufeff" + from("n0", "n1", "{}"), "byte order mark"],
      ["{'src': 'n0'}", "lack the double quotes"],
      [JSON.stringify(from("n0", "n1", "{}")), "encoded as JSON twice"],
      ['{"src":"n0"}', "without 'dest'"],
      ['{"src":"n0","dest":"n1","id":null}', "'id' is not an integer"],
      ['{"src":"n0","dest":"n1","id":1.0}', "'id' is not an integer"],
      ['{"src":"n0","dest":"n1","Body":{}}', "'Body' beside 'src'"],
      [from("n0", "n1", "1.0"), "'body' is not an object"],
      [from("n0", "n9", "{}"), "does not exist"],
    ] as const
  ) {
    const { network, got, rejections } = setUp();
    network.fromNode("n0", line);
    network.fromNode("n0", from("n0", "n1", "{}"));
    assertStringIncludes(rejections[0]!.text, reason);
    assertEquals(got, []);
  }
});

Deno.test("network: text after a message is dropped, with a warning", () => {
  const { network, got, rejections } = setUp();
  network.fromNode(
    "n0",
    from("n0", "n1", '{"a":"}"}') + from("n0", "n1", "{}"),
  );
  assertEquals([got.length, network.isIgnored("n0")], [1, false]);
  assertEquals(rejections.map(({ kind }) => kind), ["misread-output"]);
});

const TELL = from("n0", "n1", '{"type":"tell"}');

/** Returns the texts of the rejections after n0 has printed some lines. */
function rejectionsOf(lines: string[], coverage?: Partial<Coverage>): string[] {
  const { network, rejections } = setUp();
  for (const line of lines) network.fromNode("n0", line);
  const run = { rejections, coverage: coverage && [coverage as Coverage] };
  return blameThreads(run).map(({ text }) => text);
}

Deno.test("network: a second message on a line is told from other text, even from JSON", () => {
  const firstAfter = (rest: string) => rejectionsOf([TELL + rest, ""])[0]!;
  assertStringIncludes(firstAfter(TELL), "2 messages on one line");
  assertStringIncludes(
    firstAfter(` ${TELL}${TELL}done`),
    "3 messages on one line",
  );
  assertStringIncludes(rejectionsOf([TELL + TELL])[0]!, "with its line break");
  for (const text of ["done", '{"level":"info"}', `sending ${TELL}`]) {
    assertStringIncludes(firstAfter(text), "and logs to stderr");
  }
});

Deno.test("network: threads are blamed for a shared line only if its line break comes later, and the node may have threads", () => {
  const blames = (lines: string[], coverage?: Partial<Coverage>) =>
    rejectionsOf([TELL + TELL, ...lines], coverage)[0]?.includes("threads");
  assertEquals(blames([""]), true);
  assertEquals(blames([TELL, "\r"]), true);
  assertEquals(blames([""], { machine: "traced", hasThreads: true }), true);
  assertEquals(blames([""], { machine: "traced", hasThreads: false }), false);
  assertEquals(blames([""], { machine: "wasm", hasThreads: false }), true);
  assertEquals(blames([TELL]), false);
  assertEquals(blames(["done"]), false);
});

Deno.test("network: an empty line after a shared one gets no advice of its own", () => {
  const lastOf = (...lines: string[]) => rejectionsOf(lines).at(-1)!;
  assertStringIncludes(lastOf(TELL + TELL, ""), "after a line with several");
  assertStringIncludes(lastOf(TELL + TELL, "done"), "text to stdout");
  assertStringIncludes(lastOf(TELL, ""), "exactly one line break");
});

Deno.test("network: services tell 1.0 from 1, and keep large integers", () => {
  const { network, got } = setUp();
  for (
    const [value, old] of [
      ["1.0", "1"],
      ["9007199254740993", "9007199254740992"],
    ]
  ) {
    network.fromNode(
      "n1",
      from("n1", "lin-kv", `{"type":"write","key":0,"value":${value}}`),
    );
    network.fromNode(
      "n1",
      from("n1", "lin-kv", `{"type":"cas","key":0,"from":${old},"to":2}`),
    );
    assertStringIncludes(
      got.at(-1)![1],
      `"current value ${value} is not ${old}"`,
    );
  }
});

Deno.test("network: a client's request waits behind the next message of a node, but not behind later ones", async () => {
  const { network, got, time } = setUp(100);
  const client = network.connect(() => {});
  const send = (ms: number, src: string) =>
    time.schedule(
      ms * 1000,
      () => network.send({ src, dest: "n1", body: { type: "x" } }),
    );
  for (
    const [ms, src] of [
      [0, "n0"],
      [10, "n0"],
      [20, client],
      [200, client],
    ] as const
  ) send(ms, src);
  await time.runUntil(() => false);
  assertEquals(got.map(([ms, line]) => `${ms} ${JSON.parse(line).src}`), [
    "100 n0",
    "100 c0",
    "110 n0",
    "200 c0",
  ]);
});

Deno.test("set-up: an error may lack its code and its text", async () => {
  const { network, time } = setUp();
  const asked = askOnce(network, time, "n1", { type: "init" });
  network.fromNode("n1", from("n1", "c0", '{"type":"error","in_reply_to":1}'));
  assertEquals(
    await asked.catch(({ message }) => message),
    'n1 replied to "init" with error (no code)',
  );
});

Deno.test("network: the first messages to nodes, and flat ones, keep their bodies if their numbers are plain", () => {
  const { network, log } = setUp();
  network.fromNode("n0", from("n0", "n1", '{"a":1}'));
  network.fromNode("n0", from("n0", "n1", '{"a":1.0}'));
  network.fromNode("n0", from("n0", network.connect(() => {}), '{"a":[1]}'));
  network.send({ src: "c0", dest: "n1", body: { type: "read" } });
  network.fromNode("n0", from("n0", "n1", `{"a":"${"x".repeat(1e7)}"}`));
  assertEquals(
    log.kept.map(({ body }) => body && JSON.stringify(body).slice(0, 20)),
    ['{"a":1}', undefined, undefined, '{"type":"read"}', undefined],
  );
});
