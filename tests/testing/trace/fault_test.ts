import { assertEquals } from "@std/assert";
import { describeFault, type Fault } from "../../../lib/testing/trace/fault.ts";

const WINDOW = { at: 0, until: 1 };
const AT_N1 = { ...WINDOW, node: "n1" };

Deno.test("describeFault: names the nodes and the size of a fault", () => {
  const faults: Record<string, Fault> = {
    "pause: node n1": { ...AT_N1, kind: "pause" },
    "crash: node n1 loses its disk": { ...AT_N1, kind: "crash", wipe: true },
    "drift: the clock of n1 runs at 2 times its speed": {
      ...AT_N1,
      kind: "drift",
      rate: 2,
    },
    "wall-clock: the wall clock of n1 is 1.5 s behind": {
      ...AT_N1,
      kind: "wall-clock",
      byMs: -1500,
    },
    "wall-clock: the wall clock of n1 is 0 s ahead": {
      ...AT_N1,
      kind: "wall-clock",
      byMs: 0,
    },
    "busy: n1 needs 2 ms for a message, 3 ms for a callback": {
      ...AT_N1,
      kind: "busy",
      messageMs: 2,
      callbackMs: 3,
    },
    "slow: messages from n0 to n1 take 4 times as long": {
      ...WINDOW,
      kind: "slow",
      src: "n0",
      dest: "n1",
      factor: 4,
    },
    "partition: halves: nobody is cut off": {
      ...WINDOW,
      kind: "partition",
      shape: "halves",
    },
  };
  assertEquals(Object.values(faults).map(describeFault), Object.keys(faults));
});

Deno.test("describeFault: says what a probability applies to", () => {
  const kinds = [
    "loss",
    "duplication",
    "reordering",
    "corruption",
    "stray",
    "refusal",
    "throw",
  ] as const;
  assertEquals(
    kinds.map((kind) =>
      describeFault({ ...WINDOW, kind, probability: 0.1234 })
    ),
    [
      "loss: 12.3% of messages",
      "duplication: 12.3% of messages",
      "reordering: 12.3% of messages",
      "corruption: 12.3% of messages to nodes",
      "stray: 12.3% of replies to nodes",
      "refusal: 12.3% of messages that nodes send",
      "throw: 12.3% of RPC callbacks",
    ],
  );
});

Deno.test("describeFault: joins the receivers that are cut off from the same senders", () => {
  const drops = { n3: ["n1", "n0"], n2: ["n0", "n1"], n0: ["n2"] };
  assertEquals(
    describeFault({ ...WINDOW, kind: "partition", shape: "links", drops }),
    "partition: links: n2, n3 hear nothing from n0, n1; n0 hears nothing from n2",
  );
});
