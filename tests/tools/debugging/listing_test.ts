/** The events that `gyre show` selects, and their lines. */
import { assertEquals } from "@std/assert";
import type { Conditions } from "../../../lib/testing/causes/pointers.ts";
import { Filter } from "../../../lib/tools/debugging/filter.ts";
import { Listing } from "../../../lib/tools/debugging/listing.ts";
import type { StoredEvent } from "../../../lib/tools/report/store/messages_file.ts";
import {
  LOST,
  numbered,
  read,
  send,
  UNSET_IDS,
} from "../../support/debugging/events.ts";

function selected(conditions: Conditions, events: StoredEvent[]): number[] {
  const filter = new Filter(conditions);
  return numbered(events).filter((event) => filter.consume(event)).map((
    { t },
  ) => t);
}

function listed(
  conditions: Conditions,
  events: StoredEvent[],
  header = {},
): string[] {
  const lines: string[] = [];
  const listing = new Listing(
    new Filter(conditions),
    (line) => lines.push(line.trim().replace(/ +/g, " ")),
    header,
  );
  for (const event of numbered(events)) listing.add(event);
  listing.flush(Infinity);
  return lines;
}

const log = (t: number, text: string, node = "n0"): StoredEvent => ({
  t,
  e: "log",
  node,
  text,
});
const crash = (t: number, until: number | null): StoredEvent => ({
  t,
  e: "fault",
  kind: "crash",
  node: "n1",
  until,
});

Deno.test("filter: a value matches as a number, a string or a whole word, and hides no fault", () => {
  const messages = [7, "7", [7], 17].map((value, t) =>
    send(t, "n0", "n1", { value })
  );
  const logs = ["log_7", "n7", "17", "0.7", "7.5"].map((text, i) =>
    log(10 + i, text)
  );
  assertEquals(
    selected({ value: "7" }, [...messages, ...logs, crash(20, 21)]),
    [0, 1, 2, 10, 20],
  );
  assertEquals(selected({ value: "a.b" }, [log(0, "a.b"), log(1, "axb")]), [0]);
});

Deno.test("filter: a key matches in its usual places, and so do the replies to such requests", () => {
  const bodies = [
    { key: "log_k" },
    { keys: ["k"] },
    { offsets: { k: 1 } },
    { txn: [["w", "k", 1]] },
    { k: 1 },
    { txn: [["r", 1, "k"]] },
    { list: ["x", "k"] },
  ];
  assertEquals(
    selected({ key: "k" }, bodies.map((body, t) => send(t, "n0", "n1", body))),
    [0, 1, 2, 3],
  );
  assertEquals(
    selected({ key: "k" }, [
      send(0, "n0", "n1", { key: "k", msg_id: 1 }),
      send(1, "n0", "n1", { key: "j", msg_id: 2 }),
      send(2, "n1", "n0", { in_reply_to: 2 }),
      send(3, "n1", "n0", { in_reply_to: 1 }),
      log(4, "k"),
      log(5, "j"),
      crash(6, 7),
    ]),
    [0, 3, 4, 6],
  );
});

Deno.test("filter: a type hides log lines, and a node hides the faults of others", () => {
  const events = [
    send(0, "n0", "n2", {}),
    send(1, "n2", "n1", { type: "ask" }),
    log(2, "tell"),
    crash(3, 4),
  ];
  assertEquals(selected({ types: ["tell"] }, events), [0, 3]);
  assertEquals(selected({ ends: ["n0"] }, events), [0, 2]);
  assertEquals(selected({ ends: ["n9", "n1"] }, events), [1, 3]);
});

Deno.test("filter: an operation has all events of its node until its reply, after which the range ends", () => {
  const [request, reply] = read(1);
  const events = [
    ...read(0),
    request,
    log(10.5, "a"),
    log(10.6, "b", "n1"),
    reply,
    log(12, "c"),
  ];
  assertEquals(selected({ operations: [1] }, events), [10, 10.5, 11]);
  const filter = new Filter({ operations: [0, 1] });
  for (const event of numbered(events)) filter.consume(event);
  assertEquals([filter.isOver(11), filter.isOver(11.1)], [false, true]);
});

Deno.test("listing: a message's line has its operation, its fate and a noticeable delay", () => {
  assertEquals(
    listed({}, [
      ...read(0),
      send(2, "n0", "n1", {}, { arrived: [2.9] }),
      send(3, "n0", "n1", {}, { arrived: [4, 5] }),
      send(4, "n0", "n1", {}, { arrived: [], lost: "down" }),
    ]),
    [
      "0.000 s operation 0: c1 sent read to n0",
      "0.001 s operation 0: n0 replied read_ok to c1",
      "0.002 s n0 sent tell to n1",
      "0.003 s n0 sent tell to n1, delivered twice, arrived at 0.004 s",
      "0.004 s n0 sent tell to n1, lost (down)",
    ],
  );
});

