/** The events of a story, and their rows in the terminal. */
import { assertEquals } from "@std/assert";
import type { Story } from "../../../../lib/tools/diagnosis/story/story.ts";
import { buildTimeline } from "../../../../lib/tools/report/story/events.ts";
import {
  BRIEF,
  sentenceRows,
  widthOf,
} from "../../../../lib/tools/report/story/style.ts";
import { timelineRows } from "../../../../lib/tools/report/story/timeline_rows.ts";
import { mark } from "../../../support/source/sources.ts";
import { arrow, TAGGED } from "../../../support/report/story_parts.ts";

const eventsOf = (parts: Partial<Story>) =>
  buildTimeline({ arrows: [], periods: [], asides: [], ...parts });
const rows = (parts: Partial<Story>, style = BRIEF) =>
  timelineRows(eventsOf(parts), style);
const label = (kind: string, text: string) =>
  ({ kind, text }) as Story["arrows"][0]["labels"][0];

Deno.test("timeline: a crash's last input has its own row, at the time of its arrival", () => {
  const eventsWith = (arrivedMs: number) =>
    eventsOf({
      arrows: [
        arrow(1, "n0", "n1", { reply: 2 }),
        arrow(2, "n1", "n0", {
          type: "tell_ok",
          arrivedMs,
          precedesCrash: true,
        }),
        arrow(3, "n0", "n1", { type: "retry" }),
      ],
    }).map(({ text, remark }) => remark ? `${text}: ${remark}` : text);
  assertEquals(eventsWith(2000.5), ["tell", "tell_ok", "retry"]);
  assertEquals(eventsWith(4000), [
    "tell",
    "retry",
    "tell_ok: arrives now, sent at 2.000 s",
  ]);
});

Deno.test("timeline: a service's reply, a bare acknowledgement and an error share their request's row", () => {
  const texts = (fields: Parameters<typeof arrow>[3], src = "n0") =>
    eventsOf({
      arrows: [
        arrow(1, src, "n1", { reply: 2 }),
        arrow(2, "n1", src, { type: "tell_ok", ...fields }),
      ],
    })
      .map(({ atMs, text }) => `${atMs} ${text}`);
  assertEquals(texts({}), ["1000 tell: ok"]);
  assertEquals(texts({ isFromService: true, fields: "5" }), ["2000 tell: 5"]);
  assertEquals(texts({ type: "error", fields: "11" }), ["1000 tell: error 11"]);
  assertEquals(texts({ type: "error", meaning: "no such key" }), [
    "1000 tell: no such key",
  ]);
  assertEquals(texts({ fields: "5" }), ["1000 tell", "2000 tell_ok 5"]);
  assertEquals(texts({ isLost: true }), ["1000 tell", "2000 tell_ok"]);
  assertEquals(texts({}, "c1"), ["1000 tell", "2000 tell_ok"]);
});

Deno.test("timeline: at one time, a fault comes first, a log line after its messages, and a wait last", () => {
  const events = eventsOf({
    arrows: [
      arrow(1, "n0", "n1", { type: "a" }),
      arrow(2, "n0", "n1", { type: "b", atMs: 1000 }),
    ],
    periods: [
      {
        kind: "wait",
        fromMs: 1000,
        text: "wait",
        end: { atMs: 2000, text: "" },
      },
      {
        kind: "fault",
        fromMs: 1000,
        text: "cut",
        end: { atMs: 2000, text: "" },
      },
      { kind: "fault", fromMs: 0, text: "kill", end: { atMs: 0, text: "" } },
    ],
    asides: [{ atMs: 1000, sent: 2, text: "log" }],
  });
  assertEquals(events.map(({ text }) => text), [
    "kill",
    "until 2.000 s, cut",
    "a",
    "log",
    "b",
    "wait",
  ]);
});

