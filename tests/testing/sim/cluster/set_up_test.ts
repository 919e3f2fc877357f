import { assertEquals } from "@std/assert";
import { SetUp } from "../../../../lib/testing/sim/cluster/set_up.ts";
import type { Body } from "../../../../lib/testing/sim/mod.ts";
import { FakeTime } from "./fakes.ts";

/** Starts n0 and n1, which get `init` from c00 and c01. */
function start({ paused = "" } = {}) {
  const time = new FakeTime();
  const events: unknown[] = [];
  const setUp = new SetUp(
    {
      sendRequest: ({ src, dest, body }) =>
        events.push(`${src} ${dest} ${body.type}`),
      onReady: () => events.push("ready"),
      onFailure: (text, node, facts) => events.push({ text, node, ...facts }),
      scheduleAfter: (us, fn) => time.schedule(time.us + us, fn),
      wasPaused: (node) => node === paused,
    },
    ["n0", "n1"],
    { type: "topology" },
    {},
  );
  setUp.onProcessStart("n0");
  setUp.onProcessStart("n1");
  assertEquals(events.splice(0), ["c00 n0 init", "c01 n1 init"]);
  /** Returns the events that a reply causes. */
  function reply(src: string, dest: string, body: Body): unknown[] {
    setUp.receive({ src, dest, body: { in_reply_to: 1, ...body } });
    return events.splice(0);
  }
  return { time, events, setUp, reply };
}

Deno.test("SetUp: each round waits for all nodes, and a restarted node gets only init", () => {
  const { time, events, setUp, reply } = start();
  assertEquals(reply("n0", "c00", { type: "init_ok" }), []);
  assertEquals(reply("n1", "c01", { type: "init_ok" }), [
    "c02 n0 topology",
    "c03 n1 topology",
  ]);
  assertEquals(reply("n0", "c02", { type: "topology_ok" }), []);
  assertEquals(setUp.isReady("n0"), false);
  assertEquals(reply("n1", "c03", { type: "topology_ok" }), ["ready"]);
  assertEquals(reply("n1", "c03", { type: "topology_ok" }), []);
  setUp.onProcessStart("n0");
  time.runTo(10_000_000);
  assertEquals(
    [events.splice(0), setUp.isReady("n0")],
    [[
      "c04 n0 init",
      "c05 n0 init",
    ], false],
  );
  assertEquals(reply("n0", "c05", { type: "init_ok" }), []);
  assertEquals([setUp.isReady("n0"), time.queue.size], [true, 0]);
});

Deno.test("SetUp: at the first start, only a node that was paused is asked again", () => {
  const { time, events } = start({ paused: "n1" });
  time.runTo(10_000_000);
  assertEquals(events, ["c02 n1 init"]);
});

Deno.test("SetUp: ignores replies to other requests", () => {
  const { reply } = start();
  assertEquals(reply("n0", "c01", { type: "error" }), []);
  assertEquals(reply("n9", "c00", { type: "error" }), []);
  assertEquals(reply("n0", "c00", { type: "error", in_reply_to: 2 }), []);
});

Deno.test("SetUp: reports errors and replies of the wrong type", () => {
  const cases: [Body, kind: string, ending: string][] = [
    [{ type: "ok" }, "no-set-up", '"ok" instead of "init_ok"'],
    [{ type: "error" }, "no-set-up", "error (no code): (no text)"],
    [
      { type: "error", code: 10, text: "no" },
      "unsupported",
      `error 10: no. This workload's nodes must reply to it, even if they don't need it: node.on("init", () => ({}))`,
    ],
  ];
  for (const [body, kind, ending] of cases) {
    const text = `n0 replied to "init" with ${ending}`;
    assertEquals(start().reply("n0", "c00", body), [{
      text,
      node: "n0",
      kind,
      type: "init",
    }]);
  }
});

Deno.test("SetUp: blames a silent handler only for the latest request, and only without a reply", () => {
  const { setUp } = start();
  const request = { src: "c00", type: "init", msgId: 1 };
  const missing = 'n0 has not replied to "init"';
  setUp.onRequestHandled("n0", request, "returned nothing");
  assertEquals(
    setUp.describeMissingReply("n0"),
    `${missing}: the handler of "init" returned nothing`,
  );
  setUp.onRequestHandled("n0", request, "replied");
  assertEquals(setUp.describeMissingReply("n0"), missing);
  setUp.onRequestHandled("n0", request, "returned nothing");
  setUp.onProcessStart("n0");
  setUp.onRequestHandled("n0", request, "returned nothing");
  assertEquals(setUp.describeMissingReply("n0"), missing);
});
