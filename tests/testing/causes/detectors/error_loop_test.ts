import { assert, assertEquals } from "@std/assert";
import { findErrorLoop } from "../../../../lib/testing/causes/detectors/error_loop.ts";
import { isError } from "../../../../lib/testing/causes/messages/message.ts";
import {
  errorBody,
  nameMessage,
  Run,
  upTo,
} from "../../../support/explain/scripted_run.ts";

/** Looks for a loop after n0 has sent `ordinary` messages, and both nodes their errors. */
function findLoop(
  fromN0: number,
  fromN1: number,
  ordinary = 0,
): string[] | undefined {
  const run = new Run();
  run.send("n2", "n3");
  run.send("n2", "n1", errorBody(10));
  upTo(ordinary).forEach(() => run.send("n0", "n1"));
  upTo(fromN0).forEach(() => run.send("n0", "n1", errorBody(10)));
  upTo(fromN1).forEach(() => run.send("n1", "n0", errorBody(10)));
  return findErrorLoop(run.table().messages, isError)?.map(nameMessage);
}

Deno.test("a loop of errors needs five from each node", () => {
  assertEquals(findLoop(5, 5), ["n0>n1 error", "n1>n0 error"]);
  assertEquals([findLoop(4, 5), findLoop(5, 4)], [undefined, undefined]);
});

Deno.test("each ordinary message explains two errors of its receiver", () => {
  assert(!findLoop(5, 8, 2));
  assert(findLoop(5, 9, 2));
});

Deno.test("an ordinary message doesn't count as an error of its sender", () => {
  assert(!findLoop(4, 9, 1));
});
