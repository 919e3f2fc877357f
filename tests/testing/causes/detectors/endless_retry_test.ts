import { assert, assertEquals } from "@std/assert";
import { explainRetryLoop } from "../../../../lib/testing/causes/detectors/endless_retry.ts";
import type { Storm } from "../../../../lib/testing/causes/detectors/flood.ts";
import { toRetryPatterns } from "../../../../lib/testing/causes/messages/retry_loop.ts";
import {
  errorBody,
  play,
  type Run,
  type Script,
  tell,
  upTo,
} from "../../../support/explain/scripted_run.ts";

/** Explains n0's last `tries` requests that are like a cas from 1, or another type. */
function explainLoop(
  script: Script,
  { type = "cas", tries = 99, isExact = false } = {},
): Storm | undefined {
  const { exact, loose } = toRetryPatterns({
    dest: "lin-kv",
    body: { type, key: "k", from: 1 },
  });
  const pattern = isExact ? exact : loose;
  const loop = {
    node: "n0",
    store: "lin-kv",
    type,
    pattern,
    tries,
    requestsBefore: 0,
    firstUs: 0,
    lastUs: 0,
  };
  return explainRetryLoop(loop, play(script).table());
}

function fail(
  run: Run,
  times: number,
  code: number,
  change = {},
  node = "n0",
): void {
  const request = { type: "cas", key: "k", from: 1, ...change };
  upTo(times).forEach(() => run.call(node, "lin-kv", request, errorBody(code)));
}

Deno.test("a loop is explained by its commonest request and error", () => {
  const script: Script = (run) => {
    fail(run, 1, 20);
    fail(run, 2, 22);
    fail(run, 3, 22, { from: 2 });
    fail(run, 4, 22, { key: "other" });
    fail(run, 4, 22, { type: "write" });
    fail(run, 4, 22, {}, "n1");
  };
  assertEquals(
    tell(explainLoop(script)),
    'n0 sent the same "cas" to lin-kv at least 3 times, and got error 22 [check-from]',
  );
  assertEquals(explainLoop(script, { isExact: true })?.count, 2);
  assertEquals(explainLoop(script, { tries: 1 })?.count, 1);
});

Deno.test("a loop on a missing key should create it, or start empty", () => {
  const advise = (type: string) =>
    explainLoop((run) => fail(run, 2, 20, { type }), { type })?.remedy;
  assertEquals(["cas", "read"].map(advise), [
    { kind: "create-key" },
    { kind: "start-empty" },
  ]);
});

Deno.test("a loop whose requests all differ is explained by its first, without advice", () => {
  const countUp: Script = (run) =>
    upTo(9).forEach((from) => fail(run, 1, 22, { from }));
  assertEquals(
    tell(explainLoop(countUp)),
    'n0 sent "cas" to lin-kv, and got error 22',
  );
});

Deno.test("a loop has no cause if the table lacks its failures", () => {
  assert(
    !explainLoop((run) => run.call("n0", "lin-kv", { type: "cas", key: "k" })),
  );
});
