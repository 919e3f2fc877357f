import { canonical } from "../../../../lib/util/canonical.ts";
import { assert, assertEquals } from "@std/assert";
import type { SendBody } from "../../../../lib/core/node/node.ts";
import { type Chooser, Random } from "../../../../lib/util/random.ts";
import {
  LinKv,
  LinTso,
  LwwKv,
  maelstromServices,
  SeqKv,
  type Service,
} from "../../../../lib/testing/maelstrom/services.ts";

const ask = (service: Service, body: SendBody, src = "n1") =>
  service.handle({ src, dest: "kv", body })!;
const newest: Chooser = { int: (n) => n - 1 };
const oldest: Chooser = { int: () => 0 };

Deno.test("lin-kv, seq-kv and lww-kv return Maelstrom's errors for read, write and cas", () => {
  for (
    const [name, kv] of Object.entries(maelstromServices(newest)).slice(0, 3)
  ) {
    const code = (body: SendBody) => ask(kv, body).code;
    assertEquals(code({ type: "read", key: 1 }), 20, name);
    assertEquals(code({ type: "cas", key: 1, from: 0, to: 1 }), 20);
    const create = { create_if_not_exists: true };
    const value = { a: 1, b: 2 };
    const created = ask(kv, {
      type: "cas",
      key: 1,
      from: 0,
      to: value,
      ...create,
    });
    if (name === "lww-kv") { // as in Maelstrom, which lacks this
      assertEquals(created.code, 20);
      ask(kv, { type: "write", key: 1, value });
    } else assertEquals(created, { type: "cas_ok" });
    assertEquals(
      ask(kv, { type: "cas", key: 1, from: { b: 2, a: 1 }, to: [3] }).type,
      "cas_ok",
    );
    assertEquals(code({ type: "cas", key: 1, from: 4, to: 5, ...create }), 22);
    assertEquals(ask(kv, { type: "read", key: 1 }).value, [3]);
    assertEquals(code({ type: "read", key: "1" }), 20); // another key
    assertEquals(ask(kv, { type: "nope", key: 1 }), undefined); // no reply
  }
});

Deno.test("lin-tso counts from 0", () => {
  const tso = new LinTso();
  assertEquals([0, 1, 2].map(() => ask(tso, { type: "ts" }).ts), [0, 1, 2]);
  assertEquals(ask(tso, { type: "read" }), undefined); // no reply
});

Deno.test("seq-kv can return old values, but never older ones than the client has seen", () => {
  const kv = new SeqKv(oldest);
  for (let value = 1; value <= 3; value++) {
    ask(kv, { type: "write", key: "x", value }, "n1");
  }
  assertEquals(ask(kv, { type: "read", key: "x" }, "n1").value, 3);
  assertEquals(ask(kv, { type: "read", key: "x" }, "n2").code, 20); // the empty state
  ask(kv, { type: "write", key: "y", value: 1 }, "n2"); // takes n2 to the newest
  assertEquals(ask(kv, { type: "read", key: "x" }, "n2").value, 3);
});

Deno.test("seq-kv: operations can apply to a past state, as in Maelstrom's documentation", () => {
  const kv = new SeqKv(oldest);
  ask(kv, { type: "write", key: "x", value: 1 }, "n1");
  const cas = { type: "cas", key: "x", from: 1, to: 2 };
  assertEquals(ask(kv, cas, "n2").code, 20); // applied to the empty state, without effect
  const latest = new SeqKv(newest);
  ask(latest, { type: "write", key: "x", value: 1 }, "n1");
  ask(latest, cas, "n2");
  const past = new SeqKv(oldest);
  ask(past, { type: "write", key: "x", value: 1 }, "n1");
  ask(past, { type: "write", key: "x", value: 2 }, "n2");
  ask(past, { type: "write", key: "x", value: 1 }, "n1"); // no change in the state that n1 sees
  assertEquals(ask(past, { type: "read", key: "x" }, "n2").value, 2);
});

Deno.test("seq-kv: a client more than 32 states behind can go back in time", () => {
  const picks: number[] = [];
  const kv = new SeqKv({ int: () => picks.shift() ?? 0 });
  for (let value = 1; value <= 40; value++) {
    ask(kv, { type: "write", key: "x", value }, "n1");
  }
  picks.push(0, 9); // of states 0 to 40: state 0 is forgotten, 32 is read instead
  const read = () => ask(kv, { type: "read", key: "x" }, "n2").value;
  assertEquals([read(), read()], [32, 9]);
});

Deno.test("seq-kv: writing null to a missing key creates the key", () => {
  const kv = new SeqKv(oldest);
  ask(kv, { type: "write", key: "x", value: null });
  assertEquals(ask(kv, { type: "read", key: "x" }), {
    type: "read_ok",
    value: null,
  });
});

