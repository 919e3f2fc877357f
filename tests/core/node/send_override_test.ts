import {
  assert,
  assertEquals,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import fc from "../../support/fast_check.ts";
import { cycle } from "../../support/unsendable.ts";
import { Node, type SendBody } from "../../../lib/mod.ts";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";

type Send = (dest: string, body: SendBody) => number;
type Override = (send: Send, dest: string, body: SendBody) => unknown;

/** Creates an initialized subclass whose `send` calls `override`. */
function setUp(override: Override) {
  class Overriding extends Node {
    override send(dest: string, body: SendBody): number {
      override((dest, body) => super.send(dest, body), dest, body);
      return -1;
    }
  }
  const clock = new VirtualClock();
  const warnings: string[] = [];
  const node = new Overriding({
    firstMsgId: 0,
    clock,
    log: (level, text) => level === "warn" && warnings.push(text),
  });
  const sent: { dest: string; body: SendBody }[] = [];
  node.connect({ send: (line) => sent.push(JSON.parse(line)) });
  const init = { type: "init", node_id: "n1", node_ids: ["n1", "n2"] };
  node.receive(JSON.stringify({ src: "c0", dest: "n1", body: init }));
  /** Answers each request that has left, with the number in its field `n`. */
  function answer(): void {
    for (const { dest, body: { msg_id, n } } of sent.splice(0)) {
      if (msg_id === undefined) continue;
      const body = { type: "ok", in_reply_to: msg_id, n };
      node.receive(JSON.stringify({ src: dest, dest: "n1", body }));
    }
  }
  const ids = () => sent.map(({ body }) => body.msg_id);
  return { node, clock, sent, answer, ids, warnings };
}

Deno.test("RPCs that an override drops have different ids, and each times out", () => {
  const { node, clock } = setUp(() => {});
  const codes: unknown[] = [];
  const ask = () => node.rpc("n2", { type: "a" }, (e) => codes.push(e?.code));
  assertEquals([ask(), ask()], [0, 1]);
  clock.advance(2000);
  assertEquals(codes, [0, 0]);
});

const STEPS = ["pass", "copy", "delay", "delay a copy", "throw"] as const;

const CALLS = fc.array(fc.record({
  isRpc: fc.boolean(),
  hasSignal: fc.boolean(),
  // No step drops the message, and several repeat it.
  steps: fc.array(fc.constantFrom(...STEPS), { maxLength: 3 }),
  waitMs: fc.constantFrom(0, 1, 30),
}));

Deno.test("whatever an override drops, delays, repeats or throws, each callback runs once, with its own reply", async () => {
  await fc.assert(fc.property(CALLS, (calls) => {
    const { node, clock, sent, answer } = setUp((send, dest, body) => {
      for (const step of calls[body.n]!.steps) {
        if (step === "throw") throw new Error("planned");
        const passed = step.endsWith("copy") ? { ...body } : body;
        if (step.startsWith("delay")) node.after(20, () => send(dest, passed));
        else send(dest, passed);
      }
    });
    const outcomes = calls.map((): unknown[] => []);
    const ids: number[] = [];
    const { signal } = new AbortController();
    for (const [n, { isRpc, hasSignal, waitMs }] of calls.entries()) {
      const body = { type: "ask", n };
      try {
        if (isRpc) {
          const id = node.rpc("n2", body, (error, reply) => {
            outcomes[n]!.push(error ? "timeout" : reply!.n);
          }, hasSignal ? { signal } : {});
          ids.push(id);
        } else node.send("n2", body);
      } catch {
        outcomes[n]!.push("thrown");
      }
      clock.advance(waitMs);
    }
    clock.advance(20);
    for (const { body } of sent) {
      assert(calls[body.n]!.isRpc || body.msg_id === undefined);
    }
    answer();
    clock.advance(2000);
    const expected = calls.map(({ isRpc, steps }, n) => {
      if (steps.includes("throw")) return ["thrown"];
      if (!isRpc) return [];
      return steps.length === 0 ? ["timeout"] : [n];
    });
    assertEquals(outcomes, expected);
    assertEquals(new Set(ids).size, ids.length);
    assertEquals([node.pendingCount, clock.timers], [0, 0]);
  }));
});

Deno.test("an override that builds a new body keeps the id, but only for its first message to that node", () => {
  const { node, ids, warnings } = setUp((send, dest, body) => {
    send("n3", { type: "audit" });
    send(dest, structuredClone(body));
    send(dest, { type: "flush" });
  });
  const id = node.rpc("n2", { type: "ask" }, () => {});
  assertEquals([ids(), warnings], [[undefined, id, undefined], []]);
});

Deno.test("an override gets a warning if a message ahead of the request was taken for it", () => {
  const { node, ids, warnings } = setUp((send, dest, body) => {
    if (body.type === "second") send(dest, { type: "note" });
    send(dest, body);
    send(dest, body);
  });
  node.rpc("n2", { type: "first" }, () => {});
  assertEquals(warnings, []);
  node.rpc("n2", { type: "second" }, () => {});
  assertEquals([ids(), warnings.length], [[0, 0, 1, 1, 1], 1]);
  assertStringIncludes(warnings[0]!, "pass the request on first");
});

Deno.test("with `mayForward`, a new body keeps the id on its way to another node", () => {
  const { node, ids } = setUp((send, _, body) =>
    send("n3", { type: "via", body })
  );
  const id = node.rpc("n2", { type: "ask" }, () => {}, { mayForward: true });
  assertEquals(ids(), [id]);
});

Deno.test("an override may send an RPC of its own before it passes a request on", () => {
  const { node, sent } = setUp((send, dest, { type }) => {
    if (type === "outer") node.rpc(dest, { type: "inner" }, () => {});
    send(dest, { type });
  });
  node.rpc("n2", { type: "outer" }, () => {});
  assertEquals(sent.map(({ body }) => body), [
    { type: "inner", msg_id: 1 },
    { type: "outer", msg_id: 0 },
  ]);
});

Deno.test("a request that can't be sent frees its id, as without an override", () => {
  const { node, clock } = setUp((send, dest, body) => send(dest, body));
  assertThrows(
    () => node.rpc("n2", { type: "a", n: cycle() }, () => {}),
    TypeError,
  );
  assertEquals([node.pendingCount, clock.timers], [0, 0]);
  assertEquals(node.rpc("n2", { type: "b" }, () => {}), 0);
});

Deno.test("an override that passes a request on gets the RPC's id from super.send", () => {
  const returned: number[] = [];
  const { node } = setUp((send, dest, body) => returned.push(send(dest, body)));
  node.send("n2", { type: "tell" });
  const id = node.rpc("n2", { type: "ask" }, () => {});
  assertEquals([id, returned], [1, [0, 1]]);
});
