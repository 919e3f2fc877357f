/** The label of a node that still passes on older values. */
import { assertEquals } from "@std/assert";
import { labelBacklog } from "../../../lib/tools/diagnosis/backlog.ts";
import { messageAt } from "../../../lib/tools/diagnosis/message_at.ts";
import { Run, type Script } from "../../support/explain/scripted_run.ts";

/** Clients add 10, 20 and 30 at n0, and n1 lacks 20. Labels n0's message with `values` at `atMs`. */
function labelOf(
  values: number[],
  atMs: number,
  before: Script = () => {},
): string | undefined {
  const run = new Run();
  for (const value of [10, 20, 30]) {
    run.wait(100).operation({ f: "add", value }, ({ body }) => {
      Object.assign(body, { type: "broadcast", message: value });
    });
  }
  before(run);
  const { m } = run.at(atMs).send("n0", "n1", { values });
  run.operation({ f: "read", node: "n1", result: values, final: true });
  const problem = { check: "set", kind: "missing-values" } as const;
  const subject = run.subject({ ...problem, values: [20] });
  return labelBacklog(messageAt(subject.table, m), subject)[0]?.text;
}

Deno.test("backlog: the first message with an older value is late, long after the missing one came", () => {
  assertEquals(labelOf([10], 9000), "sent late: n0 got 10 at 0.100 s");
  assertEquals(labelOf([10], 1000), undefined);
});

Deno.test("backlog: a message with a newer value shows that the node has skipped one", () => {
  assertEquals(labelOf([10, 30], 9000), undefined);
  assertEquals(labelOf([], 9000), undefined);
});

Deno.test("backlog: a resent value is not late, unless it had only gone to another peer", () => {
  const afterSendingTo = (peer: string) =>
    labelOf([10], 9000, (run) => run.send("n0", peer, { values: [10] }));
  assertEquals(afterSendingTo("n1"), undefined);
  assertEquals(afterSendingTo("n2"), "sent late: n0 got 10 at 0.100 s");
});
