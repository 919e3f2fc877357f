/** The messages that lead to a wrong result, in nodes whose failures have no proven cause. */
import { doesNotMatch, match } from "node:assert";
import { diagnosed } from "../../../support/diagnosis/diagnosed.ts";
import { assertEquals } from "@std/assert";
import type { Mark } from "../../../../lib/testing/causes/pointers.ts";
import { buildCase } from "../../../../lib/tools/diagnosis/case.ts";
import { containsUnderKey } from "../../../../lib/testing/causes/messages/relevance.ts";
import { tableOf } from "../../../../lib/tools/runner/trace.ts";
import type { FakeProgram } from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";

const COUNTER = "4 --time-limit 2 --rate 20 --recovery-time 1";

/** A counter that sends each delta to its peers some number of times. */
const sendsDeltas = (times: number, factor = 1): FakeProgram => (node) => {
  const seen = new Map<string, number>();
  return ({ type, delta, id = `${node.id} ${seen.size}` }) => {
    if (type === "read") {
      return { value: [...seen.values()].reduce((a, b) => a + factor * b, 0) };
    }
    seen.set(id, delta);
    if (type !== "add") return new Promise(() => {});
    for (let i = 0; i < times; i++) {
      for (const peer of node.peers) {
        node.send(peer, { type: "bump", delta, id });
      }
    }
    return {};
  };
};

Deno.test("trail: lost messages are shown if their copies were lost, too", async () => {
  const twice = await testProgram(COUNTER, sendsDeltas(2));
  match(twice.text, /bump .*\s+← lost, and \d+ more like it/);
  match(twice.text, /4 "bump" messages to n0 were lost. .* the missing 4/);
  doesNotMatch(twice.text, /arrived twice/);
});

Deno.test("trail: losses are not shown beside a sum that is too large", async () => {
  const { text } = await testProgram(COUNTER, sendsDeltas(1, 9));
  match(text, /← only \d+ had been added/);
  doesNotMatch(text, /lost/);
});

Deno.test("trail: a wrong sum shows the calls of its read, and a write from the background", async () => {
  const { text } = await testProgram(COUNTER, (node) => {
    let own = 0;
    (async () => {
      for (;;) {
        await node.sleep(700);
        await node.call("lin-kv", {
          type: "write",
          key: node.id,
          value: own - 1,
        });
      }
    })();
    return async ({ type, delta }) => {
      if (type === "add") return (own += delta, {});
      let value = 0;
      for (const key of [node.id, ...node.peers]) {
        value += (await node.call("lin-kv", { type: "read", key })).value ?? 0;
      }
      return { value: Math.max(0, value) };
    };
  });
  match(text, /→ lin-kv +read "n2": \d+/);
  match(text, /n2 → lin-kv +write "n2"/);
});

Deno.test("trail: many similar calls are folded, and those for other keys are left out", async () => {
  const { text } = await testProgram(
    "5b --time-limit 0.1",
    (node) => async ({ type, key }) => {
      if (type !== "send") {
        return type === "poll"
          ? { msgs: {} }
          : type === "commit_offsets"
          ? {}
          : { offsets: {} };
      }
      for (let at = 0; at < 9; at++) {
        await node.call("lin-kv", { type: "read", key: `${key}/${at}` });
        await node.call("lin-kv", { type: "read", key: `777/${at}` });
      }
      return { offset: 0 };
    },
  );
  match(text, /read "\d+\/0": error 20 .*\s+← and \d+ more like it/);
  doesNotMatch(text, /777/);
});

Deno.test("trail: a body holds a value under a key in any usual form, but not the other way round", () => {
  const forms = [{ 9: 16 }, { all: { 9: [1, 16] } }, [["w", 9, 16]], {
    key: "9",
    msg: "16",
  }];
  assertEquals(forms.filter((body) => !containsUnderKey(body, 9, 16)), []);
  const others = [{ 16: 9 }, [["w", 16, 9]], [[9, 1], [2, 16]], {
    key: 9,
    msg_id: 16,
  }];
  assertEquals(others.filter((body) => containsUnderKey(body, 9, 16)), []);
  assertEquals(containsUnderKey({ key: "7", msg: 4 }, "4"), false);
});

