/** The calls that a node may have made for a request. */
import { assertEquals } from "@std/assert";
import {
  createServingTest,
  isSentWhileServing,
} from "../../../../lib/testing/causes/messages/serving.ts";
import {
  play,
  type Run,
  type Script,
} from "../../../support/explain/scripted_run.ts";

/** Returns the keys of the calls that may serve the request of c1. */
function servingKeys(script: Script): unknown[] {
  const table = play(script).table();
  const request = table.messages.find(({ src }) => src === "c1")!;
  return table.internal.filter(createServingTest(request, table))
    .map(({ body }) => body["key"]);
}

const read = (run: Run, key: string, src = "n0", dest = "lin-kv") =>
  run.ask(src, dest, { type: "read", key });
const transact = (run: Run, client: string, key: number, node = "n0") =>
  run.ask(client, node, { type: "txn", txn: [["r", key, null]] });

Deno.test("a call may serve a request only between the request's arrival and its reply", () => {
  const keys = servingKeys((run) => {
    read(run, "earlier");
    const request = run.ask("c1", "n0", {}, { travelMs: 5 });
    read(run, "before the arrival");
    read(run.at(5), "during");
    read(run, "of another node", "n1");
    run.reply(request, { type: "error", code: 13 });
    read(run, "after the reply");
  });
  assertEquals(keys, ["during"]);
});

Deno.test("an operation with an unknown outcome is served only until its reply", () => {
  const run = play((run) => {
    run.operation({ f: "txn", unanswered: "timeout" }, (request) => {
      read(run, "during");
      run.reply(request, { type: "error", code: 13 });
      read(run, "after the reply");
    });
  });
  const table = run.table();
  assertEquals(
    table.internal.map((call) =>
      isSentWhileServing(call, run.history[0]!, table)
    ),
    [true, false],
  );
});

Deno.test("a call for a key that only another open request of the node has serves that request", () => {
  const keys = servingKeys((run) => {
    transact(run, "c1", 1);
    transact(run, "c2", 1);
    transact(run, "c3", 2);
    run.reply(transact(run, "c4", 3));
    transact(run, "c5", 4, "n1");
    transact(run, "n1", 5);
    for (const key of [1, 2, 3, 4, 5]) read(run, `lock-${key}`);
    read(run, "peer-2", "n0", "n1");
  });
  assertEquals(keys, ["lock-1", "lock-3", "lock-4", "lock-5", "peer-2"]);
});
