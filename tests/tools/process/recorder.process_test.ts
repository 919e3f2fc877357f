import { assertEquals, assertThrows } from "@std/assert";
import { join } from "node:path";
import type { Runtime } from "../../../lib/tools/languages/runtime.ts";
import type {
  Memory,
  MemoryReader,
} from "../../../lib/tools/languages/shared/observer.ts";
import { Recorder } from "../../../lib/tools/process/recorder.ts";
import { test } from "../../support/permissions.ts";
import { folderWith } from "../../support/languages/fakes.ts";

const reader: MemoryReader = {
  unwind: (writer) => "args" in writer ? [...writer.args] : [],
  unwindExit: (thread) => thread ? [thread.instruction] : [],
  placesAt: (line) => [{ file: "main.go", line }],
  files: () => ["main.go"],
  counters: () => [{
    lines: [{ file: "main.go", line: 1 }],
    read: () => BigUint64Array.of(2n),
  }],
  unreleased: () => [],
};

function open(read: () => MemoryReader | undefined, folder = "") {
  const runtime = {
    name: "Go",
    observer: { reader: read },
  } as unknown as Runtime;
  return Recorder.of(runtime, join(folder, "node"), {} as Memory);
}

test("a recorder stores each stack once, and none for a line break that ends a write", () => {
  const folder = folderWith({ node: "" });
  const recorder = open(() => reader, folder)!;
  for (
    const [line, text] of [
      [1, "a"],
      [2, "\n"],
      [3, "\n"],
      [1, "b\n"],
      [1, "undone"],
    ] as const
  ) {
    recorder.add({ args: [line] }, text);
  }
  recorder.undo();
  recorder.addExit({ instruction: 9, stack: 0 });
  recorder.addExit();
  recorder.add({ args: [1] }, "x".repeat(100_000_000));
  recorder.save(join(folder, "missing", "report"), 1500);
  recorder.save(join(folder, "report"), 2500);
  assertEquals(JSON.parse(Deno.readTextFileSync(join(folder, "report"))), {
    runtime: "Go",
    builtMs: 1e6,
    stacks: [
      [{ file: "main.go", line: 1 }],
      [],
      [{
        file: "main.go",
        line: 3,
      }],
    ],
    writes: [[0, "a"], [1, "\n"], [2, "\n"], [0, "b\n"]],
    files: ["main.go"],
    counts: [{
      file: "main.go",
      lines: [{ line: 1, count: 2, firstMs: 1.5, lastMs: 1.5 }],
    }],
    exit: [{ file: "main.go", line: 9 }],
    unreleased: [],
  });
});

test("a program with unknown or damaged tables has no recorder", () => {
  const failWith = (error: Error) => () => {
    throw error;
  };
  assertEquals(Recorder.of(undefined, "", {} as Memory), undefined);
  assertEquals(
    [open(() => undefined), open(failWith(new RangeError()))],
    [undefined, undefined],
  );
  assertThrows(() => open(failWith(new TypeError())), TypeError);
});
