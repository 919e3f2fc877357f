import { assert, assertEquals } from "@std/assert";
import {
  byArrival,
  clientOf,
  isBetweenNodes,
  isClient,
  isInternal,
  isLost,
  typeLabelOf,
} from "../../../../lib/testing/causes/messages/message.ts";
import { historyOf } from "../../../support/checkers/history.ts";
import { createMessage } from "../../../support/explain/scripted_run.ts";

Deno.test("only c followed by digits is a client's id", () => {
  assertEquals(["c0", "c12", "c", "c1x", "cc1", "n1"].filter(isClient), [
    "c0",
    "c12",
  ]);
});

Deno.test("a message with a service is internal, but not between nodes", () => {
  const ids = ["n1", "lin-kv", "c1"];
  const outgoing = ids.map((dest) => ({ src: "n0", dest }));
  const incoming = ids.map((src) => ({ src, dest: "n0" }));
  for (const messages of [outgoing, incoming]) {
    assertEquals(messages.map(isInternal), [true, true, false]);
    assertEquals(messages.map(isBetweenNodes), [true, false, false]);
  }
});

Deno.test("a message is lost only if a copy was lost and none arrived", () => {
  assert(isLost(createMessage({}, { lost: "loss", arrivals: 0 })));
  assert(!isLost(createMessage({}, { lost: "loss", arrivals: 1 })));
  assert(!isLost(createMessage({}, { arrivals: 0 })));
});

Deno.test("a type that is no string is labelled as missing", () => {
  assertEquals([{ type: "a" }, { type: 1 }].map(typeLabelOf), [
    "a",
    "(no type)",
  ]);
});

Deno.test("a process belongs to the client before its dot", () => {
  const history = historyOf(
    ["c12.3", "c4"].map((process) => ({ f: "read", process })),
  );
  assertEquals(history.map(clientOf), ["c12", "c4"]);
});

Deno.test("messages that arrive together are ordered by their numbers", () => {
  const messages = [5, 5, 1].map((arrivedMs, m) =>
    createMessage({}, { m, arrivedMs })
  );
  assertEquals(messages.reverse().sort(byArrival).map(({ m }) => m), [2, 0, 1]);
});
