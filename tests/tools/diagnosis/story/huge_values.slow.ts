/** No output has a node's huge value in full, whatever the workload and the value's place. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { WORKLOAD_NAMES } from "../../../../lib/testing/maelstrom/workloads.ts";
import {
  briefText,
  withoutHuge,
} from "../../../../lib/tools/diagnosis/story/huge_values.ts";
import { reportPage } from "../../../../lib/tools/report/pages/report_page.ts";
import { TimedLogs } from "../../../../lib/tools/report/store/timed_logs.ts";
import { stringifyExact } from "../../../../lib/util/exact_json.ts";
import { test } from "../../../support/permissions.ts";
import type { FakeNode, Fields } from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import { everyNth, isFull } from "../../../support/form.ts";

/** It stands in the middle of each huge value, so no output may have it. */
const MIDDLE = 987654321;
const LIST = Array.from(
  { length: 3000 },
  (_, i) => i === 1500 ? MIDDLE : 1000 + i,
);
const TEXT = LIST.join(" ");
const MAP = Object.fromEntries(
  LIST.map((item) => [`k${item === MIDDLE ? 2500 : item}`, item]),
);

/** Returns a reply with a value in the place of its result. */
function replyWith(value: unknown, request: Fields, workload: string): Fields {
  switch (request["type"]) {
    case "echo":
      return { echo: value };
    case "generate":
      return { id: value };
    case "read":
      return workload === "broadcast" ? { messages: value } : { value };
    case "send":
      return { offset: 0 };
    case "poll":
      return {
        msgs: Object.fromEntries(
          Object.keys(request["offsets"]).map((key) => [key, [[0, value]]]),
        ),
      };
    case "list_committed_offsets":
      return { offsets: {} };
    case "txn":
      return {
        txn: request["txn"].map((
          [f, key, own]: unknown[],
        ) => [f, key, f === "r" ? value : own]),
      };
    default:
      return {};
  }
}

type Mistake = (request: Fields, workload: string, node: FakeNode) => Fields;

const MISTAKES: Record<string, Mistake> = {
  text: (request, workload) => replyWith(TEXT, request, workload),
  list: (request, workload) => replyWith(LIST, request, workload),
  map: (request, workload) => replyWith(MAP, request, workload),
  element: (request, workload) => replyWith([TEXT], request, workload),
  number: (request, workload) =>
    replyWith(BigInt(LIST.join("")), request, workload),
  key: (request, workload) =>
    request["type"] === "poll"
      ? { msgs: { [TEXT]: [[0, 1]] } }
      : replyWith({ [TEXT]: 1 }, request, workload),
  field: () => ({ [TEXT]: 1 }),
  fields: () => MAP,
  type: () => ({ type: TEXT }),
  error: () => ({ type: "error", code: 11, text: LIST.join("\n") }),
  refusal: (request, workload) =>
    request["type"] === "read"
      ? { type: "error", code: 20, text: TEXT }
      : replyWith(0, request, workload),
  code: () => ({ type: "error", code: LIST }),
  receiver(request, workload, node) {
    node.send(TEXT, { type: "copy" });
    return replyWith(0, request, workload);
  },
  "type for a peer"(request, workload, node) {
    if (request["type"] !== TEXT) node.call(node.peers[0]!, { type: TEXT });
    return replyWith([], request, workload);
  },
};

/** The short form leaves out the slowest workload. txn-rw-register has the same replies. */
const WORKLOADS = WORKLOAD_NAMES.filter((name) =>
  isFull || name !== "txn-list-append"
);

for (const [turn, workload] of WORKLOADS.entries()) {
  test(`no output has a huge value in full: ${workload}`, async () => {
    const found: string[] = [];
    // In the short form, each mistake occurs in every third workload.
    for (const [name, mistake] of everyNth(3, Object.entries(MISTAKES), turn)) {
      const { result, options, text, ...diagnosed } = await testProgram(
        `-w ${workload} --virtual-time --time-limit 1 --rate 12 --node-count 2 --concurrency 4`,
        (node) => (request) => mistake(request, workload, node),
      );
      const report = await reportPage(diagnosed, {
        result,
        options,
        invocation: { gyre: "gyre", program: undefined, startedMs: Infinity },
        commands: {},
        logs: new TimedLogs(),
        logEnds: {},
      });
      const results = stringifyExact(diagnosed);
      for (const [output, all] of Object.entries({ text, results, report })) {
        if (all.includes(`${MIDDLE}`)) found.push(`${name} in ${output}`);
      }
    }
    assertEquals(found, []);
  });
}

test("a problem shows where two huge values differ", () => {
  const pairs = [
    [TEXT, TEXT.replace(`${MIDDLE}`, "-7")],
    [LIST, LIST.with(1500, -7)],
    [MAP, { ...MAP, k2500: -7 }],
  ];
  for (const values of pairs) {
    const text = values.map(stringifyExact).join(" came back as ");
    const brief = briefText({ check: "echo", outcome: "fail", text, values });
    assert(brief.length < 200, brief);
    for (const part of [`${MIDDLE}`, " came back as ", "-7"]) {
      assertStringIncludes(brief, part);
    }
  }
});

test("a long command stays whole", () => {
  assertEquals(withoutHuge({ command: TEXT }), { command: TEXT });
});