Deno.test("timeline: times, ends, contents and origins line up", () => {
  const arrows = [
    arrow(0, "c1", "n0", { atMs: -1, type: "init" }),
    arrow(1, "c1", "n0", {
      operation: 7,
      labels: [label("operation", "hidden")],
    }),
    arrow(2, "n0", "lin-kv", {
      atMs: 1000,
      fields: "key 1",
      senders: [mark(5)],
      labels: [label("node-call", "hidden")],
    }),
    arrow(3, "c1", "n0", {
      operation: 8,
      isFinal: true,
      isBlamed: true,
      labels: [label("lost", "lost")],
    }),
  ];
  assertEquals(rows({ arrows, asides: [{ atMs: 4000, text: "n0 logs" }] }), [
    "     set-up  c1 → n0      init",
    "    1.000 s  c1 → n0      tell          operation 7",
    "  ?          n0 → lin-kv  tell key 1    node.py:5",
    "  > 3.000 s  c1 → n0      tell  ← lost  final operation 8",
    "    4.000 s  n0 logs",
    "  ? marks calls that may serve another request of that node.",
  ]);
});

Deno.test("timeline: each column has its colour", () => {
  const arrows = [
    arrow(1, "c1", "n0", { operation: 7 }),
    arrow(2, "n0", "n1", {
      isBlamed: true,
      senders: [mark(5)],
      labels: [label("node-call", ""), label("lost", "lost")],
    }),
  ];
  assertEquals(
    rows({ arrows, asides: [{ atMs: 4000, text: "n0 logs" }] }, TAGGED),
    [
      "    <soft:1.000 s>  c1 → n0  tell          <soft:operation 7>",
      "<invalid:  > ><soft:2.000 s>  n0 → n1  tell<invalid:  ← lost>  <place:node.py:5>",
      "    <soft:4.000 s>  <unknown:n0 logs>",
    ],
  );
});

Deno.test("timeline: a long text takes at most three rows, and its remark gets its own", () => {
  const fields = Array.from({ length: 50 }, (_, i) => i + 100).join(" ");
  const labels = [label("lost", "lost on the way, like all of the others")];
  const arrows = [arrow(1, "c1", "n0", { fields, labels, operation: 1 })];
  assertEquals(rows({ arrows }, { ...BRIEF, columns: 60 }), [
    "    1.000 s  c1 → n0  tell 100 101 102 103 104  operation 1",
    "                      …",
    "                      147 148 149",
    "                      ← lost on the way, like",
    "                      all of the others",
  ]);
});

Deno.test("timeline: a long name of a file is left out if there is no other file", () => {
  const origins = (...files: string[]) =>
    rows({
      arrows: files.map((file, m) =>
        arrow(m, "n0", "n1", { senders: [mark(5, { file })] })
      ),
    })
      .map((row) => row.split("  ").at(-1));
  assertEquals(origins("sixteen_chars.py"), ["sixteen_chars.py:5"]);
  assertEquals(origins("seventeen_char.py"), ["line 5"]);
  assertEquals(origins("seventeen_char.py", "a.py"), [
    "seventeen_char.py:5",
    "a.py:5",
  ]);
});

Deno.test("style: a sentence is wrapped at the terminal's width, and its further rows are indented", () => {
  assertEquals(sentenceRows("aaaaaa bbb ccccc ddd", { columns: 10 }), [
    "aaaaaa bbb",
    "  ccccc",
    "  ddd",
  ]);
});

Deno.test("style: the width has limits", () => {
  const widths = [10, 80, 500, undefined].map((columns) =>
    widthOf({ ...BRIEF, columns })
  );
  assertEquals(widths, [60, 80, 160, 100]);
});

Deno.test("timeline: a sender without debug information is named by its function, however long", () => {
  for (const name of ["gossip", "node::handlers::broadcast::gossip"]) {
    const sender = { kind: "sent", tone: "blamed", label: "", name } as const;
    assertEquals(
      rows({ arrows: [arrow(1, "n0", "n1", { senders: [sender] })] })
        .map((row) => row.split("  ").at(-1)),
      [name],
    );
  }
});
