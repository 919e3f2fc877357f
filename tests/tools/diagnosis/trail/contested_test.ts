/** The writes that stored a value on which replies disagree. */
import { assertEquals } from "@std/assert";
import { callMarks } from "../../../../lib/tools/diagnosis/trail/calls.ts";
import { errorBody, Run } from "../../../support/explain/scripted_run.ts";

type Exchange = [request: object, reply?: object];

/** Returns the marks of a node that makes some calls for a send of the message 8. */
function contestedAmong(exchanges: Exchange[], hasFailed = false): string[] {
  const run = new Run();
  const request = { type: "send", key: "5", msg: 8 };
  const step = { f: "send", request, unanswered: "timeout" } as const;
  const send = run.operation(step, (message) => {
    for (const exchange of exchanges) run.call("n0", "lin-kv", ...exchange);
    run.reply(message, hasFailed ? errorBody(13) : {});
  });
  const subject = run.subject({ keys: ["5"], values: [8, 9] });
  return callMarks(send, [], subject, []).contested.map(({ m, labels }) => {
    const { key, to, value } = subject.table.at(m)?.body ?? {} as never;
    const texts = labels.map(({ text }) => text);
    return [key, JSON.stringify(to ?? value), ...texts].join(" ");
  });
}
const cas = (key: string, from: unknown, to: unknown) => ({
  type: "cas",
  key,
  from,
  to,
});

Deno.test("contested: the write that added the value appears, and none that was refused or kept it", () => {
  assertEquals(
    contestedAmong([
      [{ type: "read", key: "log 5" }, { value: [8] }],
      [cas("log 5", [8], [8, 7])],
      [cas("log 5", [8], [8, 8]), errorBody(22)],
      [cas("log 5", [8, 7], [8, 7, 8])],
      [cas("log 5", [8, 7, 8], [8, 7, 8, 9])],
    ]),
    ["log 5 [8,7,8]"],
  );
});

Deno.test("contested: a write whose operation then fails says so", () => {
  const write = (value: unknown): Exchange => [
    { type: "write", key: "log 5", value },
  ];
  assertEquals(contestedAmong([write([8]), write([8, 3])], true), [
    "log 5 [8] stored, but operation 0 then failed",
  ]);
});

Deno.test("contested: if a counter equals the value, both writes appear, and neither is blamed", () => {
  assertEquals(
    contestedAmong([[cas("next 5", 7, 8)], [cas("log 5", [], [8])]], true),
    ["next 5 8", "log 5 [8]"],
  );
});