Deno.test("listing: a selected node's inputs are listed when they arrive", () => {
  const events = [
    send(0, "n1", "n0", {}, { arrived: [2] }),
    log(1, "a"),
    log(2, "b"),
  ];
  const lines = [
    "0.001 s n0 logged: a",
    "0.002 s n0 got tell from n1",
    "0.002 s n0 logged: b",
  ];
  assertEquals(listed({ ends: ["n0"] }, events), lines);
  assertEquals(listed({ ends: ["n0", "n1"] }, events), [
    "0.000 s n1 sent tell to n0, arrived at 0.002 s",
    ...lines,
  ]);
});

Deno.test("listing: a time range keeps the faults that reach into it", () => {
  const lines = listed({ fromMs: 5, toMs: 6 }, [
    crash(0, 4),
    crash(1, 5),
    crash(2, null),
    ...[4, 5, 6, 7].map((t) => log(t, "a")),
  ]);
  assertEquals(lines.map((line) => line.split(",")[0]), [
    "0.001 s until 0.005 s",
    "0.002 s until the end",
    "0.005 s n0 logged: a",
    "0.006 s n0 logged: a",
  ]);
});

Deno.test("listing: a message has its source line, and its label unless it was lost", () => {
  const header = {
    stacks: [[{ file: "main.go", line: 7 }]],
    marks: [0, 1].map((m) => ({ m, role: "input", label: "wrong" })),
  };
  const events = [
    send(0, "n0", "n1", {}, { stack: 0 }),
    send(0, "n0", "n1", {}, { arrived: [], lost: "down" }),
  ];
  assertEquals(listed({}, events, header), [
    "0.000 s n0 sent tell to n1 [main.go:7] <- wrong",
    "0.000 s n0 sent tell to n1, lost (down)",
  ]);
});

Deno.test("filter: a value is no pattern, and only an integer also matches a number", () => {
  const logs = ["a.b", "axb", "1.5.x", "x.1.5"].map((text, t) => log(t, text));
  assertEquals(selected({ value: "a.b" }, logs), [0]);
  assertEquals(selected({ value: "1.5" }, logs), [2, 3]);
  const messages = [-12, 1000, 1].map((value, t) =>
    send(t, "n0", "n1", { value })
  );
  assertEquals(
    ["-12", "1e3", "+1"].map((value) => selected({ value }, messages)),
    [[0], [], []],
  );
});

Deno.test("filter: each kind of step in a transaction has a key, and a top field is none", () => {
  const bodies = [
    ...["r", "w", "append", "other"].map((type) => ({ txn: [[type, "k", 1]] })),
    { k: 1 },
    { list: [{ k: 1 }] },
  ];
  assertEquals(
    selected({ key: "k" }, bodies.map((body, t) => send(t, "n0", "n1", body))),
    [0, 1, 2, 5],
  );
});

/** Returns a request for the key "k", and a message back whose ids may be unset. */
function exchangeWithUnsetIds(fate: object): StoredEvent[] {
  return [
    send(0, "n0", "n1", { key: "k", ...UNSET_IDS }, fate),
    send(1, "n1", "n0", { type: "state", ...UNSET_IDS }),
  ];
}

Deno.test("filter: an id that may be unset doesn't give a message the key of a lost one", () => {
  assertEquals(selected({ key: "k" }, exchangeWithUnsetIds({})), [0, 1]);
  assertEquals(selected({ key: "k" }, exchangeWithUnsetIds(LOST)), [0]);
});

Deno.test("listing: an id that may be unset doesn't make a message the reply to a lost one", () => {
  const showsReply = (fate: object) =>
    listed({}, exchangeWithUnsetIds(fate)).join().includes("n1 replied");
  assertEquals([showsReply({}), showsReply(LOST)], [true, false]);
});

Deno.test("listing: the arrival of a slow message says when it was sent", () => {
  const linesAt = (atMs: number) =>
    listed({ ends: ["n1"] }, [
      {
        ...send(1000, "n0", "n1", { type: "tell" }),
        arrived: [atMs],
      } as StoredEvent,
    ]);
  assertEquals(linesAt(1005), ["1.005 s n1 got tell from n0"]);
  assertEquals(linesAt(4000), ["4.000 s n1 got tell from n0, sent at 1.000 s"]);
});
