/** The clues in the names of programs, headings and targets. */
import { assertEquals } from "@std/assert";
import {
  narrowDown,
  onlyItem,
} from "../../../lib/commands/picking/narrow_down.ts";
import {
  partsNamedIn,
  type PathClues,
  readPathClues,
} from "../../../lib/commands/picking/path_clues.ts";

const clues = (path: string) => readPathClues(`/r/${path}`, "/r");

/** Checks one clue for each path. */
function check(
  clue: (found: PathClues) => unknown,
  expected: Record<string, unknown>,
) {
  const found = Object.keys(expected).map((path) => [path, clue(clues(path))]);
  assertEquals(Object.fromEntries(found), expected);
}

const forAll = (paths: string, value: unknown) =>
  Object.fromEntries(paths.split(" ").map((path) => [path, value]));

Deno.test("clues: a workload's words give its challenge", () => {
  check(({ numbers }) => numbers[0], {
    "echo.py": "1",
    ...forAll(
      "unique.go uuid.py guids.rb uid.js id.py ids.py generate.py cmd/generate",
      "2",
    ),
    "broadcast.rs": "3",
    ...forAll("counter.py gcount.py grow-only.py", "4"),
    ...forAll("kafka.py replicatedLog.py", "5"),
    ...forAll("txn.py tx.py transactions.py", "6"),
    ...forAll(
      "fluid.py idle.py grid.py regenerate.py generates.py gcounts.py ctx.py txt.py 7.py",
      undefined,
    ),
  });
});

Deno.test("clues: letters, series and the words of titles give the parts", () => {
  check(({ ids }) => ids.join(" "), {
    "3c.py": "3c",
    "challenge-3bc/main.go": "3b 3c",
    "ch03_a.py": "3a",
    "c5b.py": "5b",
    "chall6c.py": "6c",
    "my-3d.py": "3d",
    "broadcast-b.py": "3b",
    "04.py": "4",
    "1echo.py": "1",
    "3abc.py": "3a 3b 3c",
    "3a-3c.py": "3a 3b 3c",
    "3a_and_3c.py": "3a 3c",
    "5b-and-c.py": "5b 5c",
    "3a-3b-3d.py": "3a 3b 3d",
    "1-to-3.py": "1 2 3a 3b 3c 3d 3e",
    "3b-to-d/main.py": "3b 3c 3d",
    "broadcast.py": "",
    "single-broadcast.py": "3a",
    "single-kafka.py": "5a",
    "single-txn.py": "6a",
    "broadcast-efficient-1.py": "3d",
    "efficient-broadcast-i.py": "3d",
    "efficient-broadcast-ii.py": "3e",
    "broadcast-efficient-2.py": "3e",
    "efficient-broadcast.py": "3d 3e",
    "efficient-kafka.py": "5c",
    "faultTolerantBroadcast.py": "3c",
    "txn-uncommitted.py": "6b",
    "txn-committed.py": "6c",
    "multi-broadcast.py": "3b",
    "multi-kafka.py": "5b",
    "multi-txn.py": "6b 6c",
    "broadcast-default.py": "",
  });
});

Deno.test("clues: a generic ending is dropped, but any other name may be a helper's", () => {
  const generic =
    "main.go index.js node.py app.py server.py service.py solution.py program.cs src/main.rs go rust python js cmd/x bin/x cmd maelstrom-node.py";
  check(({ lacksClue }) => lacksClue, {
    ...forAll(generic.replace(/\S+/g, "3c/$&"), false),
    ...forAll("3c/tree.py 3c/mains.py 3c/cmd/x/y 3c/main/tree.py", true),
  });
});

Deno.test("clues: tools, other workloads and contradictions are doubtful", () => {
  const tools =
    "test tests spec benchmark plot plots analyze analysis visualise stats report client check checker run lib util utils tool tools script scripts old archive archived backup";
  check(({ isTool }) => isTool, {
    ...forAll(tools.replace(/\S+/g, "echo-$&.py"), true),
    ...forAll("echo-latest.py echo-runner.py echo-bold.py", false),
  });
  check(({ isDoubtful }) => isDoubtful, {
    ...forAll(
      "echo-test.py tree.py 3f.py raft-txn.py datomic-txn.py pn-counter.py pncounter.py gset-3.py set-3.py lin-txn.py txn-append.py echo-broadcast.py 5e.py kafka-3a-3c.py",
      true,
    ),
    ...forAll(
      "echo.py 3c.py offset-kafka.py linear-txn.py broadcast-3a-3c.py",
      false,
    ),
  });
});

Deno.test("clues: a plain name has only the usual words", () => {
  const plain =
    "challenge-3c ch-1-part-b maelstrom-node-echo unique-ids uuid guid 1-to-2-and-4 grow-only-g-counter gcounter kafka-style-log txn tx transactions single-broadcast multi-fault-tolerant efficient read-uncommitted read-committed";
  check(({ isPlain }) => isPlain, {
    ...forAll(plain, true),
    ...forAll("broadcast-latency echos myecho", false),
  });
});

Deno.test("clues: a number that contradicts the workload only counts the programs of its folder", () => {
  check(({ isPositionOnly }) => isPositionOnly, {
    ...forAll("04-broadcast 07-x 99-x", true),
    ...forAll("03-broadcast 100-x 07-test 1-to-4-echo echo", false),
  });
  check(({ numberedIn }) => numberedIn, {
    "04-x": "",
    "a/b/04-x": "a / b /",
    "a/04-x/main.go": "a /",
    "echo": undefined,
  });
});

Deno.test("clues: a heading names only parts of the challenge in question", () => {
  const parts = (name: string) => partsNamedIn(name, "3").join(" ");
  assertEquals(
    ["Challenge 3c", "Part b", "Efficient", "3a to 3c", "5b", "Usage"].map(
      parts,
    ),
    ["3c", "3b", "3d 3e", "3a 3b 3c", "", ""],
  );
});

Deno.test("preferences apply in turn, and one that no candidate meets is skipped", () => {
  assertEquals(
    narrowDown([1, 2, 3, 4], [(n) => n > 9, (n) => n > 1, (n) => n % 2 === 0]),
    [2, 4],
  );
  assertEquals([[], [1], [1, 2]].map(onlyItem), [undefined, 1, undefined]);
});