Deno.test("stores: error texts and `create_if_not_exists` match Maelstrom", () => {
  const cas = { type: "cas", key: "x" };
  for (const create_if_not_exists of [null, false]) {
    const reply = ask(new LinKv(), { ...cas, to: 1, create_if_not_exists });
    assertEquals(reply.text, "key does not exist");
  }
  for (const create_if_not_exists of [true, 0, ""]) { // true in Clojure
    const reply = ask(new LinKv(), { ...cas, to: 1, create_if_not_exists });
    assertEquals(reply, { type: "cas_ok" });
  }
  const { "lin-kv": lin, "lww-kv": lww } = maelstromServices(newest);
  const value = [1, "a", null, { b: true, c: 1.5 }];
  for (
    const [kv, from, shown] of [
      [lin, "a", '"a"'],
      [lww, "a", "a"],
      [lin, undefined, "nil"],
      [lww, undefined, ""],
      [lin, ["a"], '["a"]'],
      [lww, ["a"], '["a"]'],
    ] as const
  ) {
    ask(kv!, { type: "write", key: "x", value });
    assertEquals(
      ask(kv!, { ...cas, from, to: 2 }).text,
      `current value [1 "a" nil {"b" true, "c" 1.5}] is not ${shown}`,
    );
  }
});

Deno.test("lww-kv can lose writes and return old values, and merges by Lamport time", () => {
  const picks: number[] = [];
  const kv = new LwwKv({ int: () => picks.shift() ?? 0 }, 2);
  const on = (replica: number, body: SendBody, from = 0, to = 0) => {
    picks.push(from, to, replica);
    return ask(kv, body);
  };
  on(0, { type: "write", key: "x", value: "a" });
  assertEquals(on(1, { type: "read", key: "x" }).code, 20);
  on(0, { type: "write", key: "x", value: "b" });
  on(1, { type: "write", key: "x", value: "c" }); // at time 0: it will lose
  assertEquals(on(1, { type: "read", key: "x" }).value, "c");
  assertEquals(on(1, { type: "read", key: "x" }, 0, 1).value, "b");
  assertEquals(on(0, { type: "read", key: "x" }, 1, 0).value, "b");
});

Deno.test("lww-kv: at equal timestamps the value of the merge source wins", () => {
  for (const [from, to] of [[0, 1], [1, 0]] as const) {
    const picks: number[] = [];
    const kv = new LwwKv({ int: () => picks.shift()! });
    const on = (replica: number, body: SendBody, merge = [0, 0]) => {
      picks.push(...merge, replica);
      return ask(kv, body);
    };
    for (const replica of [0, 1]) {
      on(replica, { type: "write", key: "x", value: replica });
    }
    const read = { type: "read", key: "x" };
    assertEquals(on(to, read, [from, to]).value, from);
    assertEquals(on(from, read).value, from);
  }
});

Deno.test("lww-kv: maelstromServices never merges the two replicas, as in Maelstrom", () => {
  const picks: number[] = [];
  const kv = maelstromServices({ int: () => picks.shift()! })["lww-kv"]!;
  const on = (replica: number, body: SendBody) => {
    picks.push(replica);
    return ask(kv, body);
  };
  on(0, { type: "write", key: "x", value: 1 });
  const read = { type: "read", key: "x" };
  for (let i = 0; i < 20; i++) assertEquals(on(1, read).code, 20);
  assertEquals(on(0, read).value, 1);
});

Deno.test("lww-kv converges after the last write", () => {
  for (let seed = 0; seed < 50; seed++) {
    const random = new Random(seed, "test");
    const kv = new LwwKv(random);
    for (let value = 0; value < 5; value++) {
      ask(kv, { type: "write", key: "x", value });
    }
    const read = () => ask(kv, { type: "read", key: "x" }).value;
    for (let i = 0; i < 200; i++) read();
    assertEquals(
      new Set(Array.from({ length: 50 }, read)).size,
      1,
      `seed ${seed}`,
    );
  }
});

Deno.test("canonical returns the same text for equal values", () => {
  assertEquals(
    canonical({ b: [{ d: 1, c: 2 }], a: 1 }),
    '{"a":1,"b":[{"c":2,"d":1}]}',
  );
  assertEquals(canonical(undefined), "null");
  assert(canonical("1") !== canonical(1));
  assertEquals(ask(new LinKv(), { type: "write", key: "x" }).type, "write_ok");
});

Deno.test("lww-kv: a merge advances the clock, so that a later write beats what it has seen", () => {
  // Each request picks the source of a merge, its target, and the replica that answers.
  const picks = [[0, 0, 0], [0, 1, 1], [0, 1, 1]].flat();
  const kv = new LwwKv({ int: () => picks.shift() ?? 0 });
  const replies = [
    { type: "write", value: "old" },
    { type: "write", value: "new" },
    { type: "read" },
  ].map((body) =>
    kv.handle({ src: "n1", dest: "lww-kv", body: { ...body, key: 1 } })
  );
  assertEquals(replies.at(-1), { type: "read_ok", value: "new" });
});
