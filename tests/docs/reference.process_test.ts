/** The library's reference is current, and its replicated clock keeps its promise. */
import { assert, assertEquals } from "@std/assert";
import { Simulation, type Workload } from "../../lib/testing/sim/mod.ts";
import { documented } from "../support/documented.ts";
import { filesLike } from "../support/files.ts";
import { test } from "../support/permissions.ts";
import { readFromRoot } from "../support/root.ts";
import { assertCurrent } from "./generated_page.ts";
import { readExports, withMemberLists } from "./member_lists.ts";

test("each list of members in the reference is current", () => {
  const exports = readExports();
  for (const path of filesLike(/\.md$/, "docs/reference/")) {
    const page = readFromRoot(path);
    if (!page.includes("<!-- members of ")) continue;
    assertCurrent(path, withMemberLists(page, exports));
  }
});

test("the reference's ticks pass, but no faster than one per 100 ms, however many nodes propose them", async () => {
  const source = documented("docs/reference/replica.md", "// ticks.ts\n");
  const { setUp } = await import(
    `data:text/typescript,${encodeURIComponent(source)}`
  );
  const workload: Workload = {
    generate: () => ({ f: "time" }),
    request: () => ({ type: "time" }),
    result: (_, { tick }) => tick,
    check: () => [],
  };
  const { outcome, reasons, history } = await new Simulation({
    seed: 1,
    nodes: 5,
    setUp,
    workload,
    faults: ["loss", "wall-clock"],
  }).run();
  assertEquals(outcome, "pass", reasons.join("; "));
  const reads = history.filter(({ status }) => status === "ok");
  for (const { result: tick, completedAt } of reads) {
    assert(Number(tick) * 100 <= completedAt, `${tick} at ${completedAt} ms`);
  }
  assert(Number(reads.at(-1)!.result) > 20);
});
