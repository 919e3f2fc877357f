/** The sentences and tables about a run's figures. */
import { assertEquals } from "@std/assert";
import type { CheckedLimit } from "../../../../lib/tools/diagnosis/analysis/summary.ts";
import type { TrafficFigures } from "../../../../lib/tools/diagnosis/analysis/traffic_figures.ts";
import { limitLines } from "../../../../lib/tools/report/text/limits_table.ts";
import {
  differenceLines,
  figureLines,
  serviceLines,
} from "../../../../lib/tools/report/text/traffic_lines.ts";

const traffic = (fields: object) =>
  ({ types: [], ...fields }) as unknown as TrafficFigures;
const route = (totalMs: number, ...keptMs: number[]) => ({
  value: 5,
  totalMs,
  hops: keptMs.map((keptMs, i) => ({
    src: `n${i}`,
    dest: `n${i + 1}`,
    keptMs,
  })),
});
const limit = (figure: string, value: number | undefined, met = false) =>
  ({ figure, value, limit: 1000, met }) as CheckedLimit;

Deno.test("figures: small amounts and shares are never rounded to nothing, or to all", () => {
  const types = [
    { type: "tell", count: 1000, failed: 1, values: 1540, nothingNew: 999 },
    { type: "cas", service: "lin-kv", count: 4, failed: 4 },
    { type: "ack", count: 5, failed: 0, values: 5 },
  ];
  assertEquals(
    figureLines("messagesPerOperation", traffic({ types, operations: 100 })),
    [
      "tell        10.0, with 1.5 values each; >99 % brought nothing new; <1 % got an error",
      "lin-kv cas  <0.1; 100 % got an error",
      "ack          0.1, with 1 value each; 0 % brought nothing new",
    ],
  );
  assertEquals(
    figureLines("messagesPerOperation", traffic({ types: types.slice(1, 2) })),
    ["lin-kv cas     4; 100 % got an error"],
  );
});

Deno.test("figures: a route names the three slowest nodes that took a twentieth of its time", () => {
  const lines = (...keptMs: number[]) =>
    figureLines(
      "maximumLatencyMs",
      traffic({ slowest: route(2000, ...keptMs) }),
    );
  assertEquals(lines(100, 400, 200, 300), [
    "The slowest value, 5, reached all nodes in 2,000 ms and 4 hops: n0 → n1 → n2 → n3 → n4.",
    "It spent 1,000 ms on the network, and waited in nodes for 1,000 ms (50 %): n1 kept it for 400 ms, n3 for 300 ms and n2 for 200 ms.",
  ]);
  assertEquals(
    lines(99, 100)[1],
    "It spent 1,801 ms on the network, and waited in nodes for 199 ms (10 %): n1 kept it for 100 ms.",
  );
  assertEquals(
    lines(0)[1],
    "It spent 2,000 ms on the network, and waited in nodes for 0 ms (0 %).",
  );
  assertEquals(lines(), []);
});

Deno.test("figures: a latency gets a note only if it differs clearly from its value's time", () => {
  const routes = traffic({ typical: route(100), slowest: route(1000) });
  const noteOn = (figure: string, value: number) =>
    differenceLines([limit(figure, value)], routes)[0]?.match(/longer|shorter/)
      ?.[0];
  assertEquals(
    [899, 900, 1001, 1002].map((ms) => noteOn("maximumLatencyMs", ms)),
    ["shorter", undefined, undefined, "longer"],
  );
  assertEquals([89, 90, 2000].map((ms) => noteOn("medianLatencyMs", ms)), [
    "shorter",
    undefined,
    undefined,
  ]);
});

Deno.test("figures: the table of limits explains only the misses", () => {
  const types = [{ type: "tell", count: 5, failed: 0 }];
  const measured = traffic({
    types,
    typical: route(9, 1),
    hasValues: false,
    untilMs: 2000,
  });
  const met = limit("medianLatencyMs", 9, true);
  assertEquals(
    limitLines(
      [
        limit("messagesPerOperation", 1500),
        met,
        limit("maximumLatencyMs", undefined),
      ],
      measured,
      [met],
    ),
    [
      "                          this run   last run   limit",
      "  messages per operation    1500.0          -   1,000   too many",
      "    tell     5",
      "  median stable latency       9 ms       9 ms   1,000",
      "  maximum stable latency         -          -   1,000   not measured",
      "Gyre can't find the values in the messages, so it can't follow them.",
      "Only the messages until 2.00 s were kept and analysed.",
    ],
  );
  assertEquals(limitLines([met], measured, []), [
    "                          this run   limit",
    "  median stable latency       9 ms   1,000",
  ]);
});

Deno.test("figures: the table of services has the requests of either run", () => {
  const run = (type: string) =>
    traffic({
      operations: 10,
      betweenNodes: 5,
      types: [
        { type: "tell", count: 5 },
        { service: "lin-kv", type, count: 4, failed: 1 },
      ],
    });
  assertEquals(serviceLines(run("read"), run("cas")), [
    "  per operation           this run   last run",
    "  lin-kv read                 0.40       0.00",
    "  lin-kv cas                  0.00       0.40",
    "    failed                       -       25 %",
    "  messages between nodes      0.50       0.50",
  ]);
  assertEquals(serviceLines(run("read"), undefined), [
    "  per operation           this run",
    "  lin-kv read                 0.40",
    "  messages between nodes      0.50",
  ]);
});
