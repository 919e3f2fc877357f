/** The messages that a report's player marks. */
import { assertEquals } from "@std/assert";
import { findBlamed } from "../../../../lib/tools/report/pages/blamed.ts";
import { lostValue } from "../../../support/report/reports.ts";
import { testProgram } from "../../../support/runner/test_program.ts";

const { tested: { result, summary: { diagnosis } } } = await lostValue("");

function listBlamed(changes: Partial<typeof diagnosis> = {}): string[] {
  return [...findBlamed(result, { ...diagnosis, ...changes })].map((
    [{ line }, label],
  ) => `${JSON.parse(line).body.type}: ${label.replace(/\d+/, "N")}`);
}

Deno.test("blamed: the player marks the red arrows of the diagram, and none of its other messages", () => {
  assertEquals(diagnosis.story.arrows.length, 5);
  assertEquals(listBlamed(), ["tell: lost", "read_ok: lacks the value N"]);
});

Deno.test("blamed: a loss alone doesn't blame a message that is only context", () => {
  const marks = diagnosis.marks.map((mark) => ({
    ...mark,
    role: "context" as const,
  }));
  assertEquals(listBlamed({ marks }), ["read_ok: lacks the value N"]);
});

Deno.test("blamed: neither a repeat nor the set-up has messages in the player", () => {
  const { story } = diagnosis;
  assertEquals(listBlamed({ story: { ...story, run: "repeat" } }), []);
  const arrows = story.arrows.map((arrow) => ({ ...arrow, m: 0 }));
  assertEquals(listBlamed({ story: { ...story, arrows } }), []);
});

Deno.test("blamed: a run that has not failed has no marks, even if a hint blames a message", () => {
  for (const grade of ["valid", "unknown"] as const) {
    assertEquals(listBlamed({ grade }), []);
  }
});

Deno.test("blamed: if two replies only contradict each other, the player leads to both", async () => {
  const { result, diagnosis } = await testProgram(
    "-w txn-list-append --node-count 2 --time-limit 3 --rate 30",
    () => {
      const lists = new Map<number, number[]>(); // each node has its own
      return ({ txn }) => ({
        txn: txn.map(([f, key, value]: [string, number, number]) => {
          const list = lists.get(key) ?? [];
          if (f === "r") return [f, key, list];
          lists.set(key, [...list, value]);
          return [f, key, value];
        }),
      });
    },
  );
  assertEquals(diagnosis.story.arrows.filter(({ isBlamed }) => isBlamed), []);
  const replies = [...findBlamed(result, diagnosis).keys()]
    .map(({ src, line }) => `${JSON.parse(line).body.type} of ${src}`);
  assertEquals(replies.toSorted(), ["txn_ok of n0", "txn_ok of n1"]);
});

Deno.test("blamed: the player leads to a node's last input before its crash", async () => {
  const { result, diagnosis } = await testProgram(
    "3a --time-limit 2",
    (node) => (body) => {
      if (body["type"] !== "broadcast") return { messages: [] };
      node.crash("oops");
      return new Promise(() => {});
    },
  );
  assertEquals(
    [...findBlamed(result, diagnosis)]
      .map(([{ line }, label]) => [JSON.parse(line).body.type, label]),
    [["broadcast", "reached n0 before its crash"]],
  );
});

Deno.test("blamed: a delay alone makes no message a suspect", () => {
  const { story } = diagnosis;
  const arrows = story.arrows.map(({ precedesCrash: _, ...arrow }) => ({
    ...arrow,
    isBlamed: false,
    labels: [{ kind: "delayed" as const, text: "late" }],
  }));
  assertEquals(listBlamed({ story: { ...story, arrows } }), []);
});
