/** The report of `gyre leaks`. */
import { assertEquals } from "@std/assert";
import { NO_WORDS, testCommandOf } from "../../../lib/commands/test_options.ts";
import {
  type EndedExperiment,
  leaksPage,
} from "../../../lib/tools/leaks/page.ts";
import type { LeakOptions } from "../../../lib/tools/leaks/sample.ts";
import { failureOf, type NoVerdict } from "../../../lib/tools/leaks/verdict.ts";
import { createWorkload } from "../../../lib/testing/maelstrom/workloads.ts";
import { test } from "../../support/permissions.ts";

/** Whether the report marks the last error in the log of a node that has ended. */
async function marksCrash(verdict: NoVerdict): Promise<boolean> {
  const program = { bin: "fake", args: [] };
  const options = { ...testCommandOf({}, NO_WORDS, program).options, seed: 1 };
  const load = createWorkload("echo", options) as LeakOptions["load"];
  const stack = [{ file: "node.py", line: 4 }];
  const crash = { node: "n0", atMs: 0, how: "ended", text: "KeyError", stack };
  const html = await leaksPage({
    stored: { text: [] } as unknown as EndedExperiment["stored"],
    result: {
      verdict,
      samples: [],
      log: [],
      errors: { pipeEvents: [], crash },
    },
    options: { ...options, load },
    invocation: { gyre: "gyre", program: undefined, startedMs: 0 },
    shown: "store",
    repeat: "",
  });
  return html.includes("n0 crashed here");
}

test("leaks: a node that Gyre has ended did not crash at an error that it had logged", async () => {
  assertEquals(await marksCrash(failureOf("n0 crashed")), true);
  const loop = { ...failureOf("n0 computes for 5 s"), needsRealTime: true };
  assertEquals(await marksCrash(loop), false);
});
