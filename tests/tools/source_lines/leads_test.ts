/** The order in which the steps of a failure lead to code. */
import { assertEquals } from "@std/assert";
import { findLeads } from "../../../lib/tools/source_lines/leads.ts";
import type { FakeProgram } from "../../support/runner/fake_machine.ts";
import {
  BROADCAST,
  COUNTER,
  ignoresPeers,
  neverTells,
  observe,
  overwrites,
} from "../../support/source_lines/observed.ts";

/** Returns each kind of lead once, in the order of its first appearance. */
async function leadsOf(args: string, program: FakeProgram): Promise<string> {
  const leads = findLeads(await observe(args, program)).map((lead) => {
    if (typeof lead === "string") return lead;
    if ("name" in lead) return lead.name;
    return "place" in lead
      ? `line ${lead.place.line}`
      : `${lead.verb} ${lead.message.body.type}`;
  });
  return [...new Set(leads)].join(", ");
}

Deno.test("leads: if nodes never send, the senders, the write and the set-up are suspects, but the read is not", async () => {
  assertEquals(
    await leadsOf(BROADCAST, neverTells),
    "senders, handled broadcast, background, handled topology, handled init, could-send read, sent broadcast_ok, sent broadcast",
  );
});

Deno.test("leads: if a value has reached its node, the handler that got it comes first", async () => {
  assertEquals(
    await leadsOf(BROADCAST, ignoresPeers),
    "handled tell, handled read, sent read_ok, sent read, sent broadcast, handled broadcast, sent broadcast_ok, sent tell, background",
  );
});

Deno.test("leads: a wrong use of a store leads only to its calls and their request", async () => {
  assertEquals(await leadsOf(COUNTER, overwrites), "sent write, handled add");
});

Deno.test("leads: a wrong sum leads to the writers first only if the read repeats the store", async () => {
  const counter = (added: number, reported: number): FakeProgram => (node) => {
    let own = 0;
    const read = async (key: string) =>
      (await node.call("lin-kv", { type: "read", key })).value ?? 0;
    return async ({ type, delta }) => {
      if (type === "read") {
        return { value: await read("n0") + await read("n1") + reported };
      }
      own += delta + added;
      await node.call("lin-kv", { type: "write", key: node.id, value: own });
      return {};
    };
  };
  assertEquals(
    await leadsOf(COUNTER, counter(1000, 0)),
    "handled add, background, handled read, sent read_ok, sent read, sent write, sent write_ok, sent add",
  );
  assertEquals(
    await leadsOf(COUNTER, counter(0, 1000)),
    "handled read, sent read_ok, sent read, sent write, sent write_ok, sent add, handled add, background",
  );
});

Deno.test("leads: an unanswered request of the set-up leads to its handler, and to the main loop", async () => {
  const program: FakeProgram = (node) => {
    const { print } = node;
    node.print = (message) =>
      message["body"].type === "topology_ok" || print(message);
    return () => ({});
  };
  assertEquals(
    await leadsOf(BROADCAST, program),
    "handled topology, sent topology, loop",
  );
});

Deno.test("leads: a refusal leads to the line that sent it, before the handler", async () => {
  assertEquals(
    await leadsOf(
      "1 --time-limit 1",
      () => () => ({ type: "error", code: 10 }),
    ),
    "sent error, handled echo, sent echo",
  );
});

Deno.test("leads: wrong output leads only to its handler, unless it is only late, or the failure is another", async () => {
  const run = await observe(BROADCAST, () => () => ({ type: "wrong" }));
  const [rejection] = run.result.rejections;
  const count = (symptoms: object, changes = {}) =>
    findLeads({
      ...run,
      symptoms: { ...run.symptoms, ...symptoms },
      result: { ...run.result, rejections: [{ ...rejection!, ...changes }] },
    }).length;
  assertEquals(count({}), 1);
  const others = [
    count({ isFlood: true }),
    count({ isSlow: true }),
    count({}, { goneClient: "c1" }),
  ];
  assertEquals(others.map((leads) => leads > 1), [true, true, true]);
});
