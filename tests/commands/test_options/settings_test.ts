import { assertEquals, assertThrows } from "@std/assert";
import { readSettings } from "../../../lib/commands/test_options/settings.ts";
import { WorkloadError } from "../../../lib/tools/modules/workload_error.ts";

Deno.test("settings: they are flags without dashes, and a list may be an array", () => {
  const settings = {
    "node-count": 3,
    "nemesis": ["partition", "kill"],
    "strict": true,
    "faults": ["loss", "slow"],
  };
  assertEquals(readSettings(settings), {
    defaults: ["--node-count=3", "--nemesis=partition,kill", "--strict"],
    faults: "loss,slow",
  });
  for (const none of [undefined, {}, { strict: false }]) {
    assertEquals(readSettings(none), { defaults: [], faults: undefined });
  }
});

Deno.test("settings: a wrong one is an error of the workload, and not of the command line", () => {
  const problems: [unknown, string][] = [
    ["--node-count 3", "it must be an object"],
    [{ nodeCount: 3 }, "'nodeCount': did you mean node-count?"],
    [{ bin: "other" }, "there is no setting 'bin': use node-count, "],
    [{ "nodes-file": "ids" }, "there is no setting 'nodes-file'"],
    [{ "node-count": 0 }, "--node-count must be"],
    [{ nodes: "c1" }, "can't have the id 'c1'"],
    [{ concurrency: "2x" }, "--concurrency must be"],
    [{ faults: "lost" }, "did you mean loss?"],
  ];
  for (const [settings, text] of problems) {
    assertThrows(() => readSettings(settings), WorkloadError, text);
  }
});
