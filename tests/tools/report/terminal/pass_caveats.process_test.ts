/** A pass names its error replies, and a cluster of another size. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import type {
  FakeProgram,
  Fields,
} from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import { sim } from "../../../support/search/fake_sim.ts";
import { test } from "../../../support/permissions.ts";
import { NEVER } from "../../../support/report/advice_nodes.ts";

const BUSY = { type: "error", code: 11, text: "busy" };

/** Gives some replies first, and then unique ids. */
const startingWith = (...replies: Fields[]): FakeProgram => (node) => {
  let count = 0;
  return () => replies[count++] ?? { id: `${node.id}-${count}` };
};

Deno.test("a pass counts error replies, but neither timeouts nor malformed replies", async () => {
  const { text } = await testProgram(
    "-w unique-ids --node-count 1 --time-limit 10",
    startingWith({ type: "error", code: 0 }, BUSY, NEVER, {}, BUSY),
  );
  assertEquals(
    text.split("\n")[1],
    '3 requests got an error: 2 "generate" (such as "11: busy"), 1 "generate" ("0").',
  );
});

Deno.test("a row names the cluster's size only if it differs, and the errors", async () => {
  const rowOf = async (nodes: string) => {
    const line = `2 --time-limit 0.1 --availability 0.5 ${nodes}`;
    return (await testProgram(line, startingWith(BUSY))).row;
  };
  assertEquals(
    await rowOf("--nodes a,b,d"),
    "passed, but 3 requests got error 11",
  );
  assertEquals(
    await rowOf("--node n1"),
    "passed on 1 node instead of 3, but 1 request got error 11",
  );
});

test("a search adds up the errors of its seeds, and a report has both facts", async () => {
  const line = "2 --bin BIN --nodes 1 --availability 0.1";
  const program = startingWith({ id: "first" }, BUSY);
  const { text } = await sim(`${line} --seeds 3`, program);
  match(
    text,
    /^All 3 seeds passed on 1 node instead of 3 .*\n3 requests got error 11/,
  );
  const { files: [page] } = await sim(`${line} --seed 1`, program);
  match(page!, /assed on 1 node instead of 3[^]*1 request got error 11/);
});
