/** The remarks below a verdict, and the facts that decide whether it has source lines. */
import { assertEquals } from "@std/assert";
import {
  hasPlaces,
  lookUpSenderStack,
} from "../../../../lib/tools/diagnosis/analysis/source_lines.ts";
import {
  inflatedNotes,
  lateLines,
  shortfallNotes,
} from "../../../../lib/tools/diagnosis/words/remarks.ts";

Deno.test("remarks: missing replies are counted by type, and partitions that split nothing get a next step", () => {
  const missingReplies = [
    { type: "read", count: 2, late: 1, of: 5 },
    { type: "add", count: 1, late: 0, of: 3 },
  ];
  const texts = (facts: object) =>
    shortfallNotes(facts).map(({ kind, text }) => `${kind}: ${text}`);
  const noSplit =
    "no-split: The partitions always left a path between all nodes, so they may not have needed retries.";
  assertEquals(texts({}), []);
  assertEquals(texts({ missingReplies, lacksSplit: true }), [
    'missing-replies: 3 requests got no reply in time: 2 of 5 "read", 1 of 3 "add".',
    `${noSplit} Try more seeds.`,
  ]);
});

Deno.test("remarks: an inflated figure is named with the limit that doesn't apply", () =>
  assertEquals(
    inflatedNotes({ value: 31.25, limit: 30 } as never).map((
      { kind, text },
    ) => [kind, text]),
    [[
      "inflated",
      "This run had 31.3 messages per operation, but the limit of 30 doesn't apply. A shorter or slower test can inflate that figure, so check it with the official options.",
    ]],
  ));

Deno.test("remarks: lag that is just tolerated has cost no requests", () =>
  assertEquals(
    lateLines(
      { late: { share: 0.03, longestMs: 70, sent: 1, planned: 2 } } as never,
    ),
    [
      "Gyre lacked CPU time: its timers were up to 70 ms late. That changes the figures.",
      "For figures that don't depend on the machine, add --virtual-time if your platform supports it.",
    ],
  ));

Deno.test("lines: any one list gives a run places, and a message may lack its stack", () => {
  const none = { sent: [], frequent: [], neverRan: [], stuck: [] };
  assertEquals(hasPlaces(none), false);
  for (const list of [...Object.keys(none), "unreleased", "functions"]) {
    assertEquals(hasPlaces({ ...none, [list]: [{}] }), true, list);
  }
  const senders = { stacks: [[{ line: 1 }]], byMessage: [0, undefined, 5] };
  assertEquals([0, 1, 2].map((m) => lookUpSenderStack(m, senders)), [
    [{ line: 1 }],
    [],
    [],
  ]);
});
