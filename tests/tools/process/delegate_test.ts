import { assertEquals } from "@std/assert";
import { delegateTo } from "../../../lib/tools/process/delegate.ts";
import type { NodeProcess } from "../../../lib/tools/process/machine.ts";

const METHODS = [
  "send",
  "endInput",
  "signal",
  "stop",
  "setClock",
  "usage",
  "coverage",
  "askProbe",
  "executables",
  "dumpStacks",
] as const;

Deno.test("a delegate forwards each call with its receiver, all arguments and its result", () => {
  for (const name of METHODS) {
    const process = {
      [name](...args: unknown[]) {
        return [this === process, args];
      },
    };
    const delegate = delegateTo(process as unknown as NodeProcess, {});
    const method = delegate[name] as (...args: unknown[]) => unknown;
    assertEquals(method(1, 2), [true, [1, 2]], name);
  }
});

Deno.test("a delegate shows the current state of its process, and lacks the same optional methods", () => {
  const process = {} as NodeProcess;
  const delegate = delegateTo(process, {});
  Object.assign(process, { log: ["a"], unfinished: "b", needed: "c" });
  const { log, unfinished, needed, usage } = delegate;
  assertEquals<unknown>([log, unfinished, needed], [["a"], "b", "c"]);
  assertEquals(usage, undefined);
});

Deno.test("an override applies to the delegate, and leaves the process unchanged", () => {
  const calls: string[] = [];
  const process = { signal: () => calls.push("own") } as unknown as NodeProcess;
  const delegate = delegateTo(process, { signal: () => calls.push("other") });
  delegate.signal("SIGKILL");
  process.signal("SIGKILL");
  assertEquals(calls, ["other", "own"]);
});
