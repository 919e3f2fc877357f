import { assertEquals } from "@std/assert";
import { CHALLENGES } from "../../../lib/testing/maelstrom/challenges.ts";
import { testCommand } from "../../support/test_command.ts";
import { words } from "../helpers.ts";

const weakenedIn = (line: string) =>
  testCommand(words(line)).challenge?.weakened;

Deno.test("an option that can make a challenge easier weakens it", () => {
  const lines = [
    "3c --node-count 1",
    "3c --nodes a,b",
    "3c --time-limit 5",
    "3c --rate 1",
    "3c --nemesis kill",
    "3c --nemesis-interval 100",
    "3c --recovery-time 60",
    "3c --topology total",
    "3c --concurrency 1",
    "3d --latency 0",
    "3d --latency-dist exponential",
    "3d --rate 1000",
    "3d --nemesis partition",
    "2 --availability 0.5",
    "5b --key-count 100",
    "5b --max-writes-per-key 1",
    "6c --consistency-models read-uncommitted",
    "6c --max-txn-length 1",
  ];
  for (const line of lines) {
    assertEquals(weakenedIn(line), [words(line)[1]!.slice(2)], line);
  }
});

Deno.test("an option that demands more, or that the challenge doesn't use, doesn't weaken it", () => {
  const lines = [
    "3c --node-count 7 --time-limit 60 --rate 100 --concurrency 2n --latency 50 --latency-dist uniform",
    "3c --nemesis partition,kill --recovery-time 5 --availability total --seed 1 --virtual-time",
    "3b --nemesis partition --nemesis-interval 2",
    "3d --node-count 30 --latency 150",
    "1 --topology total --key-count 1 --consistency-models read-uncommitted",
    "6a --consistency-models read-committed",
    "6c --consistency-models strict-serializable",
  ];
  for (const line of lines) assertEquals(weakenedIn(line), undefined, line);
});

Deno.test("more nodes don't make up for fewer clients at each", () => {
  assertEquals(weakenedIn("3c --node-count 10 --concurrency 5"), [
    "concurrency",
  ]);
});

Deno.test("no challenge is weakened by its own options", () => {
  for (const [id, { options }] of CHALLENGES) {
    assertEquals(weakenedIn(`${id} ${options}`), undefined, id);
  }
});