Deno.test("trail: the losses of a peer that keeps sending its whole state are not shown", async () => {
  const { text } = await testProgram(COUNTER, (node) => {
    let own = 0;
    (async () => {
      for (;;) {
        await node.sleep(200);
        for (const peer of node.peers) node.send(peer, { type: "state", own });
      }
    })();
    return ({ type, delta }) => {
      if (type === "state") return new Promise(() => {});
      return type === "add" ? (own += delta, {}) : { value: own };
    };
  });
  match(text, /→ n0 +state own \d+/);
  doesNotMatch(text, /lost/);
});

Deno.test("trail: after a deadlock, the story is the request that hangs, and not an earlier read", async () => {
  const { result, options } = await testProgram("3a --time-limit 3", () => {
    let count = 0;
    return ({ type }) =>
      ++count > 8
        ? new Promise(() => {})
        : type === "read"
        ? { messages: [] }
        : {};
  });
  const frame = { name: "store", isOwn: true };
  const waits = [{ frame, call: "Lock", isLock: true }];
  result.stacks = [{
    node: "n0",
    unit: "thread",
    waits,
    threads: [[frame]],
    isPartial: false,
  }];
  result.causes = [];
  const { stuck, diagnosis } = diagnosed(result, options);
  assertEquals(stuck?.nodes, ["n0"]);
  assertEquals(diagnosis.marks.map(({ label }) => label), ["no reply in time"]);
});

/** Copies the first write of each key to its peers, and then says which keys it has. */
const copiesFirstWrite: FakeProgram = (node) => {
  const data = new Map<number, number>();
  return ({ type, txn, changes = [] }) => {
    for (const [key, value] of changes) data.set(key, value);
    if (type !== "txn") return new Promise(() => {});
    const done = txn.map(([f, key, value]: [string, number, number]) =>
      f === "w"
        ? (data.set(key, value), [f, key, value])
        : [f, key, data.get(key) ?? null]
    );
    const writes = txn.filter(([f]: string[]) => f === "w").reverse();
    for (const peer of node.peers) {
      node.send(peer, {
        type: "copy",
        changes: writes.map((one: unknown[]) => one.slice(1)),
      });
      node.send(peer, {
        type: "keys",
        keys: [...data.keys()].map((key) => [key]),
      });
    }
    return { txn: done };
  };
};

Deno.test("trail: the input with the wrong value comes first, although a later one has its key", async () => {
  const { diagnosis, result } = await testProgram(
    "6c --time-limit 1 --nemesis-interval 0.1",
    copiesFirstWrite,
  );
  const [{ m, role }] = diagnosis.marks as [Mark];
  assertEquals([role, tableOf(result).at(m)!.body.type], ["input", "copy"]);
});

Deno.test("trail: before the final reads, a lost message may still be sent again", async () => {
  const { result } = await testProgram(COUNTER, sendsDeltas(1));
  assertEquals(buildCase(result).trail.losses?.isFinal, true);
  for (const entry of result.history) entry.final = false;
  assertEquals(buildCase(result).trail.losses?.isFinal, false);
});

Deno.test("trail: a sum that is too large shows the write that it read", async () => {
  const storesDouble: FakeProgram = (node) => async ({ type, delta }) => {
    for (;;) {
      const { value = 0 } = await node.call("lin-kv", {
        type: "read",
        key: "sum",
      });
      if (type === "read") return { value };
      const change = {
        from: value,
        to: value + 2 * delta,
        create_if_not_exists: true,
      };
      if (
        !(await node.call("lin-kv", { type: "cas", key: "sum", ...change }))
          .code
      ) return {};
    }
  };
  const line = "4 --node-count 1 --time-limit 1 --latency 10 --recovery-time 1";
  const { text } = await testProgram(line, storesDouble);
  match(text, /cas "sum" from \d+ to (\d+): ok[^]*read "sum": \1\b/);
  doesNotMatch(text, /Cause/);
});
