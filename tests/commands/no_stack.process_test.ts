/** A bug of Gyre is called one. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { resultOfError } from "../../lib/commands/challenges/attempt.ts";
import { WorkerError } from "../../lib/tools/search/watched_worker.ts";
import { outcome } from "../support/outcome.ts";
import { test } from "../support/permissions.ts";
import { GYRE } from "../support/commands/repository.ts";

const BUG = /a bug in Gyre, not in your program[^]*\n +at /;

test("an uncaught error is called a bug in Gyre", async () => {
  for (const fault of ["null.x", "queueMicrotask(() => null.x)"]) {
    const preload =
      `--import=data:text/javascript,console.log = () => ${fault}`;
    const [deno, run, ...args] = GYRE;
    const { code, stderr } = await outcome([
      deno,
      run,
      preload,
      ...args,
      "new",
      "--help",
    ]);
    assertEquals(code, 1);
    match(stderr, BUG);
  }
});

test("an error in a run is called a bug in Gyre, unless the user's code or the machine has caused it", () => {
  const textOf = (error: Error) =>
    resultOfError({ options: {}, needs: "core", errorGrade: "failed" }, error)
      .error!;
  match(textOf(new TypeError("x")), BUG);
  assertEquals(
    textOf(new WorkerError("error", "TypeError: x")),
    "TypeError: x",
  );
  assertEquals(textOf(Object.assign(new Error("x"), { code: "EACCES" })), "x");
});
