import { assertEquals } from "@std/assert";
import { chooseLanes } from "../../../lib/testing/diagram/lanes.ts";
import type { KnownEvent } from "../../../lib/testing/trace/known_event.ts";
import { send } from "./events.ts";

Deno.test("lanes: clients and nodes are ordered by number, and services by name", () => {
  const starts = ["n10", "n2", "n1", "n3"].map((node): KnownEvent => ({
    t: 0,
    e: "start",
    node,
  }));
  const sends = ["seq-kv", "c10", "c0", "lin-tso", "c2"].map((src, m) =>
    send(m, { src })
  );
  const events = [...starts, ...sends];
  assertEquals(chooseLanes(events, undefined), [
    "c2",
    "c10",
    "n1",
    "n2",
    "n3",
    "n10",
    "lin-tso",
    "seq-kv",
  ]);
  assertEquals(chooseLanes(events, ["n1", "c2"]), ["c2", "n1"]);
});
