/** The report page, without its player. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { focusOf } from "../../lib/report/pages/focus.ts";
import { reportPage } from "../../lib/report/pages/report_page.ts";
import type { CausedFault } from "../../lib/runner/nemesis.ts";
import type { SentMessage } from "../../lib/runner/network.ts";
import { testOn } from "./test_on.ts";

/** A stale read. The second write ends before it begins. */
const STALE = [
  { f: "read", key: 1, status: "fail", code: 20 },
  { f: "write", key: 0, value: 4 },
  { f: "write", key: 0, value: "<b>" },
  { f: "read", key: 0, result: 4, node: "n2" },
] as const;

Deno.test("the report has the seed, and a bar for each conflicting operation", () => {
  const { result, summary, lines } = testOn(["-w", "lin-kv"], STALE);
  const context = { summary, nodeIds: [], verdict: lines, logs: {} };
  const html = reportPage(result, context);
  assertStringIncludes(html, "<code>--seed 4711</code>");
  const bars = html.matchAll(
    /data-operation="(\d)" x="(\d+)" y="\d+" width="(\d+)".*? fill="(.*?)"/g,
  );
  assertEquals([...bars].map(([, ...fields]) => fields.join(" ")), [
    "1 130 146 #1f6fb4",
    "2 422 146 #1f6fb4",
    "3 714 146 #d93025",
  ]);
  assertStringIncludes(html, "operation 2: the write of &quot;&lt;b>&quot;");
});

Deno.test("the player opens at the first of the conflicting operations", () => {
  const { startMs, lanes } = focusOf(testOn(["-w", "lin-kv"], STALE).result);
  assertEquals([startMs, lanes], [2, ["n2", "n0"]]);
});

Deno.test("of 25 nodes, the diagram has the one that lacks a value, and a few senders", () => {
  const ids = Array.from({ length: 25 }, (_, i) => `n${i}`);
  const sent = (src: string, dest: string, ms: number): SentMessage => ({
    ...{ src, dest, sentUs: ms * 1000 },
    line: JSON.stringify({ src, dest, body: { type: "tell", message: 7 } }),
    ...dest === "n24" ? { lost: "partition" } : { arrivedUs: ms * 1000 },
  });
  const body = { type: "broadcast", message: 7, msg_id: 1 };
  const messages = [
    { ...sent("c1", "n0", 100), line: JSON.stringify({ body }) },
    ...ids.slice(1, 24).map((id) => sent("n0", id, 101)),
    ...ids.slice(0, 24).map((id) => sent(id, "n24", 102)),
  ];
  const partition: CausedFault = {
    ...{ kind: "partition", fromUs: 0, untilUs: 800_000, nodes: [] },
    drops: { n24: ids.slice(0, 24), n20: ["n24"] },
  };
  const { result } = testOn(["3d"], [
    { f: "add", value: 7, invokedAt: 100, completedAt: 101 },
    ...ids.map((node) => ({
      ...{ f: "read", node, final: true, invokedAt: 900, completedAt: 901 },
      result: node === "n24" ? [] : [7],
    })),
  ], { messages, messageCount: messages.length, causedFaults: [partition] });
  const focus = focusOf(result);
  assertEquals(focus.lanes, ["n24", "n0", "n1", "n2", "n3", "n4"]);
  assertEquals(focus.startMs, 100);
  assert(focus.messages.some(({ dest }) => dest === "n24"));
  assert(focus.leftOut > 0);
  assertEquals(focus.faults.map(({ drops }) => drops), [{
    n24: ids.slice(0, 5),
  }]);
});

Deno.test("the report leaves out charts that would show nothing", () => {
  const charts = (length: number, loadMs: number) => {
    const steps = Array.from(
      { length },
      () => ({ f: "echo", value: 1, result: 1 }),
    );
    const { result, summary, lines } = testOn(["-w", "echo"], steps, {
      loadMs,
    });
    const html = reportPage(result, {
      summary,
      nodeIds: [],
      verdict: lines,
      logs: {},
    });
    return [
      ...html.matchAll(
        /<h2>(Latency|Throughput)|"end">([\d.]+ s)<\/text><\/svg>/g,
      ),
    ]
      .map(([, title, end]) => title ?? end);
  };
  assertEquals(charts(2, 3000), []);
  assertEquals(charts(20, 40), ["Latency", "0.04 s"]);
  assertEquals(charts(20, 3000), ["Latency", "3 s", "Throughput", "3 s"]);
});
