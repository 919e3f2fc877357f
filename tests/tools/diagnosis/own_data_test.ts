/** The evidence for a failure of a user's workload. */
import { assert, assertEquals } from "@std/assert";
import type { Workload } from "../../../lib/testing/maelstrom/workload.ts";
import { addWorkload } from "../../../lib/testing/maelstrom/workloads.ts";
import { listLossesAndRetries } from "../../../lib/tools/diagnosis/own_data.ts";
import { TestRun } from "../../../lib/tools/runner/run.ts";
import type { Script } from "../../../lib/tools/runner/script.ts";
import { findLeads } from "../../../lib/tools/source_lines/leads.ts";
import type { Failed } from "../../../lib/tools/diagnosis/examine.ts";
import { diagnosed, examined } from "../../support/diagnosis/diagnosed.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../../support/runner/fake_machine.ts";
import { optionsOf } from "../../support/runner/records.ts";

/** n1 has all data. n0 passes each request on, and repeats it every 100 ms. */
const forwards: FakeProgram = (node) => async ({ type, key }) => {
  if (node.id === "n1") return { value: 7 };
  for (;;) {
    const call = node.call("n1", { type, key });
    const reply = await Promise.race([call, node.sleep(100)]);
    if (reply) return { value: reply["value"] };
  }
};

const LOSES_FIRST_REPLY: Script["faults"] = [
  {
    kind: "partition",
    at: 0,
    until: 50,
    shape: "links",
    drops: { n0: ["n1"] },
  },
];

/** Plays a short run with some payments to n0. The finding names n0's final read of key "a", and all payments. */
async function play(
  count: number,
  program = forwards,
  members: Partial<Workload> = {},
  faults = LOSES_FIRST_REPLY,
) {
  const workload: Workload = {
    generate: () => ({ f: "pay", key: "a" }),
    request: ({ f, key }) => ({ type: f, key }),
    probe: (node) => [{ f: "ping", key: node === "n0" ? "b" : "a" }],
    final: () => [{ f: "audit", key: "a" }, { f: "list", key: "a" }],
    check(history) {
      const named = [
        history.find(({ f }) => f === "audit")!,
        ...history.filter(({ f }) => f === "pay"),
      ];
      const operations = named.map(({ index }) => index);
      const nodes = ["n0"];
      return [{ check: "sum", outcome: "fail", text: "", operations, nodes }];
    },
    ...members,
  };
  addWorkload("own.ts", { create: () => workload, isGyreOnly: true });
  const requests = Array.from({ length: count }, (_, seed) => (
    { atMs: 200 * seed, client: 0, seed }
  ));
  const options = optionsOf("-w echo --node-count 2", {
    workload: "own.ts",
    script: { requests, faults },
    timeLimitMs: 200 * count,
    recoveryMs: 10,
  });
  const test = new TestRun(options, fakeMachine(program), { print() {} });
  return { ...await test.run(), isShort: true as const };
}

async function storyOf(...args: Parameters<typeof play>) {
  return diagnosed(await play(...args)).diagnosis.story;
}

Deno.test("own data: a short run shows each loss with its retry, and no unrelated probe or final operation", async () => {
  const { arrows } = await storyOf(1);
  assertEquals(
    arrows.map(({ src, type, isLost, isProbe }) =>
      `${src.replace(/c\d+/, "client")} ${type}${isLost ? " lost" : ""}${
        isProbe ? " probe" : ""
      }`
    ),
    [
      ...["client pay", "n0 pay", "n1 pay_ok lost"],
      ...["n0 pay", "n1 pay_ok", "n0 pay_ok"],
      // This probe has the key of the failure, so it may be at fault.
      ...["client ping probe", "n1 ping_ok probe"],
      ...["client audit", "n0 audit", "n1 audit_ok", "n0 audit_ok"],
    ],
  );
});

Deno.test("own data: a probe is shown if the finding's operations have no key to compare with", async () => {
  const generate = () => ({ f: "pay" });
  const { arrows } = await storyOf(1, forwards, { generate });
  const probes = arrows.filter(({ isProbe, isReply }) => isProbe && !isReply);
  assertEquals(probes.map(({ dest }) => dest), ["n0", "n1"]);
});

Deno.test("own data: sixteen of a finding's operations are shown, and the others are counted", async () => {
  const { arrows, asides } = await storyOf(17);
  const requests = arrows.filter(({ src }) => src.startsWith("c"));
  assertEquals(requests.filter(({ isProbe }) => !isProbe).length, 16);
  assertEquals(asides.map(({ text }) => text), [
    "the check names 2 more operations, not shown",
  ]);
  // The loss and its retry still have room.
  assert(arrows.some(({ isLost }) => isLost));
});

Deno.test("own data: the blame passes to a peer only if the wrong reply is that peer's", async () => {
  const changesReply: FakeProgram = (node) => {
    const handle = forwards(node);
    return async (body, src) => ({ ...await handle(body, src), by: node.id });
  };
  const relayed = examined(await play(1, forwards, {}, []));
  assertEquals(relayed.blame?.node, "n1");
  assertEquals(relayed.filter.operations?.length, 2);
  const changed = examined(await play(1, changesReply, {}, []));
  assertEquals(changed.blame?.node, "n0");
});

Deno.test("own data: the blame stays with a node that has missed a reply", async () => {
  assertEquals(examined(await play(1)).blame?.node, "n0");
});

Deno.test("own data: each call is shown or counted once, and different values are never folded", async () => {
  const values = [1, 2, 3, 3, 4, 5];
  const writes: FakeProgram = (node) => async ({ type }) => {
    for (const value of type === "pay" ? values : []) {
      await node.call("lin-kv", { type: "write", key: "a", value });
    }
    return {};
  };
  const { marks, table } = examined(await play(1, writes, {}, []));
  const represented = marks.flatMap(({ m, alike = [] }) => {
    const { body } = table.at(m)!;
    return body.type === "write" ? [m, ...alike].map(() => body["value"]) : [];
  });
  assertEquals(represented.toSorted(), values);
});

Deno.test("own data: the first lead is the code that waited for the lost reply", async () => {
  const [lead] = findLeads(examined(await play(1)) as Failed);
  assert(typeof lead === "object" && "verb" in lead);
  const { verb, message: { src, body } } = lead;
  assertEquals([verb, src, body.type], ["awaited", "n0", "pay"]);
});

Deno.test("own data: the retry of a lost exchange is the next call with the same content", async () => {
  const asksTwice: FakeProgram = (node) => async ({ type }) => {
    if (node.id === "n1" || type !== "pay") return {};
    for (const value of [1, 2, 1, 1]) {
      await Promise.race([node.call("n1", { type, value }), node.sleep(100)]);
    }
    return {};
  };
  const { table } = examined(await play(1, asksTwice));
  const calls = table.internal.filter(({ src }) => src === "n0");
  assertEquals(
    listLossesAndRetries(table).map(([m]) => m),
    [calls[0]!.m, calls[2]!.m],
  );
});
