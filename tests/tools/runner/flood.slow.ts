/** Correct nodes that send tens of thousands of messages are no flood. */
import { assert, assertEquals } from "@std/assert";
import { doesNotMatch } from "node:assert/strict";
import { byForm } from "../../support/form.ts";
import {
  broadcast,
  every,
  tellAll,
} from "../../support/report/advice_nodes.ts";
import type { FakeProgram } from "../../support/runner/fake_machine.ts";
import { testProgram } from "../../support/runner/test_program.ts";

const VIRTUAL = "3b --virtual-time --time-limit 2 --recovery-time 1";

// Two copies come closer to a flood than one.
for (const copies of byForm([2], [1, 2])) {
  Deno.test(`flood: a mesh of 25 nodes that forward the first ${copies} of each value's copies gets a verdict`, async () => {
    const mesh: FakeProgram = (node) => {
      const counts: number[] = [];
      return broadcast((_, message) => {
        counts[message] = (counts[message] ?? 0) + 1;
        if (counts[message] <= copies) tellAll(node, message);
      }, true)(node);
    };
    const { text, verdict, result } = await testProgram(
      "3d --virtual-time --time-limit 0.3",
      mesh,
    );
    assert(result.messageCount > 16_384);
    assertEquals(verdict, "valid", text);
    doesNotMatch(text, /round and round|Fix:/);
  });
}

Deno.test("flood: a burst of acknowledgements is none", async () => {
  const bursts: FakeProgram = (node) => {
    every(node, 2500, () => {
      for (let part = 0; part < 900; part++) {
        for (const peer of node.peers) node.call(peer, { type: "part", part });
      }
    });
    const handle = broadcast(tellAll)(node);
    return (body, src) => body.type === "part" ? {} : handle(body, src);
  };
  const { text, verdict } = await testProgram(
    `${VIRTUAL} --latency 100`,
    bursts,
  );
  assertEquals(verdict, "valid", text);
});
