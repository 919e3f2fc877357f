/** The small parts of the engine for Gyre's own nodes. */
import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { Node } from "../../../../lib/core/node/node.ts";
import { SimulationObserver } from "../../../../lib/tools/search/nodes/observer.ts";
import { prepareNode } from "../../../../lib/tools/search/nodes/prepare.ts";
import { scenarioNamed } from "../../../../lib/tools/search/nodes/scenario_named.ts";
import { usageText } from "../../../../lib/tools/search/nodes/usage_text.ts";
import { WorkerError } from "../../../../lib/tools/search/watched_worker.ts";
import { OptionError } from "../../../../lib/testing/util/option_error.ts";
import { test } from "../../../support/permissions.ts";
import { messageOf, resultOf } from "../../../support/runner/records.ts";

Deno.test("the simulator's error about an option names its flag, if it has one", () => {
  const errorOf = (option: string) => new OptionError(option, "is wrong");
  assertEquals(
    ["onlyFaults", "onlyOperations", "lanes", "other"].map(errorOf).map(
      usageText,
    ),
    [
      "--only-faults is wrong",
      "--only-ops is wrong",
      "--only-nodes is wrong",
      errorOf("other").message,
    ],
  );
  assertEquals(usageText(new Error("other")), undefined);
});

Deno.test("a member of every object is no workload", () => {
  for (const name of ["missing", "toString"]) {
    const message = `There is no workload '${name}'`;
    assertThrows(() => scenarioNamed(name), Error, message);
  }
});

test("a module that doesn't load is named before the reason", async () => {
  const cases = [
    [new WorkerError("forbidden", "reads stdin"), "/a.ts reads stdin"],
    [
      new WorkerError("stalled", "it hung"),
      "/a.ts: while it was being loaded, it hung",
    ],
    [new Error("no"), "/a.ts: no"],
  ] as const;
  for (const [error, text] of cases) {
    const workers = { use: () => Promise.reject(error) };
    const { message } = await assertRejects(
      () => prepareNode({ node: "/a.ts" } as never, workers as never, []),
      Error,
    );
    assertEquals(message, text);
  }
});

Deno.test("a simulation's observer gives each node its own messages, and keeps equal stacks once", () => {
  const observer = new SimulationObserver();
  const messages = ["n1", "c1", "n0", "n1"].map((src) => messageOf(src, "n0"));
  for (const line of [1, 2, 3, 1]) {
    observer.startedBy = [{ file: "a.ts", line }];
    observer.recordSend();
  }
  observer.handles("echo");
  const { result, processes, printed } = observer.toObservedRun(
    resultOf({ messages }),
    2,
  );
  const [ofN1, , ofN0] = messages.map(({ line }) => line);
  assertEquals(result.messages.map(({ printed }) => printed), [
    0,
    undefined,
    1,
    2,
  ]);
  assertEquals(printed.map(({ process, text }) => [process.node, text]), [
    ["n1", ofN1],
    ["n0", ofN0],
    ["n1", ofN1],
  ]);
  assertEquals(processes.map(({ report }) => report?.writes), [
    [[2, `${ofN0}\n`]],
    [[0, `${ofN1}\n`], [0, `${ofN1}\n`]],
  ]);
  const { runtime, stacks, handlers = [] } = processes[0]!.report!;
  assertEquals(
    [runtime, stacks.map((s) => s.at(-1)?.line), handlers.map(([t]) => t)],
    ["JavaScript", [1, 2, 3], ["echo"]],
  );
});

Deno.test("equal buffered messages get a stack only if they come from one place", () => {
  const observer = new SimulationObserver();
  const node = new (observer.watchBuffers(Node))({ log() {} });
  const buffer: string[] = [];
  node.connect({
    send: (line) => buffer.push(line),
    sendReply() {},
  });
  const init = { type: "init", msg_id: 1, node_id: "n0", node_ids: ["n0"] };
  node.receive(messageOf("c0", "n0", init).line);
  buffer.length = 0;
  const sends = [["a", 1], ["a", 1], ["b", 2], ["b", 3], ["b", 2]] as const;
  for (const [type, line] of sends) {
    observer.startedBy = [{ file: "a.ts", line }];
    node.send("n1", { type });
  }
  observer.startedBy = [{ file: "flush.ts", line: 9 }];
  const messages = buffer.map((line) => {
    observer.recordSend();
    return messageOf("n0", "n1", {}, { line });
  });
  const { processes } = observer.toObservedRun(resultOf({ messages }), 1);
  const { stacks, writes } = processes[0]!.report!;
  assertEquals(
    writes.map(([index]) => stacks[index]!.at(-1)?.line),
    [1, 1, undefined, undefined, undefined],
  );
});

Deno.test("an observed node still counts the replies that its buffer drops", () => {
  const node = new (new SimulationObserver().watchBuffers(Node))();
  const transport = { send() {}, sendReply() {}, droppedReplies: 0 };
  node.connect(transport);
  transport.droppedReplies = 3;
  assertEquals(node.stats().dropped_replies, 3);
});
