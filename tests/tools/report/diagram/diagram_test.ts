/** The sequence diagram, and the chart of conflicting operations. */
import { assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../../lib/testing/checkers/history.ts";
import type {
  Arrow,
  Period,
} from "../../../../lib/tools/diagnosis/story/story.ts";
import { conflictChart } from "../../../../lib/tools/report/diagram/conflict_chart.ts";
import { Lanes } from "../../../../lib/tools/report/diagram/lanes.ts";
import { sequence } from "../../../../lib/tools/report/diagram/sequence.ts";
import { arrow } from "../../../support/report/story_parts.ts";

const all = (html: string, pattern: RegExp) =>
  [...html.matchAll(pattern)].map(([, ...groups]) => groups.join(" ").trim());
const lanesOf = (...ids: string[]) =>
  new Lanes(ids.map((src) => ({ src, dest: "n2" })));

Deno.test("lanes: clients come first and services last, and too many clients share a lane", () => {
  const six = ["lin-kv", "n10", "c2", "c1", "n1"];
  assertEquals(lanesOf(...six).names, [
    "c1",
    "c2",
    "n1",
    "n2",
    "n10",
    "lin-kv",
  ]);
  assertEquals(lanesOf(...six, "c3").names, [
    "clients",
    "n1",
    "n2",
    "n10",
    "lin-kv",
  ]);
  assertEquals(["c1", "n1", "n2"].map((id) => lanesOf("c1", "n1").xOf(id)), [
    16.7,
    50,
    83.3,
  ]);
});

Deno.test("sequence: a row has a radio button, a time, a caption and an arrow", () => {
  const labels = [{
    kind: "lost",
    text: "<lost>",
  }] as unknown as Arrow["labels"];
  const request = arrow(1, "c1", "n0", {
    fields: "5",
    operation: 7,
    isBlamed: true,
    labels,
  });
  assertEquals(sequence([request], []).text.split("\n"), [
    '<div class="sequence" style="--lanes:2">',
    '<div class="lanes"><b>c1</b><b>n0</b></div>',
    '<label class="step blamed">',
    '<input type="radio" name="shown" value="1" aria-label="c1 to n0: tell 5, operation 7, &lt;lost>"><time>1.000 s</time><span class="track"><span class="caption" style="--x:50"><span><span><b>tell</b> 5</span><em>operation 7, &lt;lost></em></span></span><i class="arrow right  " style="left:25%;width:50.0%"></i></span></label>',
    "</div>",
  ]);
});

Deno.test("sequence: a delayed arrow ends before its receiver, and says why", () => {
  const labels = [{ kind: "delayed", text: "delayed until 4.000 s" }] as const;
  const { text } = sequence([arrow(1, "n0", "n1", { labels })], []);
  assertEquals(all(text, /class="arrow (.*?)" style="(.*?)"/g), [
    "right  delayed left:25%;width:25.0%",
  ]);
  assertEquals(all(text, /<em>(.*?)</g), ["delayed until 4.000 s"]);
});

Deno.test("sequence: an arrow has a direction, and a lost one ends before its receiver", () => {
  const { text } = sequence(
    [
      arrow(1, "n0", "n1", { isLost: true }),
      arrow(2, "n1", "n0", { isReply: true, atMs: 1000 }),
      arrow(3, "n1", "n0", { isLost: true }),
      arrow(4, "n1", "n1", { operation: 1 }),
    ],
    [],
  );
  assertEquals(all(text, /class="arrow (.*?)" style="(.*?)"/g), [
    "right  lost left:25%;width:25.0%",
    "left reply  left:25%;width:50.0%",
    "left  lost left:50%;width:25.0%",
    "self   left:75%;width:0.0%",
  ]);
  assertEquals(all(text, /<time>(.*?)</g), [
    "1.000 s",
    "",
    "3.000 s",
    "4.000 s",
  ]);
  assertEquals(all(text, /<em>(.*?)</g), []);
});

Deno.test("sequence: in a shared lane, a caption names its client", () => {
  const others = [2, 3, 4, 5, 6].map((m) => arrow(m, `c${m}`, "n0"));
  const { text } = sequence([arrow(1, "n0", "c1"), ...others], []);
  assertEquals(all(text, /<span>(c\d): <b>/g), [
    "c1",
    "c2",
    "c3",
    "c4",
    "c5",
    "c6",
  ]);
});

/** Describes each row by its background and its caption. The messages are sent at 1 s and 3 s. */
function rowsWith(period: Partial<Period>): string[] {
  const { text } = sequence(
    [arrow(1, "n0", "n1"), arrow(3, "n2", "n1")],
    [{ kind: "fault", fromMs: 1000, text: "begins", ...period }],
  );
  return text.split('class="step').slice(1).map((row) =>
    [
      ...all(row, /<i class="((?:ba|wall).*?)"(?: style="left:(.*?)")?/g),
      ...all(row, /--x:(.*?)"><span>(\w+)/g),
    ].join(", ")
  );
}

Deno.test("sequence: a partition spans the messages from its first moment until its last", () => {
  const end = { atMs: 3000, text: "ends" };
  assertEquals(rowsWith({ drops: { n2: ["n1"] }, end }), [
    "band, wall 66.7%, 50 begins",
    "band, wall 66.7%",
    "band, wall 66.7%, 50 ends",
    "",
  ]);
  assertEquals(
    rowsWith({ drops: { n0: ["n1"] }, end: { ...end, atMs: 3001 } }),
    ["band, wall 33.3%, 50 begins", "band, wall 33.3%", "band, wall 33.3%"],
  );
});

Deno.test("sequence: a wait follows its message and shows its end, and a moment has one row", () => {
  const end = { atMs: 9000, text: "ends" };
  assertEquals(rowsWith({ kind: "wait", node: "n0", end }), [
    "",
    "bar wait start 16.7%, 16.7 begins",
    "bar wait  16.7%",
    "bar wait end 16.7%, 16.7 ends",
  ]);
  assertEquals(rowsWith({ kind: "error", node: "n2", isMoment: true }), [
    "",
    "bar error start 83.3%, 83.3 begins",
    "",
  ]);
});

const write = (
  index: number,
  invokedAt: number,
  completedAt: number,
  status = "ok",
) =>
  ({
    index,
    invokedAt,
    completedAt,
    status,
    error: "<no>",
    f: "write",
    key: 0,
    value: 1,
    node: "n0",
    process: "c1.0",
  }) as HistoryEntry;

Deno.test("conflict chart: operations are bars in the order of their requests, and the first is red", () => {
  const { text } = conflictChart([
    write(2, 5, Infinity, "info"),
    write(1, 1, 1, "fail"),
  ]);
  assertEquals(text.split(/\n|(?=<div)/), [
    '<div class="conflict" style="--gaps:2">',
    '<div data-operation="1" style="color:var(--accent)">',
    '<span class="caption" style="--x:0"><span>operation 1: the write of 1, refused: &lt;no> <small class="soft">c1 → n0, from 0.0010 s to 0.0010 s</small></span></span>',
    '<i class="" style="margin-left:0%;width:0%"></i></div>',
    '<div data-operation="2" style="color:var(--bad)">',
    '<span class="caption" style="--x:75"><span>operation 2: the write of 1, outcome unknown <small class="soft">c1 → n0, from 0.0050 s</small></span></span>',
    '<i class="faded" style="margin-left:50%;width:50%"></i></div></div>',
  ]);
});
